/** Rooms, in PL/pgSQL. Not here: how that is written (procedure.ts), why conditions have `= ANY` (archive.ts), the
 *  trigger that indexes rooms (schema-rooms.ts). @module */
import { mostCountedBefore } from '../../core/store/room-operations.ts';
import type { RoomListing, RoomRecord } from '../../core/store/store.ts';
import { beforeOf, listingSql, pagedRooms } from '../rooms.ts';
import { all, define, ifBeyondAscii, one, parsed, planning, texts } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

/** The rows of `room_member` that name a user, as their index wants them asked for.
 *  @internal */
export const ofUser = (user: string): string =>
  `FROM room_member WHERE key = ANY (ARRAY[hashed(${user})]) AND jid LIKE '%@%'`;

const ofDomain = "domain = ANY (ARRAY[r->>'domain'])";
const limit = "LIMIT (r->'limit')::bigint";

const counted = (creator: string, kinds: string): string => `(
  SELECT coalesce(sum(rooms), 0) FROM room_count
  WHERE creator = ${creator} AND domain = r->>'domain' AND kind = ANY (${kinds}))`;

function page({ condition, kinds }: (typeof pagedRooms)[keyof typeof pagedRooms]): string {
  const rooms = (side: string): string =>
    `FROM room_listing WHERE ${condition} AND ${ofDomain} AND jid ${side} r->>'after' ORDER BY domain, jid`;
  return `jsonb_build_object(
    'listings', ARRAY(SELECT ${listingSql} ${rooms('>')} ${limit}), 'total', ${counted("''", `ARRAY[${kinds}]`)},
    'before', (SELECT count(*) FROM (SELECT ${rooms('<=')} LIMIT ${mostCountedBefore + 1}) AS earlier))`;
}

const tombstones = (condition: string, first: string): string => `to_jsonb(ARRAY(
  SELECT ${listingSql} FROM room_listing WHERE ${condition} ORDER BY ${first}, destroyed, jid ${limit}))`;

const ofCreator =
  "kind = 'destroyed' AND hashed(creator) = ANY (ARRAY[hashed(r->>'creator')]) AND domain = r->>'domain'";

/** @internal */
export const roomFunctions: readonly string[] = [
  define(
    `page_of_rooms(r jsonb) RETURNS jsonb ${planning}`,
    `
    BEGIN
      IF (r->'onlyPublic')::boolean THEN RETURN ${page(pagedRooms.public)}; END IF;
      RETURN ${page(pagedRooms.all)};
    END`,
  ),
  define(
    `oldest_tombstones(r jsonb) RETURNS jsonb ${planning}`,
    `
    BEGIN
      IF r ? 'creator' THEN RETURN ${tombstones(ofCreator, 'hashed(creator)')}; END IF;
      RETURN ${tombstones(`destroyed IS NOT NULL AND ${ofDomain}`, 'domain')};
    END`,
  ),
  define(
    `rooms_knowing(r jsonb) RETURNS jsonb ${planning}`,
    all(`
      SELECT DISTINCT ON (key, room) room ${ofUser("r->>'user'")}
      AND room > r->>'after' AND substr(room, strpos(room, '@') + 1) = r->>'domain' ORDER BY key, room ${limit}`),
  ),
];

const listingsIn = (listings: readonly string[]): readonly RoomListing[] => listings.map(parsed<RoomListing>);

/** @internal */
export const roomProcedures: ProceduresOf<'room'> = {
  'room.list': {
    sql: `
      BEGIN
        ${ifBeyondAscii('listing', 'room')}
        RETURN to_jsonb(ARRAY(
          SELECT listing FROM room WHERE substr(jid, strpos(jid, '@') + 1) = r->>'domain' ORDER BY jid));
      END`,
    reply: listingsIn,
  },
  'room.read': { sql: one("SELECT record FROM room WHERE jid = r->>'room'"), reply: parsed },
  'room.find': {
    sql: one("SELECT ARRAY[record, listing] FROM room WHERE jid = r->>'room'"),
    reply: (row: [string, string] | null) =>
      row && { record: parsed<RoomRecord>(row[0]), listing: parsed<RoomListing>(row[1]) },
  },
  'room.count': {
    sql: `
      DECLARE _kinds text[] :=
        CASE WHEN (r->'isDestroyed')::boolean THEN ARRAY['destroyed'] ELSE ARRAY[${pagedRooms.all.kinds}] END;
      BEGIN
        RETURN jsonb_build_object('rooms', ${counted("''", '_kinds')}, 'created', ARRAY(
          SELECT ${counted('wanted', '_kinds')} FROM unnest(${texts('creators')}) AS wanted));
      END`,
  },
  'room.page': {
    sql: 'BEGIN RETURN page_of_rooms(r); END',
    reply: ({ listings, total, before }: { listings: string[]; total: number; before: number }) => ({
      listings: listingsIn(listings),
      total,
      before: beforeOf(before),
    }),
  },
  'room.tombstones': { sql: 'BEGIN RETURN oldest_tombstones(r); END', reply: listingsIn },
  'room.knowing': { sql: 'BEGIN RETURN rooms_knowing(r); END' },
  'room.write': {
    send: ({ record, listing }) => ({
      room: record.room,
      record: JSON.stringify(record),
      listing: JSON.stringify(listing),
    }),
    sql: `
      BEGIN
        INSERT INTO room (jid, record, listing) VALUES (r->>'room', r->>'record', r->>'listing')
        ON CONFLICT (jid) DO UPDATE SET record = excluded.record, listing = excluded.listing;
        RETURN NULL;
      END`,
  },
  'room.remove': {
    sql: `
      BEGIN
        DELETE FROM room WHERE jid = r->>'room';
        IF FOUND THEN PERFORM leave_archive(r->>'room'); END IF;
        RETURN NULL;
      END`,
  },
};
