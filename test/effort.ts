/** How much of a random or exhaustive check is done: a part in `npm test`, all of it in `npm run test:full`. @module */

/** Whether all of it is to be done. */
export const isFull = process.env['WAYSTATE_TESTS'] === 'full';

/** How many runs a random check has.
 *  @param all in full; a tenth of them in `npm test` */
export const runs = (all: number): number => (isFull ? all : Math.ceil(all / 10));

/** The cases of a campaign that takes minutes: all in `npm run test:full`, and every fourth in `.ci/run`, to save
 *  time there. */
export const sampleOf = <T>(cases: readonly T[]): readonly T[] =>
  process.env['WAYSTATE_MODE'] === 'full' ? cases : cases.filter((_, index) => index % 4 === 0);
