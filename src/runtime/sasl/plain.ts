/** PLAIN: the client sends the password, and the server checks it against the same keys as SCRAM, or has it checked. For channels
 *  that nobody overhears. Spec: RFC 4616.
 *  Nothing is cached: by keys each log-in costs one PBKDF2, in the thread pool, when it has its turn. @module */
import { timingSafeEqual } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { InTurn, SaslChannel } from '../authenticator.ts';
import { scramKeys } from './credentials.ts';
import { clientFirst, failure } from './exchange.ts';
import type { Failure, Step } from './exchange.ts';
import { accountOf, mayActAs } from './identity.ts';
import { longestPassword, saslprep } from './password.ts';
import type { FindVerifier, Verifier } from './verifier.ts';

/** `[authzid] NUL authcid NUL passwd` (RFC 4616 §2). */
const grammar = /^([^\0]*)\0([^\0]+)\0([^\0]+)$/;

/** Whether this is the password of the account, as the client has sent it; undefined when the exchange is over, and a
 *  failure where the client is to learn more than that it was refused. */
export type Prove = (account: BareJid, password: string) => Promise<boolean | Failure | undefined>;

/** Begins a PLAIN exchange.
 *  @param maxBytes the longest password that `prove` is given
 *  @spec RFC 4616 §2 */
export function plain(channel: SaslChannel, prove: Prove, maxBytes = longestPassword): Step {
  return clientFirst(async (message) => {
    const [, authzid, authcid = '', passwd = ''] = grammar.exec(message) ?? [];
    if (authzid === undefined) return failure('malformed-request');
    const account = accountOf(authcid, channel);
    if (account === undefined) return failure('not-authorized');
    if (!mayActAs(account, authzid === '' ? undefined : authzid, channel)) return failure('invalid-authzid');
    if (Buffer.byteLength(passwd) > maxBytes) return failure('not-authorized');
    const isProven = await prove(account, passwd);
    if (isProven === undefined) return failure('aborted');
    if (typeof isProven === 'object') return isProven;
    return isProven ? { type: 'success', account } : failure('not-authorized');
  });
}

/** Derives and stores the keys that an account lacks, from its prepared password. */
export type Complete = (account: BareJid, password: string, proven: Verifier) => Promise<unknown>;

/** Proves by the best keys that the account has in the store. */
export function byKeys(findVerifier: FindVerifier, inTurn: InTurn, complete?: Complete): Prove {
  return async (account, sent) => {
    const password = saslprep(sent);
    if (password === '') return false;
    const verifier = await findVerifier(account);
    const { family, keys, genuine, missing } = verifier;
    const shown = await inTurn(() => scramKeys(family, password, Buffer.from(keys.salt, 'base64'), keys.iterations));
    if (shown === undefined) return undefined;
    const isEqual = timingSafeEqual(Buffer.from(shown.storedKey, 'base64'), Buffer.from(keys.storedKey, 'base64'));
    if (!isEqual || !genuine) return false;
    if (missing.length > 0) await complete?.(account, password, verifier);
    return true;
  };
}

/** A password is shown only where nobody overhears it.
 *  @spec RFC 6120 §13.8.3 */
export const suitsPlain = ({ secure, insecurePlain }: SaslChannel): boolean => secure || insecurePlain;
