/** Tries the values of a failed proof as a run. It takes the proof's own steps from the first state on, with events
 *  that have the solver's values, until the theorem itself is broken. A broken invariant is not enough, since it may
 *  just have ceased to describe the machine. Not here: the explorer's runs, whose events have fixed values (runs.ts).
 *  @module */
import { evaluate } from './evaluate.ts';
import type { Constants } from './evaluate.ts';
import { mapValues } from './formula.ts';
import { partly } from './partly.ts';
import { causes, sayings } from './resource.ts';
import type { AnyResource, Way } from './resource.ts';

/** So many states are looked at before the invariant is broken, and again afterwards. */
const LIMIT = 1_500;

/** What is tried, as formulas. */
export interface Claim {
  readonly invariant: string;
  readonly always: string | undefined;
  readonly step: string | undefined;
  /** States that agree in these variables count as one. */
  readonly relevant: readonly string[];
}

export interface TrialStep {
  readonly way: Way;
  /** The variables before the step, and the fields of its events. */
  readonly before: Constants;
  readonly after: Constants;
}

/** A run from the first state whose last step breaks the theorem. */
export interface Trial {
  readonly first: Constants;
  readonly steps: readonly TrialStep[];
}

type System = Pick<AnyResource, 'inputs' | 'first' | 'ways'>;

/** The fields of events: all at zero, and those of the solver. No other room acts along with an event. */
function inputsOf({ inputs }: System, solved: Readonly<Record<string, string>>): Constants[] {
  const plain = mapValues(inputs, (sort) => (sort === 'Int' ? 0 : false));
  const own = mapValues(plain, (zero, name) =>
    name.startsWith('event.') ? evaluate(solved[name] ?? String(zero)) : zero,
  );
  return JSON.stringify(own) === JSON.stringify(plain) ? [plain] : [plain, own];
}

function* stepsFrom(state: Constants, ways: readonly Way[], inputs: readonly Constants[]): Generator<TrialStep> {
  for (const fields of inputs) {
    const before = { ...state, ...fields };
    // Many ways share a condition.
    const truths = new Map<string, unknown>();
    const holds = (condition: string): unknown =>
      truths.get(condition) ?? truths.set(condition, evaluate(condition, before)).get(condition);
    for (const way of ways)
      if (way.conditions.every(holds))
        yield { way, before, after: { ...state, ...mapValues(way.next, (formula) => evaluate(formula, before)) } };
  }
}

function breaks({ always, step }: Claim, { way, before, after }: TrialStep, isNew: boolean): boolean {
  if (isNew && always !== undefined && !evaluate(always, after)) return true;
  if (step === undefined) return false;
  const values: Record<string, Constants[string]> = { ...before };
  for (const [name, value] of Object.entries(after)) values[`next.${name}`] = value;
  for (const cause of causes) values[`by.${cause}`] = way.cause === cause;
  for (const what of sayings) values[`said.${what}`] = way.said.includes(what);
  return !evaluate(step, values);
}

/** The ways were worked out for the states that the invariant allows, as far as `partly` sees. For any other state they
 *  may lack a condition. */
function coverageOf(invariant: string): (state: Constants) => boolean {
  const canBe = partly(invariant);
  return (state) => {
    const named = Object.entries(state).filter(([, value]) => typeof value !== 'number');
    const known = new Map(named.map(([name, value]) => [name, [String(value)]]));
    return named.every(([name]) => canBe(known, name));
  };
}

/** Searches breadth first, and anew from the first state that breaks the invariant.
 *  @param solved the solver's values at the failing step
 *  @returns undefined if no run is found, which shows nothing */
export function tryValues(system: System, claim: Claim, solved: Readonly<Record<string, string>>): Trial | undefined {
  const ways = [...system.ways()].filter(
    ({ isFollowed, taken }) => isFollowed && !taken.some((each) => each.isGuessed),
  );
  const [inputs, isCovered] = [inputsOf(system, solved), coverageOf(claim.invariant)];
  const first = mapValues(system.first(), (formula) => evaluate(formula));
  const keyOf = (state: Constants): string => claim.relevant.map((name) => state[name]).join();
  const seen = new Set([keyOf(first)]);

  function search(start: readonly TrialStep[]): Trial | undefined {
    const runs = [start];
    for (const [index, steps] of runs.entries()) {
      if (index === LIMIT) break;
      const state = steps.at(-1)?.after ?? first;
      for (const step of isCovered(state) ? stepsFrom(state, ways, inputs) : []) {
        const isNew = seen.size < seen.add(keyOf(step.after)).size;
        if (breaks(claim, step, isNew)) return { first, steps: [...steps, step] };
        if (!isNew) continue;
        if (start.length === 0 && !evaluate(claim.invariant, step.after) && isCovered(step.after))
          return search([...steps, step]);
        runs.push([...steps, step]);
      }
    }
    return undefined;
  }
  return search([]);
}
