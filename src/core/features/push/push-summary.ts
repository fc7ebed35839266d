/** Which messages cause a push notification, and what the push service learns of them. Not here: who is woken
 *  (push.ts). @module */
import type { Element } from 'ltx';
import { hasWords } from '../../messages/content.ts';
import { formElement, textIn } from '../../stanzas/forms.ts';
import { childElements } from '../../stanzas/stanza.ts';
import { NS } from '../../xml/namespaces.ts';

/** Matches as much of a body as a notification shows, in whole characters. */
const beginning = /^.{1,200}/su;

const isCall = (message: Element): boolean =>
  childElements(message).some(
    ({ name, attrs: { xmlns = '' } }) => name === 'propose' && xmlns.startsWith('urn:xmpp:jingle-message:'),
  );

/** The body of such a message only says that it is encrypted. */
const isEncrypted = (message: Element): boolean =>
  childElements(message).some(
    ({ name, attrs }) => ['encrypted', 'encryption', 'openpgp'].includes(name) || attrs.xmlns === 'jabber:x:encrypted',
  );

/** Whether a message causes a notification: text and calls do. A message with this server's `<delay/>` has caused one
 *  already. */
export function isWorthwhile(message: Element, domain: string): boolean {
  return (
    (hasWords(message) || isCall(message))
    && !childElements(message).some(
      ({ name, attrs }) => name === 'delay' && attrs.xmlns === NS.delay && attrs.from === domain,
    )
  );
}

/** The form of a notification (XEP-0357 §7). It always has a text: without one, some telephones show nothing.
 *  @param isOpen whether the service may learn who has written what */
export function summaryOf(message: Element, isOpen: boolean): Element {
  const words = isOpen && !isEncrypted(message) ? beginning.exec(textIn(message, 'body') ?? '')?.[0] : undefined;
  const sender = isOpen ? message.attrs.from : undefined;
  return formElement('result', 'urn:xmpp:push:summary', [
    { var: 'message-count', type: 'text-single', values: ['1'] },
    ...(sender === undefined ? [] : [{ var: 'last-message-sender', type: 'jid-single', values: [sender] }]),
    {
      var: 'last-message-body',
      type: 'text-single',
      values: [isCall(message) ? 'Incoming call' : (words ?? 'New message')],
    },
  ]);
}
