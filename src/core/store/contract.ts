/** Decides whether a server may use a store. Several operations reach the same data, so a store that lacks one, or a
 *  copy that overrides only some, could give a private room to a stranger. @module */
import { noteReplies, watchingOnly } from './copies.ts';
import { unansweredBy } from './probes.ts';
import type { Store } from './store.ts';

/** The stores that the package has made. A spread, a proxy or a subclass can inherit any property, but not a place in
 *  this map. The value says whether the store is known to answer every operation. */
const made = new WeakMap<Store, boolean>();

const REMEDY =
  'To change a built-in store, use wrapStore(store, middleware) and not a copy, a proxy or a subclass. A store of '
  + 'your own must answer every operation and state `contract: 1`. See docs/guides/store.md.';

const UNSTATED = 'is neither built in nor made by wrapStore, and lacks `contract: 1`';

/** Registers a store of the package, and freezes it so that no method can be replaced. */
export function markBuiltIn<Made extends Store>(store: Made): Made {
  noteReplies(store);
  made.set(store, true);
  return Object.freeze(store);
}

/** Registers and freezes a wrapper that passes requests to another store.
 *  @throws TypeError if a server would not take the other store */
export function markWrapper<Made extends Store>(wrapper: Made, inner: Store): Made {
  requireMethods(inner);
  if (!isAccepted(inner)) throw new TypeError(`The store ${UNSTATED}. ${REMEDY}`);
  noteReplies(wrapper);
  made.set(wrapper, made.get(inner) === true);
  return Object.freeze(wrapper);
}

/** Checks a program's store, and gives the store that the server is to use. A store that the program has written itself
 *  is probed with requests that change no data.
 *  @throws (rejects) TypeError that says what the store lacks; its `cause` is the store's first error */
export async function requireContract(given: Store): Promise<Store> {
  if (made.get(given) === true) return given;
  requireMethods(given);
  const store = isAccepted(given) ? given : watchingOnly(given);
  const unanswered = await unansweredBy(store);
  if (unanswered.size > 0) {
    const fault = isAccepted(given) ? 'gives no valid answer to' : `${UNSTATED}. It changes or lacks`;
    const cause = [...unanswered.values()].find((error) => error !== undefined);
    throw new TypeError(`The store ${fault} ${[...unanswered.keys()].join(', ')}. ${REMEDY}`, { cause });
  }
  made.set(store, true);
  return store;
}

const isAccepted = (store: Store): boolean => made.has(store) || store.contract === 1;

function requireMethods(store: Partial<Store> | undefined): void {
  const missing = (['perform', 'close'] as const).filter((name) => typeof store?.[name] !== 'function');
  if (missing.length > 0) throw new TypeError(`The store lacks ${missing.join(' and ')}. ${REMEDY}`);
}
