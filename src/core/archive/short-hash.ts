/** SHA-256 of a key and a short text, cut to 64 bits. Each archived message needs one, and the library has a faster
 *  path for input of one block. Spec: FIPS 180-4 §5.1.1, §6.2. @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { invariant } from '../support/invariant.ts';

/** Of a block's 64 bytes, the padding takes one, and the length eight. */
const MOST_BYTES = 55;

/** The first 16 hexadecimal digits of the hash.
 *  @param text ASCII; with the key it has at most 55 bytes */
export function shortHash(key: Uint8Array, text: string): string {
  const input = new Uint8Array(key.length + text.length);
  invariant(input.length <= MOST_BYTES, 'a key and its text fit into one block');
  input.set(key);
  for (let at = 0; at < text.length; at += 1) input[key.length + at] = text.charCodeAt(at);
  return bytesToHex(sha256(input).slice(0, 8));
}
