/** A bounded map that drops its oldest entry, so that no peer can make it grow. @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { detached } from '../xml/detached.ts';

/** Characters of a key that is kept as it is. A longer one, such as one made of an `id` that a client has chosen, is kept as its hash. */
const MOST_CHARACTERS = 256;

const kept = (key: string): string => (key.length <= MOST_CHARACTERS ? key : sha256(utf8ToBytes(key)).toHex());

/** Values by key, as many as the limit says; the oldest gives way. */
export class Recent<V> {
  readonly #limit: number;
  readonly #values = new Map<string, V>();

  constructor(limit: number) {
    this.#limit = limit;
  }

  set(key: string, value: V): void {
    const short = detached(kept(key));
    this.#values.delete(short);
    this.#values.set(short, value);
    if (this.#values.size <= this.#limit) return;
    const [oldest] = this.#values.keys();
    if (oldest !== undefined) this.#values.delete(oldest);
  }

  get(key: string): V | undefined {
    return this.#values.get(kept(key));
  }

  get size(): number {
    return this.#values.size;
  }

  has(key: string): boolean {
    return this.#values.has(kept(key));
  }

  /** The entries, the oldest first; a long key appears as its hash. */
  entries(): readonly (readonly [string, V])[] {
    return [...this.#values];
  }

  /** Removes the entries that match a predicate.
   *  @param isForgotten is given each key as it is kept, a long one as its hash */
  forget(isForgotten: (key: string, value: V) => boolean): void {
    for (const [key, value] of this.#values) if (isForgotten(key, value)) this.#values.delete(key);
  }

  /** Takes a value out. */
  take(key: string): V | undefined {
    const short = kept(key);
    const value = this.#values.get(short);
    this.#values.delete(short);
    return value;
  }
}
