/** Who may learn what of a room, and who may register with it: one table. Spec: XEP-0313 §6.1.2, XEP-0045 §6.4, §7.2.5,
 *  §7.10, §9.5, §10.5, §10.8. Not here: a full room (enter.ts), who may change a role or an affiliation
 *  (affiliations.ts). @module */
import type { Affiliation, BareJid } from '../../../../../machines/vocabulary.ts';
import type { AuditedChange } from '../../../kernel/audit.ts';
import { isAdministrator } from './affiliations.ts';
import type { Standing } from './affiliations.ts';
import { presentRoles } from './configuration.ts';
import type { Configuration } from './configuration.ts';
import { affiliationOf, roleOf, sessionsOf } from './room.ts';
import type { Received, Room } from './room.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { subscriberRoleOf } from './subscriber-role.ts';

/** A list of a room's affiliations. */
export type List = Exclude<Affiliation, 'none'>;

/** What a user may ask of a room. An affiliation stands for reading its list. */
export type Right = 'profile' | 'content' | 'addresses' | 'registration' | List;

/** Decides one right. The role of a user who is neither in the room nor subscribed is `none`. */
type Rule = (configuration: Configuration, user: Standing) => boolean;

/** The rule for each right; docs/reference/access.md has them in words. */
export const rights: Record<Right, Rule> = {
  /** Name, description, picture, options and the number of occupants. */
  profile: (configuration, user) =>
    user.affiliation !== 'outcast'
    && (configuration.isPublic || user.affiliation !== 'none' || rights.content(configuration, user)),

  /** The archive and the subject. Membership doesn't replace the password, because users can make themselves members
   *  and stay so when the password changes. */
  content: ({ isMembersOnly, isPasswordProtected }, { affiliation, role }) => {
    if (affiliation === 'outcast' || (isMembersOnly && affiliation === 'none')) return false;
    return !isPasswordProtected || isAdministrator(affiliation) || role !== 'none';
  },

  /** The real JIDs of those who wrote the content. */
  addresses: (configuration, user) =>
    rights.content(configuration, user)
    && (configuration.whois === 'anyone' || user.role === 'moderator' || isAdministrator(user.affiliation)),

  /** Registering makes a member, and members have voice, so in a moderated room an unaffiliated user needs voice. */
  registration: (configuration, user) =>
    rights.content(configuration, user)
    && (!configuration.isModerated || user.affiliation !== 'none' || ['participant', 'moderator'].includes(user.role)),

  owner: (configuration, user) => user.affiliation === 'owner' || isNamedMember(configuration, user),
  admin: (configuration, user) => user.affiliation === 'owner' || isNamedMember(configuration, user),
  member: (configuration, user) =>
    isAdministrator(user.affiliation)
    || isNamedMember(configuration, user)
    || (user.role !== 'none' && configuration.memberList.includes(user.role)),
  outcast: (_configuration, { affiliation }) => isAdministrator(affiliation),
};

/** Whether a user belongs to a non-anonymous room. Such users encrypt for all owners, admins and members (XEP-0384). */
function isNamedMember(configuration: Configuration, user: Standing): boolean {
  return configuration.whois === 'anyone' && user.affiliation !== 'none' && rights.content(configuration, user);
}

/** A user's affiliation, and the highest role that any of its sessions has, or else that of its subscription. */
export function standingOf(room: Room, user: BareJid): Standing {
  const roles = sessionsOf(room, user).map(roleOf);
  const role = presentRoles.find((each) => roles.includes(each)) ?? subscriberRoleOf(room, user);
  return { affiliation: affiliationOf(room, user), role };
}

/** The affiliation by which a sender may configure a room and change its affiliations. Administrators of the server may
 *  do what owners may, but are not shown as owners and can't enter where others can't. */
export function authorityOf(room: Room, received: Received): Affiliation {
  return room.surroundings.privilegeOf?.(received) === undefined ? affiliationOf(room, received.from.bare) : 'owner';
}

/** Reports a change that an administrator of the server makes in somebody else's room. */
export function auditOverride(room: Room, request: Received, action: string, details?: AuditedChange['details']): void {
  if (authorityOf(room, request) !== affiliationOf(room, request.from.bare)) {
    room.surroundings.audit?.(request.from, { action, targets: [room.jid.bare], ...(details && { details }) });
  }
}

/** Whether a user has a right in a room now. */
export function may(room: Room, user: BareJid, right: Right): boolean {
  return rights[right](room.configuration, standingOf(room, user));
}

/** Why a user's affiliation keeps her out of a room (XEP-0045 §7.2.6, §7.2.7). */
export function exclusionOf(room: Room, user: BareJid): StanzaError | undefined {
  const affiliation = affiliationOf(room, user);
  if (affiliation === 'outcast') return new StanzaError('forbidden');
  if (room.configuration.isMembersOnly && affiliation === 'none') return new StanzaError('registration-required');
  return undefined;
}

/** Why a user may neither enter nor subscribe. §7.2.5 makes no exception for owners, who can change the password. */
export function entryRefusal(room: Room, user: BareJid, given: string): StanzaError | undefined {
  const { isPasswordProtected, password } = room.configuration;
  const isWrong = isPasswordProtected && given !== password;
  return exclusionOf(room, user) ?? (isWrong ? new StanzaError('not-authorized') : undefined);
}
