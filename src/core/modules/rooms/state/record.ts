/** What is kept of a persistent room, and how it comes back. Spec: XEP-0045 §4.2. Occupants and history are not kept. @module */
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { stepRoom } from '../../../../../machines/rooms/room.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { RoomListing, RoomRecord } from '../../../store/store.ts';
import { optionsOf, restored } from './configuration-form.ts';
import { formerSubscribersOf } from './former-subscribers.ts';
import { record } from './members.ts';
import { Room } from './room.ts';
import type { Surroundings } from './room.ts';
import { restoreSubscriber } from './subscribers.ts';

/** The users of whom the store keeps something. */
const usersOf = ({ affiliations, subscribers }: Room): ReadonlySet<BareJid> =>
  new Set([...affiliations.keys(), ...subscribers.keys()]);

/** What the store is to keep.
 *  @param users whose affiliations it has */
export function recordOf(room: Room, users: Iterable<BareJid> = usersOf(room)): RoomRecord {
  const { jid, creator, configuration, subject, card } = room;
  const formerSubscribers = formerSubscribersOf(room);
  return {
    room: jid.bare, creator, options: optionsOf(configuration),
    affiliations: [...users].flatMap((user) => {
      const affiliated = room.affiliations.get(user);
      const { subscription } = room.subscribers.get(user) ?? {};
      if (subscription !== undefined) return { jid: user, affiliation: 'none' as const, ...affiliated, subscription };
      return affiliated === undefined ? [] : { jid: user, ...affiliated };
    }),
    ...(subject === undefined ? {} : { subject }),
    ...(card !== undefined && { vcard: card }),
    ...(formerSubscribers.length > 0 && { formerSubscribers }),
  };
}

/** What a list of rooms says of it. */
export function listingOf({ jid, creator, configuration: { name, isPublic } }: Room): RoomListing {
  return { room: jid.bare, creator, name, isPublic };
}

/** The room as it was kept, and nobody in it; undefined for an address that is none. */
export function restoreRoom(kept: RoomRecord, surroundings: Surroundings): Room | undefined {
  const jid = parseJid(kept.room);
  if (jid === undefined) return undefined;
  const room = new Room(jid, kept.creator, surroundings);
  room.configuration = restored(room.configuration, kept.options, surroundings.limits);
  for (const { jid: user, ...affiliated } of kept.affiliations) record(room, user, affiliated);
  for (const { jid: user, subscription } of kept.affiliations)
    if (subscription !== undefined) restoreSubscriber(room, user, subscription);
  for (const former of kept.formerSubscribers ?? []) room.formerSubscribers.set(former.digest, former);
  room.subject = kept.subject;
  room.card = kept.vcard;
  room.state = stepRoom(room.state, { type: 'configuration.submitted', persistent: true, occupied: false }).state;
  return room;
}
