/** Counts events by key, up to a limit in each hour. A key's hour begins with its first event. @module */
import { Recent } from './recent.ts';

const hourMs = 3_600_000;
const mostKeys = 10_000;

export class HourlyQuota {
  readonly #limit: number;
  readonly #counts = new Recent<{ readonly since: number; readonly used: number }>(mostKeys);

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Counts an event; false, with nothing counted, when the key has reached the limit.
   *  @param at milliseconds since the epoch */
  take(key: string, at: number): boolean {
    const count = this.#counts.get(key);
    const { since, used } = count === undefined || at - count.since >= hourMs ? { since: at, used: 0 } : count;
    if (used >= this.#limit) return false;
    this.#counts.set(key, { since, used: used + 1 });
    return true;
  }
}
