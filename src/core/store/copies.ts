/** Restricts a copy of a built-in store, such as `{ ...store, perform }`, to watching the requests, as for a log. A
 *  program that changes data must cover whole groups of operations, and declares that by using `wrapStore`. @module */
import type { Store, StoreRequest } from './store.ts';

/** Which of the package's stores a request has reached, and what that has replied. */
interface Passage {
  store?: Store;
  reply?: Promise<unknown>;
}

/** The requests that copies have been given. */
const watched = new WeakMap<object, Passage>();

/** Makes a built-in store record its reply to each request that came through a copy, for {@link watchingOnly}. */
export function noteReplies(store: Store): void {
  const perform = store.perform.bind(store);
  store.perform = (request) => {
    const passage = watched.get(request);
    if (passage === undefined) return perform(request);
    // The request is unmarked, so that a store which this one wraps is not recorded as the one that was copied.
    watched.delete(request);
    passage.store = store;
    return (passage.reply = perform(request));
  };
}

/** Wraps a copy of a store. A request fails unless the copy passes it on unchanged, and returns the reply unchanged. */
export function watchingOnly(copy: Store): Store {
  let inner: Store | undefined;
  async function perform(given: StoreRequest): Promise<unknown> {
    const [request, passage] = [Object.freeze({ ...given }), {} as Passage];
    watched.set(request, passage);
    const reply: unknown = await copy.perform(request);
    inner ??= passage.store;
    if (inner !== undefined && passage.store === inner && reply === (await passage.reply)) return reply;
    throw new TypeError(`A store that changes ${request.op} must be made by wrapStore, or state \`contract: 1\`.`);
  }
  return { perform, close: () => copy.close(), ...('failure' in copy && { failure: copy.failure }) } as Store;
}
