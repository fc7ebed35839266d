/** The options of a room. Spec: XEP-0045 §16.5.3. Not here: the form in which they are shown and
 *  submitted (configuration-form.ts). @module */
import type { Role } from '../../../../../machines/vocabulary.ts';
import type { RoomLimits } from '../../../config/config.ts';

/** Who may send private messages (`muc#roomconfig_allowpm`). */
export type PrivateMessages = 'anyone' | 'participants' | 'moderators' | 'none';

/** The roles that an occupant can have. */
export type PresentRole = Exclude<Role, 'none'>;

/** The options of one room, but for the lists of its admins and owners. */
export interface Configuration {
  readonly name: string;
  readonly description: string;
  readonly language: string;
  /** What is said here is logged in public, by whomever: occupants are warned (XEP-0045 §7.2.12). */
  readonly isLogged: boolean;
  /** What is said here is archived for whoever may enter, if the room is persistent (XEP-0313 §6.1.2). */
  readonly isArchived: boolean;
  readonly mayChangeSubject: boolean;
  /** Whether any member may invite to a members-only room (XEP-0045 §9.5). */
  readonly mayInvite: boolean;
  readonly privateMessages: PrivateMessages;
  /** The roles that may retrieve the member list. */
  readonly memberList: readonly PresentRole[];
  readonly pubsub: string;
  /** As chosen, or else `Infinity`. The service's limit applies too, and may change: see {@link sizesOf}. */
  readonly maxUsers: number;
  readonly isMembersOnly: boolean;
  readonly isModerated: boolean;
  readonly isPasswordProtected: boolean;
  readonly isPersistent: boolean;
  /** The roles whose presence everybody is shown. */
  readonly presenceBroadcast: readonly PresentRole[];
  readonly isPublic: boolean;
  readonly password: string;
  readonly whois: 'anyone' | 'moderators';
  /** Likewise. */
  readonly maxHistory: number;
  /** Undefined until an owner sets it, or somebody subscribes. */
  readonly maySubscribe?: boolean;
}

/** Occupants don't see a subscriber, so by default only a room takes one whose archive she could read anyway. */
export const allowsSubscription = ({ maySubscribe, isArchived }: Configuration): boolean => maySubscribe ?? isArchived;

/** The roles, from the most to the least. */
export const presentRoles: readonly PresentRole[] = ['moderator', 'participant', 'visitor'];

/** How many occupants a room takes now, and how many past messages it sends. */
export const sizesOf = ({ maxUsers, maxHistory }: Configuration, { occupants, history }: RoomLimits) => ({
  maxUsers: Math.min(maxUsers, occupants),
  maxHistory: Math.min(maxHistory, history),
});

/** The configuration of an instant room (XEP-0045 §10.1.2). */
export function defaultConfiguration(): Configuration {
  const [maxUsers, maxHistory] = [Infinity, Infinity];
  return {
    name: '', description: '', language: '', isLogged: false, isArchived: true, mayChangeSubject: false, mayInvite: false, privateMessages: 'anyone',
    memberList: ['moderator'], pubsub: '', maxUsers, isMembersOnly: false, isModerated: false, isPasswordProtected: false, isPersistent: false,
    presenceBroadcast: presentRoles, isPublic: true, password: '', whois: 'moderators', maxHistory,
  };
}

/** The status codes that tell of a change (XEP-0045 §10.2.1); none where there is none.
 *  @param isArchiving whether such a room has an archive, which is a log as well */
export function statusesOfChange(before: Configuration, after: Configuration, isArchiving: (of: Configuration) => boolean = () => false): readonly number[] {
  const isKept = (of: Configuration): boolean => of.isLogged || isArchiving(of);
  const privacy = [
    ...(before.isLogged === after.isLogged && isKept(before) === isKept(after) ? [] : [isKept(after) ? 170 : 171]),
    ...(before.whois === after.whois ? [] : [after.whois === 'anyone' ? 172 : 173]),
  ];
  const { isLogged: _1, whois: _2, maySubscribe: _3, ...rest } = before;
  const isOtherwise = Object.entries(rest).some(([key, value]) => String(value) !== String(after[key as keyof Configuration]));
  return isOtherwise || allowsSubscription(before) !== allowsSubscription(after) ? [...privacy, 104] : privacy;
}
