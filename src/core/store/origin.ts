/** Which defaults a store was created with, so that a new default changes nothing on a server that is upgraded
 *  (decision 0040). Not here: the defaults themselves (src/config/store-defaults.ts). @module */

/** What a store records at its creation, and never changes. */
export interface StoreOrigin {
  /** The edition of the defaults: 0 for a store that was created without this record. */
  readonly defaults: number;
}

/** The origin of a store that this release creates. */
export const newOrigin: StoreOrigin = { defaults: 1 };

/** The origin of a store that has no record of it. */
export const unrecordedOrigin: StoreOrigin = { defaults: 0 };

/** What a store answers if it has `keepsOrigin: true`. */
export interface OriginOperations {
  'origin.read': { request: object; reply: StoreOrigin };
}

interface OriginStore {
  readonly keepsOrigin: true;
  perform(request: { readonly op: 'origin.read' }): Promise<StoreOrigin>;
}

const keepsOrigin = (store: object): store is OriginStore => 'keepsOrigin' in store && store.keepsOrigin === true;

/** Reads the origin of any store. A program's own store has no record of it. */
export const readOrigin = async (store: object): Promise<StoreOrigin> =>
  keepsOrigin(store) ? store.perform({ op: 'origin.read' }) : unrecordedOrigin;
