/** A wait with a deadline. It needs nothing of Node, since the hub and the host of accounts use it too. @module */

/** A program's clock, or `globalThis`. */
interface Timers {
  setTimeout(run: () => void, delayMs: number): unknown;
  clearTimeout(timer: unknown): void;
}

/** Waits for some work, at most for a time in milliseconds. The work goes on afterwards.
 *  @returns whether the work was done by then
 *  @throws (rejects) what the work is rejected with in that time */
export async function isDoneWithin(timers: Timers, ms: number, work: PromiseLike<unknown>): Promise<boolean> {
  let timer: unknown;
  const timeout = new Promise<boolean>((resolve) => {
    if (ms < Infinity) timer = timers.setTimeout(() => resolve(false), ms);
  });
  try {
    return await Promise.race([work.then(() => true), timeout]);
  } finally {
    if (timer !== undefined) timers.clearTimeout(timer);
  }
}
