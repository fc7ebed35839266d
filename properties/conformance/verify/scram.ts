/** The client's side of SCRAM. Spec: RFC 5802 §3, §5; RFC 7677. Not here: the server's side
 *  (src/runtime/sasl/scram.ts). @module */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { H, HMAC, Hi } from '../../../src/runtime/sasl/hash.ts';
import type { HashName } from '../../../src/runtime/sasl/hash.ts';

/** The mechanisms, the better first. */
export const scramMechanisms: ReadonlyMap<string, HashName> = new Map([
  ['SCRAM-SHA-256', 'sha256'],
  ['SCRAM-SHA-1', 'sha1'],
]);

/** One exchange. */
export interface ScramExchange {
  /** The client-first-message. */
  readonly first: string;
  /** The client-final-message.
   *  @throws (rejects) when the server's message is none */
  final(serverFirst: string): Promise<string>;
  /** Whether the server has proved that it knows the password, too. */
  accepts(serverFinal: string): boolean;
}

/** The limit on iterations, above what any server asks for: a higher count could take minutes. */
const maxIterations = 10_000_000;

/** Salted passwords are cached: salting is slow, and each history logs in many times. */
const salted = new Map<string, Promise<Buffer>>();

function saltedOf(hash: HashName, password: string, salt: string, iterations: number): Promise<Buffer> {
  const key = JSON.stringify([hash, password, salt, iterations]);
  return salted.getOrInsertComputed(key, () =>
    Hi(hash, password.normalize('NFKC'), Buffer.from(salt, 'base64'), iterations),
  );
}

/** Begins an exchange without channel binding. */
export function beginScram(
  hash: HashName,
  username: string,
  password: string,
  nonce = randomBytes(18).toString('base64'),
): ScramExchange {
  const bare = `n=${username.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${nonce}`;
  let signature: Uint8Array = Buffer.alloc(0);
  return {
    first: `n,,${bare}`,
    async final(serverFirst) {
      const [, r = '', salt = '', count = ''] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(serverFirst) ?? [];
      if (!r.startsWith(nonce) || r === nonce) throw new Error("the server's SCRAM message has another nonce");
      if (!(Number(count) >= 1 && Number(count) <= maxIterations))
        throw new Error(`the server asks for ${count} iterations`);
      const key = await saltedOf(hash, password, salt, Number(count));
      const withoutProof = `c=biws,r=${r}`;
      const message = `${bare},${serverFirst},${withoutProof}`;
      const clientKey = HMAC(hash, key, 'Client Key');
      const mask = HMAC(hash, H(hash, clientKey), message);
      signature = HMAC(hash, HMAC(hash, key, 'Server Key'), message);
      return `${withoutProof},p=${Buffer.from(clientKey.map((byte, at) => byte ^ (mask[at] ?? 0))).toString('base64')}`;
    },
    accepts(serverFinal) {
      const given = Buffer.from(/^v=([^,]+)/.exec(serverFinal)?.[1] ?? '', 'base64');
      return signature.length > 0 && given.length === signature.length && timingSafeEqual(given, signature);
    },
  };
}
