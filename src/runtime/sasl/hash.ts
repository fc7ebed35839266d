/** The functions that SCRAM is made of, under the names that the RFC gives them.
 *  Spec: RFC 5802 §2.2, RFC 7677 §3. @module */
import { createHmac, createSecretKey, hash, pbkdf2 } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { promisify } from 'node:util';

/** The hash functions of SCRAM-SHA-1, SCRAM-SHA-256 and SCRAM-SHA-512. */
export type HashName = 'sha1' | 'sha256' | 'sha512';

const pbkdf2InThreadPool = promisify(pbkdf2);

/** The bytes that each hash function gives. */
export const hashLength = { sha1: 20, sha256: 32, sha512: 64 } as const;

/** H(): the hash of some bytes.
 *  @spec RFC 5802 §2.2 */
export function H(name: HashName, bytes: Uint8Array): Buffer {
  return hash(name, bytes, 'buffer');
}

/** HMAC(). Node finds out by exceptions that bytes are no key object, which takes longer than the hashing: so it is given one.
 *  @spec RFC 5802 §2.2 */
export function HMAC(name: HashName, key: Uint8Array | KeyObject, data: string | Uint8Array): Buffer {
  return createHmac(name, key instanceof Uint8Array ? createSecretKey(key) : key).update(data).digest();
}

/** HMAC() with a key in base64, as the store has it. That needs no key object, and so takes half the time. */
export const storedHMAC = (name: HashName, key: string, data: string): Buffer =>
  createHmac(name, key, { encoding: 'base64' }).update(data).digest();

/** Hi(): PBKDF2. It is the one slow function, so it runs in the thread pool, off the event loop.
 *  @spec RFC 5802 §2.2 */
export function Hi(name: HashName, password: string, salt: Uint8Array, iterations: number): Promise<Buffer> {
  return pbkdf2InThreadPool(password, salt, iterations, hashLength[name], name);
}
