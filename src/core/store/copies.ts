/** Lets a copy of one of the package's stores watch its requests, as for a log, and do nothing else. Whoever changes
 *  data has to cover whole groups of operations, and says so with `wrapStore`. @module */
import type { Store, StoreRequest } from './store.ts';

/** Which of the package's stores a request has reached, and what that has replied. */
interface Passage {
  store?: Store;
  reply?: Promise<unknown>;
}

/** The requests that copies have been given. */
const watched = new WeakMap<object, Passage>();

/** Has a store note its replies to the requests of copies. */
export function noteReplies(store: Store): void {
  const perform = store.perform.bind(store);
  store.perform = (request) => {
    const passage = watched.get(request);
    if (passage === undefined) return perform(request);
    // A store further inside must not be taken for the one that was copied.
    watched.delete(request);
    passage.store = store;
    return (passage.reply = perform(request));
  };
}

/** A store whose requests fail unless the copy passes each very request to one store, and gives back its very reply. */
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
