/** The account that a SASL message names. An authenticator names an account only on success, and a failure has to be
 *  logged and counted for the account as well. Spec: RFC 4616 §2, RFC 5802 §7, XEP-0484 §3.4. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { decodeBase64, decodeUtf8 } from '../sasl/base64.ts';
import { accountOf, type Realm } from '../sasl/identity.ts';
import { readClientFirst } from '../sasl/message.ts';

/** The account in the first message of a client; undefined for a name that no account can have, and for an unknown
 *  mechanism.
 *  @param data base64 */
export function claimedAccount(mechanism: string, data: string, realm: Realm): BareJid | undefined {
  const message = decodeBase64(data);
  const username = message && usernameIn(mechanism, message);
  return username === undefined ? undefined : accountOf(username, realm);
}

function usernameIn(mechanism: string, message: Buffer): string | undefined {
  if (mechanism === 'PLAIN') return decodeUtf8(message)?.split('\0')[1];
  if (mechanism.startsWith('SCRAM-')) return readClientFirst(decodeUtf8(message) ?? '')?.username;
  // A binary proof follows the name.
  return mechanism.startsWith('HT-') ? decodeUtf8(message.subarray(0, Math.max(0, message.indexOf(0)))) : undefined;
}
