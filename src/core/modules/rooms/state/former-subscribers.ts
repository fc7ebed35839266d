/** What a room remembers of subscriptions that have ended. After a crash, the events that still waited are made again
 *  from its archive, and this says where that has to stop. It is part of the room's record, so the write that removes a
 *  subscription also has its end. Spec: THEOREMS T15, DESIGN D25. Not here: that reading
 *  (../subscriptions/recovery.ts). @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import type { ArchivedMessage } from '../../../store/archive-operations.ts';
import type { RoomRecord } from '../../../store/store.ts';
import type { FormerSubscriber, Room } from './room.ts';

/** Longer than an event waits in memory: it is stored when the sessions that have it end. */
const REMEMBERED_MS = 7 * 86_400_000;

/** The removal of an account visits only the rooms that list it, so no other room may keep its address. */
const digestOf = (room: BareJid, user: string): string =>
  sha256(utf8ToBytes(`${room} ${user}`))
    .toHex()
    .slice(0, 24);

/** Notes that a user gets no further events of these nodes. */
export function noteFormerSubscriber(room: Room, user: BareJid, ended: readonly string[]): void {
  const { formerSubscribers, lastArchived, surroundings } = room;
  const at = surroundings.now?.();
  if (surroundings.hasArchive !== true || at === undefined) return;
  const digest = digestOf(room.jid.bare, user);
  const published = ended.filter((node) => node === 'messages' || node === 'subject');
  if (published.length === 0) return;
  const nodes = [...new Set([...(formerSubscribers.get(digest)?.nodes ?? []), ...published])];
  formerSubscribers.delete(digest);
  formerSubscribers.set(digest, { digest, nodes, at, ...(lastArchived !== undefined && { last: lastArchived }) });
  const [oldest = digest] = formerSubscribers.keys();
  if (formerSubscribers.size > Math.max(surroundings.limits.affiliations, 1)) formerSubscribers.delete(oldest);
}

/** The former subscribers that a room's record is to have. */
export function formerSubscribersOf({ formerSubscribers, surroundings }: Room): readonly FormerSubscriber[] {
  const since = (surroundings.now?.() ?? 0) - REMEMBERED_MS;
  return [...formerSubscribers.values()].filter(({ at }) => at >= since);
}

/** Finds users among the former subscribers of a stored room. */
export function formerSubscribersIn(record: RoomRecord): (user: string) => FormerSubscriber | undefined {
  const all = new Map(record.formerSubscribers?.map((each) => [each.digest, each]));
  return (user) => (all.size === 0 ? undefined : all.get(digestOf(record.room, user)));
}

/** Whether a message was sent before a subscription ended. */
export const isBeforeEnd = (message: ArchivedMessage, { at, last }: FormerSubscriber): boolean =>
  last === undefined ? message.at < at : message.id <= last;
