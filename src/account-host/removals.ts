/** One user's calls of `delete` and `setAside`. The account hears of a failure at once, so that its next page needn't
 *  wait. The call is made again all the same, or the next login would get the messages twice. @module */
import { union } from '../../machines/inbox/ranges.ts';
import type { Ranges } from '../../machines/inbox/ranges.ts';
import type { AccountsStore } from './api.ts';
import type { StoreQueue } from './store-queue.ts';

/** How many messages `removeAll` reads at a time. */
const PAGE = 1_000;

/** No message has this sequence. It tells a store that the user is gone, and that it may forget her name. */
const END = { after: Number.MAX_SAFE_INTEGER - 1, upTo: Number.MAX_SAFE_INTEGER };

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

  /** Deletes the messages up to the last one that the store has now, so that a call that is carried out after its
   *  timeout takes none of a later user of that name. It is not made again.
   *  @param last the highest sequence that is known so far */
  removeAll(onEnd: (failure?: { readonly error: unknown }) => void, last = 0): void {
    const [store, user, queue] = [this.#store, this.#user, this.#queue];
    const failed = (error: unknown): void => onEnd({ error });
    queue.add({
      method: 'load',
      begin: () => store.load(user, last, PAGE),
      done: (rows) => {
        const upTo = Number(rows.at(-1)?.sequence ?? last);
        if (upTo > last) return this.removeAll(onEnd, upTo);
        const ranges = last > 0 ? [{ after: 0, upTo: last }, END] : [END];
        queue.add({ method: 'delete', begin: () => store.delete(user, ranges), done: () => onEnd(), failed });
      },
      failed,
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
