/** The simulated clock of `checkChat`. XState's `SimulatedClock` doesn't fit: it jumps to the end of an interval before
 *  it fires, so a timer that is set by another one (a heartbeat, then a resumption window) runs late. @module */
import type { ChatClock } from './adapter.ts';

/** More timers at one instant are taken for an endless loop. */
const MOST_AT_ONCE = 100_000;

// Taken at load, so that a test may install fake timers afterwards. Browsers have only the slower `setTimeout`.
const nextTask = (globalThis as { setImmediate?: (callback: () => void) => unknown }).setImmediate ?? setTimeout;
const promisesSettled = (): Promise<void> => new Promise((resolve) => void nextTask(() => resolve()));

/** Makes a clock that stands at 0. */
export function createClock(): ChatClock {
  const timers = new Map<unknown, { readonly at: number; readonly callback: () => void }>();
  let now = 0;
  let lastId = 0;

  /** Fires the earliest timer, if one is due by `end`. */
  function fire(end: number): boolean {
    let first: unknown;
    for (const [id, { at }] of timers) if (at <= end && at < (timers.get(first)?.at ?? Infinity)) first = id;
    const timer = timers.get(first);
    if (timer === undefined) return false;
    timers.delete(first);
    now = timer.at;
    timer.callback();
    return true;
  }

  return {
    now: () => now,
    setTimeout(callback, ms = 0) {
      timers.set((lastId += 1), { at: now + (ms > 0 ? ms : 0), callback });
      return lastId;
    },
    clearTimeout: (id) => void timers.delete(id),
    async advance(ms) {
      const end = now + ms;
      for (let atOnce = 0; atOnce < MOST_AT_ONCE;) {
        await promisesSettled();
        const before = now;
        if (!fire(end)) return void (now = end);
        atOnce = now === before ? atOnce + 1 : 0;
      }
      throw new Error(`${MOST_AT_ONCE} timers have fired without any time passing`);
    },
  };
}
