/** Who may read a room's content, and who may register with it. Spec: XEP-0313 §6.1.2, XEP-0045 §7.2.5, §7.10.
 *  Not here: who may enter (enter.ts), who may change a role or an affiliation (affiliations.ts). @module */
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { isAdministrator } from './affiliations.ts';
import { affiliationOf, roleOf, sessionsOf } from './room.ts';
import type { Room } from './room.ts';

/** Whether a user may read the archive, the subject and the lists of a room: owners, admins, occupants, and whoever
 *  could enter now without a password. Membership doesn't replace the password, because users can make themselves
 *  members and stay so when the password changes. */
export function mayRead(room: Room, user: BareJid): boolean {
  const { isMembersOnly, isPasswordProtected } = room.configuration;
  const affiliation = affiliationOf(room, user);
  if (affiliation === 'outcast' || (isMembersOnly && affiliation === 'none')) return false;
  return !isPasswordProtected || isAdministrator(affiliation) || sessionsOf(room, user).length > 0;
}

/** Whether a user may register a nick. Registering makes a member, and members have voice, so in a moderated room an
 *  unaffiliated user needs voice first. */
export function mayRegister(room: Room, user: BareJid): boolean {
  if (!mayRead(room, user)) return false;
  if (!room.configuration.isModerated || affiliationOf(room, user) !== 'none') return true;
  return sessionsOf(room, user).some((occupant) => roleOf(occupant) !== 'visitor');
}
