/** Downgrade protection: with its challenge the server signs what it has offered, so that a client notices when
 *  somebody in between has taken the better mechanisms out. Spec: XEP-0474. @module */
import type { SaslChannel } from '../authenticator.ts';
import { encodeBase64 } from './base64.ts';
import { hashOf } from './credentials.ts';
import type { ScramFamily } from './credentials.ts';
import { H } from './hash.ts';

/** What is added to server-first-message; nothing where nobody knows what was offered.
 *  @spec XEP-0474 §6.1 */
export function protection(family: ScramFamily, { offered }: SaslChannel): string {
  if (offered === undefined) return '';
  // The names are ASCII, so that the order of UTF-16 is that of octets (RFC 4790 §9.3).
  const list = (names: readonly string[]): string => [...names].sort().join('\x1e');
  const { mechanisms, channelBindings } = offered;
  const text = channelBindings.length === 0 ? list(mechanisms) : `${list(mechanisms)}\x1f${list(channelBindings)}`;
  return `,h=${encodeBase64(H(hashOf[family], Buffer.from(text)))}`;
}
