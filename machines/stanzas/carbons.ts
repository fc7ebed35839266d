/** Which messages an account's other clients get carbons of. Spec: XEP-0280 §6, §9. Not here: which clients those are,
 *  and the carbon itself (the hosts). @module */
import { hasWords, isInvitation, messageTypeOf } from './content.ts';
import { childElements, childIn } from './element.ts';
import type { XmlElement } from './element.ts';

export const CARBONS = 'urn:xmpp:carbons:2';

/** Whether the account has sent a message, or gets it. */
export type CarbonKind = 'sent' | 'received';

/** Whether a message has carbons. An error has them where the message that it answers had (§6.1).
 *  @param peer the bare JID of the other party
 *  @param wasCopied whether the host remembers a key of {@link copyKeyOf} */
export function hasCarbons(
  kind: CarbonKind,
  message: XmlElement,
  peer: string | undefined,
  wasCopied: (key: string) => boolean,
): boolean {
  const { type, id = '' } = message.attrs;
  if (type === 'error') return peer !== undefined && wasCopied(keyOf(kind === 'sent' ? 'received' : 'sent', peer, id));
  return isCopied(message) && !(kind === 'received' && isPrivate(message));
}

/** The key by which a host remembers a message that had carbons, so that an error for it gets carbons too. Undefined if
 *  no error can refer to the message. */
export const copyKeyOf = (kind: CarbonKind, { attrs }: XmlElement, peer: string | undefined): string | undefined =>
  peer === undefined || attrs['id'] === undefined || attrs['type'] === 'error'
    ? undefined
    : keyOf(kind, peer, attrs['id']);

/** By the bare JID: the error comes from the client that got the message, whichever it was sent to. */
const keyOf = (kind: CarbonKind, peer: string, id: string): string => `${kind} ${peer} ${id}`;

/** An event, an identifier or a stamp says nothing about the kind of a message. */
const noPayloads = [undefined, 'http://jabber.org/protocol/pubsub#event', 'urn:xmpp:sid:0', 'urn:xmpp:delay'];

/** Whether a message is for all clients (§6.1): what people write, and what belongs to it, such as receipts and the
 *  setting up of calls. */
function isCopied(message: XmlElement): boolean {
  if (forbidsCopies(message)) return false;
  // What an archive answers is for who has asked.
  if (childIn(message, 'result', 'urn:xmpp:mam:2') !== undefined) return false;
  const type = messageTypeOf(message);
  if (type === 'chat') return true;
  const isPayload = ({ attrs }: XmlElement): boolean => !noPayloads.includes(attrs['xmlns']);
  return type === 'normal' && (hasWords(message) || childElements(message).some(isPayload));
}

/** Whether the sender wants no carbons of a message (§9, XEP-0334 §4.3). */
export const forbidsCopies = (message: XmlElement): boolean =>
  childIn(message, 'private', CARBONS) !== undefined || childIn(message, 'no-copy', 'urn:xmpp:hints') !== undefined;

/** An occupant of a room speaks to one other: the room sends that to each of its clients that has entered. */
export function isPrivate(message: XmlElement): boolean {
  const x = childIn(message, 'x', 'http://jabber.org/protocol/muc#user');
  return x !== undefined && !isInvitation(x) && message.attrs['from']?.includes('/') === true;
}
