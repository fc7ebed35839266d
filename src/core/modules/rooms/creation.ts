/** Who may create a room, and how many. Spec: XEP-0045 §10.1.1. Not here: the creation itself (service.ts), the
 *  counting (survey.ts). @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { CoreConfig, RoomLimits } from '../../config/config.ts';
import { isAdmin, type Source } from '../../kernel/authority.ts';
import type { Survey } from '../../kernel/shard-request.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { isNameOfOthers, type Jid } from '../../stanzas/jid.ts';

/** The domains whose users are not those of other servers. A room whose creator is gone names itself instead. */
export const localDomainsOf = ({ domain, rooms, components = [] }: CoreConfig): readonly string[] => [
  domain,
  ...(rooms === undefined ? [] : [rooms.domain]),
  ...components.map((each) => each.domain),
];

/** Whether a creator is a user of another server. */
export const isRemote = (config: CoreConfig, creator: BareJid): boolean =>
  !localDomainsOf(config).includes(creator.slice(creator.indexOf('@') + 1));

/** Whether the rooms of a creator count towards `limits.rooms`. */
export const isCounted = ({ domain, rooms }: CoreConfig, creator: string): boolean =>
  creator !== domain || rooms?.countServerRooms === true;

/** All other servers share one limit: one per domain would not hold, since subdomains cost nothing. */
export const remoteLimitOf = (limits: RoomLimits): number => limits.roomsOfRemoteUsers ?? Math.floor(limits.rooms / 2);

/** The localpart of an application's conversation. Only the server creates such a room, so that no client can be there
 *  first and own it. It ends with a checksum, since a reserved prefix would take names that users may have chosen.
 *  @param id valid as a localpart, and in its normal form */
export const conversationName = (id: string): string => `${id}+${sha256(utf8ToBytes(id)).toHex().slice(0, 8)}`;

/** The error for a user who would create a room under a name that is malformed here, or is the server's. */
export function nameRefusal({ local = '' }: Jid): StanzaError | undefined {
  if (isNameOfOthers({ local })) return new StanzaError('jid-malformed');
  return local === conversationName(local.slice(0, local.lastIndexOf('+')))
    ? new StanzaError('not-allowed', 'There is no such conversation, and only the application can create it.')
    : undefined;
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
  rooms: creators.filter((each) => isCounted(config, each)).length,
  created: creators.filter((each) => each === creator).length,
  remote: creators.filter((each) => isRemote(config, each)).length,
  listings: [],
});

/** The error for the limit that one more room of a user would exceed; undefined if there is none. */
export function limitRefusal(
  config: CoreConfig,
  limits: RoomLimits,
  creator: BareJid,
  { rooms, created, remote }: Survey,
): StanzaError | undefined {
  if (rooms >= limits.rooms) return beyond(limits.rooms, 'rooms');
  if (created >= limits.roomsOfCreator) return beyond(limits.roomsOfCreator, 'rooms of one user');
  const most = remoteLimitOf(limits);
  return remote >= most && isRemote(config, creator) ? beyond(most, 'rooms of users of other servers') : undefined;
}
