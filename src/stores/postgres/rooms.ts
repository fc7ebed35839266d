/** Rooms, in PL/pgSQL. Not here: how that is written (procedure.ts), why conditions have `= ANY` (archive.ts), the
 *  trigger that indexes rooms (schema-rooms.ts). @module */
import { mostCountedBefore, mostInRecord } from '../../core/store/room-operations.ts';
import type { RoomListing, RoomRecord } from '../../core/store/store.ts';
import { beforeOf, inJson, listingSql, pagedRooms, recordWith, withoutAffiliations } from '../rooms.ts';
import { all, define, ifBeyondAscii, one, parsed, planning, texts } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

/** The rows of `room_member` that name a user, as their index wants them asked for.
 *  @internal */
export const ofUser = (user: string): string =>
  `FROM room_member WHERE key = ANY (ARRAY[hashed(${user})]) AND jid LIKE '%@%'`;

/** The same of `room_affiliation`.
 *  @internal */
export const affiliationsOf = (user: string): string =>
  `FROM room_affiliation WHERE hashed(jid) = ANY (ARRAY[hashed(${user})]) AND jid LIKE '%@%'`;

const affiliations = "(SELECT string_agg(record, ',' ORDER BY +number) FROM room_affiliation WHERE room = room.jid)";
const behind = "room > r->>'after' AND substr(room, strpos(room, '@') + 1) = r->>'domain'";
const ofDomain = "domain = ANY (ARRAY[r->>'domain'])";
const limit = "LIMIT (r->'limit')::bigint";

const counted = (creator: string, kinds: string): string => `(
  SELECT coalesce(sum(rooms), 0) FROM room_count
  WHERE creator = ${creator} AND domain = r->>'domain' AND kind = ANY (${kinds}))`;

/** The statements that return a page. A search reads the range of `room` itself, which is cheaper than to look up each
 *  row of the index. */
function page({ condition, kinds }: (typeof pagedRooms)[keyof typeof pagedRooms]): string {
  const listed = `FROM room_listing WHERE ${condition} AND ${ofDomain}`;
  const rooms = (side: string): string => `${listed} AND jid ${side} r->>'after' ORDER BY domain, jid`;
  const total = counted("''", `ARRAY[${kinds}]`);
  return `
    IF _search IS NULL THEN RETURN jsonb_build_object(
      'listings', ARRAY(SELECT ${listingSql} ${rooms('>')} ${limit}), 'total', ${total},
      'before', (SELECT count(*) FROM (SELECT ${rooms('<=')} LIMIT ${mostCountedBefore + 1}) AS earlier));
    END IF;
    SELECT max(jid) INTO _last FROM (SELECT jid ${rooms('>')} ${limit}) AS paged;
    RETURN jsonb_build_object('total', ${total}, 'before', NULL, 'listings', ARRAY(
      SELECT listing FROM room WHERE jid > r->>'after' AND jid <= _last AND CASE
        WHEN strpos(lower(listing COLLATE "C"), _search) > 0 OR length(listing) <> octet_length(listing) OR jid = _last
        THEN (SELECT true ${listed} AND jid = room.jid) END
      ORDER BY jid));`;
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
    DECLARE _search text := r->>'search'; _last text;
    BEGIN
      IF (r->'onlyPublic')::boolean THEN ${page(pagedRooms.public)} END IF;
      ${page(pagedRooms.all)}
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
      SELECT DISTINCT unnest(
        ARRAY(SELECT DISTINCT ON (key, room) room ${ofUser("r->>'user'")} AND ${behind} ORDER BY key, room ${limit})
        || ARRAY(SELECT room ${affiliationsOf("r->>'user'")} AND ${behind} ORDER BY hashed(jid), room ${limit}))
      ORDER BY 1 ${limit}`),
  ),
  // With `rows` in the request, the affiliations go there.
  define(
    'write_room(r jsonb) RETURNS void',
    `
    BEGIN
      INSERT INTO room (jid, record, listing)
      VALUES (r->>'room', CASE WHEN r ? 'rows' THEN r->>'rest' ELSE r->>'record' END, r->>'listing')
      ON CONFLICT (jid) DO UPDATE SET record = excluded.record, listing = excluded.listing;
      INSERT INTO room_affiliation (room, jid, record)
      SELECT r->>'room', value->>0, value->>1 FROM jsonb_array_elements(r->'rows')
      ON CONFLICT (room, hashed(jid)) DO UPDATE SET record = excluded.record
      WHERE room_affiliation.record <> excluded.record;
      PERFORM add_conversations(r->>'room', ${texts('members')});
    END`,
  ),
];

/** The request of `write_room`. */
function writing(record: RoomRecord, listing: RoomListing, isInRows: boolean): object {
  const rows = new Map(record.affiliations.map((each) => [each.jid, JSON.stringify(each)]));
  return {
    room: record.room,
    record: JSON.stringify(record),
    listing: JSON.stringify(listing),
    members: [...rows.keys()],
    ...(isInRows && { rows: [...rows], rest: withoutAffiliations(record) }),
  };
}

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
  'room.read': {
    sql: one(`SELECT ARRAY[record, ${affiliations}] FROM room WHERE jid = r->>'room'`),
    reply: (row: [string, string | null] | null) => row && recordWith(...row),
  },
  'room.find': {
    sql: one(`SELECT ARRAY[record, listing, ${affiliations}] FROM room WHERE jid = r->>'room'`),
    reply: (row: [string, string, string | null] | null) =>
      row && { record: recordWith(row[0], row[2]), listing: parsed<RoomListing>(row[1]) },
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
    send: ({ search }) => (search === undefined ? {} : { search: inJson(search) }),
    sql: 'BEGIN RETURN page_of_rooms(r); END',
    reply: ({ listings, total, before }: { listings: string[]; total: number; before: number | null }) => ({
      listings: listingsIn(listings),
      total,
      before: before === null ? null : beforeOf(before),
    }),
  },
  'room.tombstones': { sql: 'BEGIN RETURN oldest_tombstones(r); END', reply: listingsIn },
  'room.knowing': { sql: 'BEGIN RETURN rooms_knowing(r); END' },
  'room.write': {
    send: ({ record, listing }) => writing(record, listing, record.affiliations.length > mostInRecord),
    sql: `
      DECLARE _rows jsonb := r->'rows'; _kept integer := 0; _number bigint; _jid text;
      BEGIN
        -- The rows that begin the new list stay, so that only those which differ are written.
        FOR _number, _jid IN SELECT number, jid FROM room_affiliation WHERE room = r->>'room' ORDER BY +number LOOP
          IF _jid = _rows->_kept->>0 THEN _kept := _kept + 1;
          ELSE DELETE FROM room_affiliation WHERE number = _number;
          END IF;
        END LOOP;
        PERFORM write_room(r);
        RETURN NULL;
      END`,
  },
  'room.update': {
    send: ({ record, listing }) => writing(record, listing, true),
    sql: `
      DECLARE _user text;
      BEGIN
        IF NOT EXISTS (SELECT FROM room_affiliation WHERE room = r->>'room') THEN RETURN 'false'; END IF;
        FOREACH _user IN ARRAY ${texts('removed')} LOOP
          DELETE FROM room_affiliation WHERE room = r->>'room' AND hashed(jid) = hashed(_user);
        END LOOP;
        PERFORM write_room(r);
        RETURN 'true';
      END`,
  },
  'room.remove': {
    sql: `
      BEGIN
        DELETE FROM room WHERE jid = r->>'room';
        IF NOT FOUND THEN RETURN NULL; END IF;
        DELETE FROM room_affiliation WHERE room = r->>'room';
        UPDATE offline_text SET expiry_at = -1 WHERE room = r->>'room' AND expiry_at + 0 >= 0;
        PERFORM remove_conversations(r->>'room'), leave_archive(r->>'room');
        RETURN NULL;
      END`,
  },
};
