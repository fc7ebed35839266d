/** T12: each machine of the catalogue is well-formed, by exhaustion over its alphabet. What is excepted
 *  is listed here, with its reason. Not here: what the machines must do (the other files). @module */
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { pathOf } from '../../../machines/engine/states.ts';
import { catalogue } from '../../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import { nodesOf } from '../../../machines/engine/interpreter.ts';
import type { Stepper } from '../../../machines/engine/step.ts';
import type { Transition } from '../../../src/core/kernel/observer.ts';
import type { Check, CheckScope } from '../check.ts';
import { pinnedOf } from '../counts.ts';
import type { Move, System } from '../explore.ts';
import { classesOf, farthestOf, isFollowed, stepTableOf } from './step-table.ts';
import type { Alphabet, Row, StepTable } from './step-table.ts';

const statements = {
  'T12 reached': 'Every state of the machine is reached.',
  'T12 taken': 'Every transition is taken: of two candidates for one event, neither hides the other.',
  'T12 total': 'Where a table of the specification has every cell, so has the machine: no event is ignored.',
  'T12 leaves': 'From every state there is a way to the end, or back to the beginning, but for what lasts as long as its session.',
  'T12 bounded': 'What is kept stays bounded, but for what the world bounds.',
} as const;

type Statement = keyof typeof statements;

/** Machines whose specification lists every cell. */
const total: Readonly<Record<string, string>> = { subscription: 'RFC 6121 §A.2 and §A.3 list every state and stanza' };

/** Machines that neither end nor begin again, and why. */
export const unending: Readonly<Record<string, string>> = {
  roster: 'a resource stays interested until its session ends, and its interest goes with it',
  shutdown: 'a core whose links are closed still answers a repeated request, until its driver or node drops it',
};

/** Counters that the machine does not bound itself, and who does. */
export const boundedByTheWorld: Readonly<Record<string, string>> = {
  route: 'one answer is owed by each room, and the core limits whom a resource may tell (directedLimit)',
  roster: 'each push is a request, and the core limits those (requestLimit)',
  visit: 'each visit and each request is a presence that the client has sent, and the room answers in order',
};

/** What is wrong with a row, and how, in words. */
interface Fault {
  readonly statement: Statement;
  readonly words: string;
}

/** A machine's own table as a system: a move is an event. */
class Table implements System {
  readonly initial = Uint8Array.of(0, 0);
  readonly #entry: CatalogueEntry;
  readonly #table: StepTable;
  /** What is wrong, by the row in which it shows. */
  readonly #faults: ReadonlyMap<number, readonly Fault[]>;
  readonly #step: Stepper<AnyStateMachine>;

  constructor(entry: CatalogueEntry, step: Stepper<AnyStateMachine>) {
    this.#entry = entry;
    this.#step = step;
    this.#table = stepTableOf(step, entry.alphabet as never);
    this.#faults = faultsOf(entry, step.machine, this.#table);
  }

  hints(): readonly string[] {
    return equalStates(this.#entry, this.#table);
  }

  moves(state: Uint8Array, visit: (move: Move) => void): void {
    const row = rowIn(state);
    this.#table.rows[row]?.cells.forEach(({ next }, index) => {
      const faults = [...(this.#faults.get(row) ?? []), ...(this.#faults.get(next) ?? [])];
      visit({ label: JSON.stringify(this.#entry.alphabet[index]), state: Uint8Array.of(next >> 8, next & 255), shown: [...new Set(faults.map(({ words }) => words))].join('; '), broken: faults.map(({ statement }) => statement) });
    });
  }

  did(before: Uint8Array, label: string): readonly Transition[] {
    const from = this.#table.rows[rowIn(before)]?.state;
    const event = this.#entry.alphabet.find((each) => JSON.stringify(each) === label);
    if (from === undefined || event === undefined) return [];
    const { state, effects, ignored } = this.#step(from, event as never);
    return [{ machine: this.#entry.name, of: 'somebody', event, from: from.value, to: state.value, effects, ignored }];
  }

  /** A state beyond what is followed is at rest. */
  atRest(state: Uint8Array): readonly string[] {
    return (this.#faults.get(rowIn(state)) ?? []).map(({ statement }) => statement);
  }
}

const rowIn = (state: Uint8Array): number => (state[0] ?? 0) * 256 + (state[1] ?? 0);

/** What is wrong with a table, by row; what is wrong with the whole is wrong with the first row. */
function faultsOf({ name, alphabet }: CatalogueEntry, machine: AnyStateMachine, table: StepTable): ReadonlyMap<number, readonly Fault[]> {
  const faults = new Map<number, Fault[]>();
  const found = (row: number, statement: Statement, words: string): void => void faults.set(row, [...(faults.get(row) ?? []), { statement, words }]);
  const leaves = leavingRows(table);
  table.rows.forEach(({ state, cells }, row) => {
    const here = pathOf(state.value);
    if (name in total && cells.some(({ shown }) => shown === 'ignored')) found(row, 'T12 total', `something is ignored in ${here}`);
    if (isFollowed(state) && !leaves.has(row) && !(name in unending)) found(row, 'T12 leaves', `nothing leads from ${here} to the end, or back to the beginning`);
    if (!isFollowed(state) && !(name in boundedByTheWorld)) found(row, 'T12 bounded', `what is kept grows on and on: ${JSON.stringify(state.context)}`);
  });
  const reached = new Set(table.rows.flatMap(({ state }) => state._nodes.map((node: AnyStateNode) => node.id)));
  // No step ends in a state that `always` leaves at once.
  const isPassed = ({ always = [] }: AnyStateNode): boolean => always.some(({ guard }) => guard === undefined);
  const missed = nodesOf(machine.root).filter((node) => !reached.has(node.id) && !isPassed(node));
  if (missed.length > 0) found(0, 'T12 reached', `nothing leads to ${missed.map(({ path }) => path.join('.')).join(', ')}`);
  const taken = new Set(table.rows.filter(({ state }) => isFollowed(state)).flatMap(({ state }) => alphabet.flatMap((event) => machine.getTransitionData(state as never, event as never))));
  const idle = nodesOf(machine.root).flatMap((node) => [...node.transitions.values()].flatMap((all) => all.flatMap((transition, index) => (taken.has(transition as never) ? [] : [`${node.path.join('.')} on ${transition.eventType}${all.length > 1 ? ` #${index + 1}` : ''}`]))));
  if (idle.length > 0) found(0, 'T12 taken', `never taken: ${idle.join(', ')}`);
  return faults;
}

/** Rows from which the end or the beginning can be reached. */
function leavingRows({ rows }: StepTable): ReadonlySet<number> {
  const leaving = new Set<number>(rows.flatMap(({ state }, row) => (row === 0 || state.status === 'done' ? [row] : [])));
  for (let size = 0; size !== leaving.size;) {
    size = leaving.size;
    rows.forEach(({ cells }, row) => {
      if (cells.some(({ next }) => leaving.has(next))) leaving.add(row);
    });
  }
  return leaving;
}

/** A table in which timers go by their delays. XState names them after their states, which would tell any two apart. */
function withTimersByDelay({ initially, rows }: StepTable, alphabet: Alphabet): StepTable {
  const byDelay = (text: string): string => text.replaceAll(/(xstate\.after\.\w+)[^"]*/g, '$1');
  const names = alphabet.map((event) => byDelay(JSON.stringify(event)));
  const columns = [...new Set(names)].map((name) => names.flatMap((each, index) => (each === name ? index : [])));
  const merged = ({ cells }: Row): Row['cells'] => columns.flatMap((indexes) => {
    const cell = cells[indexes.find((index) => cells[index]?.shown !== 'ignored') ?? indexes[0] ?? 0];
    return cell === undefined ? [] : { next: cell.next, shown: byDelay(cell.shown) };
  });
  return { initially, rows: rows.map((row) => ({ ...row, cells: merged(row) })) };
}

/** Names the states that have the same tags and behave alike with some context. That breaks nothing, but may be a slip.
 *  Final states are left out, since they often differ only in what their names tell an observer. */
function equalStates({ name, alphabet }: CatalogueEntry, table: StepTable): readonly string[] {
  const classes = classesOf(withTimersByDelay(table, alphabet));
  const pathAt = (row: number): string => pathOf(table.rows[row]?.state.value);
  const hints = table.rows.flatMap(({ state }, row) => {
    const [first, second] = [pathAt(classes.indexOf(classes[row] ?? 0)), pathAt(row)].sort();
    const isEqual = first !== second && isFollowed(state) && state.status !== 'done';
    return isEqual ? `In ${name}, the states ${first} and ${second} have the same tags and behave alike.` : [];
  });
  return [...new Set(hints)];
}

function scopeOf(entry: CatalogueEntry): CheckScope {
  const { name, step, alphabet } = entry;
  return {
    name: `the table of ${name}`, bounds: `every state, ${alphabet.length} events, counters up to ${farthestOf(step.machine)}`,
    run: 'test', pinned: pinnedOf(`${name} is well-formed`, `the table of ${name}`),
    system: (substitutes) => new Table(entry, substitutes?.[name] ?? step),
  };
}

/** The tables of the machines. A machine's own check is made for it alone, so that another one is not
 *  looked at for its sake. */
export const wellFormedChecks: readonly Check[] = catalogue.map((entry) => ({
  name: `${entry.name} is well-formed`, about: `The table of the machine ${entry.name}, cell by cell.`, statements, machines: [entry.name], scopes: [scopeOf(entry)],
}));
