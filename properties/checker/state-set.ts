/** A set of states of equal length, each a few bytes, numbered in the order in which they were added:
 *  arrays for all of them and an open-addressed index, so that hundreds of millions fit. @module */

/** Numbers states. */
export class StateSet {
  /** Of a state, in words of four bytes: those are hashed and compared in a quarter of the time. */
  readonly #length: number;
  /** The state at hand, and the same memory as bytes. */
  readonly #words: Int32Array;
  readonly #bytes: Uint8Array;
  /** In blocks, so that it grows without being copied. */
  readonly #blocks: Int32Array[] = [];
  #index: Int32Array;
  #size = 0;

  /** @param length the bytes of one state */
  constructor(length: number, capacity = 1 << 12) {
    this.#length = Math.ceil(length / 4);
    this.#words = new Int32Array(this.#length);
    this.#bytes = new Uint8Array(this.#words.buffer, 0, length);
    this.#index = new Int32Array(capacity * 2).fill(-1);
  }

  get size(): number {
    return this.#size;
  }

  /** What the states and their index take. */
  get memoryBytes(): number {
    return this.#blocks.length * BLOCK * this.#words.byteLength + this.#index.byteLength;
  }

  /** Copies a state out.
   *  @param into at least as long as a state */
  read(number: number, into: Uint8Array): void {
    const block = this.#blocks[number >>> BITS] ?? NO_WORDS;
    const from = (number & MASK) * this.#length;
    for (let i = 0; i < this.#length; i += 1) this.#words[i] = block[from + i] ?? 0;
    copy(this.#bytes, into);
  }

  /** Adds a state.
   *  @returns its number if it is new, or -1 - its number if it was there */
  add(state: Uint8Array): number {
    if ((this.#size + 1) * 5 > this.#index.length * 3) this.#grow();
    const mask = this.#index.length - 1;
    copy(state, this.#bytes);
    const words = this.#words;
    let slot = this.#hash(words, 0) & mask;
    for (let number = this.#index[slot] ?? -1; number >= 0; number = this.#index[slot] ?? -1) {
      if (this.#equals(number, words)) return -1 - number;
      slot = (slot + 1) & mask;
    }
    this.#index[slot] = this.#size;
    if ((this.#size & MASK) === 0) this.#blocks.push(new Int32Array(this.#length * BLOCK));
    const block = this.#blocks[this.#size >>> BITS] ?? NO_WORDS;
    const from = (this.#size & MASK) * this.#length;
    for (let i = 0; i < this.#length; i += 1) block[from + i] = words[i] ?? 0;
    this.#size += 1;
    return this.#size - 1;
  }

  #equals(number: number, words: Int32Array): boolean {
    const block = this.#blocks[number >>> BITS] ?? NO_WORDS;
    const from = (number & MASK) * this.#length;
    for (let i = 0; i < this.#length; i += 1) if (block[from + i] !== words[i]) return false;
    return true;
  }

  /** The high bits are stirred in after each word, since the index takes the low bits. */
  #hash(words: Int32Array, from: number): number {
    let hash = 0;
    for (let i = from; i < from + this.#length; i += 1) {
      hash = Math.imul(hash ^ (words[i] ?? 0), 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    hash = Math.imul(hash, 0x2c1b3c6d);
    return hash ^ (hash >>> 13);
  }

  #grow(): void {
    this.#index = new Int32Array(this.#index.length * 2).fill(-1);
    const mask = this.#index.length - 1;
    for (let number = 0; number < this.#size; number += 1) {
      let slot = this.#hash(this.#blocks[number >>> BITS] ?? NO_WORDS, (number & MASK) * this.#length) & mask;
      while ((this.#index[slot] ?? -1) >= 0) slot = (slot + 1) & mask;
      this.#index[slot] = number;
    }
  }
}

/** Copies a state over another, and gives that. For a few bytes a loop is quicker than `set`. */
export function copy(state: Uint8Array, into: Uint8Array): Uint8Array {
  if (state.length > 16) into.set(state);
  else for (let i = 0; i < state.length; i += 1) into[i] = state[i] ?? 0;
  return into;
}

const BITS = 16;
const BLOCK = 1 << BITS;
const MASK = BLOCK - 1;
const NO_WORDS = new Int32Array();
