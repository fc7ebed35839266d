/** Rooms, as SQL statements. Not here: the triggers that index them (schema-rooms.ts), what the operations mean
 *  (core/store/store.ts, core/store/room-operations.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { mostCountedBefore } from '../../core/store/room-operations.ts';
import type { RoomListing, RoomRecord } from '../../core/store/store.ts';
import type { OperationsOf } from '../operations.ts';
import { beforeOf, listingSql, pagedRooms } from '../rooms.ts';

type Row = Readonly<Record<string, unknown>>;

const listingIn = ({ listing }: Row): RoomListing => JSON.parse(listing as string) as RoomListing;
const recordIn = ({ record }: Row): RoomRecord => JSON.parse(record as string) as RoomRecord;
/** `LIMIT` takes only an integer, and so no `Infinity`. */
const whole = (limit: number): number => Math.min(limit, Number.MAX_SAFE_INTEGER);

/** The accounts or rooms of a domain whose addresses have a character beyond ASCII.
 *  @internal */
export const beyondAsciiIn = (table: 'account' | 'room'): string => `
  FROM ${table} INDEXED BY ${table}_beyond_ascii
  WHERE length(jid) <> length(CAST(jid AS BLOB)) AND substr(jid, instr(jid, '@') + 1) = ?`;

/** @internal */
export function roomOperations(database: DatabaseSync, removeArchive: (room: BareJid) => void): OperationsOf<'room'> {
  const list = database.prepare("SELECT listing FROM room WHERE substr(jid, instr(jid, '@') + 1) = ? ORDER BY jid");
  const listBeyondAscii = database.prepare(`SELECT listing ${beyondAsciiIn('room')}`);
  const read = database.prepare('SELECT record, listing FROM room WHERE jid = ?');
  const write = database.prepare(`
    INSERT INTO room (jid, record, listing) VALUES (?, ?, ?)
    ON CONFLICT (jid) DO UPDATE SET record = excluded.record, listing = excluded.listing`);
  const remove = database.prepare('DELETE FROM room WHERE jid = ?');
  const knowing = database.prepare(`
    SELECT DISTINCT room FROM room_member INDEXED BY room_member_user
    WHERE jid = ? AND room > ? AND substr(room, instr(room, '@') + 1) = ? ORDER BY room LIMIT ?`);
  return {
    ...listingOperations(database),
    'room.list': ({ domain, beyondAscii }) => (beyondAscii ? listBeyondAscii : list).all(domain).map(listingIn),
    'room.read': ({ room }) => read.all(room).map(recordIn)[0] ?? null,
    'room.find': ({ room }) => {
      const row = read.get(room);
      return row === undefined ? null : { record: recordIn(row), listing: listingIn(row) };
    },
    'room.knowing': ({ domain, user, after, limit }) =>
      knowing.all(user, after, domain, whole(limit)).map(({ room }) => room as BareJid),
    'room.write': ({ record, listing }) => {
      write.run(record.room, JSON.stringify(record), JSON.stringify(listing));
      return null;
    },
    'room.remove': ({ room }) => {
      if (remove.run(room).changes === 1) removeArchive(room);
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
        `SELECT ${listingSql} AS listing ${rooms} AND domain = ? AND jid > ? ORDER BY jid LIMIT ?`,
      ),
      before: database.prepare(
        `SELECT count(*) AS rooms FROM (SELECT 1 ${rooms} AND domain = ? AND jid <= ? LIMIT ${mostCountedBefore + 1})`,
      ),
    };
  };
  const oldest = (index: string, condition: string) =>
    database.prepare(`
      SELECT ${listingSql} AS listing FROM room_listing INDEXED BY ${index}
      WHERE ${condition} AND domain = ? ORDER BY destroyed, jid LIMIT ?`);
  const [all, shown, countDestroyed] = [pager('all'), pager('public'), counter("'destroyed'")];
  const ofAll = oldest('room_listing_destroyed', 'destroyed IS NOT NULL');
  const ofCreator = oldest('room_listing_destroyer', "kind = 'destroyed' AND creator = ?");
  return {
    'room.count': ({ domain, creators, isDestroyed }) => {
      const count = isDestroyed === true ? countDestroyed : all.count;
      return { rooms: count('', domain), created: creators.map((creator) => count(creator, domain)) };
    },
    'room.page': ({ domain, after, limit, onlyPublic }) => {
      const { count, page, before } = onlyPublic === true ? shown : all;
      return {
        listings: page.all(domain, after, whole(limit)).map(listingIn),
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
