/** The requests that spare a server from reading all rooms: data only. None takes longer because a domain has more
 *  rooms. A tombstone is a stored room whose listing has `destroyed`. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { RoomListing, RoomRecord } from './records.ts';

/** A page says how many rooms come before it, unless they are more than so many. */
export const mostCountedBefore = 1_000;

/** A database keeps up to so many affiliations within a room's record, and more in rows of their own. */
export const mostInRecord = 32;

/** The operations on the index of rooms. */
export interface RoomOperations {
  /** A room or tombstone, as it was written. */
  'room.find': {
    request: { readonly room: BareJid };
    reply: { readonly record: RoomRecord; readonly listing: RoomListing } | null;
  };
  /** As `room.write`, but the record has only the affiliations that have changed, and the users in `removed` lose
   *  theirs. If the room's affiliations are not in rows, it does nothing and answers false. */
  'room.update': {
    request: { readonly record: RoomRecord; readonly listing: RoomListing; readonly removed: readonly BareJid[] };
    reply: boolean;
  };
  /** Counts the rooms of a domain, or with `isDestroyed` its tombstones. `created` has a number for each of `creators`.
   *  One of these is an address, or `@example.org` for that domain and all its users. */
  'room.count': {
    request: { readonly domain: string; readonly creators: readonly string[]; readonly isDestroyed?: boolean };
    reply: { readonly rooms: number; readonly created: readonly number[] };
  };
  /** The first `limit` rooms behind the address `after`, in the order of `compareAddresses`, without tombstones.
   *  `total` counts those of all pages, and `before` those up to `after`; it is null beyond `mostCountedBefore`.
   *  With `search`, a store may leave out those of these rooms that fail `hasText`, but never the last one: it says
   *  how far the page reaches. `before` may then be null. */
  'room.page': {
    request: {
      readonly domain: string;
      readonly after: string;
      readonly limit: number;
      readonly onlyPublic?: boolean;
      readonly search?: string;
    };
    reply: { readonly listings: readonly RoomListing[]; readonly total: number; readonly before: number | null };
  };
  /** The `limit` oldest tombstones of a domain, or those of one creator. */
  'room.tombstones': {
    request: { readonly domain: string; readonly creator?: BareJid; readonly limit: number };
    reply: readonly RoomListing[];
  };
  /** The rooms and tombstones whose records have a user as their creator, as the author of their subject, or with an
   *  affiliation: the first `limit` behind the address `after`, in the order of `compareAddresses`. `user` is
   *  no domain. */
  'room.knowing': {
    request: { readonly domain: string; readonly user: BareJid; readonly after: string; readonly limit: number };
    reply: readonly BareJid[];
  };
}

/** Whether a room's address or name contains a text, which is in lower case. */
export const hasText = ({ room, name }: RoomListing, search: string): boolean =>
  room.includes(search) || name.toLowerCase().includes(search);

/** Orders by code points, as databases do. `<` compares UTF-16 code units, and so puts an emoji before U+FFFD. */
export function compareAddresses(one: string, other: string): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  return (one.codePointAt(at) ?? -1) - (other.codePointAt(at) ?? -1);
}
