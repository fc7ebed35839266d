/** What the push service learns of a message. Not here: which messages cause a notification
 *  (machines/stanzas/news.ts), who is woken (push.ts). @module */
import type { Element } from 'ltx';
import { isCall } from '../../../../../machines/stanzas/news.ts';
import { messageNameOf } from '../../../messages/report.ts';
import { formElement, textIn } from '../../../stanzas/forms.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import type { Notice } from '../../../state/parcel.ts';
import { detached } from '../../../xml/detached.ts';

/** Matches as much of a body as a notification shows, in whole characters. */
const beginning = /^.{1,200}/su;

/** The body of such a message only says that it is encrypted. */
const isEncrypted = ({ name, attrs }: Element): boolean =>
  ['encrypted', 'encryption', 'openpgp'].includes(name) || attrs.xmlns === 'jabber:x:encrypted';

/** The text that a service may learn of a message; undefined if it has none, or is encrypted. */
export const shownTextOf = (message: Element): string | undefined =>
  childElements(message).some(isEncrypted) ? undefined : beginning.exec(textIn(message, 'body') ?? '')?.[0];

/** What is kept of a message for its notifications.
 *  @param isOpen whether the service may learn who has written what */
export function noticeOf(message: Element, account: string, isOpen: boolean): Notice {
  const { from } = message.attrs;
  const text = isOpen ? shownTextOf(message) : undefined;
  return {
    message: messageNameOf(message, account),
    isCall: isCall(message),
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
