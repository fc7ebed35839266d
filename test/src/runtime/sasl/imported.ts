/** Accounts with keys as other servers make them, derived without the server's sources. @module */
import { createHash, createHmac, pbkdf2Sync, randomBytes, randomUUID } from 'node:crypto';
import type { KeySet } from '../../../../src/core/store/keys.ts';

function keysOf(hash: string, password: string, salt: Buffer, iterations: number) {
  const salted = pbkdf2Sync(password.normalize('NFKC'), salt, iterations, createHash(hash).digest().length, hash);
  const hmac = (text: string) => createHmac(hash, salted).update(text).digest();
  return {
    salt: salt.toString('base64'),
    iterations,
    storedKey: createHash(hash).update(hmac('Client Key')).digest('base64'),
    serverKey: hmac('Server Key').toString('base64'),
  };
}

export const prosodyKeys = (password: string): KeySet => ({
  'SCRAM-SHA-1': keysOf('sha1', password, Buffer.from(randomUUID()), 10_000),
});

export const ejabberdKeys = (password: string, bits: 1 | 256 | 512 = 1): KeySet => ({
  [`SCRAM-SHA-${bits}`]: keysOf(`sha${bits}`, password, randomBytes(16), 4096),
});
