/** Removes a deleted account from a room: only its ban stays, and a room without an owner gets a new one. The room of
 *  an anonymous user ends instead. Spec: XEP-0077 §3.2, XEP-0045 §5.2, §10.4, XEP-0175 §3. Not here: which
 *  rooms there are (service.ts). @module */
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { mentionsInRecord, type Mentions } from '../../accounts/mentions.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { advanceRoom, noteChange } from './state/lifecycle.ts';
import { changeAffiliation, isAppointed, needsOwner, withAffiliation } from './state/members.ts';
import { advanceOccupant } from './state/occupants.ts';
import { recordOf } from './state/record.ts';
import { sessionsOf, type Room, type Sent } from './state/room.ts';
import { cancelSubscription, reviewSubscribers } from './state/subscribers.ts';

/** Whether a room mentions a user. */
export const knows = ({ creator, affiliations, subscribers, subject }: Room, user: BareJid): boolean =>
  creator === user || subject?.by === user || affiliations.has(user) || subscribers.has(user);

/** Ends the visits of a user whose sessions a restart has not restored. A new session of the same full JID would have
 *  their roles. */
export const endVisits = (room: Room, user: BareJid): readonly Sent[] =>
  sessionsOf(room, user).flatMap((occupant) =>
    [...occupant.sessions.values()].flatMap((session) =>
      advanceOccupant(room, occupant, { type: 'session.left', last: occupant.sessions.size === 1 }, { session }),
    ),
  );

/** What a new account of a user's name would inherit in a room. */
export const mentionsIn = (room: Room, user: BareJid): Mentions =>
  knows(room, user) ? mentionsInRecord(recordOf(room, [user]), user) : [];

/** Forgets a user, who has left.
 *  @param keepsBan only an admin or an owner lifts a ban (XEP-0045 §9.2), unless the address can never come again */
export function forgetUser(room: Room, user: BareJid, keepsBan = true): readonly Sent[] {
  // A hashed key doesn't show whose it is; such entries are short-lived, so all are dropped.
  const isTheirs = (key: string, { bare }: Jid): boolean =>
    bare === user || key.startsWith(`${user} `) || !key.includes(' ');
  for (const pending of [room.invitations, room.underWay]) pending.forget(isTheirs);
  if (!knows(room, user)) return [];
  // The account is gone, so its notice is not sent.
  cancelSubscription(room, user);
  const affiliation = room.affiliations.get(user)?.affiliation;
  const sent = [
    ...(affiliation === 'outcast' && keepsBan ? [] : changeAffiliation(room, user, { affiliation: 'none' }, {})),
    ...(affiliation === 'owner' ? transferOwnership(room) : []),
  ];
  // All that the account keeps of the room is deleted with it.
  room.formerMembers?.delete(user);
  if (room.subject?.by === user) room.subject = { ...room.subject, by: room.jid.bare };
  if (room.creator === user) room.creator = withAffiliation(room, 'owner')[0]?.[0] ?? room.jid.bare;
  noteChange(room);
  return sent;
}

/** Forgets an anonymous user whose session has ended. A room that she has created passes to another owner who is in it,
 *  or else becomes temporary. Owners who are away count for nothing, since she could have named any address. */
export function forgetAnonymous(room: Room, user: BareJid): readonly Sent[] {
  const sent = [...endVisits(room, user)];
  if (room.creator === user) {
    const owners = withAffiliation(room, 'owner').filter(([owner]) => owner !== user);
    const [heir] = owners.find(([owner]) => sessionsOf(room, owner).length > 0) ?? [];
    if (heir !== undefined) room.creator = heir;
    else {
      // Or one of them could make the room persistent again, while it counts as another's.
      for (const [owner, affiliated] of owners)
        sent.push(...changeAffiliation(room, owner, { ...affiliated, affiliation: 'admin' }, {}));
      sent.push(...makeTemporary(room));
    }
    noteChange(room);
  }
  return [...sent, ...forgetUser(room, user, false)];
}

/** Gives a room without an owner a new one (XEP-0045 §10.4): its first admin, or else the first member who was
 *  appointed. An owner reads the real address behind every message, so a room with only self-appointed members falls to
 *  the server. A room without members becomes temporary. */
function transferOwnership(room: Room): readonly Sent[] {
  if (!needsOwner(room) || withAffiliation(room, 'owner').length > 0) return [];
  const users = [...withAffiliation(room, 'admin'), ...withAffiliation(room, 'member')].filter(([user]) =>
    user.includes('@'),
  );
  const successor = users.find(([user]) => isAppointed(room, user));
  if (successor !== undefined)
    return changeAffiliation(room, successor[0], { ...successor[1], affiliation: 'owner' }, {});
  // Under the server's own name, the room would no longer count towards the limit of users' rooms.
  if (users.length > 0) room.creator = room.jid.domain as BareJid;
  return users.length > 0 ? [] : makeTemporary(room);
}

function makeTemporary(room: Room): readonly Sent[] {
  if (!room.state.hasTag('persistent')) return [];
  room.configuration = { ...room.configuration, isPersistent: false };
  const occupied = room.occupants.size > 0;
  return [
    ...reviewSubscribers(room),
    ...advanceRoom(room, { type: 'configuration.submitted', persistent: false, occupied }),
  ];
}
