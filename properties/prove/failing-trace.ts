/** The step at which a proof fails, as a trace that the inspector opens and nobody can replay. It begins in a state
 *  that the invariant allows, to which no run need lead, so it marks no theorem as broken. Not here: a run from the
 *  start (runs.ts, trial-trace.ts), what a trace is (src/core/traces/trace.ts). @module */
import { TRACE_VERSION } from '../../src/core/traces/trace.ts';
import type { Trace, TraceStep } from '../../src/core/traces/trace.ts';
import { retold, storyWith } from '../checker/story/telling.ts';
import { CLIENT, castOfProof } from './cast.ts';
import type { Constants } from './evaluate.ts';
import { machinesOf, valueText } from './explanation.ts';
import type { Failing, Proof, Values } from './induction.ts';

/** Writes the failing step of a proof down.
 *  @param fault what is wrong with the server, if that is known
 *  @example
 *  writeFileSync(file, encodeTrace(failingTrace(theorem, failing))); */
export function failingTrace(theorem: Proof['theorem'], failing: Failing, fault?: string): Trace {
  const { name } = theorem;
  const { part, label, before, after, broken } = failing;
  const first = label === undefined ? after : before;
  const otherwise = part === 'implied' ? `The invariant doesn't imply ${name}.` : "The proof can't follow this step.";
  const why = broken.length === 0 ? otherwise : `Not so afterwards: ${broken.join(' ')}`;
  const begin: TraceStep = {
    step: 1,
    label: `a resource ${part === 'initially' ? 'is bound' : 'is in a state that the invariant allows'}`,
    note: noteOf(first),
    transitions: [],
    shown: [],
    begun: machinesIn(first).map(([machine, state]) => ({ machine, of: CLIENT, state })),
  };
  const steps: readonly TraceStep[] =
    label === undefined
      ? [{ ...begin, note: `${why} ${noteOf(first)}` }]
      : [
          begin,
          {
            step: 2,
            label,
            note: `${why} ${noteOf(after)}`,
            shown: [],
            transitions: machinesIn(after).flatMap(([machine, to], index) => {
              const [, from] = machinesIn(before)[index] ?? [];
              // A machine that stays in its state may have changed its context.
              return JSON.stringify(from) === JSON.stringify(to) && !machinesOf(failing).includes(machine)
                ? []
                : [{ machine, of: CLIENT, event: { type: label }, from, to, effects: [], ignored: false }];
            }),
          },
        ];
  const cast = { ...castOfProof(machinesIn(first).map(([machine]) => machine)), situation: 'No run need lead here' };
  return {
    header: {
      waystate: 'trace',
      version: TRACE_VERSION,
      kind: 'watched',
      title: `The step at which the proof of ${name} fails, which is no run from the start`,
      ...(fault !== undefined && { fault }),
      story: storyWith(cast, steps, why),
      replay: {},
    },
    steps: steps.map((step) => retold(cast, step)),
  };
}

/** A state such as `visit.outside.left`, as XState has it. */
export const stateValueOf = (state: string): unknown =>
  state
    .split('.')
    .slice(1)
    .reduceRight<unknown>((inner, name) => (inner === undefined ? name : { [name]: inner }), undefined);

/** The machines among some variables, each with its state. */
export function machinesIn(values: Constants): readonly (readonly [string, unknown])[] {
  return Object.entries(values).flatMap(([name, value]) =>
    String(value).startsWith(`${name}.`) ? [[name, stateValueOf(String(value))] as const] : [],
  );
}

/** Everything that is known. */
function noteOf(values: Values): string {
  return `Known: ${Object.entries(values)
    .map(([name, value]) => `${name} is ${valueText(name, value)}`)
    .join(', ')}.`;
}
