/** How much of a random or exhaustive check is done: all of it in `npm run test:full`, and else a part. @module */

/** Whether campaigns run whole, as only in `npm run test:full`: `.ci/run` has half an hour. */
export const isWhole = process.env['WAYSTATE_MODE'] === 'full';

/** How many runs a random check has.
 *  @param all in `npm run test:full`; else a third of them */
export const runs = (all: number): number => Math.ceil(all / (isWhole ? 1 : 3));

/** The cases of a campaign that takes minutes: all in `npm run test:full`, and else every fourth. */
export const sampleOf = <T>(cases: readonly T[]): readonly T[] =>
  isWhole ? cases : cases.filter((_, index) => index % 4 === 0);
