/** The presence that filters are asked about in place of a request to subscribe to a room (MUC/Sub). A subscriber reads
 *  and speaks as an occupant does, so a filter that refuses an entry must refuse the subscription. Spec: XEP-0045
 *  §7.2.1, §7.2.5. Not here: asking the filters (intercept.ts). @module */
import { Element } from 'ltx';
import { withSource } from '../kernel/authority.ts';
import type { EnteringStanza } from '../kernel/feature.ts';
import { parseJid } from '../stanzas/jid.ts';
import { enforceNickname } from '../stanzas/precis.ts';
import { childElements, childIn, ownText } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';

/** The `<subscribe/>` of an iq, as an entry under its nick; undefined for any other iq. */
export function entryFor(entering: EnteringStanza): EnteringStanza | undefined {
  const { stanza: iq, to: room, source } = entering;
  const subscription = iq.attrs.type === 'set' ? childIn(iq, 'subscribe', NS.mucSub) : undefined;
  if (subscription === undefined || room?.local === undefined) return undefined;
  // Filters see the nick as the room will show it. A malformed one is left out, since another server may accept it.
  const to = parseJid(`${room.bare}/${enforceNickname(subscription.attrs.nick ?? '') ?? ''}`) ?? room;
  const stanza = new Element('presence', { ...iq.attrs, to: to.full ?? to.bare });
  delete stanza.attrs.type;
  const x = stanza.c('x', { xmlns: NS.muc });
  if (subscription.attrs['password'] !== undefined) x.c('password').t(subscription.attrs['password']);
  // A filter may ask for an application's own element, such as a ticket.
  for (const child of childElements(subscription))
    if ((child.attrs.xmlns ?? NS.mucSub) !== NS.mucSub) stanza.children.push(child);
  return { ...entering, stanza: withSource(stanza, source), to, isSubscription: true };
}

/** Gives a request the password that the filters have left in its entry.
 *  @returns false if they have made a presence of it with which nobody enters */
export function adoptEntry(iq: Element, presence: Element): boolean {
  const [subscription, x] = [childIn(iq, 'subscribe', NS.mucSub), childIn(presence, 'x', NS.muc)];
  if (subscription === undefined || x === undefined || presence.attrs.type !== undefined) return false;
  const password = ownText(x, 'password');
  if (password === '') delete subscription.attrs['password'];
  else subscription.attrs['password'] = password;
  return true;
}
