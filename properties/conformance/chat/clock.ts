/** The simulated clock of `checkChat`, which lets promises settle after each timer. @module */
import { SteppedClock } from '../../random/world/stepped-clock.ts';
import type { ChatClock } from './adapter.ts';

/** More timers at one instant are taken for an endless loop. */
const MOST_AT_ONCE = 100_000;

// Taken at load, so that a test may install fake timers afterwards. Browsers have only the slower `setTimeout`.
const nextTask = (globalThis as { setImmediate?: (callback: () => void) => unknown }).setImmediate ?? setTimeout;
const promisesSettled = (): Promise<void> => new Promise((resolve) => void nextTask(() => resolve()));

/** Makes a clock that stands at 0. */
export function createClock(): ChatClock {
  const clock = new SteppedClock();
  const { now, setTimeout, clearTimeout } = clock;
  return {
    now,
    setTimeout,
    clearTimeout,
    async advance(ms) {
      const end = now() + ms;
      for (let atOnce = 0; atOnce < MOST_AT_ONCE;) {
        await promisesSettled();
        const before = now();
        if (!clock.step(end)) return;
        atOnce = now() === before ? atOnce + 1 : 0;
      }
      throw new Error(`${MOST_AT_ONCE} timers have fired without any time passing`);
    },
  };
}
