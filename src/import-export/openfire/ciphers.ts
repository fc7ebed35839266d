/** Decrypts what Openfire encrypts: passwords with Blowfish, and properties with Blowfish or AES. A wrong key shows
 *  in the padding. @module */
import { createDecipheriv, createHash, pbkdf2Sync } from 'node:crypto';
import type { Decipheriv } from 'node:crypto';
import { Blowfish } from 'egoroof-blowfish';

/** Gives undefined for a text that was not encrypted with this key. */
export type Decrypt = (encrypted: string, iv?: string) => string | undefined;

/** The keys and the initialisation vector that every Openfire uses unless it is given others. */
const defaults = {
  blowfishKey: 'Blowfish-CBC',
  aesKey: Buffer.from('f2465d2ad1730b18cb8695a3b1e58927', 'hex'),
  aesIv: Buffer.from('cd91a7c5278b39e0fa72d02983659d74', 'hex'),
};

/** Blowfish in CBC mode. The encrypted text is hexadecimal and begins with its vector; the plain text is UTF-16.
 *  @param salt in base64. With it, Openfire 5.1 derives the key by PBKDF2; values from before that have SHA-1. */
export function blowfish(secret: string = defaults.blowfishKey, salt?: string): Decrypt {
  const keys = [createHash('sha1').update(secret).digest()];
  if (salt !== undefined) keys.unshift(pbkdf2Sync(secret, Buffer.from(salt, 'base64'), 100_000, 32, 'sha512'));
  // With this padding the library removes nothing that ends in a count, which is checked here instead.
  const ciphers = keys.map((key) => new Blowfish(key, Blowfish.MODE.CBC, Blowfish.PADDING.NULL));
  return (encrypted) => {
    const bytes = Buffer.from(encrypted, 'hex');
    if (bytes.length < 16 || bytes.length % 8 !== 0 || 2 * bytes.length !== encrypted.length) return undefined;
    for (const cipher of ciphers) {
      cipher.setIv(bytes.subarray(0, 8));
      const plain = Buffer.from(cipher.decode(bytes.subarray(8), Blowfish.TYPE.UINT8_ARRAY));
      const count = plain.length % 8 === 0 ? (plain.at(-1) ?? 0) : 0;
      if ([2, 4, 6, 8].includes(count) && plain.subarray(-count).every((byte) => byte === count))
        return plain.subarray(0, -count).swap16().toString('utf16le');
    }
    return undefined;
  };
}

/** AES-128, in base64: in CBC mode, or since Openfire 5.1 in GCM. A short secret is filled up from the default key. */
export function aes(secret = ''): Decrypt {
  const key = Buffer.from(defaults.aesKey);
  Buffer.from(secret).copy(key);
  return (encrypted, iv) => {
    const [bytes, vector] = [Buffer.from(encrypted, 'base64'), iv ? Buffer.from(iv, 'base64') : defaults.aesIv];
    const gcm = (): Decipheriv =>
      createDecipheriv('aes-128-gcm', key, vector, { authTagLength: 16 }).setAuthTag(bytes.subarray(-16));
    return textOf(gcm, bytes.subarray(0, -16)) ?? textOf(() => createDecipheriv('aes-128-cbc', key, vector), bytes);
  };
}

function textOf(create: () => Decipheriv, bytes: Buffer): string | undefined {
  try {
    const decipher = create();
    return new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat([decipher.update(bytes), decipher.final()]));
  } catch {
    return undefined;
  }
}
