/** One user's calls of `delete` and `setAside`. The account hears of a failure at once, so that its next page needn't
 *  wait. The call is made again all the same, or the next login would get the messages twice. @module */
import { union } from '../../machines/messages/ranges.ts';
import type { Ranges } from '../../machines/messages/ranges.ts';
import type { AccountsStore } from './api.ts';
import type { StoreQueue } from './store-queue.ts';

export class Removals {
  readonly #user: string;
  readonly #store: AccountsStore<unknown>;
  readonly #queue: StoreQueue;
  readonly #failed = new Map<string | undefined, Ranges>();

  constructor(user: string, store: AccountsStore<unknown>, queue: StoreQueue) {
    this.#user = user;
    this.#store = store;
    this.#queue = queue;
  }

  /** @param resource the one for which the messages are set aside; without it they are deleted */
  add(ranges: Ranges, resource: string | undefined, onAnswer?: (isDone: boolean) => void): void {
    const [store, user] = [this.#store, this.#user];
    this.#queue.add({
      method: resource === undefined ? 'delete' : 'setAside',
      begin: () => (resource === undefined ? store.delete(user, ranges) : store.setAside(user, ranges, resource)),
      done: () => onAnswer?.(true),
      failed: () => {
        this.#failed.set(resource, union([...(this.#failed.get(resource) ?? []), ...ranges]));
        this.#queue.retryLater(this);
        onAnswer?.(false);
      },
    });
  }

  /** One call at a time, so that a store that hangs delays a client's read only once. */
  retry(): void {
    const [oldest] = this.#failed;
    if (oldest === undefined) return;
    const [resource, ranges] = oldest;
    this.#failed.delete(resource);
    this.add(ranges, resource, (isDone) => isDone && this.retry());
  }
}
