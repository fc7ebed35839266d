/** How much of a random or exhaustive check is done: a little in `npm test`, more in `.ci/run`, and all of it in
 *  `npm run test:full`. @module */

/** Whether the long tests run, as in `.ci/run` and `npm run test:full`. */
export const isFull = process.env['WAYSTATE_TESTS'] === 'full';

/** Whether campaigns run whole, as only in `npm run test:full`: `.ci/run` has half an hour. */
export const isWhole = process.env['WAYSTATE_MODE'] === 'full';

/** Whether `npm test` has run before, as in `.ci/run`. */
const isRest = process.env['WAYSTATE_MODE'] === 'rest';

/** How many runs a random check has.
 *  @param all in `npm run test:full`; a third of them in `.ci/run`, and a tenth in `npm test` */
export const runs = (all: number): number => Math.ceil(all / (isWhole ? 1 : isFull ? 3 : 10));

/** The cases of a campaign that takes minutes: all in `npm run test:full`, and every fourth in `.ci/run`, to save
 *  time there. */
export const sampleOf = <T>(cases: readonly T[]): readonly T[] =>
  isWhole ? cases : cases.filter((_, index) => index % 4 === 0);

/** The cases that are due in a file of `npm test`: there the short ones, after it the others, and all in
 *  `npm run test:full`. */
export const dueOf = <T>(cases: readonly T[], isShort = (_: T, index: number) => index % 6 === 0): readonly T[] =>
  isWhole ? cases : cases.filter((each, index) => isShort(each, index) !== isRest);

/** The cases of a sweep that takes seconds: all in the long tests, `.ci/run` too, and every sixth in `npm test`. */
export const sweepOf = <T>(cases: readonly T[]): readonly T[] =>
  isFull ? cases : cases.filter((_, index) => index % 6 === 0);
