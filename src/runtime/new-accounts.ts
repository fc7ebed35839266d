/** Tells listeners of the accounts that this process creates. Listeners are kept by store, because an authenticator
 *  knows nothing else of its server. @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Store } from '../core/store/store.ts';

type Listener = (account: BareJid) => void;

const listeners = new WeakMap<Store, Set<Listener>>();

/** @param listener must not throw
 *  @returns the function that removes it */
export function onNewAccount(store: Store, listener: Listener): () => void {
  const ofStore = listeners.getOrInsertComputed(store, () => new Set());
  ofStore.add(listener);
  return () => void ofStore.delete(listener);
}

/** To be called when `account.create` has answered true, which it does in one process only. */
export function reportNewAccount(store: Store, account: BareJid): void {
  for (const listener of listeners.get(store) ?? []) listener(account);
}
