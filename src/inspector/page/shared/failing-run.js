/** The transitions of the run with which a checkout's check has failed, read from its trace. @module */
import { moveOf } from '../views/traces/timeline.js';
import { ask } from './answers.js';
import { eventName, machines } from './sheets.js';
import { allTakenOf, isWithin } from './taken.js';

/** @import { TraceStep } from '../../../core/traces/trace.ts' */
/** @import { CheckoutStatus } from '../../data/checkout.ts' */

/** `marked` has `MACHINE ID` of each transition. `machine` is the edited one if that has moved, or else the only one
 *  that has. Where it is the only one, `end` is the id of its last transition, or of the state that has ignored the
 *  last event, and `words` name that.
 *  @typedef {{ marked: ReadonlySet<string>, machine: string | undefined, end: string | undefined,
 *    words: string }} FailingRun */

/** The ids of the runs from the start that break something, the explorer's first.
 *  @param {CheckoutStatus} status */
export const refutationsIn = ({ exploration, proofs, check }) =>
  [exploration, proofs, check]
    .flatMap((each) => (each && 'verdicts' in each ? each.verdicts : []))
    .flatMap(({ trace }) => trace ?? []);

/** The run of the first check that has one with transitions; the explorer's is the shortest.
 *  @param {CheckoutStatus} status
 *  @returns {Promise<FailingRun | undefined>} */
export async function failingRunOf(status) {
  for (const id of refutationsIn(status)) {
    // The next save may have removed the trace.
    const run = await runOf(id, status.edited?.name).catch(() => undefined);
    if (run !== undefined) return run;
  }
  return undefined;
}

/** @param {string} id of a trace
 *  @param {string} [edited] the name of a machine */
async function runOf(id, edited) {
  const [answer, sheets] = await Promise.all([ask(`/traces/${encodeURIComponent(id)}`), machines()]);
  const [, ...lines] = (await answer.text()).trim().split('\n');
  const moves = lines.flatMap((line) => /** @type {TraceStep} */ (JSON.parse(line)).transitions.map(moveOf));
  /** @typedef {(typeof moves)[number]} Move */
  const allOf = (/** @type {Move} */ { machine }) => sheets.get(machine)?.transitions ?? [];
  // A trace of the joined machines has no events, so it can't tell two transitions of one arrow apart.
  const isExact = (/** @type {Move} */ move) =>
    move.ignored || allOf(move).some(({ event }) => event === move.event.type);
  const takenIn = (/** @type {Move} */ move) => {
    const { machine, event, from, to, effects, ignored } = move;
    if (!isExact(move))
      return allOf(move).filter(({ source, target }) => target && isWithin(from, source) && isWithin(to, target));
    const step = { event: event.type, from, to, effects: effects.map(({ type }) => type) };
    return ignored ? [] : allTakenOf(sheets.get(machine), step);
  };
  const last = moves.findLast((move) => move.machine === edited) ?? moves.at(-1);
  if (last === undefined) return undefined;
  const { machine, from, event } = last;
  const marked = new Set(moves.flatMap((move) => takenIn(move).map((each) => `${move.machine} ${each.id}`)));
  const end = moves.every((each) => each.machine === machine && isExact(each))
    ? (takenIn(last)[0]?.id ?? from)
    : undefined;
  if (end !== undefined) marked.add(`${machine} ${end}`);
  const isNamed = machine === edited || moves.every((each) => each.machine === machine);
  return { marked, machine: isNamed ? machine : undefined, end, words: `${from}, ${eventName(event.type)}` };
}
