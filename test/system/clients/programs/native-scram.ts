/** Loaded by programs that use `@xmpp/client`. Its SCRAM salts a password with two calls of Web Crypto for each
 *  iteration, which takes seconds. That function is PBKDF2 (RFC 5802 §2.2), so Node's takes its place. @module */
import { pbkdf2Sync } from 'node:crypto';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.resolve('@xmpp/client'));

Object.assign(require('sasl-scram-sha-1/lib/bitops.js') as object, {
  Hi: (password: string, salt: Uint8Array, iterations: number): Promise<Uint8Array> =>
    Promise.resolve(pbkdf2Sync(password, salt, iterations, 20, 'sha1')),
});
