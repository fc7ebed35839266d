/** The mechanisms by which a client shows that it has a token, in one round trip and without sending it. Spec:
 *  draft-schmaus-kitten-sasl-ht-09, which XEP-0484 §3.1 names. Not here: which tokens there are (tokens.ts). @module */
import { timingSafeEqual } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { LoginToken } from '../../core/input.ts';
import type { SaslChannel, SaslExchange, SaslOutcome } from '../authenticator.ts';
import { decodeBase64, decodeUtf8, encodeBase64 } from './base64.ts';
import type { LoginLimit } from './bearer.ts';
import { failure, type Failure } from './exchange.ts';
import { hashLength, HMAC } from './hash.ts';
import { accountOf } from './identity.ts';

/** Each mechanism, best first, and the channel binding that it needs. */
const bindingOf = new Map<string, string | undefined>([
  ['HT-SHA-256-EXPR', 'tls-exporter'],
  ['HT-SHA-256-ENDP', 'tls-server-end-point'],
  ['HT-SHA-256-NONE', undefined],
]);

/** The mechanisms that a channel allows: a token is shown under TLS only (XEP-0484 §6), bound to it as well as can
 *  be. */
export function hashedTokenMechanisms({ secure, bindings }: SaslChannel): readonly string[] {
  const names: string[] = [];
  bindingOf.forEach((binding, name) => {
    if (secure && (binding === undefined || bindings.has(binding))) names.push(name);
  });
  return names;
}

/** Finds the token that a client has shown, and says what becomes of it; undefined when it has none that is good.
 *  @param isShown whether it is this one */
export type Redeem = (
  account: BareJid,
  isShown: (token: string) => boolean,
) => Promise<{ readonly token: string; readonly next?: LoginToken; readonly limit?: LoginLimit } | Failure | undefined>;

/** Begins an exchange. */
export function hashedToken(channel: SaslChannel, mechanism: string, redeem: Redeem): SaslExchange {
  const binding = channel.bindings.get(bindingOf.get(mechanism) ?? '') ?? new Uint8Array();
  const proofOf = (token: string, side: 'Initiator' | 'Responder'): Buffer =>
    HMAC('sha256', Buffer.from(token), Buffer.concat([Buffer.from(side), binding]));
  return {
    async respond(data = ''): Promise<SaslOutcome> {
      const message = decodeBase64(data);
      if (message === undefined) return failure('incorrect-encoding');
      const end = message.indexOf(0);
      const proof = message.subarray(end + 1);
      const username = decodeUtf8(message.subarray(0, Math.max(end, 0)));
      // After `not-authorized` a client uses its password; after `malformed-request` xmpp.js gives up.
      if (end < 1 || username === undefined || proof.length !== hashLength.sha256) return failure('not-authorized');
      const account = accountOf(username, channel);
      const redeemed =
        account && (await redeem(account, (token) => timingSafeEqual(proofOf(token, 'Initiator'), proof)));
      // A token that was good once can't be told from one that never was: whoever shows it is to log in by other means
      // (XEP-0484 §4.2).
      if (account === undefined || redeemed === undefined) return failure('credentials-expired');
      if ('condition' in redeemed) return redeemed;
      return {
        type: 'success',
        account,
        data: encodeBase64(proofOf(redeemed.token, 'Responder')),
        ...(redeemed.next && { token: redeemed.next }),
        ...redeemed.limit,
      };
    },
  };
}
