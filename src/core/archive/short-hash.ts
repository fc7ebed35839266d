/** SHA-256 of a key and a short text, cut to 64 bits. Each archived message needs one, and the library's buffering
 *  costs twice as much as its compression function, so this fills the one block itself. Spec: FIPS 180-4 §5.1.1, §6.2.
 *  @module */
import { _SHA256 } from '@noble/hashes/sha2.js';
import { invariant } from '../support/invariant.ts';

const BLOCK_BYTES = 64;
/** The padding takes one byte, and the length eight. */
const MOST_BYTES = BLOCK_BYTES - 9;

class OneBlock extends _SHA256 {
  readonly #initial = this.get();
  readonly #block = new Uint8Array(BLOCK_BYTES);
  readonly #view = new DataView(this.#block.buffer);
  /** Character codes: a string that is appended to would be allocated anew for each byte. */
  readonly #digits = new Array<number>(16).fill(0);

  hash(key: Uint8Array, text: string): string {
    const length = key.length + text.length;
    invariant(length <= MOST_BYTES, 'a key and its text fit into one block');
    this.#block.fill(0).set(key);
    for (let at = 0; at < text.length; at += 1) this.#block[key.length + at] = text.charCodeAt(at);
    this.#block[length] = 0x80;
    this.#view.setUint32(BLOCK_BYTES - 4, 8 * length);
    this.set(...this.#initial);
    this.process(this.#view, 0);
    for (let at = 0; at < 16; at += 1)
      this.#digits[at] = '0123456789abcdef'.charCodeAt(((at < 8 ? this.A : this.B) >>> (28 - 4 * (at % 8))) & 15);
    return String.fromCharCode(...this.#digits);
  }
}

const shared = new OneBlock();

/** The first 16 hexadecimal digits of the hash.
 *  @param text ASCII; with the key it has at most 55 bytes */
export const shortHash = (key: Uint8Array, text: string): string => shared.hash(key, text);
