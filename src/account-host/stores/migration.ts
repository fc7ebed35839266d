/** The ledger for the rows that releases up to 0.10.0 have stored. Each row has the names that have had it, if it is
 *  set aside. @module */
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import { randomPrefix } from '../../hub/platform.ts';
import type { StoredLedger } from '../api.ts';
import { EMPTY_LEDGER } from '../stored-log.ts';

export interface ReleasedRow {
  readonly sequence: number;
  readonly had: readonly string[] | undefined;
}

/** @param present she has one if such a release has run beside a later one, or after it
 *  @param rows of one user, the oldest first
 *  @returns also what to add to their sequences, so that they lie behind the present ones */
export function ledgerWith(present: StoredLedger | undefined, rows: readonly ReleasedRow[]) {
  const { head: shift, ...sets } = present ?? EMPTY_LEDGER;
  const [open, aside] = [new RangeSet(sets.open), new RangeSet(sets.aside)];
  const had = new Map(sets.had.map(([name, ranges]) => [name, new RangeSet(ranges)]));
  for (const { sequence, had: names } of rows) {
    (names === undefined ? open : aside).add(sequence + shift);
    for (const name of names ?? []) had.getOrInsertComputed(name, () => new RangeSet()).add(sequence + shift);
  }
  const ledger: StoredLedger = {
    revision: randomPrefix(),
    head: shift + (rows.at(-1)?.sequence ?? 0),
    open: open.ranges,
    aside: aside.ranges,
    had: [...had].map(([name, { ranges }]) => [name, ranges]),
  };
  return { ledger, shift };
}
