/** The failing step of a proof in words, for the terminal and the inspector's bar. Not here: the same step as a trace
 *  (failing-trace.ts), the search for a run from the start (runs.ts). @module */
import type { Failing, Part, Values } from './induction.ts';

export const partWords: Readonly<Record<Part, string>> = {
  initially: 'it holds at first',
  preserved: 'every step preserves it',
  implied: 'the theorem follows from it',
};

/** The solver may choose any state that the invariant allows, so a failing step alone shows no fault. */
export const ADVICE =
  'If a run can reach these values, correct the machine. '
  + 'If none can, exclude them with an invariant in properties/prove/theorems.ts.';

export interface Explanation {
  /** The edited machine, if it takes part in the step. */
  readonly machine?: string;
  /** What fails, in one line. */
  readonly failure: string;
  /** The variables before the step, each with its next value where that differs. */
  readonly values: string;
}

/** The machines that take part in a failing step. */
export const machinesOf = ({ transitions = [] }: Failing): readonly string[] => transitions.map(machineOf);

const machineOf = (transition: string): string => transition.slice(0, transition.indexOf(':'));

/** A value of the solver as a machine's file has it. */
export const valueText = (name: string, value: string): string =>
  value.replace(`${name}.`, '').replace(/^\(- (\d+)\)$/, '-$1');

/** @param edited the machine that was saved last; a step has many, and this one's transitions and variables lead */
export function explanationOf(failing: Failing, edited?: string): Explanation {
  const { part, label, transitions = [], before, after, broken } = failing;
  const own = transitions.filter((each) => machineOf(each) === edited);
  const step = (own.length > 0 ? own : transitions).join('; ');
  const sentences = [
    label === undefined ? `Not so: ${partWords[part]}.` : `It fails when ${label} (${step}).`,
    ...(broken.length > 0 ? ['Not so afterwards:', ...broken] : []),
  ];
  return {
    ...(edited !== undefined && own.length > 0 && { machine: edited }),
    failure: sentences.join(' '),
    values: valuesText(before, after, edited),
  };
}

function valuesText(before: Values, after: Values, edited: string | undefined): string {
  const rankOf = (name: string): number => (name.split('.')[0] === edited ? 0 : 1);
  return Object.entries(after)
    .sort(([one], [other]) => rankOf(one) - rankOf(other))
    .map(([name, next]) => {
      const course = [...new Set([before[name] ?? next, next])];
      return `${name} = ${course.map((value) => valueText(name, value)).join(' → ')}`;
    })
    .join(', ');
}
