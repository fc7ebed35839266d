/** Which messages cause a push notification, and what the push service learns of them. Not here: who is woken
 *  (push.ts). @module */
import type { Element } from 'ltx';
import { isText } from '../../../messages/content.ts';
import { hasLastingContent } from '../../../messages/meaning.ts';
import { messageNameOf } from '../../../messages/report.ts';
import { formElement, textIn } from '../../../stanzas/forms.ts';
import { childElements, ownChildren } from '../../../stanzas/stanza.ts';
import type { Notice } from '../../../state/parcel.ts';
import { detached } from '../../../xml/detached.ts';
import { NS } from '../../../xml/namespaces.ts';

/** Matches as much of a body as a notification shows, in whole characters. */
const beginning = /^.{1,200}/su;

/** Corrections (XEP-0308), retractions (XEP-0424, XEP-0422) and reactions (XEP-0444) concern a message that has had its
 *  notification. They have a body for older clients. */
const amendments = /^urn:xmpp:(message-correct|message-retract|fasten|reactions):/;

/** XEP-0353 §3.1. */
const isCall = ({ name, attrs: { xmlns = '' } }: Element): boolean =>
  name === 'propose' && xmlns.startsWith('urn:xmpp:jingle-message:');

/** XEP-0249 §2, XEP-0045 §7.8.2. */
const isInvitation = (child: Element): boolean =>
  child.attrs.xmlns === 'jabber:x:conference'
  || (child.attrs.xmlns === NS.mucUser && ownChildren(child, 'invite').length > 0);

/** The body of such a message only says that it is encrypted. */
const isEncrypted = ({ name, attrs }: Element): boolean =>
  ['encrypted', 'encryption', 'openpgp'].includes(name) || attrs.xmlns === 'jabber:x:encrypted';

/** Whether a person would want to be woken for a message: a call, an invitation, or something new to read. */
export function isWorthwhile(message: Element): boolean {
  const { type, from = '' } = message.attrs;
  if (type === 'error' || type === 'headline') return false;
  const children = childElements(message);
  if (type === 'groupchat') {
    // A room's history (XEP-0045 §7.2.13) is sent to a client that has just asked for it.
    const room = from.split('/')[0];
    if (children.some(({ attrs }) => attrs.xmlns === NS.delay && attrs.from === room)) return false;
  } else if (children.some((child) => isCall(child) || isInvitation(child))) return true;
  const isReadable = children.some(isText) || hasLastingContent(message);
  return isReadable && !children.some(({ attrs: { xmlns = '' } }) => amendments.test(xmlns));
}

/** Whether a message is something new to read, and neither a call nor an invitation. */
export const isNews = (message: Element): boolean =>
  isWorthwhile(message)
  && (message.attrs.type === 'groupchat' || !childElements(message).some((each) => isCall(each) || isInvitation(each)));

/** The text that a service may learn of a message; undefined if it has none, or is encrypted. */
export const shownTextOf = (message: Element): string | undefined =>
  childElements(message).some(isEncrypted) ? undefined : beginning.exec(textIn(message, 'body') ?? '')?.[0];

/** What is kept of a message for its notifications.
 *  @param isOpen whether the service may learn who has written what */
export function noticeOf(message: Element, account: string, isOpen: boolean): Notice {
  const { type, from } = message.attrs;
  const children = childElements(message);
  const text = isOpen ? shownTextOf(message) : undefined;
  return {
    message: messageNameOf(message, account),
    isCall: type !== 'groupchat' && children.some(isCall),
    isSilent: false,
    sender: isOpen && from !== undefined ? detached(from) : undefined,
    text: text && detached(text),
    settled: new Set(),
  };
}

/** A notice that names no message. */
export const plainNotice = (kind: 'silent' | 'message' | 'call'): Notice => ({
  isCall: kind === 'call',
  isSilent: kind === 'silent',
  sender: undefined,
  text: undefined,
  settled: new Set(),
});

/** The notice for a request (RFC 6120 §8.2.3). Some clients begin a call with one (XEP-0166 §6.2). */
export const noticeOfRequest = (iq: Element): Notice =>
  plainNotice(iq.getChild('jingle', 'urn:xmpp:jingle:1')?.attrs['action'] === 'session-initiate' ? 'call' : 'silent');

/** The form of a notification (XEP-0357 §7). Unless it is silent it has a text: without one, telephones wake the app
 *  and show nothing.
 *  @param count the account's unread messages; undefined if that is not known */
export function summaryOf(notice: Notice, count: number | undefined): Element {
  const { sender, text = 'New message' } = notice;
  if (notice.isSilent) return formElement('result', 'urn:xmpp:push:summary', []);
  return formElement('result', 'urn:xmpp:push:summary', [
    ...(count === undefined ? [] : [{ var: 'message-count', type: 'text-single', values: [`${Math.max(1, count)}`] }]),
    ...(sender === undefined ? [] : [{ var: 'last-message-sender', type: 'jid-single', values: [sender] }]),
    { var: 'last-message-body', type: 'text-single', values: [notice.isCall ? 'Incoming call' : text] },
  ]);
}
