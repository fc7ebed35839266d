/** What a change of a room does besides what it names, in the words with which an operator is asked. Not here: the
 *  operations (rooms.ts). @module */
import { BackendError } from '../calls/backend-error.ts';
import { resolved, type MemberChange } from '../changes/room-members.ts';
import type { RoomDescription, Rooms } from '../changes/rooms.ts';

/** A room that becomes temporary leaves the store at once, and its archive with it.
 *  @returns undefined for a room that is temporary already */
export async function consequenceOfTemporary(rooms: Rooms, room: RoomDescription): Promise<string | undefined> {
  if (!room.settings.persistent) return undefined;
  const ending =
    (await rooms.occupants(room.jid)).length === 0
      ? `Nobody is in ${room.jid}, so this destroys it. Its archive, its members and its bans are deleted.`
      : `The archive of ${room.jid} is deleted now. The room ends, with its members and its bans, when its last `
        + 'occupant leaves or the server stops.';
  return `${ending} This can't be undone.`;
}

/** `none` and `outcast` say that they take something away, so they need consent only for the last owner and for a ban.
 *  @param listed the affiliations of those whom the change may concern
 *  @throws (rejects) BackendError `conflict` where no consent would help */
export async function consequenceOfAffiliation(
  rooms: Rooms,
  room: string,
  change: MemberChange,
  listed: RoomDescription['members'],
): Promise<string | undefined> {
  const { jid, affiliation } = resolved(change, { listed, isMissing: await rooms.isMissing(change.jid) });
  const present = listed[jid];
  if (present === affiliation) return undefined;
  if (present === 'outcast') return `${jid} is an outcast of ${room}. This lifts the ban.`;
  if (present === 'owner' && (await isOnlyOwner(rooms, room))) {
    const fact = `${jid} is the only owner of ${room}.`;
    const creator = await rooms.creatorOf(room);
    // The server stands in for the owner of its own rooms, and of those that have fallen to the service.
    if (creator === undefined || room.endsWith(`@${creator}`)) return `${fact} This leaves the room without an owner.`;
    // XEP-0045 §10.4
    throw new BackendError('conflict', `${fact} A room that a user has created needs one, so add another first.`);
  }
  const isLowered =
    present === 'owner' ? ['admin', 'member'].includes(affiliation) : present === 'admin' && affiliation === 'member';
  return isLowered ? `${jid} is an ${present} of ${room}. As ${affiliation}, the user loses these rights.` : undefined;
}

const isOnlyOwner = async (rooms: Rooms, room: string): Promise<boolean> =>
  Object.values(await rooms.members(room)).filter((affiliation) => affiliation === 'owner').length === 1;
