/** A proof by induction: an invariant holds at first, every step preserves it, and the theorem follows from it. The
 *  solver looks for a state and a step for which that is not so; when there is none, the theorem holds for any number
 *  of steps. Not here: what can happen (resource.ts, visit.ts), what must hold (theorems.ts). @module */
import type { Substitutes } from '../checker/check.ts';
import type { Variant } from '../checker/generation.ts';
import type { Taken } from './choices.ts';
import { AnyResource, causes, sayings } from './resource.ts';
import type { Room, Way } from './resource.ts';
import type { Solver } from './solver.ts';
import { conjunctsOf, termOf, textOfTerm } from './terms.ts';
import type { ProvedTheorem } from './theorems.ts';
import { tryValues } from './trial.ts';
import type { Trial } from './trial.ts';
import { AnyVisit } from './visit.ts';

/** The parts of a proof, in their order. */
export type Part = 'initially' | 'preserved' | 'implied';

/** A state, by variable; what isn't there is no matter. */
export type Values = Readonly<Record<string, string>>;

/** A state and a step for which a part of a proof doesn't hold. */
export interface Failing {
  readonly part: Part;
  /** What happens; absent in the first state. */
  readonly label?: string;
  /** The transitions of that step, in their order and in words. */
  readonly transitions?: readonly string[];
  readonly before: Values;
  readonly after: Values;
  /** The invariants that don't hold afterwards, in words; none when it is the theorem that doesn't. */
  readonly broken: readonly string[];
}

/** What has become of a proof. */
export interface Proof {
  readonly theorem: ProvedTheorem;
  /** How many ways were looked at in which a step can go. */
  readonly ways: number;
  /** Absent when the theorem is proved. */
  readonly failing?: Failing;
  /** Looks for a run that breaks the theorem, with the values of `failing`. It may take some seconds. */
  readonly tryValues?: () => Trial | undefined;
}

/** A server, as a proof has it. */
export interface Proved {
  /** How a wrong server joins its machines. */
  readonly variant?: Variant;
  /** Wrong machines. */
  readonly substitutes?: Substitutes;
}

/** What a proof is about: its variables, their first values, and its steps. */
type System = Pick<AnyResource, 'variables' | 'inputs' | 'states' | 'first' | 'ways'>;

/** The systems of which a theorem must hold. */
function systemsOf(theorem: ProvedTheorem, { variant, substitutes }: Proved): readonly [System, ...System[]] {
  if (theorem.isAboutVisit) return [new AnyVisit(substitutes)];
  const resource = (room: Room): System => new AnyResource(conjunction(theorem), room, variant, substitutes);
  return theorem.isAboutRooms ? [resource('remote'), resource('local')] : [resource('none')];
}

/** Tries to prove a theorem of the machines.
 *  @param done called when a part of the proof is done, and holds
 *  @throws Error when the solver doesn't know
 *  @example
 *  const { failing } = await prove(await startSolver(), provedTheorems[0]); // undefined: it is proved */
export async function prove(
  ask: Solver,
  theorem: ProvedTheorem,
  server: Proved = {},
  done?: (part: Part) => void,
): Promise<Proof> {
  const basis = theorem.restsOn && (await prove(ask, theorem.restsOn, server));
  if (basis?.failing !== undefined) return { theorem, ways: basis.ways, failing: basis.failing };
  const inductions = systemsOf(theorem, server).map((each) => new Induction(ask, theorem, each, server.variant ?? {}));
  for (const induction of inductions) {
    for (const part of ['initially', 'preserved', 'implied'] as const) {
      const failing = await induction[part]();
      if (failing !== undefined)
        return { theorem, ways: waysOf(inductions), failing, tryValues: () => induction.tryValues() };
      if (induction === inductions.at(-1)) done?.(part);
    }
  }
  return { theorem, ways: waysOf(inductions) };
}

/** What can't happen in any state that the invariant allows. That should be nothing: of what never happens, everything
 *  holds.
 *  @example
 *  await impossible(await startSolver(), provedTheorems[0]); // [] */
export async function impossible(ask: Solver, theorem: ProvedTheorem): Promise<readonly string[]> {
  return new Induction(ask, theorem, systemsOf(theorem, {})[0], {}).impossible();
}

const waysOf = (inductions: readonly Induction[]): number => inductions.reduce((sum, { ways }) => sum + ways, 0);

/** So many ways go into one question. With more, the solver takes longer for each. */
const AT_ONCE = 100;

const conjunction = ({ invariants }: ProvedTheorem): string =>
  `(and ${invariants.map(({ formula }) => formula).join(' ')})`;

/** The proof for one system. */
class Induction {
  /** Asks the solver, with the system's variables declared. */
  readonly #solve: (...assertions: readonly string[]) => ReturnType<Solver>;
  readonly #theorem: ProvedTheorem;
  readonly #system: System;
  readonly #invariant: string;
  readonly #conjuncts: readonly { readonly formula: string; readonly names: ReadonlySet<string> }[];
  readonly #eligible: Variant['eligible'];
  /** The variables that the proof is about. */
  readonly #relevant: readonly string[];
  /** The ways that have been worked out, and the rest. A proof that fails needs only those up to its failure. */
  readonly #ways: Way[] = [];
  readonly #further: Iterator<Way> = this.#distinctWays();
  /** All that the solver has said of the failing step. */
  #solved: Values = {};

  constructor(ask: Solver, theorem: ProvedTheorem, system: System, { eligible }: Variant) {
    this.#theorem = theorem;
    this.#system = system;
    this.#invariant = conjunction(theorem);
    this.#conjuncts = conjunctsOf(termOf(this.#invariant))
      .map(textOfTerm)
      .map((formula) => ({ formula, names: namesIn(formula) }));
    this.#eligible = eligible;
    const used = namesIn(`${this.#invariant} ${theorem.always?.(eligible)} ${theorem.step}`);
    this.#relevant = Object.keys(system.variables).filter((name) => used.has(name) || used.has(`next.${name}`));
    const declarations = [
      ...Object.entries(system.states).map(
        ([machine, states]) =>
          `(declare-datatype ${machine}.states (${states.map((state) => `(${machine}.${state})`).join(' ')}))`,
      ),
      ...Object.entries({ ...system.variables, ...system.inputs, way: 'Int' }).map(
        ([name, sort]) => `(declare-const ${name} ${sort})`,
      ),
    ];
    this.#solve = (...assertions) => ask([...declarations, ...assertions].join('\n'));
  }

  /** How many ways of a step have been looked at. */
  get ways(): number {
    return this.#ways.length;
  }

  /** The invariant holds in the first state. */
  async initially(): Promise<Failing | undefined> {
    const first = this.#system.first();
    const values = await this.#solve(`(assert (not ${withValues(first, this.#invariant)}))`);
    return values === undefined
      ? undefined
      : { part: 'initially', before: {}, after: this.#relevantOf(first), broken: await this.#brokenBy({}, first) };
  }

  /** Where the invariant holds, it does after every step. */
  preserved(): Promise<Failing | undefined> {
    return this.#steps('preserved', ({ isFollowed, next }) =>
      isFollowed
        ? `(and true ${this.#touchedBy(next)
            .map((formula) => withValues(next, formula))
            .join(' ')})`
        : 'false',
    );
  }

  /** The parts of the invariant that a step can change. */
  #touchedBy(next: Values): readonly string[] {
    return this.#conjuncts
      .filter(({ names }) => Object.keys(next).some((name) => names.has(name)))
      .map(({ formula }) => formula);
  }

  /** Where the invariant holds, the theorem does. */
  async implied(): Promise<Failing | undefined> {
    const { always, step } = this.#theorem;
    const values = always && (await this.#stateWhere(`(not ${always(this.#eligible)})`));
    if (values !== undefined) return { part: 'implied', before: {}, after: this.#relevantOf(values), broken: [] };
    return step === undefined ? undefined : this.#steps('implied', (way) => withValues(this.#stepOf(way), step));
  }

  tryValues(): Trial | undefined {
    const { always, step } = this.#theorem;
    const claim = { invariant: this.#invariant, always: always?.(this.#eligible), step, relevant: this.#relevant };
    return tryValues(this.#system, claim, this.#solved);
  }

  /** Happenings no way of which is possible. */
  async impossible(): Promise<readonly string[]> {
    const never: string[] = [];
    for (const [label, ways] of Map.groupBy(this.#system.ways(), (way) => way.label)) {
      const possible = ways.map(({ conditions }) => `(and true ${conditions.join(' ')})`);
      const values = await this.#stateWhere(`(or ${possible.join('\n')})`);
      if (values === undefined) never.push(label);
    }
    return never;
  }

  /** Looks for a step after which a formula doesn't hold. */
  async #steps(part: Part, formulaOf: (way: Way) => string): Promise<Failing | undefined> {
    for (let from = 0; this.#hasWaysFrom(from); from += AT_ONCE) {
      const some = this.#ways.slice(from, from + AT_ONCE);
      const wrong = some.map(
        (way, index) => `(and (= way ${index}) ${way.conditions.join(' ')} (not ${formulaOf(way)}))`,
      );
      const values = await this.#stateWhere(`(or ${wrong.join('\n')})`);
      if (values === undefined) continue;
      const way = some[Number(values['way'])];
      if (way === undefined) throw new Error('the solver has found a failing step, and does not say which');
      this.#solved = values;
      const before = this.#relevantOf(values);
      return {
        part,
        label: way.label,
        transitions: way.taken.filter(isTelling).map((taken) => wordsOf(taken, before)),
        before,
        after: { ...before, ...(await this.#worked(values, way.next)) },
        broken: part === 'preserved' ? await this.#brokenBy(values, way.next) : [],
      };
    }
    return undefined;
  }

  /** Works out the ways of one question, and says whether there are any. */
  #hasWaysFrom(from: number): boolean {
    while (this.#ways.length < from + AT_ONCE) {
      const next = this.#further.next();
      if (next.done === true) break;
      this.#ways.push(next.value);
    }
    return from < this.#ways.length;
  }

  /** Looks for a state that the invariant allows, and in which a formula holds. */
  #stateWhere(formula: string): ReturnType<Solver> {
    return this.#solve(`(assert ${this.#invariant})`, `(assert ${formula})`);
  }

  #relevantOf(values: Values): Values {
    return Object.fromEntries(
      this.#relevant.flatMap((name) => (values[name] === undefined ? [] : [[name, values[name]]])),
    );
  }

  /** Which invariants don't hold after a step from a certain state. */
  async #brokenBy(values: Values, next: Values): Promise<readonly string[]> {
    const broken: string[] = [];
    for (const { words, formula } of this.#theorem.invariants) {
      if (![...namesIn(formula)].some((name) => name in next)) continue;
      if (await this.#solve(this.#exactly(values), `(assert (not ${withValues(next, formula)}))`)) broken.push(words);
    }
    return broken;
  }

  /** The values of some formulas in a certain state. */
  async #worked(values: Values, next: Values): Promise<Values> {
    const variables = Object.entries(next).filter(([name]) => this.#relevant.includes(name));
    const sorts = this.#system.variables;
    const asked = variables.map(
      ([name, formula]) => `(declare-const next.${name} ${sorts[name]})(assert (= next.${name} ${formula}))`,
    );
    const worked = (await this.#solve(this.#exactly(values), ...asked)) ?? {};
    return Object.fromEntries(variables.map(([name, formula]) => [name, worked[`next.${name}`] ?? formula]));
  }

  #exactly(values: Values): string {
    return Object.entries(values)
      .map(([name, value]) => `(assert (= ${name} ${value}))`)
      .join('');
  }

  /** The ways as far as they differ in what the proof is about. A condition on anything else is left out: what holds
   *  without it holds with it. */
  *#distinctWays(): Generator<Way> {
    const names = new Set(this.#relevant);
    const inputs = this.#system.inputs;
    const isRelevant = (condition: string): boolean =>
      [...namesIn(condition)].some((name) => names.has(name) || name in inputs);
    const seen = new Set<string>();
    for (const way of this.#system.ways()) {
      const conditions = way.conditions.filter(isRelevant);
      const next = Object.fromEntries(Object.entries(way.next).filter(([name]) => names.has(name)));
      const key = JSON.stringify([
        this.#theorem.step?.includes(`by.${way.cause}`) && way.cause,
        conditions,
        next,
        way.isFollowed,
        this.#saidIn(way),
      ]);
      if (!seen.has(key)) yield { ...way, conditions, next };
      seen.add(key);
    }
  }

  /** What the theorem asks of the output. */
  #saidIn({ said }: Way): Values {
    const asked = sayings.filter((what) => this.#theorem.step?.includes(`said.${what}`) === true);
    return Object.fromEntries(asked.map((what) => [`said.${what}`, String(said.includes(what))]));
  }

  /** What a theorem can say of a step. */
  #stepOf(way: Way): Values {
    return {
      ...Object.fromEntries(this.#relevant.map((name) => [`next.${name}`, way.next[name] ?? name])),
      ...Object.fromEntries(causes.map((cause) => [`by.${cause}`, String(way.cause === cause)])),
      ...this.#saidIn(way),
    };
  }
}

/** The machines of a room ignore most news of the resource, and that explains no failure. */
const isTelling = ({ machine, isIgnored, guards }: Taken, index: number): boolean =>
  !isIgnored || index === 0 || guards.length > 0 || (machine !== 'visit' && machine !== 'directed-presence');

/** Such as `route: open on drain.begun [not isOwed] → closed`. */
function wordsOf({ machine, from: { possible }, event, guards, to, isIgnored }: Taken, before: Values): string {
  const from = possible.find((state) => before[machine] === `${machine}.${state}`) ?? possible[0];
  const asked = guards.length === 0 ? '' : ` [${guards.join(', ')}]`;
  return `${machine}: ${from} on ${event}${asked}${isIgnored ? ' is ignored' : ` → ${to ?? from}`}`;
}

const namesIn = (formula: string): ReadonlySet<string> => new Set(formula.match(/[^\s()]+/g));

/** A formula in which variables have other values. */
function withValues(values: Values, formula: string): string {
  const names = namesIn(formula);
  const used = Object.entries(values).filter(([name]) => names.has(name));
  return used.length === 0
    ? formula
    : `(let (${used.map(([name, value]) => `(${name} ${value})`).join(' ')}) ${formula})`;
}
