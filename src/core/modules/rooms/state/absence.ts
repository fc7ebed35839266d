/** Which members a group's messages concern while they are not in it. A group is a persistent, members-only room.
 *  Spec: XEP-0045 §5.2, §7.14. Not here: how they are woken (../wake-rounds.ts). @module */
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { noteChange } from './lifecycle.ts';
import { sessionsOf } from './room.ts';
import type { Affiliated, Room, Session } from './room.ts';
import { getsEvents } from './subscribers.ts';

/** Whether a room is persistent and members-only. */
export const isGroup = ({ state, configuration }: Room): boolean =>
  configuration.isMembersOnly && state.hasTag('persistent');

/** The affiliation of a group's owner, admin or member who is a user of this server; undefined for anybody else. */
export function localMemberOf(room: Room, user: BareJid): Affiliated | undefined {
  const member = isGroup(room) ? room.affiliations.get(user) : undefined;
  return member?.affiliation !== 'outcast' && user.endsWith(`@${room.surroundings.serverDomain}`) ? member : undefined;
}

/** The local members who miss what a group says now: they have no connected session in it, and have neither left it
 *  on purpose nor been kicked. Those who have never entered are among them. A room that is no group has none. */
export function absentMembers(room: Room, isConnected: (session: Session) => boolean): BareJid[] {
  if (!isGroup(room)) return [];
  const present = new Set<BareJid>();
  for (const { user, sessions } of room.occupants.values())
    for (const session of sessions.values()) if (isConnected(session)) present.add(user);
  return [...room.affiliations.keys()].filter((user) => {
    const member = localMemberOf(room, user);
    const hasLeft = member?.exit === 'left' || member?.exit === 'kicked';
    return member !== undefined && (!hasLeft || getsEvents(room, user)) && !present.has(user);
  });
}

/** Whether a user can ask for a group's messages while she is not in it. A local member is woken without asking, and
 *  membership doesn't replace a password. */
export const offersOffline = (room: Room, user: BareJid): boolean =>
  isGroup(room) && !room.configuration.isPasswordProtected && !user.endsWith(`@${room.surroundings.serverDomain}`);

/** The bare JIDs of the members who have asked for that, are not in the room, and were not kicked from it. Their
 *  servers wake their devices. */
export function offlineRecipients(room: Room): readonly Jid[] {
  const users = new Set<BareJid>();
  for (const user of room.registered.values()) {
    const member = room.affiliations.get(user);
    if (member?.wantsOffline === true && member.exit !== 'kicked' && offersOffline(room, user)) users.add(user);
  }
  if (users.size > 0) for (const { user } of room.occupants.values()) users.delete(user);
  return [...users].flatMap((user) => parseJid(user) ?? []);
}

/** An affiliation as it is recorded when somebody grants it. Anybody can make a user a member without asking, and make
 *  the room a group later, so it is not the user's room before the user has entered. */
export function asGranted(room: Room, user: BareJid, to: Affiliated, by: BareJid): Affiliated {
  const { serverDomain } = room.surroundings;
  const isNew = (room.affiliations.get(user)?.affiliation ?? 'outcast') === 'outcast';
  const isUnasked = isNew && by !== serverDomain && user.endsWith(`@${serverDomain}`);
  return isUnasked && sessionsOf(room, user).length === 0 ? { ...to, exit: 'never-entered', grantedBy: by } : to;
}

/** Records that a member has left or was kicked. The end of a session changes nothing about that.
 *  @param exit undefined when she comes back */
export function noteExit(room: Room, user: BareJid, exit: Affiliated['exit']): void {
  // A member of another server stays registered for the room's messages when she leaves, so only her kick matters.
  const isForAnySession = exit === undefined || (exit === 'kicked' && isGroup(room));
  const member = isForAnySession ? room.affiliations.get(user) : localMemberOf(room, user);
  if (member === undefined) return;
  const { exit: before, ...rest } = member;
  delete rest.grantedBy;
  // Some clients answer a kick with a leave.
  if (before === exit || (before === 'kicked' && exit === 'left')) return;
  room.affiliations.set(user, exit === undefined ? rest : { ...member, exit });
  room.changedUsers?.add(user);
  noteChange(room);
}
