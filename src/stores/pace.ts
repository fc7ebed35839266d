/** How often the embedded store commits. A commit costs more processor time than all else that a message needs, so a
 *  stream of writes shares its commits. @module */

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
