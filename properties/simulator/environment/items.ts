/** Turns XML into the items of the log. Not here: when they are recorded (recorder.ts). @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { presenceOf } from '../../../src/judges/presence.ts';
import { bareOf } from '../specification/log.ts';
import type { Item, Message, MessageItem } from '../specification/log.ts';
import { messageIn } from '../../random/world/copies.ts';
import { notificationIn } from '../client/push-service.ts';
import { isOfRoom } from '../client/view.ts';

/** The messages of a history, by their `id`. */
export type Messages = ReadonlyMap<string, Message>;

const forms = { live: 'itself', received: 'carbon', archive: 'result' } as const;
const OTHER: Item = { is: 'other' };

/** @returns undefined for a message that nobody in the history has sent, and for its sender's own carbon */
export function messageItemOf(element: Element, messages: Messages): MessageItem | undefined {
  const { to = '' } = element.attrs;
  const found = messageIn(element, bareOf(to));
  const message = messages.get(found?.message.attrs.id ?? '');
  if (found === undefined || message === undefined || found.how === 'sent') return undefined;
  const isError = found.message.attrs.type === 'error' && message.type !== 'error';
  const isDelayed = element.getChild('delay', NS.delay) !== undefined;
  const form = element.getChild('offline', NS.retrieval) === undefined ? forms[found.how] : 'result';
  return { is: 'message', message, isError, to, form, isDelayed, stanzaId: found.archiveId };
}

const priorityOf = (presence: Element): number | undefined =>
  presence.attrs.type === undefined ? Number(presence.getChildText('priority')) : undefined;

const isAvailability = ({ name, attrs: { type = 'unavailable' } }: Element): boolean =>
  name === 'presence' && type === 'unavailable';

/** What a client says.
 *  @param jid its full JID, once it has one */
export function requestIn(element: Element, messages: Messages, jid: string | undefined): Item {
  const { name } = element;
  const { from, to, type, xmlns } = element.attrs;
  if (jid !== undefined && from !== undefined && from !== jid && from !== bareOf(jid)) return { is: 'invalid from' };
  if (name === 'message') return messageItemOf(element, messages) ?? OTHER;
  if (xmlns === NS.clientState) return { is: 'client state', isActive: name === 'active' };
  if (xmlns === NS.streams) return { is: 'closing tag' };
  const [payload] = element.getChildElements();
  const wish = [element, payload].find((each) => each?.attrs.xmlns === NS.carbons);
  if (wish !== undefined) return { is: 'carbons', hasCarbons: wish.name === 'enable' };
  if (payload?.is('enable', NS.push) === true) return { is: 'registration', node: payload.attrs.node ?? '' };
  if (payload?.attrs.xmlns === NS.retrieval || payload?.attrs.node === NS.retrieval) return { is: 'retrieval' };
  if (payload?.is('session', NS.session) === true) return { is: 'session request' };
  if (name === 'a') return { is: 'count' };
  if (payload?.attrs.xmlns === NS.invisible) return { is: 'visibility', isInvisible: payload.name === 'invisible' };
  if (!isAvailability(element)) return OTHER;
  if (to === undefined) return { is: 'presence', priority: priorityOf(element) };
  const isVisit = isOfRoom(to) && (type !== undefined || element.getChild('x', NS.muc) !== undefined);
  return isVisit ? { is: 'visit', room: bareOf(to), isInside: type === undefined } : OTHER;
}

/** What a server says to a client or a component. One answer of SASL2 can bind a resource and enable stream
 *  management.
 *  @param jid the full JID of the client, once it has one */
export function itemsIn(element: Element, messages: Messages, jid: string | undefined): Item[] {
  const { name, attrs } = element;
  const sent = element.getChild('sent', NS.carbons) && messages.get(messageIn(element, '')?.message.attrs.id ?? '');
  if (sent !== undefined && attrs.type !== 'error') return [{ is: 'sent carbon', message: sent }];
  if (name === 'message') return [messageItemOf(element, messages) ?? claimIn(element) ?? OTHER];
  const notification = name === 'iq' ? notificationIn(element, 0) : undefined;
  if (notification) return [{ is: 'notification', node: notification.node, isTelling: notification.sender !== '' }];
  if (name === 'enabled') return [{ is: 'enabled', token: attrs.id }];
  if (name === 'resumed') return [{ is: 'resumed', token: attrs['previd'] }];
  if (isAvailability(element)) return [availabilityIn(element, jid)];
  const bound = element.getChild('bound');
  const given = bound
    ? element.getChildText('authorization-identifier')
    : element.getChild('bind')?.getChildText('jid');
  const inner = bound?.getChild('enabled') ?? element.getChild('resumed');
  return [given == null ? OTHER : { is: 'bound', jid: given }, ...(inner ? itemsIn(inner, messages, jid) : [])];
}

/** An announcement has the `id` of its claim as its text. */
function claimIn(element: Element): Item | undefined {
  const message = messageIn(element, bareOf(element.attrs.to ?? ''))?.message ?? element;
  const id = [message.attrs.id, message.getChildText('body')].find((text) => text?.startsWith('claim-'));
  return id == null ? undefined : { is: 'claim', id };
}

/** Whether a stanza is a request other than a ping. */
export const isRequest = (element: Element): boolean =>
  element.name === 'iq' && ['get', 'set'].includes(element.attrs.type ?? '') && !element.getChild('ping', NS.ping);

/** The room in which a stanza may grant an affiliation: by a request, or by an invitation (XEP-0045 §7.8.2, §9). */
export function administeredBy({ name, attrs: { to = '', type } }: Element): string | undefined {
  const mayGrant = name === 'iq' ? type === 'set' : name === 'message' && type !== 'groupchat';
  return mayGrant && isOfRoom(to) && to === bareOf(to) ? to : undefined;
}

function availabilityIn(presence: Element, jid: string | undefined): Item {
  const { from, to, type, codes = [] } = presenceOf(presence);
  if (from === jid && to !== jid) return { is: 'presence', priority: priorityOf(presence) };
  // An occupant whose nickname changes stays in the room (XEP-0045 §7.6).
  const isOwn = codes.includes('110') && !codes.includes('303');
  if (!isOwn) return OTHER;
  const affiliation = presence.getChild('x', NS.mucUser)?.getChild('item')?.attrs['affiliation'];
  const isAppointed = affiliation === 'member' || affiliation === 'admin';
  return { is: 'visit', room: bareOf(from), isInside: type === undefined, isAppointed };
}
