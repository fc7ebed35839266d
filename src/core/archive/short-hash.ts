/** SHA-256 of a key and a short text, cut to 64 bits. Spec: FIPS 180-4 §6.2. @module */
import { sha256 } from '@noble/hashes/sha2.js';

/** The first 16 hexadecimal digits of the hash.
 *  @param text ASCII */
export function shortHash(key: Uint8Array, text: string): string {
  const input = new Uint8Array(key.length + text.length);
  input.set(key);
  for (let at = 0; at < text.length; at += 1) input[key.length + at] = text.charCodeAt(at);
  return sha256(input).slice(0, 8).toHex();
}
