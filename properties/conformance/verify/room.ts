/** The theorem and the histories of `waystate verify --room`. Not here: rooms that the command plays itself
 *  (elsewhere.ts). @module */
import type { Deed, History } from '../../random/arbitrary/history.ts';
import { exitsOf } from '../server/elsewhere.ts';
import { exitsFrom, roomGoodbye } from '../server/optional.ts';
import type { ServerTheorem } from '../server/profile.ts';
import { byCases } from '../server/server-theorem.ts';

export const goesTo = (room: string | undefined, history: History): boolean =>
  room !== undefined && history.some(({ deed }) => deed.do === 'directed' && deed.to.startsWith(`${room}/`));

/** @param isStrict the goodbye is also due to a client that closes its stream, which no RFC demands */
export const roomTheorem = (room: string, isStrict: boolean): ServerTheorem => ({
  ...roomGoodbye(room),
  ...byCases(exitsFrom(room)),
  key: 'room',
  counts: exitsOf(isStrict),
  ...(!isStrict && {
    name: "a client that stays connected hears a room's goodbye",
    spec: ['XEP-0045 §7.14', 'RFC 6121 §8.5.3.1'],
    statement: 'A client in a room that leaves or becomes unavailable hears the room say so, once.',
  }),
  speaksOf: (history) => goesTo(room, history) && (isStrict || history.every(({ deed }) => deed.do !== 'close')),
});

/** Each way out of the room, with and without initial presence. */
export function roomHistories(room: string): readonly History[] {
  const tell = (isAvailable: boolean): Deed => ({ do: 'directed', to: `${room}/juliet-a`, isAvailable });
  const starts: readonly Deed[][] = [[{ do: 'roster' }, { do: 'available', priority: 0 }], [{ do: 'roster' }]];
  const waysOut: readonly Deed[] = [tell(false), { do: 'unavailable' }, { do: 'close' }];
  const by = { name: 'juliet', resource: 'a' };
  return starts.flatMap((start) => waysOut.map((out) => [...start, tell(true), out].map((deed) => ({ by, deed }))));
}
