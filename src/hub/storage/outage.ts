/** Lets the calls of a store wait out an outage. A store doesn't say why a call has failed, so the hub finds out with a
 *  write that changes nothing: if that works, the fault is the call's own, and waiting would only hold up others.
 *  Not here: changes for which nobody waits (writes.ts). @module */
import { HubError } from '../hub-api.ts';
import type { HubClock } from '../platform.ts';
import { Sleepers } from '../work.ts';
import type { HubStore } from './contract.ts';

const FIRST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = 1_000;
/** How often a call may fail while the store takes other writes. */
const MOST_REFUSALS = 3;
/** No message has this id: each has a dot or a slash. */
const PROBE_ID = 'probe';

export class Outage {
  readonly #store: HubStore;
  readonly #clock: HubClock;
  readonly #timeoutMs: number;
  readonly #report: (error: unknown) => void;
  readonly #sleepers: Sleepers;
  /** When the outage began, and when it was last seen. Calls that stand in a queue share its time limit. */
  #current: { readonly since: number; seen: number } | undefined;

  constructor(store: HubStore, clock: HubClock, timeoutMs: number, report: (error: unknown) => void) {
    this.#store = store;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#report = report;
    this.#sleepers = new Sleepers(clock);
  }

  /** Repeats a call until it works, the store refuses it, or the outage has lasted too long.
   *  @param name the user or the room that the call is for
   *  @param call must be idempotent */
  retry<Result>(name: string, call: () => Promise<Result>): Promise<Result> {
    if (this.#timeoutMs === 0) return call();
    const begun = this.#clock.now();
    return call().catch((error: unknown) => this.#repeat(name, call, begun, error));
  }

  /** Repeats the waiting calls now. */
  wake(): void {
    this.#sleepers.wake();
  }

  async #repeat<Result>(name: string, call: () => Promise<Result>, begun: number, first: unknown): Promise<Result> {
    const leftOf = (since: number): number => since + this.#timeoutMs - this.#clock.now();
    for (let [error, refusals, pauseMs] = [first, 0, FIRST_PAUSE_MS]; ;) {
      if (error instanceof HubError || leftOf(begun) <= 0) throw error;
      if (await this.#isWritable(name)) {
        this.#current = undefined;
        if ((refusals += 1) === MOST_REFUSALS) throw error;
      } else {
        const leftMs = leftOf(this.#noteOutage(begun, error));
        if (leftMs <= 0) throw error;
        await this.#sleepers.sleep(Math.min(pauseMs, leftMs));
        [refusals, pauseMs] = [0, Math.min(2 * pauseMs, LONGEST_PAUSE_MS)];
      }
      try {
        const result = await call();
        this.#current = undefined;
        return result;
      } catch (next) {
        error = next;
      }
    }
  }

  /** @throws HubError if the hub has halted */
  async #isWritable(name: string): Promise<boolean> {
    try {
      await this.#store.remove(name, [PROBE_ID]);
      return true;
    } catch (error) {
      if (error instanceof HubError) throw error;
      return false;
    }
  }

  /** @returns since when the store is away. An outage that no call has seen for a while may have ended. */
  #noteOutage(begun: number, cause: unknown): number {
    if (this.#current === undefined || begun - this.#current.seen > 2 * LONGEST_PAUSE_MS) {
      this.#current = { since: begun, seen: begun };
      this.#report(new HubError('failed', `The store is away; requests wait up to ${this.#timeoutMs} ms`, { cause }));
    }
    this.#current.seen = this.#clock.now();
    return Math.min(begun, this.#current.since);
  }
}
