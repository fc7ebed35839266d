/** Kicks and changes of roles, which name an occupant or a subscriber by nick. Spec: XEP-0045 §8.2-§8.4, §9.6, §9.7.
 *  Not here: the requests (admin.ts, voice.ts), who may make them (../state/affiliations.ts). @module */
import type { BareJid, Role } from '../../../../../machines/vocabulary.ts';
import { comparableNickname } from '../../../stanzas/precis.ts';
import { noteExit } from '../state/absence.ts';
import { standingOf } from '../state/access.ts';
import { subscriberWith } from '../state/nick.ts';
import { advanceOccupant } from '../state/occupants.ts';
import type { Word } from '../state/presence.ts';
import { roleOf, sessionsOf } from '../state/room.ts';
import type { Occupant, Room, Sent } from '../state/room.ts';
import { changeSubscriberRole } from '../state/subscribers.ts';

/** Who has a nick. */
export interface NickHolder {
  readonly user: BareJid;
  readonly role: Role;
  /** The occupants whom a change of the role concerns. */
  readonly occupants: readonly Occupant[];
}

/** A subscriber speaks with the role of any visit of hers, so her nick stands for these visits too. */
export function holderOf(room: Room, nick: string | undefined): NickHolder | undefined {
  const key = nick === undefined ? undefined : comparableNickname(nick);
  if (key === undefined) return undefined;
  const [user, occupant] = [subscriberWith(room, key), room.occupants.get(key)];
  if (user !== undefined) return { user, role: standingOf(room, user).role, occupants: sessionsOf(room, user) };
  return occupant && { user: occupant.user, role: roleOf(occupant), occupants: [occupant] };
}

/** Changes the role of a user's occupants and of her subscription; `none` is a kick. */
export function changeRole(room: Room, { user, occupants }: NickHolder, role: Role, word: Word): readonly Sent[] {
  if (role === 'none') noteExit(room, user, 'kicked');
  const notices = changeSubscriberRole(room, user, role, word);
  const event = role === 'none' ? ({ type: 'occupant.kicked' } as const) : ({ type: 'role.changed', role } as const);
  return [...occupants.flatMap((occupant) => advanceOccupant(room, occupant, event, word)), ...notices];
}
