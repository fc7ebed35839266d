/** Gives the positions in a saved account other numbers, in the same order. Not here: which numbers (counters.ts,
 *  renumber-account.ts). @module */
import { STORED_HEAD } from '../../../machines/account/positions.ts';
import type { Saved } from '../../../machines/account/saved.ts';
import { union } from '../../../machines/inbox/ranges.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import type { AccountLedger } from '../../../machines/index.ts';

/** Gives a position its new number, which is not lower than that of an earlier one. */
export type Scale = (position: number) => number;

export const scaleRanges = (ranges: Ranges, scale: Scale): Ranges =>
  ranges.length === 0 ? ranges : union(ranges.map(({ after, upTo }) => ({ after: scale(after), upTo: scale(upTo) })));

/** The order of the names matters only at their limit, so they are sorted. */
export function scaleLedger({ head, open, aside, had }: AccountLedger, scale: Scale): AccountLedger {
  const names = had.map(([name, all]) => [name, scaleRanges(all, scale)] as const).filter(([, all]) => all.length > 0);
  names.sort(([one], [other]) => (one < other ? -1 : 1));
  return { head: scale(head), open: scaleRanges(open, scale), aside: scaleRanges(aside, scale), had: names };
}

/** @param scale must give a loaded ledger the offset `STORED_HEAD` */
export function scalePositions({ log, messages }: Saved, scale: Scale): Pick<Saved, 'log' | 'messages'> {
  const { needs, storedUpTo, page, offset, reading, saving } = log;
  const readers = log.readers.map((reader) => ({
    ...reader,
    // Every session may take the messages up to `storedUpTo`, whatever its horizon.
    horizon: scale(Math.max(reader.horizon, storedUpTo)),
    since: scale(reader.since),
    place: reader.place === 0 ? 0 : scale(reader.place),
    recent: scaleRanges(reader.recent, scale),
    ...(reader.login && { login: reader.login.map(scale) }),
    uncounted: reader.uncounted.map(scale),
    lastPage: reader.lastPage.map(scale),
    sent: reader.sent.map(([number, position]) => [number, scale(position)] as const),
  }));
  return {
    messages: messages.map((each) => ({ ...each, position: scale(each.position) })),
    log: {
      ...log,
      needs: { ...needs, ...scaleLedger(needs, scale), events: scaleRanges(needs.events, scale) },
      storedUpTo: scale(storedUpTo),
      page: scaleRanges(page, scale),
      readers,
      ...(offset !== undefined && { offset: STORED_HEAD }),
      ...(reading && { reading: scaleRanges(reading, scale) }),
      ...(saving && { saving: saving.map(scale) }),
    },
  };
}
