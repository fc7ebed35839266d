/** Rooms, in PL/pgSQL. Not here: how that is written (procedure.ts). @module */
import type { RoomListing } from '../../core/store/store.ts';
import { all, one, parsed } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

/** @internal */
export const roomProcedures: ProceduresOf<'room'> = {
  'room.list': {
    sql: all("SELECT listing FROM room WHERE substr(jid, strpos(jid, '@') + 1) = r->>'domain' ORDER BY jid"),
    reply: (listings: string[]) => listings.map(parsed<RoomListing>),
  },
  'room.read': { sql: one("SELECT record FROM room WHERE jid = r->>'room'"), reply: parsed },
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
