/** Downgrade protection: with its challenge the server signs what it has offered, so that a client notices when
 *  somebody in between has taken the better mechanisms out. Spec: XEP-0474. @module */
import type { SaslChannel } from '../authenticator.ts';
import { encodeBase64 } from './base64.ts';
import { hashOf } from './credentials.ts';
import type { ScramFamily } from './credentials.ts';
import { H } from './hash.ts';

type Offer = NonNullable<SaslChannel['offered']>;

/** By family, the last offer and its attribute: nearly all connections are offered the same. */
const last = new Map<ScramFamily, Offer & { readonly attribute: string }>();

const isSame = (one: readonly string[], other: readonly string[]): boolean =>
  one.length === other.length && one.every((name, index) => name === other[index]);

/** What is added to server-first-message; nothing where nobody knows what was offered.
 *  @spec XEP-0474 §6.1 */
export function protection(family: ScramFamily, { offered }: SaslChannel): string {
  if (offered === undefined) return '';
  const { mechanisms, channelBindings } = offered;
  const known = last.get(family);
  if (known && isSame(known.mechanisms, mechanisms) && isSame(known.channelBindings, channelBindings))
    return known.attribute;
  const attribute = attributeOf(family, offered);
  last.set(family, { mechanisms: [...mechanisms], channelBindings: [...channelBindings], attribute });
  return attribute;
}

function attributeOf(family: ScramFamily, { mechanisms, channelBindings }: Offer): string {
  // The names are ASCII, so that the order of UTF-16 is that of octets (RFC 4790 §9.3).
  const list = (names: readonly string[]): string => [...names].sort().join('\x1e');
  const text = channelBindings.length === 0 ? list(mechanisms) : `${list(mechanisms)}\x1f${list(channelBindings)}`;
  return `,h=${encodeBase64(H(hashOf[family], Buffer.from(text)))}`;
}
