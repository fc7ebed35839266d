/** How long this server waits before it tries an unreachable domain again. Spec: THEOREMS T17. @module */

/** For so many milliseconds of pauses an outage counts as one that will end soon. */
export const SHORT_OUTAGE_MS = 900_000;

/** The next pause, in milliseconds: a quarter of those so far, from 1 to 30 seconds; after a short outage, 15 minutes.
 *  @param waitedMs the sum of the pauses so far. The time of day would not do, since it may jump. */
export const pauseAfter = (waitedMs: number): number =>
  waitedMs >= SHORT_OUTAGE_MS ? SHORT_OUTAGE_MS : Math.min(Math.max(Math.floor(waitedMs / 4), 1_000), 30_000);
