/** Tells a built-in store, of a server or a hub, from a program's wrapper around it. A spread, an assignment,
 *  inheritance and a proxy all pass on members that their author has never heard of, and a call of such a member would
 *  bypass the wrapper. So a wrapper has a capability only if it names it. Not here: which capabilities there are
 *  (./hub/storage/wrappers.ts, src/core/store/capabilities.ts). @module */

/** A built-in store, and the methods that it was made with. */
export interface Original<Store> {
  readonly store: Store;
  readonly methods: Partial<Store>;
}

/** The key of a store's {@link Original}. A spread copies it. */
const ORIGINAL = Symbol('original');

/** Counts the reads of built-in flags. Nothing else tells a proxy's own `true` from one that it passes on. */
let flagReads = 0;

/** Marks a store as built in.
 *  @param methods those that a wrapper may replace
 *  @param capabilities the flags and methods that a wrapper must name. No spread copies them. */
export function markBuiltIn<Store extends object>(
  store: Store,
  methods: Partial<Store>,
  capabilities: readonly (keyof Store)[],
): Original<Store> {
  for (const name of capabilities)
    Object.defineProperty(store, name, { enumerable: false, ...(store[name] === true && flagAccessors(name)) });
  const original = { store, methods };
  // A function keeps the cycle out of deep copies and comparisons of the store.
  Object.assign(store, { [ORIGINAL]: () => original });
  return original;
}

function flagAccessors(name: PropertyKey): PropertyDescriptor {
  return {
    get() {
      flagReads += 1;
      return true;
    },
    set(value: unknown) {
      Object.defineProperty(this, name, { value, enumerable: true, writable: true, configurable: true });
    },
  };
}

/** The built-in store that a store is or wraps. A proxy may take each property for a method, so the mark is not read as
 *  one. */
export function originalOf<Store extends object>(store: Store | null): Original<Store> | undefined {
  if (store === null) return undefined;
  const mark = Object.getOwnPropertyDescriptor(store, ORIGINAL)?.value as (() => Original<Store>) | undefined;
  return mark?.() ?? originalOf(Reflect.getPrototypeOf(store) as Store | null);
}

/** Whether a program has replaced one of these methods of a built-in store. */
export function replaces<Store extends object>(
  store: Store,
  methods: readonly (keyof Store)[],
  original = originalOf(store),
): boolean {
  return original !== undefined && methods.some((name) => store[name] !== original.methods[name]);
}

/** Whether a store has a capability from its author, and not from a built-in store. */
export function names<Store extends object>(
  store: Store,
  capability: keyof Store & string,
  original = originalOf(store),
): boolean {
  const readsBefore = flagReads;
  const value = store[capability];
  // A proxy may wrap every method without knowing of this one, so a new function proves nothing.
  if (typeof value === 'function') return original === undefined || Object.keys(store).includes(capability);
  return value === true && flagReads === readsBefore;
}

/** Whether a capability may be used: the store names it, or is built in and not wrapped.
 *  @param bypassed the methods that don't see what the capability does */
export function offers<Store extends object>(
  store: Store,
  capability: keyof Store & string,
  bypassed: readonly (keyof Store)[],
  original = originalOf(store),
): boolean {
  if (names(store, capability, original)) return true;
  return Boolean(store[capability]) && original !== undefined && !replaces(store, bypassed, original);
}
