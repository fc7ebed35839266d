/** Gathers the changes that many clients hear, so that a crowd that logs in causes a few frames for each client, and
 *  not one for each pair. The first change after a quiet time goes out at once. @module */
import type { HubClock } from './platform.ts';

/** Up to so many listeners hear each change by itself. */
export const SMALL_AUDIENCE = 50;
/** Changes are gathered for a millisecond for each listener, within these bounds. */
const [SHORTEST_MS, LONGEST_MS] = [100, 1_000];

export class Batches<Value> {
  readonly #clock: HubClock;
  readonly #send: (topic: string, changes: [user: string, value: Value][]) => void;
  /** For each topic that is being gathered, the latest value of each user. */
  readonly #open = new Map<string, { readonly changes: Map<string, Value>; listeners: number }>();

  constructor(clock: HubClock, send: (topic: string, changes: [user: string, value: Value][]) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  /** @returns whether the change will go out in a batch; if not, the caller sends it */
  add(topic: string, listeners: number, user: string, value: Value): boolean {
    const batch = this.#open.get(topic);
    if (batch === undefined) {
      if (listeners > SMALL_AUDIENCE) this.#gather(topic, listeners);
      return false;
    }
    batch.listeners = listeners;
    batch.changes.set(user, value);
    return true;
  }

  /** Sends what is gathered for a topic now. */
  flush(topic: string): void {
    const changes = this.#open.get(topic)?.changes;
    if (changes === undefined || changes.size === 0) return;
    this.#send(topic, [...changes]);
    changes.clear();
  }

  flushAll(): void {
    for (const topic of this.#open.keys()) this.flush(topic);
  }

  #gather(topic: string, listeners: number): void {
    const batch = { changes: new Map<string, Value>(), listeners };
    this.#open.set(topic, batch);
    const close = (): void => {
      if (batch.changes.size === 0) return void this.#open.delete(topic);
      this.flush(topic);
      this.#gather(topic, batch.listeners);
    };
    this.#clock.setTimeout(close, Math.min(Math.max(SHORTEST_MS, listeners), LONGEST_MS));
  }
}
