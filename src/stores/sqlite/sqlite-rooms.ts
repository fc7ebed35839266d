/** Rooms, as SQL statements. Not here: the triggers that index them (schema-rooms.ts), what the operations mean
 *  (core/store/store.ts, core/store/room-operations.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import type { StaleRows } from './sqlite-stale.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { mostCountedBefore, mostInRecord } from '../../core/store/room-operations.ts';
import type { RoomListing, RoomRecord } from '../../core/store/store.ts';
import type { OperationsOf } from '../operations.ts';
import { beforeOf, inJson, listingSql, pagedRooms, recordWith, withoutAffiliations } from '../rooms.ts';
import { textEnding } from './sqlite-texts.ts';

type Row = Readonly<Record<string, unknown>>;
type Removal = (room: BareJid) => void;

const listingIn = ({ listing }: Row): RoomListing => JSON.parse(listing as string) as RoomListing;
const recordIn = ({ record, affiliations }: Row): RoomRecord =>
  recordWith(record as string, affiliations as string | null);
/** `LIMIT` takes only an integer, and so no `Infinity`. */
const whole = (limit: number): number => Math.min(limit, Number.MAX_SAFE_INTEGER);

/** SQLite limits the length of a pattern. A shorter one only finds more, and so do `%` and `_` in a search. */
const patternOf = (search: string): string => `%${inJson(search.slice(0, 64))}%`;

/** The accounts or rooms of a domain whose addresses have a character beyond ASCII.
 *  @internal */
export const beyondAsciiIn = (table: 'account' | 'room'): string => `
  FROM ${table} INDEXED BY ${table}_beyond_ascii
  WHERE length(jid) <> length(CAST(jid AS BLOB)) AND substr(jid, instr(jid, '@') + 1) = ?`;

/** @internal */
export function roomOperations(database: DatabaseSync, removeArchive: Removal, stale: StaleRows): OperationsOf<'room'> {
  const list = database.prepare("SELECT listing FROM room WHERE substr(jid, instr(jid, '@') + 1) = ? ORDER BY jid");
  const listBeyondAscii = database.prepare(`SELECT listing ${beyondAsciiIn('room')}`);
  const read = database.prepare(`
    SELECT record, listing,
      (SELECT group_concat(record ORDER BY number) FROM room_affiliation WHERE room = room.jid) AS affiliations
    FROM room WHERE jid = ?`);
  const ofUser = "WHERE jid = :user AND room > :after AND substr(room, instr(room, '@') + 1) = :domain";
  const knowing = database.prepare(`
    SELECT room FROM room_member INDEXED BY room_member_user ${ofUser}
    UNION SELECT room FROM room_affiliation INDEXED BY room_affiliation_user ${ofUser} ORDER BY room LIMIT :limit + 0`);
  return {
    ...listingOperations(database),
    ...writingOperations(database, removeArchive, stale),
    'room.list': ({ domain, beyondAscii }) => (beyondAscii ? listBeyondAscii : list).all(domain).map(listingIn),
    'room.read': ({ room }) => read.all(room).map(recordIn)[0] ?? null,
    'room.find': ({ room }) => {
      const row = read.get(room);
      return row === undefined ? null : { record: recordIn(row), listing: listingIn(row) };
    },
    'room.knowing': ({ domain, user, after, limit }) =>
      knowing.all({ user, after, domain, limit: whole(limit) }).map(({ room }) => room as BareJid),
  };
}

type WritingOperations = Pick<OperationsOf<'room'>, 'room.write' | 'room.update' | 'room.remove'>;

function writingOperations(database: DatabaseSync, removeArchive: Removal, stale: StaleRows): WritingOperations {
  const writeRoom = database.prepare(`
    INSERT INTO room (jid, record, listing) VALUES (?, ?, ?)
    ON CONFLICT (jid) DO UPDATE SET record = excluded.record, listing = excluded.listing`);
  const removeRoom = database.prepare('DELETE FROM room WHERE jid = ?');
  const endTexts = textEnding(database);
  const hasRows = database.prepare('SELECT 1 FROM room_affiliation WHERE room = ? LIMIT 1');
  const writeRow = database.prepare(`
    INSERT INTO room_affiliation (room, jid, record) VALUES (?, ?, ?)
    ON CONFLICT (room, jid) DO UPDATE SET record = excluded.record WHERE record <> excluded.record`);
  const removeRow = database.prepare('DELETE FROM room_affiliation WHERE room = ? AND jid = ?');
  const removeRows = database.prepare('DELETE FROM room_affiliation WHERE room = ?');
  const readUsers = database.prepare('SELECT jid FROM room_affiliation WHERE room = ? ORDER BY number');
  /** Keeps the rows that begin a list of affiliations, so that only those which differ are written. */
  function removeOthers(room: BareJid, wanted: RoomRecord['affiliations']): void {
    let kept = 0;
    for (const { jid } of readUsers.all(room)) {
      if (jid === wanted[kept]?.jid) kept += 1;
      else removeRow.run(room, jid as string);
    }
  }
  function write(record: RoomRecord, listing: RoomListing, isInRows: boolean): void {
    const { room, affiliations } = record;
    writeRoom.run(room, isInRows ? withoutAffiliations(record) : JSON.stringify(record), JSON.stringify(listing));
    for (const each of isInRows ? affiliations : []) writeRow.run(room, each.jid, JSON.stringify(each));
    stale.roomWritten(record);
  }
  return {
    'room.write': ({ record, listing }) => {
      const isInRows = record.affiliations.length > mostInRecord;
      removeOthers(record.room, isInRows ? record.affiliations : []);
      write(record, listing, isInRows);
      return null;
    },
    'room.update': ({ record, listing, removed }) => {
      if (hasRows.get(record.room) === undefined) return false;
      for (const user of removed) removeRow.run(record.room, user);
      write(record, listing, true);
      return true;
    },
    'room.remove': ({ room }) => {
      if (removeRoom.run(room).changes === 0) return null;
      removeRows.run(room);
      stale.roomRemoved(room);
      removeArchive(room);
      endTexts(room);
      return null;
    },
  };
}

type ListingOperations = Pick<OperationsOf<'room'>, 'room.count' | 'room.page' | 'room.tombstones'>;

function listingOperations(database: DatabaseSync): ListingOperations {
  const counter = (kinds: string) => {
    const sum = database.prepare(
      `SELECT ifnull(sum(rooms), 0) AS rooms FROM room_count WHERE creator = ? AND domain = ? AND kind IN (${kinds})`,
    );
    return (creator: string, domain: string): number => sum.get(creator, domain)?.['rooms'] as number;
  };
  const pager = (index: keyof typeof pagedRooms) => {
    const rooms = `FROM room_listing INDEXED BY room_listing_${index} WHERE ${pagedRooms[index].condition}`;
    return {
      count: counter(pagedRooms[index].kinds),
      page: database.prepare(
        `SELECT ${listingSql} AS listing ${rooms} AND domain = ? AND jid > ? ORDER BY jid LIMIT ? + 0`,
      ),
      last: database.prepare(
        `SELECT max(jid) AS jid FROM (SELECT jid ${rooms} AND domain = ? AND jid > ? ORDER BY jid LIMIT ? + 0)`,
      ),
      // To read the range of `room` itself takes half as long as to look up each row of the index.
      found: database.prepare(`
        SELECT listing FROM room WHERE jid > :after AND jid <= :last
          AND (listing LIKE :pattern OR length(listing) <> octet_length(listing) OR jid = :last)
          AND EXISTS (SELECT 1 ${rooms} AND domain = :domain AND jid = room.jid LIMIT 1)
        ORDER BY jid`),
      before: database.prepare(
        `SELECT count(*) AS rooms FROM (SELECT 1 ${rooms} AND domain = ? AND jid <= ? LIMIT ${mostCountedBefore + 1})`,
      ),
    };
  };
  const oldest = (index: string, condition: string) =>
    database.prepare(`
      SELECT ${listingSql} AS listing FROM room_listing INDEXED BY ${index}
      WHERE ${condition} AND domain = ? ORDER BY destroyed, jid LIMIT ? + 0`);
  const [all, shown, countDestroyed] = [pager('all'), pager('public'), counter("'destroyed'")];
  const ofAll = oldest('room_listing_destroyed', 'destroyed IS NOT NULL');
  const ofCreator = oldest('room_listing_destroyer', "kind = 'destroyed' AND creator = ?");
  return {
    'room.count': ({ domain, creators, isDestroyed }) => {
      const count = isDestroyed === true ? countDestroyed : all.count;
      return { rooms: count('', domain), created: creators.map((creator) => count(creator, domain)) };
    },
    'room.page': ({ domain, after, limit, onlyPublic, search }) => {
      const { count, page, last, found, before } = onlyPublic === true ? shown : all;
      const range = [domain, after, whole(limit)];
      if (search !== undefined) {
        const rows = found.all({
          domain,
          after,
          last: last.get(...range)?.['jid'] ?? null,
          pattern: patternOf(search),
        });
        return { listings: rows.map(listingIn), total: count('', domain), before: null };
      }
      return {
        listings: page.all(...range).map(listingIn),
        total: count('', domain),
        before: beforeOf(before.get(domain, after)?.['rooms'] as number),
      };
    },
    'room.tombstones': ({ domain, creator, limit }) => {
      const most = whole(limit);
      return (creator === undefined ? ofAll.all(domain, most) : ofCreator.all(creator, domain, most)).map(listingIn);
    },
  };
}
