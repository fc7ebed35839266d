/** Lets a log run before its ledger is loaded, so that a store which is down holds up no live message for long. The
 *  positions in memory begin behind all that a store can have, and the ledger is later moved up to there. Until then
 *  one unread position stands for all stored messages, so the load has the order and the timeout of a read. Spec:
 *  DESIGN D28, D33. @module */
import type { LedgerRecord, LoadedLedger, Needs } from '../inbox/needs.ts';
import { RangeSet } from '../inbox/range-set.ts';
import type { Ranges } from '../inbox/ranges.ts';

/** Where the stored head lies in memory. Twice this still leaves a double the bits for positions that are not whole. */
export const STORED_HEAD = 2 ** 36;

export const unloadedLedger: LoadedLedger = {
  head: STORED_HEAD,
  open: [{ after: STORED_HEAD - 1, upTo: STORED_HEAD }],
  aside: [],
  had: [],
  events: [],
  invitations: [],
};

export const shiftRanges = (ranges: Ranges, offset: number): Ranges =>
  ranges.map(({ after, upTo }) => ({ after: after + offset, upTo: upTo + offset }));

export const shiftLedger = ({ head, open, aside, had }: LedgerRecord, offset: number): LedgerRecord => ({
  head: head + offset,
  open: shiftRanges(open, offset),
  aside: shiftRanges(aside, offset),
  had: had.map(([name, ranges]) => [name, shiftRanges(ranges, offset)]),
});

/** Puts the stored messages in the place of the position that has stood for them.
 *  @returns what is added to a position of the store to get that in memory */
export function mergeLedger(needs: Needs, stored: LedgerRecord): number {
  const offset = STORED_HEAD - stored.head;
  const { open, aside, had } = shiftLedger(stored, offset);
  needs.open.delete(STORED_HEAD);
  needs.open = needs.open.union(new RangeSet(open));
  needs.aside = needs.aside.union(new RangeSet(aside));
  for (const [name, ranges] of had) needs.had.set(name, needs.hadBy(name).union(new RangeSet(ranges)));
  return offset;
}
