/** Encrypts and authenticates the frames between two incarnations, since NATS is trusted with nothing. Each direction
 *  between two incarnations has a key of its own (HKDF, RFC 5869), and an incarnation counts its nonces: no incarnation
 *  comes twice, so no nonce does. Spec: RFC 8439.
 *
 *      nonce (12 bytes) · length of the sender's name (1) · that name · encrypted text · tag (16)
 *  @module */
import { createCipheriv, createDecipheriv, createSecretKey, hkdfSync } from 'node:crypto';
import type { KeyObject } from 'node:crypto';

/** Unlike AES-GCM, this cipher sets no limit that matters on how much one key may encrypt. */
const algorithm = 'chacha20-poly1305';
const authTagLength = 16;
const lengthAt = 12;
const nameAt = 13;
/** Keys of ended incarnations, and of names that somebody has made up, must not pile up. */
const mostKeys = 1024;

/** The cipher of one incarnation.
 *  @internal */
export class FrameCipher {
  readonly #secret: string;
  readonly #self: string;
  readonly #header: Buffer;
  readonly #keys = new Map<string, KeyObject>();
  #count = 0n;

  constructor(secret: string, self: string) {
    this.#secret = secret;
    this.#self = self;
    this.#header = Buffer.concat([Buffer.alloc(lengthAt), Buffer.of(self.length), Buffer.from(self, 'latin1')]);
  }

  encrypt(to: string, text: string): Buffer {
    const header = this.#header;
    header.writeBigUInt64BE((this.#count += 1n), lengthAt - 8);
    const plain = Buffer.from(text);
    const cipher = createCipheriv(algorithm, this.#keyOf(this.#self, to), header.subarray(0, lengthAt), {
      authTagLength,
    }).setAAD(header, { plaintextLength: plain.length });
    return Buffer.concat([header, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  }

  /** @returns undefined unless an incarnation with the same secret has encrypted exactly this data for this one */
  decrypt(data: Uint8Array): { readonly from: string; readonly text: string } | undefined {
    const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
    const [textAt, tagAt] = [nameAt + (bytes[lengthAt] ?? 0), bytes.length - authTagLength];
    if (tagAt < textAt) return undefined;
    const from = bytes.toString('latin1', nameAt, textAt);
    const decipher = createDecipheriv(algorithm, this.#keyOf(from, this.#self), bytes.subarray(0, lengthAt), {
      authTagLength,
    });
    decipher.setAAD(bytes.subarray(0, textAt), { plaintextLength: tagAt - textAt }).setAuthTag(bytes.subarray(tagAt));
    try {
      const plain = decipher.update(bytes.subarray(textAt, tagAt));
      decipher.final();
      return { from, text: plain.toString() };
    } catch {
      return undefined;
    }
  }

  #keyOf(from: string, to: string): KeyObject {
    const pair = `${from} ${to}`;
    const key =
      this.#keys.get(pair)
      ?? createSecretKey(Buffer.from(hkdfSync('sha256', this.#secret, 'waystate nodes frames', pair, 32)));
    if (this.#keys.size >= mostKeys) this.#keys.clear();
    this.#keys.set(pair, key);
    return key;
  }
}
