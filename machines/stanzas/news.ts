/** Which messages have something for a person, and which are worth waking her device. Spec: XEP-0066, XEP-0335,
 *  XEP-0357 §7, XEP-0385, XEP-0432, XEP-0447. Not here: when a device is woken (../account/notification.ts). @module */
import { isText, noStoreRuleOf } from './content.ts';
import { childElements, childIn, childNamed, ownChildren } from './element.ts';
import type { XmlElement } from './element.ts';

const JSON_DATA = 'urn:xmpp:json:0';

const is = (element: XmlElement, name: string, xmlns: string): boolean =>
  element.name === name && element.attrs['xmlns'] === xmlns;

export const isLink = (child: XmlElement): boolean => is(child, 'x', 'jabber:x:oob');

/** The element with a `<file/>` and its `<sources/>`, in the current form or in that of XEP-0385. */
export function fileIn<Element extends XmlElement>(child: Element): Element | undefined {
  if (is(child, 'file-sharing', 'urn:xmpp:sfs:0')) return child;
  const isReference = is(child, 'reference', 'urn:xmpp:reference:0');
  return isReference ? childIn(child, 'media-sharing', 'urn:xmpp:sims:1') : undefined;
}

export function jsonIn<Element extends XmlElement>(child: Element): Element | undefined {
  if (is(child, 'payload', 'urn:xmpp:json-msg:0')) return childIn(child, 'json', JSON_DATA);
  return is(child, 'json', JSON_DATA) ? child : undefined;
}

/** An OMEMO element without a payload only carries keys (XEP-0384). */
function isContent(child: XmlElement | string): boolean {
  if (typeof child === 'string') return false;
  if (!isText(child)) return fileIn(child) !== undefined || isLink(child) || jsonIn(child) !== undefined;
  return child.name === 'encrypted' ? childNamed(child, 'payload') !== undefined : child.children.length > 0;
}

/** Whether a message has a text, a file or an application's data. */
export const hasContent = (message: XmlElement): boolean => message.children.some(isContent);

/** The same, and it may be kept for who is not there. Data that may not is a signal between programs. */
export const hasLastingContent = (message: XmlElement): boolean =>
  hasContent(message) && noStoreRuleOf(message) === undefined;

/** Corrections (XEP-0308), retractions (XEP-0424, XEP-0422) and reactions (XEP-0444) concern a message that has had its
 *  notification. They have a body for older clients. */
const amendments = /^urn:xmpp:(message-correct|message-retract|fasten|reactions):/;

/** Whether a message proposes a call (XEP-0353 §3.1). */
export const isCall = (message: XmlElement): boolean =>
  message.attrs['type'] !== 'groupchat'
  && childElements(message).some(
    ({ name, attrs: { xmlns = '' } }) => name === 'propose' && xmlns.startsWith('urn:xmpp:jingle-message:'),
  );

/** XEP-0249 §2, XEP-0045 §7.8.2. */
const invites = (child: XmlElement): boolean =>
  child.attrs['xmlns'] === 'jabber:x:conference'
  || (child.attrs['xmlns'] === 'http://jabber.org/protocol/muc#user' && ownChildren(child, 'invite').length > 0);

const isCallOrInvitation = (message: XmlElement): boolean =>
  message.attrs['type'] !== 'groupchat' && (isCall(message) || childElements(message).some(invites));

/** Whether a person would want to be woken for a message: a call, an invitation, or something new to read. */
export function isWorthwhile(message: XmlElement): boolean {
  const { type, from = '' } = message.attrs;
  if (type === 'error' || type === 'headline') return false;
  if (isCallOrInvitation(message)) return true;
  const children = childElements(message);
  // A room's history (XEP-0045 §7.2.13) is sent to a client that has just asked for it.
  const isStampOfRoom = ({ attrs }: XmlElement): boolean =>
    attrs['xmlns'] === 'urn:xmpp:delay' && attrs['from'] === from.split('/')[0];
  if (type === 'groupchat' && children.some(isStampOfRoom)) return false;
  const isReadable = children.some(isText) || hasLastingContent(message);
  return isReadable && !children.some(({ attrs: { xmlns = '' } }) => amendments.test(xmlns));
}

/** Whether a message is something new to read, and neither a call nor an invitation. */
export const isNews = (message: XmlElement): boolean => isWorthwhile(message) && !isCallOrInvitation(message);
