/** The affiliations of a room: how one is changed, and what becomes of those who are in the room. Spec: XEP-0045 §5.2.2,
 *  §9, §10. Not here: who may change one (affiliations.ts), how it is asked for (admin.ts, owner.ts). @module */
import { Element } from 'ltx';
import type { Affiliation, BareJid } from '../../../../../machines/vocabulary.ts';
import { comparableNickname } from '../../../stanzas/precis.ts';
import { NS } from '../../../xml/namespaces.ts';
import { rights } from './access.ts';
import { isAbove, isAdministrator } from './affiliations.ts';
import { advanceOccupant } from './occupants.ts';
import type { Word } from './presence.ts';
import { addressesOf, affiliationOf, roleOf } from './room.ts';
import type { Affiliated, Occupant, Room, Sent } from './room.ts';
import { affiliationNotice } from './subscriber-notices.ts';
import { reviewSubscriber, subscribersAt } from './subscribers.ts';

/** Writes down what a user is to the room. A nick stays registered for who is more than nothing to it (XEP-0045 §9.1). */
export function record(room: Room, user: BareJid, affiliated: Affiliated): void {
  const { affiliation, nick, reason, isSelfAppointed, exit = room.affiliations.get(user)?.exit } = affiliated;
  const { wantsOffline = room.affiliations.get(user)?.wantsOffline } = affiliated;
  const { grantedBy = room.affiliations.get(user)?.grantedBy } = affiliated;
  const former = room.affiliations.get(user)?.nick;
  const formerKey = former === undefined ? undefined : comparableNickname(former) ?? former;
  // One request can give the former nick to another member first.
  if (formerKey !== undefined && room.registered.get(formerKey) === user) room.registered.delete(formerKey);
  const isSomething = affiliation === 'member' || affiliation === 'admin' || affiliation === 'owner';
  const offline = wantsOffline === true && { wantsOffline };
  const kept = isSomething && nick !== undefined ? { affiliation, nick, ...offline } : { affiliation };
  const absence = isSomething && exit && { exit, ...(grantedBy !== undefined && { grantedBy }) };
  const details = { ...(reason !== undefined && { reason }), ...absence };
  const hasOrigin = affiliation === 'member' && isSelfAppointed !== undefined && (isSelfAppointed || 'nick' in kept);
  room.changedUsers?.add(user);
  if (affiliation === 'none') room.affiliations.delete(user);
  else room.affiliations.set(user, { ...kept, ...details, ...(hasOrigin && { isSelfAppointed }) });
  if ('nick' in kept) room.registered.set(comparableNickname(kept.nick) ?? kept.nick, user);
}

/** Changes an affiliation, and carries out what follows for those who are in the room.
 *  @param user a bare JID, or a domain (XEP-0045 §9.2) */
export function changeAffiliation(room: Room, user: BareJid, to: Affiliated, word: Word): readonly Sent[] {
  const { isModerated: moderated, isMembersOnly: membersOnly } = room.configuration;
  const concerned = [...room.occupants.values()].filter((occupant) => occupant.user === user || occupant.user.endsWith(`@${user}`))
    .map((occupant) => ({ occupant, from: affiliationOf(room, occupant.user) }));
  const before = room.affiliations.get(user)?.affiliation ?? 'none';
  const wasShown = concerned.some(({ occupant }) => occupant.user === user && occupant.isShown);
  const subscribers = subscribersAt(room, user).map((each) => [each, affiliationOf(room, each.jid.bare)] as const);
  record(room, user, to);
  if (isAbove(before, 'none') && !isAbove(to.affiliation, 'none')) (room.formerMembers ??= new Set()).add(user);
  const notices = subscribers.flatMap(([subscriber, from]) => {
    const { bare } = subscriber.jid;
    const now = affiliationOf(room, bare);
    if (now === from) return [];
    const change = { type: 'affiliation.changed', from, to: now, moderated, membersOnly } as const;
    return [...affiliationNotice(room, subscriber, word), ...reviewSubscriber(room, bare, change)];
  });
  const presence = concerned.flatMap(({ occupant, from }) => {
    const now = affiliationOf(room, occupant.user);
    return now === from ? [] : advanceOccupant(room, occupant, { type: 'affiliation.changed', from, to: now, moderated, membersOnly }, word);
  });
  // The presence of a visible occupant tells of its affiliation.
  return [...presence, ...(wasShown ? [] : announce(room, user, before, to.affiliation)), ...notices];
}

/** Tells the occupants of a non-anonymous room how the lists that they may read have changed, so that they encrypt for
 *  the right users (XEP-0045 §10.3, §10.6, §10.7). Whoever may not read the ban list sees an outcast as `none`. */
function announce(room: Room, user: BareJid, from: Affiliation, to: Affiliation): readonly Sent[] {
  if (room.configuration.whois !== 'anyone' || from === to) return [];
  const seenBy = (occupant: Occupant, affiliation: Affiliation): Affiliation => {
    const standing = { affiliation: affiliationOf(room, occupant.user), role: roleOf(occupant) };
    return affiliation !== 'none' && rights[affiliation](room.configuration, standing) ? affiliation : 'none';
  };
  const told = [...room.occupants.values()].filter((each) => seenBy(each, from) !== seenBy(each, to));
  return [...new Set(told.map((each) => seenBy(each, to)))].map((affiliation) => {
    const message = new Element('message', { from: room.jid.bare });
    message.c('x', { xmlns: NS.mucUser }).c('item', { affiliation, jid: user, role: 'none' });
    // Each session in the room gets its own.
    message.c('no-copy', { xmlns: NS.hints });
    return { stanza: message, to: addressesOf(told.filter((each) => seenBy(each, to) === affiliation)) };
  });
}

/** Whether a user's own affiliation goes back to an owner or admin. Where the record doesn't say, a member with a nick
 *  may have registered it unasked, unless the room is members-only. */
export function isAppointed(room: Room, user: BareJid): boolean {
  const { affiliation = 'none', nick, isSelfAppointed } = room.affiliations.get(user) ?? {};
  if (affiliation !== 'member') return isAdministrator(affiliation);
  return !(isSelfAppointed ?? (nick !== undefined && !room.configuration.isMembersOnly));
}

/** Whether a room must keep an owner (XEP-0045 §10.4). The server stands in for one in the rooms that it has made,
 *  and in those that nobody could inherit, whose creator is the service. */
export const needsOwner = ({ creator, jid, surroundings }: Room): boolean =>
  creator !== surroundings.serverDomain && creator !== jid.domain;

/** Users with an affiliation, in the order in which they got it. */
export function withAffiliation(room: Room, affiliation: Affiliated['affiliation']): readonly (readonly [BareJid, Affiliated])[] {
  return [...room.affiliations].filter(([, each]) => each.affiliation === affiliation);
}
