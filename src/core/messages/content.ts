/** What of a message is for a person: the one table that says what is kept for who is not there. Spec: XEP-0160 §3,
 *  XEP-0334, XEP-0249. Not here: which types of messages are stored at all (machines/whether.ts), and how (offline.ts).
 *  @module */
import type { Element } from 'ltx';
import type { MessageTraits } from '../../../machines/messages/entry.ts';
import type { MessageType } from '../../../machines/vocabulary.ts';
import { isRoomEvent } from '../stanzas/room-event.ts';
import { childElements, childIn, messageTypeOf, ownChildren } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';

/** What an element makes of its message: it has words for a person; or means something at this moment only; or goes
 *  with something else, and is nothing by itself. */
type Worth = 'words' | 'passing' | 'beside';
type Judgement = Worth | ((element: Element) => Worth | undefined);

/** Chat states, their older form (XEP-0022), and letters as they are typed (XEP-0301). */
const typing: readonly string[] = [NS.chatStates, 'jabber:x:event', 'urn:xmpp:rtt:0'];

/** By namespace, or namespace and name; the stanza's own elements by name. What is not here may matter to somebody, and
 *  is kept: receipts and markers, invitations, a call and its retraction (XEP-0353), reactions, whatever comes next. */
const worths: ReadonlyMap<string, Judgement> = new Map<string, Judgement>([
  ['body', 'words'],
  ['eu.siacs.conversations.axolotl', 'words'], // XEP-0384, up to 0.3
  ['urn:xmpp:omemo:1', 'words'],
  ['urn:xmpp:omemo:2', 'words'],
  ['urn:xmpp:openpgp:0', 'words'], // XEP-0373
  ['jabber:x:encrypted', 'words'], // XEP-0027

  ...typing.map((namespace) => [namespace, 'passing'] as const),
  [NS.mucUser, (x) => (isInvitation(x) ? undefined : 'passing')], // XEP-0045: what has changed in a room
  // XEP-0313 §4.2: what a room, or another server, answers to who has asked its archive
  [`${NS.archive} result`, 'passing'],
  // XEP-0060: the node has it
  [NS.pubsubEvent, (event) => (messagesIn(event).every(isPassing) ? 'passing' : undefined)],

  ['thread', 'beside'],
  [NS.hints, 'beside'],
  [NS.stanzaIds, 'beside'],
  [NS.occupantIds, 'beside'],
  [NS.delay, 'beside'],
  [`${NS.carbons} private`, 'beside'],
  ['urn:xmpp:receipts request', 'beside'], // XEP-0184
  ['urn:xmpp:chat-markers:0 markable', 'beside'], // XEP-0333
  ['http://jabber.org/protocol/nick', 'beside'], // XEP-0172
  ['http://jabber.org/protocol/shim', 'beside'], // XEP-0131
  ['http://jabber.org/protocol/address', 'beside'], // XEP-0033
]);

function worthOf(element: Element): Worth | undefined {
  const {
    name,
    attrs: { xmlns },
  } = element;
  const worth = xmlns === undefined ? worths.get(name) : (worths.get(xmlns) ?? worths.get(`${xmlns} ${name}`));
  return typeof worth === 'function' ? worth(element) : worth;
}

/** Whether nothing of a message outlasts the moment. */
export function isPassing(message: Element): boolean {
  let hasPassing = false;
  for (const child of message.children) {
    const worth = typeof child === 'string' ? 'beside' : worthOf(child);
    if (worth === 'passing') hasPassing = true;
    else if (worth !== 'beside') return false;
  }
  return hasPassing;
}

export const isInvitation = (x: Element): boolean =>
  ownChildren(x, 'invite').length + ownChildren(x, 'decline').length > 0;

/** The messages that a notification carries: some rooms speak so to who is not in them. */
export const messagesIn = (element: Element): readonly Element[] =>
  childElements(element).flatMap((child) => (child.name === 'message' ? [child] : messagesIn(child)));

/** The rule that forbids storing a message for an absent user; undefined if it may be stored. Its sender is told
 *  nothing: an error would tell strangers who is there (RFC 6121 §11). `<no-permanent-store/>` is about archives, not
 *  about this (XEP-0334 §3.3). */
export function noStoreRuleOf(message: Element): string | undefined {
  if (childIn(message, 'no-store', NS.hints) !== undefined) return 'XEP-0334 §4.2: <no-store/>';
  if (childIn(message, 'store', NS.hints) !== undefined) return undefined;
  return isPassing(message) ? 'XEP-0160 §3: nothing in it outlasts the moment' : undefined;
}

/** Which of the rules of {@link noStoreRuleOf} it is, for observers. */
export const unstorableKindOf = (message: Element): 'no-store' | 'transient' =>
  childIn(message, 'no-store', NS.hints) === undefined ? 'transient' : 'no-store';

const CHAT: MessageTraits = { isStorable: true, isForTheMoment: false, routingType: 'chat' };

/** Whether the content of a message is of no use to another session than the one that it names. A chat is for any
 *  session of its user (RFC 6121 §8.5.3.2.1, DESIGN D20), unless it only shows typing. */
const isBoundToSession = (message: Element): boolean =>
  isPassing(message)
  && (message.attrs.type !== 'chat' || childElements(message).some(({ attrs }) => typing.includes(attrs.xmlns ?? '')));

/** Classifies a message as it enters an inbox. A chat state lasts where its sender asks for that (XEP-0334 §4.4). */
export function traitsOf(message: Element): MessageTraits {
  const mayBeStored = isStorable(message);
  // Most messages share one object, which lives until they are received.
  if (mayBeStored && message.attrs.type === 'chat') return CHAT;
  const isForTheMoment = !mayBeStored && (!isOfUser(message) || isBoundToSession(message));
  const traits = { isStorable: mayBeStored, isForTheMoment, routingType: routingTypeOf(message) };
  return isRoomEvent(message) ? { ...traits, isForEverySession: true } : traits;
}

/** Receipts (XEP-0184 §5) and markers (XEP-0333), by namespace and name. */
const receipts: ReadonlySet<string> = new Set([
  'urn:xmpp:receipts received',
  ...['received', 'displayed', 'acknowledged'].map((name) => `urn:xmpp:chat-markers:0 ${name}`),
]);

/** Whether a child of a message is a receipt or a marker. */
export const isReceipt = ({ name, attrs }: Element): boolean => receipts.has(`${attrs.xmlns} ${name}`);

/** The id of the message up to which the sender of a marker has read (XEP-0333 §4). */
export const markedBy = (message: Element): string | undefined =>
  (childIn(message, 'displayed', NS.markers) ?? childIn(message, 'acknowledged', NS.markers))?.attrs.id;

/** The type by which a message is routed. A receipt or marker without a type is routed as chat: it names the session
 *  that wrote the message, which may have ended long ago, and RFC 6121 §8.5.3.2.1 would refuse it then. */
export function routingTypeOf(message: Element): MessageType {
  const type = messageTypeOf(message);
  return type === 'normal' && childElements(message).some(isReceipt) ? 'chat' : type;
}

/** Whether a message belongs in an archive (XEP-0313 §6.1.1, XEP-0334 §4): what would wait for who is not there, and
 *  may stay. */
export const isArchived = (message: Element): boolean => isOfUser(message) && isLasting(message);

/** Whether a message would wait for who is not there. */
export const isStorable = (message: Element): boolean => isOfUser(message) && noStoreRuleOf(message) === undefined;

const isOfUser = ({ attrs: { type } }: Element): boolean =>
  type !== 'groupchat' && type !== 'headline' && type !== 'error';

/** Whether what a message says is for later, too. */
export const isLasting = (message: Element): boolean =>
  childIn(message, 'no-permanent-store', NS.hints) === undefined && noStoreRuleOf(message) === undefined;

/** Whether a child of a message is something to read, encrypted or not. */
export const isText = (child: Element): boolean => worthOf(child) === 'words';

/** Whether there is something to read in a message, and it may be kept for who comes later. */
export function hasWords(message: Element): boolean {
  return childIn(message, 'no-store', NS.hints) === undefined && childElements(message).some(isText);
}
