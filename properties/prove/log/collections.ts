/** Lists, sets and maps of a symbolic execution, with those methods of `Array`, `RangeSet`, `Set` and `Map` that the
 *  log's rules use. @module */
import type { Execution, Truth } from './execution.ts';

type Callback = (value: unknown, index: unknown) => unknown;

interface Item {
  readonly isPresent: Truth;
  readonly value: unknown;
}

/** An array, each of whose items may be absent. */
export class List {
  readonly items: Item[];
  readonly #run: Execution;

  constructor(run: Execution, items: readonly Item[] = []) {
    this.#run = run;
    this.items = [...items];
  }

  get length(): unknown {
    return this.#count(this.items);
  }

  /** All items but the first. */
  get rest(): List {
    const run = this.#run;
    const follows = (index: number): Truth => run.or(...this.items.slice(0, index).map(({ isPresent }) => isPresent));
    return this.#only((_, index) => follows(index));
  }

  at(index: number): unknown {
    if (index > 0) return this.rest.at(index - 1);
    const orLater = (later: unknown, { isPresent, value }: Item): unknown => this.#run.merge(isPresent, value, later);
    return this.items.reduceRight(orLater, undefined);
  }

  map(callback: Callback): List {
    const [run, mapped] = [this.#run, new List(this.#run)];
    for (const [index, { isPresent, value }] of this.items.entries()) {
      const call = (): unknown => callback(value, this.#count(this.items.slice(0, index)));
      mapped.items.push({ isPresent, value: run.branch(isPresent, call) });
    }
    return mapped;
  }

  forEach(callback: Callback): void {
    this.map(callback);
  }

  filter(test: Callback): List {
    const { items } = this.map(test);
    return this.#only((_, index) => this.#run.truthOf(items[index]?.value));
  }

  some(test: Callback): Truth {
    return this.#run.or(...this.filter(test).items.map(({ isPresent }) => isPresent));
  }

  every(test: Callback): Truth {
    const run = this.#run;
    return run.not(this.some((value, index) => run.not(run.truthOf(test(value, index)))));
  }

  includes(wanted: unknown): Truth {
    return this.some((value) => this.#run.equal(value, wanted));
  }

  /** Fails unless the list is in order already. */
  sort(compare: (one: unknown, other: unknown) => unknown): this {
    const run = this.#run;
    for (const [index, { isPresent, value }] of this.items.entries()) {
      const isBehind = (later: unknown): Truth => run.compare(compare(value, later), '>', 0);
      run.branch(run.and(isPresent, new List(run, this.items.slice(index + 1)).some(isBehind)), () => run.fail());
    }
    return this;
  }

  push(...values: readonly unknown[]): void {
    this.items.push(...values.map((value) => ({ isPresent: this.#run.path, value })));
  }

  /** `length = 0` */
  clear(): void {
    this.items.splice(0, Infinity, ...this.#only(() => this.#run.not(this.#run.path)).items);
  }

  #only(stays: (item: Item, index: number) => Truth): List {
    const run = this.#run;
    const items = this.items.map((item, at) => ({ ...item, isPresent: run.and(item.isPresent, stays(item, at)) }));
    return new List(
      run,
      items.filter(({ isPresent }) => isPresent !== false),
    );
  }

  #count(items: readonly Item[]): unknown {
    const run = this.#run;
    return items.reduce<unknown>((sum, { isPresent }) => run.calculate(sum, '+', run.merge(isPresent, 1, 0)), 0);
  }
}

/** A map of any size, as a function of the key. */
export class Lookup {
  get: (key: unknown) => unknown;
  protected readonly run: Execution;

  constructor(run: Execution, get: Lookup['get'] = () => undefined) {
    this.run = run;
    this.get = get;
  }

  set(key: unknown, value: unknown): void {
    const { run, get } = this;
    const { path } = run;
    this.get = (asked) => run.merge(run.and(path, run.equal(asked, key)), value, get(asked));
  }
}

/** A `Set` of any size. */
export class Members extends Lookup {
  has(key: unknown): Truth {
    return this.run.truthOf(this.get(key));
  }

  add(key: unknown): void {
    this.set(key, true);
  }

  delete(key: unknown): void {
    this.set(key, false);
  }
}

/** A `RangeSet` of any size. That class gives wrong answers for a fraction, so a fraction fails here. */
export class Positions extends Members {
  readonly #watched: readonly unknown[];

  /** @param watched the positions that a proof is about; of the others, a set's size knows nothing */
  constructor(run: Execution, watched: readonly unknown[], isMember: (position: unknown) => Truth) {
    super(run, (position) => run.and(run.isInteger(position), isMember(position)));
    this.#watched = watched;
  }

  get size(): unknown {
    const { run } = this;
    const others = run.max(0, run.number(`size.${run.variables.size}`));
    return run.calculate(others, '+', run.merge(run.or(...this.#watched.map((each) => super.has(each))), 1, 0));
  }

  get last(): unknown {
    return this.run.number(`last.${this.run.variables.size}`);
  }

  override has(position: unknown): Truth {
    return super.has(this.#whole(position));
  }

  override set(position: unknown, value: unknown): void {
    super.set(this.#whole(position), value);
  }

  union(other: unknown): unknown {
    return this.#combine(other, (isOwn, isOther) => this.run.or(isOwn, isOther));
  }

  intersection(other: unknown): unknown {
    return this.#combine(other, (isOwn, isOther) => this.run.and(isOwn, isOther));
  }

  difference(other: unknown): unknown {
    return this.#combine(other, (isOwn, isOther) => this.run.and(isOwn, this.run.not(isOther)));
  }

  #whole(position: unknown): unknown {
    this.run.branch(this.run.not(this.run.isInteger(position)), () => this.run.fail());
    return position;
  }

  #combine(other: unknown, isMember: (isOwn: Truth, isOther: Truth) => Truth): unknown {
    const { run, get: own } = this;
    return run.cases(other, (each) => {
      if (!(each instanceof Positions)) return run.fail();
      const { get } = each;
      return new Positions(run, this.#watched, (at) => isMember(run.truthOf(own(at)), run.truthOf(get(at))));
    });
  }
}
