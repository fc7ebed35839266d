/** Registering with a room: a user becomes a member, and a nick is its own. Spec: XEP-0045 §7.10, XEP-0077 §3. Not here:
 *  who may register (access.ts). @module */
import { Element } from 'ltx';
import type { Affiliation, BareJid } from '../../../../../machines/vocabulary.ts';
import { NS } from '../../../xml/namespaces.ts';
import { beyond, StanzaError } from '../../../stanzas/error.ts';
import { offlineField, offlineRequestIn } from '../../../stanzas/offline-request.ts';
import { ownChildren } from '../../../stanzas/stanza.ts';
import { offersOffline } from '../state/absence.ts';
import { may } from '../state/access.ts';
import { isAdministrator } from '../state/affiliations.ts';
import { answer, confirm, refuse } from '../state/answer.ts';
import { formElement, formIn, readForm } from '../../../stanzas/forms.ts';
import type { FormField } from '../../../stanzas/forms.ts';
import { noteChange } from '../state/lifecycle.ts';
import { changeAffiliation, isAppointed } from '../state/members.ts';
import { isTaken, nickOf } from '../state/nick.ts';
import { affiliationOf } from '../state/room.ts';
import type { Received, Room, Sent } from '../state/room.ts';

const formType = `${NS.muc}#register`;

/** A request of `jabber:iq:register`. */
export function receiveRegistration(room: Room, received: Received, query: Element): readonly Sent[] {
  const { stanza, from } = received;
  const isRemoval = ownChildren(query, 'remove').length > 0;
  // A user can always look up a registration of its own, and cancel it or its membership.
  const isOwn = stanza.attrs.type === 'get'
    ? room.affiliations.get(from.bare)?.nick !== undefined
    : isRemoval && remainderOf(room, from.bare) !== undefined;
  if (!isOwn && !may(room, from.bare, 'registration')) return refuse(received, 'not-allowed');
  if (stanza.attrs.type === 'get') return answer(received, requirementsOf(room, received));
  if (isRemoval) return unregister(room, received);
  const form = formIn(query);
  return form === undefined ? refuse(received, 'bad-request') : register(room, received, form);
}

function requirementsOf(room: Room, { from }: Received): Element {
  const query = new Element('query', { xmlns: NS.register });
  const { nick, wantsOffline } = room.affiliations.get(from.bare) ?? {};
  const values = nick === undefined ? [] : [nick];
  const fields: FormField[] = [
    { var: 'muc#register_roomnick', type: 'text-single', label: 'Desired nick', values, isRequired: true },
  ];
  if (offersOffline(room, from.bare)) {
    const label = 'Send me messages while I am not in the room';
    fields.push({ var: offlineField, type: 'boolean', label, values: [wantsOffline === true ? '1' : '0'] });
  }
  if (nick !== undefined) {
    query.c('registered');
    query.c('username').t(nick);
  } else query.c('instructions').t('Choose the nick that you want to have to yourself.');
  if (nick === undefined || fields.length > 1) query.cnode(formElement('form', formType, fields));
  return query;
}

function register(room: Room, received: Received, form: Element): readonly Sent[] {
  const { from } = received;
  const { limits } = room.surroundings;
  const submitted = readForm(form, formType, limits);
  if (submitted instanceof StanzaError) return refuse(received, submitted);
  if (form.attrs.type !== 'submit' || !submitted.has('muc#register_roomnick')) return refuse(received, 'bad-request');
  const nick = nickOf(submitted.get('muc#register_roomnick')?.[0], limits);
  if (nick instanceof StanzaError) return refuse(received, new StanzaError('not-acceptable', nick.text));
  if (isTaken(room, nick, from.bare)) return refuse(received, 'conflict');
  const before = room.affiliations.get(from.bare);
  if (before === undefined && room.affiliations.size >= limits.affiliations) return refuse(received, beyond(limits.affiliations, 'affiliations of one room'));
  const affiliation = affiliationOf(room, from.bare);
  // A right that comes from the user's domain would become the user's own, and stay when the domain loses it.
  const isPrivileged = room.configuration.isMembersOnly || isAdministrator(affiliation);
  if (before === undefined && isPrivileged) return refuse(received, 'not-allowed');
  const wantsOffline = offersOffline(room, from.bare) && offlineRequestIn(received.stanza) === true;
  const own = { nick: nick.nick, isSelfAppointed: !isAppointed(room, from.bare), wantsOffline };
  const to = { affiliation: affiliation === 'none' ? 'member' : affiliation, ...own } as const;
  const sent = changeAffiliation(room, from.bare, to, {});
  noteChange(room);
  return [...confirm(received), ...sent];
}

/** The affiliation that a user keeps after cancelling; undefined if there is nothing to cancel. A member gives up nick
 *  and membership together, an admin first the nick and then the affiliation. An owner resigns by XEP-0045 §10.4. */
function remainderOf(room: Room, user: BareJid): Affiliation | undefined {
  const { affiliation, nick } = room.affiliations.get(user) ?? {};
  if (affiliation === 'member' || (affiliation === 'admin' && nick === undefined)) return 'none';
  return nick === undefined ? undefined : affiliation;
}

/** XEP-0077 §3.2. */
function unregister(room: Room, received: Received): readonly Sent[] {
  const { bare } = received.from;
  const affiliation = remainderOf(room, bare);
  if (affiliation === undefined) return refuse(received, 'registration-required');
  const sent = changeAffiliation(room, bare, { affiliation }, {});
  noteChange(room);
  return [...confirm(received), ...sent];
}
