/** Removes a deleted account from a room: a new account of that name inherits nothing, and a room without an owner gets
 *  a new one. Spec: XEP-0077 §3.2, XEP-0045 §5.2, §10.4. Not here: which rooms there are (service.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { RoomRecord } from '../store/store.ts';
import { advanceRoom, noteChange } from './state/lifecycle.ts';
import { changeAffiliation, needsOwner, withAffiliation } from './state/members.ts';
import { recordOf } from './state/record.ts';
import type { Room, Sent } from './state/room.ts';

/** Whether a room's stored record mentions a user. */
export function isKnownTo({ creator, affiliations, subject }: RoomRecord, user: BareJid): boolean {
  return creator === user || subject?.by === user || affiliations.some(({ jid }) => jid === user);
}

/** Forgets a user, who has left. */
export function forgetUser(room: Room, user: BareJid): readonly Sent[] {
  // A hashed key doesn't show whose it is; such entries are short-lived, so all are dropped.
  const isTheirs = (key: string, { bare }: Jid): boolean =>
    bare === user || key.startsWith(`${user} `) || !key.includes(' ');
  for (const pending of [room.invitations, room.underWay]) pending.forget(isTheirs);
  if (!isKnownTo(recordOf(room), user)) return [];
  const isOwner = room.affiliations.get(user)?.affiliation === 'owner';
  const sent = [
    ...changeAffiliation(room, user, { affiliation: 'none' }, {}),
    ...(isOwner ? transferOwnership(room) : []),
  ];
  if (room.subject?.by === user) room.subject = { ...room.subject, by: room.jid.bare };
  if (room.creator === user) room.creator = withAffiliation(room, 'owner')[0]?.[0] ?? room.jid.bare;
  noteChange(room);
  return sent;
}

/** Gives a room without an owner a new one (XEP-0045 §10.4): its first admin, or else its first member. A room with
 *  neither becomes temporary. */
function transferOwnership(room: Room): readonly Sent[] {
  if (!needsOwner(room) || withAffiliation(room, 'owner').length > 0) return [];
  const successor = [...withAffiliation(room, 'admin'), ...withAffiliation(room, 'member')].find(([user]) =>
    user.includes('@'),
  );
  if (successor !== undefined)
    return changeAffiliation(room, successor[0], { ...successor[1], affiliation: 'owner' }, {});
  if (room.state.value !== 'persistent') return [];
  room.configuration = { ...room.configuration, isPersistent: false };
  return advanceRoom(room, { type: 'configuration.submitted', persistent: false, occupied: room.occupants.size > 0 });
}
