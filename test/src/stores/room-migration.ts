/** Rooms as a release without their indexes has stored them. @module */
import { jid, juliet, listing, roomRecord } from './fixtures.ts';
import type { KeptRoom } from './contract-rooms.ts';

/** Public and hidden rooms, and tombstones. Some have names that PostgreSQL refuses in JSON. */
export const earlierRooms: readonly KeptRoom[] = Array.from({ length: 2_000 }, (_, n) => {
  const room = jid(`order-${n}@rooms.example`);
  const name = ['', 'Order', '\0\\\ud800'][n % 3];
  const record = roomRecord(room, name);
  return {
    record: { ...record, affiliations: record.affiliations.slice(0, n % 4) },
    listing: { ...listing(room, name), creator: juliet, ...(n % 7 === 0 && { destroyed: { at: 9_000 - n } }) },
  };
});

const literal = (value: object): string => `'${JSON.stringify(value).replaceAll("'", "''")}'`;

/** The statement with which such a release writes rooms, in either database. */
export const writeRooms = (rooms: readonly KeptRoom[]): string => `
  INSERT INTO room (jid, record, listing)
  VALUES ${rooms.map((each) => `('${each.record.room}', ${literal(each.record)}, ${literal(each.listing)})`).join()}
  ON CONFLICT (jid) DO UPDATE SET record = excluded.record, listing = excluded.listing`;

/** A room with so many members. */
export function largeRoom(members: number): KeptRoom {
  const room = jid('large@rooms.example');
  const affiliations = Array.from({ length: members }, (_, n) => ({
    jid: jid(`user-${n}@capulet.example`),
    affiliation: 'member' as const,
  }));
  return { record: { ...roomRecord(room), affiliations }, listing: listing(room) };
}
