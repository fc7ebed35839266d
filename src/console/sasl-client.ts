/** The client's side of a SASL exchange, for a password that the console was given. An authenticator can be asked only
 *  by SASL, and may offer nothing but SCRAM. Spec: RFC 4616 §2, RFC 5802 §3, §7. @module */
import { randomBytes } from 'node:crypto';
import { scramFamilies } from '../core/store/keys.ts';
import type { ScramFamily } from '../core/store/keys.ts';
import type { InTurn, SaslExchange, SaslOutcome } from '../runtime/authenticator.ts';
import { hashOf } from '../runtime/sasl/credentials.ts';
import { H, HMAC, Hi } from '../runtime/sasl/hash.ts';
import { saslprep } from '../runtime/sasl/password.ts';

export type PasswordMechanism = 'PLAIN' | ScramFamily;

/** The mechanisms that need nothing but a password, best first. PLAIN works with any keys that an account has. */
export const passwordMechanisms: readonly PasswordMechanism[] = ['PLAIN', ...scramFamilies.toReversed()];

export interface NameAndPassword {
  readonly username: string;
  readonly password: string;
}

const encode = (bytes: string | Uint8Array): string => Buffer.from(bytes).toString('base64');

/** Runs an exchange to its end.
 *  @param inTurn runs the hashing of the password */
export async function authenticate(
  exchange: SaslExchange,
  mechanism: PasswordMechanism,
  { username, password }: NameAndPassword,
  inTurn: InTurn,
): Promise<SaslOutcome> {
  if (mechanism === 'PLAIN') return exchange.respond(encode(`\0${username}\0${password}`));
  const name = username.replaceAll('=', '=3D').replaceAll(',', '=2C');
  const clientFirst = `n=${name},r=${randomBytes(18).toString('base64')}`;
  const challenge = await exchange.respond(encode(`n,,${clientFirst}`));
  if (challenge.type !== 'challenge') return challenge;
  const serverFirst = Buffer.from(challenge.data, 'base64').toString();
  const [, nonce = '', salt = '', iterations] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(serverFirst) ?? [];
  const hash = hashOf[mechanism];
  const salted = await inTurn(() => Hi(hash, saslprep(password), Buffer.from(salt, 'base64'), Number(iterations)));
  if (salted === undefined) return { type: 'failure', condition: 'aborted' };
  const withoutProof = `c=${encode('n,,')},r=${nonce}`;
  const clientKey = HMAC(hash, salted, 'Client Key');
  const signature = HMAC(hash, H(hash, clientKey), `${clientFirst},${serverFirst},${withoutProof}`);
  const proof = clientKey.map((byte, index) => byte ^ (signature[index] ?? 0));
  return exchange.respond(encode(`${withoutProof},p=${encode(proof)}`));
}
