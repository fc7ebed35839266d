/** What a hub may give to a store beside the calls of `HubStore`. A program can wrap a built-in store, by a spread, an
 *  assignment, inheritance or a proxy, in order to see or to encrypt what is stored. Such a wrapper passes the methods
 *  for logs and owners on without knowing of them, so they must carry nothing that its own methods would have seen.
 *  Not here: how a wrapper is recognized (../../store-wrappers.ts). @module */
import { defaultsOf, type Edition } from '../../../machines/editions.ts';
import * as wrappers from '../../store-wrappers.ts';
import type { HubOwnership, HubRoomLogs } from './capabilities.ts';
import type { HubStore } from './contract.ts';

type Store = HubStore & Partial<HubOwnership & HubRoomLogs>;

const CONTRACT = ['add', 'remove', 'save', 'load', 'deleteState', 'setMember', 'members'] as const;

/** The methods that a wrapper has only if it names them. */
const OPT_IN = ['appendToLog'] as const;

/** The built-in stores by their `logHeads`, for a wrapper that has taken that method and not the mark. */
const originals = new WeakMap<object, wrappers.Original<Store>>();

/** Marks a store as built in. */
export function builtIn<Made extends HubStore & HubRoomLogs>(store: Made): Made {
  const methods = { ...store };
  originals.set(methods.logHeads, wrappers.markBuiltIn<Store>(store, methods, OPT_IN));
  return store;
}

/** The built-in store that a store is or wraps. */
export const originalOf = (store: Store): wrappers.Original<Store> | undefined =>
  wrappers.originalOf(store) ?? originals.get((store as { readonly logHeads?: object }).logHeads ?? store);

const replaces = (store: Store, ...methods: readonly (keyof Store)[]): boolean =>
  wrappers.replaces(store, methods, originalOf(store));

/** Whether a program has replaced a method of `HubStore` in a built-in store. */
export const isWrapped = (store: Store): boolean => replaces(store, ...CONTRACT);

/** Whether a room's message may go into the store's log, where `add` and `load` don't see it.
 *  @param roomLogs the option. Without it, only a store that has an `appendToLog` by its author's wish gets entries.
 *  @param edition its default doesn't hold for a wrapper, whose `add` may encrypt */
export function takesLogEntries(store: Store, roomLogs: boolean | undefined, edition?: Edition): boolean {
  if (store.appendToLog === undefined || roomLogs === false) return false;
  if (wrappers.names(store, 'appendToLog', originalOf(store))) return true;
  // A proxy that wraps every method has replaced `appendToLog` too, perhaps without knowing of it.
  if (isWrapped(store)) return roomLogs === true && replaces(store, 'appendToLog');
  return roomLogs ?? defaultsOf(edition)?.hub.roomLogs ?? replaces(store, 'appendToLog');
}

/** What a handover may hold. `whole`: the snapshot. `references`: its names and ids, but no message and no status. */
export type HandoverForm = 'whole' | 'references' | 'none';

/** A wrapper that hides names has to replace `remove`, or `setMember` for those of rooms. */
export function handoverFormOf(store: Store): HandoverForm {
  if (replaces(store, 'remove', 'setMember') && !replaces(store, 'releaseOwnership')) return 'none';
  return originalOf(store) === undefined || isWrapped(store) ? 'references' : 'whole';
}
