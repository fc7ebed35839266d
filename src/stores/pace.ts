/** How often a store commits. A commit costs more processor time than all else that a message needs, so a
 *  stream of writes shares its commits. @module */
import { pauseAfter } from '../core/config/retention.ts';

/** So many writes make the commit's share of their cost small. */
const enoughWrites = 32;

/** The least time from the beginning of a batch to the beginning of the next one, in milliseconds. A write after a
 *  silence never waits. Several writes in one batch show a stream, whose next commit is worth a longer wait; a program
 *  that writes one thing after the other gains nothing by it.
 *  @param writes how many of the first batch's requests write
 *  @internal */
export function commitIntervalMs(writes: number): number {
  if (writes === 0) return 0;
  return writes < 3 || writes >= enoughWrites ? 2 : 8;
}

/** The pause before a store clears the next batch of what a removed account or room has left, in milliseconds.
 *  @internal */
export const clearingPauseMs = (lastBatchMs: number): number => Math.max(100, pauseAfter(lastBatchMs));
