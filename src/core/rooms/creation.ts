/** Who may create a room, and how many. Spec: XEP-0045 §10.1.1. Not here: the creation itself (service.ts), the rooms
 *  of other homes (survey.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig, RoomLimits } from '../config.ts';
import { isAdmin, type Source } from '../kernel/authority.ts';
import type { Survey } from '../kernel/shard-request.ts';
import { beyond, StanzaError } from '../stanzas/error.ts';
import type { Jid } from '../stanzas/jid.ts';

/** Whether a creator is a user of another server. A room whose creator is gone names itself instead. */
export function isRemote({ domain, rooms, components = [] }: CoreConfig, creator: BareJid): boolean {
  const theirs = creator.slice(creator.indexOf('@') + 1);
  return theirs !== domain && theirs !== rooms?.domain && !components.some((each) => each.domain === theirs);
}

/** The error for a user who may not create rooms at all; undefined for one who may. */
export function creatorRefusal(config: CoreConfig, creator: Jid, source: Source | undefined): StanzaError | undefined {
  const { rooms } = config;
  if (rooms?.creators === 'admins' && !isAdmin(config, creator, source))
    return new StanzaError('not-allowed', 'Only administrators may create rooms here.');
  if (rooms?.creators === 'local' && isRemote(config, creator.bare))
    return new StanzaError('not-allowed', 'Only users of this server may create rooms here.');
  return undefined;
}

/** Counts rooms for {@link limitRefusal}.
 *  @param creators the creator of each room */
export const countRooms = (config: CoreConfig, creators: readonly BareJid[], creator: BareJid): Survey => ({
  rooms: creators.length,
  created: creators.filter((each) => each === creator).length,
  remote: creators.filter((each) => isRemote(config, each)).length,
  listings: [],
});

/** The error for the limit that one more room of a user would exceed; undefined if there is none. */
export function limitRefusal(
  config: CoreConfig,
  limits: RoomLimits,
  creator: BareJid,
  { rooms, created, remote = 0 }: Survey,
): StanzaError | undefined {
  if (rooms >= limits.rooms) return beyond(limits.rooms, 'rooms');
  if (created >= limits.roomsOfCreator) return beyond(limits.roomsOfCreator, 'rooms of one user');
  // All other servers share one limit: one per domain would not hold, since subdomains cost nothing.
  const most = limits.roomsOfRemoteUsers ?? Math.floor(limits.rooms / 2);
  return remote >= most && isRemote(config, creator) ? beyond(most, 'rooms of users of other servers') : undefined;
}
