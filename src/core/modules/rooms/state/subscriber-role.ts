/** The role that goes with a subscription. It follows the rules of a visit, which the occupant's machine has. Spec:
 *  XEP-0045 §5.1.2, §5.1.3. Not here: its changes (subscribers.ts). @module */
import { stepOccupant } from '../../../../../machines/rooms/occupant.ts';
import type { BareJid, Role } from '../../../../../machines/vocabulary.ts';
import { affiliationOf, roleOf } from './room.ts';
import type { Occupant, Room } from './room.ts';

/** The state that entering would give a user without a subscription. */
export function entryStateOf(room: Room, user: BareJid): Occupant['state'] {
  const entry = { affiliation: affiliationOf(room, user), moderated: room.configuration.isModerated };
  return stepOccupant(stepOccupant.initial, { type: 'occupant.entered', ...entry }).state;
}

/** The state of the role that a moderator has given a subscriber; undefined if she has the default one. */
export function grantedStateOf(room: Room, user: BareJid): Occupant['state'] | undefined {
  const role = room.subscribers.get(user)?.subscription.role;
  return role && stepOccupant(entryStateOf(room, user), { type: 'role.changed', role }).state;
}

/** A user's role while she is not in the room: `none` unless she is subscribed. */
export function subscriberRoleOf(room: Room, user: BareJid): Role {
  const subscription = room.subscribers.get(user)?.subscription;
  return subscription === undefined ? 'none' : (subscription.role ?? roleOf({ state: entryStateOf(room, user) }));
}
