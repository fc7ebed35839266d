/** The presence that filters are asked about in place of a request to subscribe to a room (MUC/Sub), or to read it. A
 *  filter that refuses an entry must keep the user from what occupants read. Spec: XEP-0045 §6.4, §7.2.1, §7.2.5,
 *  §7.10, §9.5, XEP-0313 §6.1.2. Not here: asking the filters (intercept.ts). @module */
import { Element } from 'ltx';
import type { CoreConfig } from '../config/config.ts';
import { withSource } from '../kernel/authority.ts';
import type { EnteringStanza } from '../kernel/feature.ts';
import { formIn } from '../stanzas/forms.ts';
import { parseJid, type Jid } from '../stanzas/jid.ts';
import { enforceNickname } from '../stanzas/precis.ts';
import { childElements, childIn, ownChildren, ownText } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';

/** The `<subscribe/>` of an iq, as an entry under its nick; undefined for any other iq. */
export function subscriptionEntryOf(entering: EnteringStanza): EnteringStanza | undefined {
  const { stanza: iq, to: room } = entering;
  const subscription = iq.attrs.type === 'set' ? childIn(iq, 'subscribe', NS.mucSub) : undefined;
  if (subscription === undefined || room?.local === undefined) return undefined;
  const { nick = '', password } = subscription.attrs;
  return { ...entryOf(entering, room, subscription, nick, password), isSubscription: true };
}

/** A request that reads a room, as an entry under the sender's user name; undefined for any other iq. A registration
 *  counts, under its nick, since a member can have the messages sent to her. */
export function readingEntryOf({ domain, rooms }: CoreConfig, entering: EnteringStanza): EnteringStanza | undefined {
  const { stanza: iq, from, to: room } = entering;
  if (room?.local === undefined || room.resource !== undefined || room.domain === domain) return undefined;
  const { type } = iq.attrs;
  const isOwnRoom = room.domain === rooms?.domain;
  for (const payload of type === 'get' || type === 'set' ? childElements(iq) : []) {
    const { xmlns = '' } = payload.attrs;
    const nick = xmlns === NS.register ? registeredNickIn(payload) : undefined;
    // Of another domain's address these two don't show that it is a room.
    const isDescription = isOwnRoom && (xmlns === NS.discoInfo || xmlns === NS.vcardTemp);
    const isRead = xmlns.startsWith('urn:xmpp:mam:') || (type === 'get' && (xmlns === NS.mucAdmin || isDescription));
    if (isRead || nick !== undefined)
      return { ...entryOf(entering, room, payload, nick ?? from.local ?? from.domain), isReading: true };
  }
  return undefined;
}

/** The room takes the last field of a name. */
function registeredNickIn(query: Element): string | undefined {
  const form = formIn(query);
  const field = form && ownChildren(form, 'field').findLast(({ attrs }) => attrs.var === 'muc#register_roomnick');
  return field && (ownChildren(field, 'value')[0]?.getText() ?? '');
}

function entryOf(
  entering: EnteringStanza,
  room: Jid,
  request: Element,
  nick: string,
  password?: string,
): EnteringStanza {
  const { stanza: iq, source } = entering;
  // Filters see the nick as the room will show it. A malformed one is left out, since another server may accept it.
  const to = parseJid(`${room.bare}/${enforceNickname(nick) ?? ''}`) ?? room;
  const stanza = new Element('presence', { ...iq.attrs, to: to.full ?? to.bare });
  delete stanza.attrs.type;
  const x = stanza.c('x', { xmlns: NS.muc });
  if (password !== undefined) x.c('password').t(password);
  // A filter may ask for an application's own element, such as a ticket.
  const own = [undefined, request.attrs.xmlns, NS.dataForms, NS.resultSets];
  for (const child of childElements(request)) if (!own.includes(child.attrs.xmlns)) stanza.children.push(child);
  return { ...entering, stanza: withSource(stanza, source), to };
}

/** Whether the filters have left a presence with which somebody enters. */
export const isEntry = (presence: Element): boolean =>
  childIn(presence, 'x', NS.muc) !== undefined && presence.attrs.type === undefined;

/** Gives a request to subscribe the password that the filters have left in its entry. */
export function adoptPassword(iq: Element, presence: Element): void {
  const [subscription, x] = [childIn(iq, 'subscribe', NS.mucSub), childIn(presence, 'x', NS.muc)];
  if (subscription === undefined || x === undefined) return;
  const password = ownText(x, 'password');
  if (password === '') delete subscription.attrs['password'];
  else subscription.attrs['password'] = password;
}
