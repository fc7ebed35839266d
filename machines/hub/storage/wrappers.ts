/** What a hub may give to a store beside the calls of `HubStore`. A program can wrap a built-in store, by a spread, an
 *  assignment, inheritance or a proxy, in order to see or to encrypt what is stored. Such a wrapper passes the methods
 *  for logs and owners on without knowing of them, so they must carry nothing that its own methods would have seen.
 *  @module */
import type { HubOwnership, HubRoomLogs } from './capabilities.ts';
import type { HubStore } from './contract.ts';

type Store = HubStore & Partial<HubOwnership & HubRoomLogs>;

/** The key of the methods that a built-in store was made with. A spread copies it. */
const ORIGINAL = Symbol('original');
const CONTRACT = ['add', 'remove', 'save', 'load', 'deleteState', 'setMember', 'members'] as const;

/** The same methods by their `logHeads`, for a wrapper that has taken that method and not the key. */
const originals = new WeakMap<object, Store>();

/** Marks a store as built in, and hides its `appendToLog` from a spread. */
export function builtIn<Made extends HubStore & HubRoomLogs>(store: Made): Made {
  const original = { ...store };
  originals.set(original.logHeads, original);
  return Object.defineProperty(Object.assign(store, { [ORIGINAL]: original }), 'appendToLog', { enumerable: false });
}

/** The built-in store that a store is or wraps. */
export const originalOf = (store: Store): Store | undefined =>
  markOf(store) ?? originals.get((store as { readonly logHeads?: object }).logHeads ?? store);

/** A proxy may take each property for a method, so the mark is not read as one. */
function markOf(store: object | null): Store | undefined {
  if (store === null) return undefined;
  const own = Object.getOwnPropertyDescriptor(store, ORIGINAL)?.value as Store | undefined;
  return own ?? markOf(Reflect.getPrototypeOf(store));
}

function replaces(store: Store, ...names: readonly (keyof Store)[]): boolean {
  const original = originalOf(store);
  return original !== undefined && names.some((name) => store[name] !== original[name]);
}

/** Whether a program has replaced a method of `HubStore` in a built-in store. */
export const isWrapped = (store: Store): boolean => replaces(store, ...CONTRACT);

/** Whether a room's message may go into the store's log, where `add` and `load` don't see it.
 *  @param roomLogs the option. Without it, only a store that has an `appendToLog` by its author's wish gets entries. */
export function takesLogEntries(store: Store, roomLogs: boolean | undefined): boolean {
  if (store.appendToLog === undefined || roomLogs === false) return false;
  if (originalOf(store) === undefined || Object.keys(store).includes('appendToLog')) return true;
  // A proxy that wraps every method has replaced `appendToLog` too, perhaps without knowing of it.
  if (isWrapped(store)) return roomLogs === true && replaces(store, 'appendToLog');
  return roomLogs ?? replaces(store, 'appendToLog');
}

/** What a handover may hold. `whole`: the snapshot. `references`: its names and ids, but no message and no status. */
export type HandoverForm = 'whole' | 'references' | 'none';

/** A wrapper that hides names has to replace `remove`, or `setMember` for those of rooms. */
export function handoverFormOf(store: Store): HandoverForm {
  if (replaces(store, 'remove', 'setMember') && !replaces(store, 'releaseOwnership')) return 'none';
  return originalOf(store) === undefined || isWrapped(store) ? 'references' : 'whole';
}
