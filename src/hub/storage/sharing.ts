/** The hubs of one process that are active on one store object. They share its mailboxes. Each has the cursors of the
 *  logs in its own memory, so a checkpoint of one would delete what another has appended. @module */
import type { HubStore } from './contract.ts';
import { originalOf } from './wrappers.ts';

interface Sharers {
  count: number;
  newest?: Share;
}

const byStore = new WeakMap<HubStore, Sharers>();

/** One hub's use of a store. */
export class Share {
  readonly #sharers: Sharers;
  #hasEnded = false;

  constructor(store: HubStore) {
    const key = originalOf(store);
    this.#sharers = byStore.get(key) ?? { count: 0 };
    this.#sharers.count += 1;
    this.#sharers.newest = this;
    byStore.set(key, this.#sharers);
  }

  /** Only the hub that has read the logs last knows all their entries. */
  get mayCheckpoint(): boolean {
    return this.#sharers.newest === this;
  }

  /** Another hub would not find the entry when its recipient logs in there. */
  get mayAppend(): boolean {
    return this.mayCheckpoint && this.#sharers.count === 1;
  }

  end(): void {
    if (!this.#hasEnded) this.#sharers.count -= 1;
    this.#hasEnded = true;
  }
}
