/** The whole table of a machine over its alphabet, and when two tables are the same: bisimulation, as
 *  seen from outside by what is ordered, what is kept and the tags. Not here: how a machine is advanced
 *  (machines/engine/step.ts). @module */
import type { AnyStateMachine, SnapshotFrom } from 'xstate';
import type { Stepper } from '../../../machines/engine/step.ts';
import { keyOf } from '../machine-table.ts';
import { Numbering } from '../numbering.ts';

/** Events, as the catalogue has them. */
export type Alphabet = readonly { readonly type: string }[];

/** Counters are followed up to here; a state beyond is known by its context alone. */
export const FARTHEST = 6;

/** That limit for one machine. A visit has three counters, and its guards only tell none, one and more apart. */
export const farthestOf = ({ id }: AnyStateMachine): number => (id === 'visit' ? 2 : FARTHEST);

/** A state of a table. */
export interface Row {
  readonly state: SnapshotFrom<AnyStateMachine>;
  /** By event of the alphabet; none where the state is beyond what is followed. */
  readonly cells: readonly { readonly next: number; readonly shown: string }[];
}

/** What is ordered at the beginning, and the rows in the order in which they are found. */
export interface StepTable {
  readonly initially: string;
  readonly rows: readonly Row[];
}

/** Whether no counter of a state has gone too far to be followed. */
export function isFollowed(state: SnapshotFrom<AnyStateMachine>): boolean {
  const farthest = farthestOf(state.machine);
  return Object.values(state.context as object).every((each) => typeof each !== 'number' || Math.abs(each) <= farthest);
}

/** Steps a machine through its alphabet, from every state that this leads to. */
export function stepTableOf(step: Stepper<AnyStateMachine>, alphabet: Alphabet): StepTable {
  const numbering = new Numbering<SnapshotFrom<AnyStateMachine>>();
  /** Many steps end in one and the same object. */
  const met = new Map<object, number>();
  const numberOf = (state: SnapshotFrom<AnyStateMachine>): number => {
    const number = met.get(state) ?? numbering.numberOf(state, keyOf(state));
    met.set(state, number);
    return number;
  };
  numberOf(step.initial);
  const rows: Row[] = [];
  // The list grows while it is read.
  for (const [number, state] of numbering.states.entries()) {
    const cells = isFollowed(state) ? alphabet.map((event) => {
      const { state: next, effects, ignored } = step(state, event as never);
      return { next: next === state ? number : numberOf(next), shown: ignored ? 'ignored' : JSON.stringify(effects) };
    }) : [];
    rows.push({ state, cells });
  }
  return { initially: JSON.stringify(step.initialEffects), rows };
}

/** What a host can read of a state, apart from its name. */
const readIn = ({ status, tags, context }: SnapshotFrom<AnyStateMachine>): string =>
  JSON.stringify([status, [...tags].sort(), status === 'done' ? '' : context]);

/** For each row the number of its class: rows of one class can't be told apart from outside. A machine
 *  that has ended keeps nothing. */
export function classesOf({ rows }: StepTable): readonly number[] {
  let classes = numbered(rows.map(({ state, cells }) =>
    [readIn(state), ...cells.map(({ shown }) => shown)].join('\n')));
  for (;;) {
    const finer = numbered(rows.map(({ cells }, index) => `${classes[index]} ${cells.map(({ next }) => classes[next]).join()}`));
    if (finer.every((number, index) => number === classes[index])) return classes;
    classes = finer;
  }
}

/** The same number for the same text, in the order in which they come. */
function numbered(texts: readonly string[]): readonly number[] {
  const numbering = new Numbering<string>();
  return texts.map((text) => numbering.numberOf(text, text));
}

/** A table in a form that is the same for tables that can't be told apart. */
export function signatureOf(table: StepTable): string {
  const classes = classesOf(table);
  const lines = new Map<number, string>();
  // Rows are found breadth first, and classes are numbered as their rows are found: no other order is left.
  table.rows.forEach(({ state, cells }, index) => {
    const number = classes[index] ?? 0;
    if (lines.has(number)) return;
    lines.set(number, [readIn(state), ...cells.map(({ next, shown }) => `${shown}→${classes[next]}`)].join('\n'));
  });
  return [table.initially, ...[...lines].sort(([a], [b]) => a - b).map(([, line]) => line)].join('\n\n');
}

/** Whether two machines can't be told apart over an alphabet.
 *  @example
 *  sameTable(stepIq, substitute, iq.alphabet); */
export function sameTable(a: Stepper<AnyStateMachine>, b: Stepper<AnyStateMachine>, alphabet: Alphabet): boolean {
  return signatureOf(stepTableOf(a, alphabet)) === signatureOf(stepTableOf(b, alphabet));
}
