/** A symbolic execution: values that depend on unknown variables, and the condition of the path that runs. Both sides
 *  of a branch run, and their results are merged, so that a formula grows with the code and not with its paths. Not
 *  here: the syntax (interpreter.ts), lists, sets and maps (collections.ts). @module */

/** The name of a variable, or of a formula in SMT-LIB. */
export class Term {
  readonly name: string;
  readonly sort: 'Bool' | 'Real';
  constructor(name: string, sort: Term['sort']) {
    this.name = name;
    this.sort = sort;
  }
}

interface Alternative {
  readonly when: Truth;
  readonly value: unknown;
}

/** One of some values that no formula merges, such as an object and `undefined`. Exactly one condition holds. */
export class Union {
  readonly alternatives: readonly Alternative[];
  constructor(alternatives: readonly Alternative[]) {
    this.alternatives = alternatives;
  }
}

export type Truth = boolean | Term;

/** The value of a path that has failed, or has not returned yet. */
export const NO_VALUE = Symbol('no value');

function sortOf(value: unknown): Term['sort'] | undefined {
  if (value instanceof Term) return value.sort;
  return typeof value === 'boolean' ? 'Bool' : typeof value === 'number' ? 'Real' : undefined;
}

export function textOf(value: unknown): string {
  if (typeof value !== 'number') return value instanceof Term ? value.name : String(value);
  return value < 0 ? `(- ${textOf(-value)})` : Number.isInteger(value) ? `${value}.0` : String(value);
}

export const operators = {
  '<': (a: number, b: number) => a < b,
  '<=': (a: number, b: number) => a <= b,
  '>': (a: number, b: number) => a > b,
  '>=': (a: number, b: number) => a >= b,
  '+': (a: number, b: number) => a + b,
  '-': (a: number, b: number) => a - b,
  '*': (a: number, b: number) => a * b,
  '**': (a: number, b: number) => a ** b,
};

export class Execution {
  readonly variables = new Map<string, Term>();
  /** By formula. Each uses only variables and those before it. */
  readonly definitions = new Map<string, Term>();
  path: Truth = true;
  /** When the code has thrown, or has done something that the execution doesn't follow. */
  failure: Truth = false;

  /** The question whether something can be true. It uses `let`, since Z3 takes seconds to read many `define-fun`. */
  question(truth: Truth): string {
    const declarations = this.variables.values().map(({ name, sort }) => `(declare-const ${name} ${sort})`);
    const lets = this.definitionsOf([truth]).map(([formula, { name }]) => `(let ((${name} ${formula}))`);
    return [...declarations, '(assert', ...lets, textOf(truth), ')'.repeat(lets.length + 1)].join('\n');
  }

  /** The definitions that some terms depend on. Most others are conditions of paths on which nothing has happened. */
  definitionsOf(terms: readonly unknown[]): (readonly [formula: string, term: Term])[] {
    const used = new Set(terms.map(textOf));
    const isUsed = ([formula, { name }]: readonly [string, Term]): boolean => {
      if (used.has(name)) for (const part of formula.match(/\$\d+/g) ?? []) used.add(part);
      return used.has(name);
    };
    return [...this.definitions].reverse().filter(isUsed).reverse();
  }

  flag(name: string): Term {
    return this.variables.getOrInsert(name, new Term(name, 'Bool'));
  }

  number(name: string): Term {
    return this.variables.getOrInsert(name, new Term(name, 'Real'));
  }

  /** Any of some values, by their labels. It is the first whose flag is set, or else the last. */
  oneOf(name: string, values: Readonly<Record<string, unknown>>): unknown {
    const entries = Object.entries(values);
    const last = entries.pop()?.[1];
    return entries.reduceRight((rest, [label, value]) => this.merge(this.flag(`${name}.${label}`), value, rest), last);
  }

  #define(sort: Term['sort'], operator: string, ...parts: readonly unknown[]): Term {
    const formula = `(${operator} ${parts.map(textOf).join(' ')})`;
    return this.definitions.getOrInsertComputed(formula, () => new Term(`$${this.definitions.size}`, sort));
  }

  not(truth: Truth): Truth {
    return truth instanceof Term ? this.#define('Bool', 'not', truth) : !truth;
  }

  and(...parts: readonly Truth[]): Truth {
    return this.#join('and', true, parts);
  }

  or(...parts: readonly Truth[]): Truth {
    return this.#join('or', false, parts);
  }

  implies(premise: Truth, conclusion: Truth): Truth {
    return this.or(this.not(premise), conclusion);
  }

  #join(operator: string, neutral: boolean, parts: readonly Truth[]): Truth {
    if (parts.includes(!neutral)) return !neutral;
    const open = [...new Set(parts)].filter((part) => part !== neutral);
    return open.length > 1 ? this.#define('Bool', operator, ...open) : (open[0] ?? neutral);
  }

  /** `condition ? yes : no`, of values that are worked out already. */
  merge(condition: Truth, yes: unknown, no: unknown): unknown {
    if (!(condition instanceof Term)) return condition ? yes : no;
    if (yes === no || no === NO_VALUE) return yes;
    if (yes === NO_VALUE) return no;
    const sort = sortOf(yes);
    if (sort !== undefined && sort === sortOf(no)) return this.#define(sort, 'ite', condition, yes, no);
    const under = (holds: Truth, side: unknown): readonly Alternative[] =>
      side instanceof Union
        ? side.alternatives.map(({ when, value }) => ({ when: this.and(holds, when), value }))
        : [{ when: holds, value: side }];
    const all = [...under(condition, yes), ...under(this.not(condition), no)];
    const alike = [
      ...Map.groupBy(all, ({ value }) => sortOf(value) ?? (typeof value === 'string' ? `'${value}'` : value)).values(),
    ];
    return new Union(alike.map((group) => group.reduce((one, other) => this.#either(one, other))));
  }

  #either(one: Alternative, other: Alternative): Alternative {
    return { when: this.or(one.when, other.when), value: this.merge(one.when, one.value, other.value) };
  }

  /** Runs both sides, each under its condition. */
  branch(condition: Truth, yes: () => unknown, no: () => unknown = () => NO_VALUE): unknown {
    if (!(condition instanceof Term)) return condition ? yes() : no();
    const before = this.path;
    const side = (holds: Truth, run: () => unknown) => {
      const start = (this.path = this.and(before, holds));
      return { value: run(), start, end: this.path };
    };
    const [first, second] = [side(condition, yes), side(this.not(condition), no)];
    this.path = first.end === first.start && second.end === second.start ? before : this.or(first.end, second.end);
    return this.merge(condition, first.value, second.value);
  }

  /** Runs a function for each alternative of a value. */
  cases(value: unknown, run: (alternative: unknown) => unknown): unknown {
    if (!(value instanceof Union)) return value === NO_VALUE ? value : run(value);
    const [first, ...rest] = value.alternatives as [Alternative, ...Alternative[]];
    const own = (): unknown => run(first.value);
    return rest.length === 0 ? own() : this.branch(first.when, own, () => this.cases(new Union(rest), run));
  }

  /** Notes that the path must not be taken. */
  fail(): typeof NO_VALUE {
    this.failure = this.or(this.failure, this.path);
    return NO_VALUE;
  }

  /** Whether a test without effects holds for a value, whichever alternative that is. */
  holds(value: unknown, test: (alternative: unknown) => Truth): Truth {
    if (!(value instanceof Union)) return value !== NO_VALUE && test(value);
    return this.or(...value.alternatives.map(({ when, value: each }) => this.and(when, test(each))));
  }

  /** Whether JavaScript takes a value for true. */
  truthOf(value: unknown): Truth {
    return this.holds(value, (each) => {
      if (!(each instanceof Term)) return Boolean(each);
      return each.sort === 'Bool' ? each : this.not(this.equal(each, 0));
    });
  }

  /** `===` */
  equal(left: unknown, right: unknown): Truth {
    const isSame = (a: unknown, b: unknown): Truth => {
      const isOpen = a !== b && (a instanceof Term || b instanceof Term) && sortOf(a) === sortOf(b);
      return isOpen ? this.#define('Bool', '=', a, b) : a === b;
    };
    return this.holds(left, (a) => this.holds(right, (b) => isSame(a, b)));
  }

  calculate(left: unknown, operator: keyof typeof operators, right: unknown): unknown {
    const calculate = (a: unknown, b: unknown): unknown => {
      if (typeof a === 'number' && typeof b === 'number') return operators[operator](a, b);
      if (sortOf(a) !== 'Real' || sortOf(b) !== 'Real' || operator === '**') return this.fail();
      return this.#define(/[<>]/.test(operator) ? 'Bool' : 'Real', operator, a, b);
    };
    return this.cases(left, (a) => this.cases(right, (b) => calculate(a, b)));
  }

  compare(left: unknown, operator: '<' | '<=' | '>' | '>=', right: unknown): Truth {
    return this.truthOf(this.calculate(left, operator, right));
  }

  max(...numbers: readonly unknown[]): unknown {
    return numbers.reduce((a, b) => this.merge(this.compare(a, '>=', b), a, b));
  }

  floor(number: unknown): unknown {
    return this.cases(number, (each) => {
      if (sortOf(each) !== 'Real') return this.fail();
      return typeof each === 'number' ? Math.floor(each) : this.#define('Real', 'to_real', `(to_int ${textOf(each)})`);
    });
  }

  isInteger(number: unknown): Truth {
    return this.equal(this.floor(number), number);
  }
}
