/** Finds the highest pace that a server holds for a minute, with few whole minutes. @module */

/** A time at one pace. */
export interface Trial {
  readonly ms: number;
  /** The server holds the pace if a smaller share of the deliveries is late. */
  readonly lateShare: number;
}

/** Short trials find the pace that overloads a server. They allow for a pause, which only a whole minute can judge. */
export const PROBE: Trial = { ms: 4_000, lateShare: 0.2 };
export const MINUTE: Trial = { ms: 60_000, lateShare: 0.01 };
const UP = 1.25;
const DOWN = 0.93;

/** Approaches the limit from above, since a minute that fails ends early.
 *  @param play gives the result of a trial, or undefined if the server didn't hold the pace
 *  @returns the result of the first minute that holds */
export async function highestPace<Result>(
  first: number,
  play: (pace: number, trial: Trial) => Promise<Result | undefined>,
): Promise<Result> {
  let pace = first;
  // One long pause can fail a probe far below the limit, so it gets a second try.
  while (((await play(pace, PROBE)) ?? (await play(pace, PROBE))) !== undefined) pace *= UP;
  for (pace *= DOWN; pace >= 1; pace *= DOWN) {
    const result = await play(pace, MINUTE);
    if (result !== undefined) return result;
  }
  throw new Error('the server holds no pace for a minute');
}
