/** What both databases have in common for the operations in core/store/room-operations.ts. Not here: the tables
 *  (sqlite/schema-rooms.ts). @module */
import type { RoomRecord } from '../core/store/store.ts';
import { mostCountedBefore } from '../core/store/room-operations.ts';

/** The conditions of the two indexes of `room_listing` from which pages are read, and the kinds that each has.
 *  @internal */
export const pagedRooms = {
  all: { condition: 'destroyed IS NULL', kinds: "'public', 'hidden'" },
  public: { condition: "kind = 'public'", kinds: "'public'" },
} as const;

/** The member `before` of a page, of a count that has stopped behind `mostCountedBefore`.
 *  @internal */
export const beforeOf = (count: number): number | null => (count > mostCountedBefore ? null : count);

/** The JSON of the listing, in a query of `room_listing`.
 *  @internal */
export const listingSql = '(SELECT listing FROM room WHERE room.jid = room_listing.jid)';

/** A search as it stands in the JSON of a listing. A database looks for it there, in lower case. Since its idea of case
 *  is JavaScript's only within ASCII, it also keeps each listing that has another character.
 *  @internal */
export const inJson = (search: string): string => JSON.stringify(search).slice(1, -1);

/** Whether a row of `room_member` is an affiliation.
 *  @internal */
export const isAffiliationSql = "relation NOT IN ('creator', 'subject')";

/** A room's record, with affiliations from `room_affiliation`.
 *  @param rows their JSON, with commas between them
 *  @internal */
export function recordWith(json: string, rows: string | null): RoomRecord {
  const record = JSON.parse(json) as RoomRecord;
  return rows === null ? record : { ...record, affiliations: JSON.parse(`[${rows}]`) as RoomRecord['affiliations'] };
}

/** The JSON of a room whose affiliations are in `room_affiliation`.
 *  @internal */
export const withoutAffiliations = (record: RoomRecord): string => JSON.stringify({ ...record, affiliations: [] });
