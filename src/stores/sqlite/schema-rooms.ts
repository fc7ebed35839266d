/** The migration that indexes rooms. A row of `room` stays the whole room, and triggers derive three tables from it. So
 *  whoever writes that row keeps them right: a copy, a move to another domain, or in PostgreSQL a node that doesn't
 *  know these tables. Like every migration, it is never edited once it is released. @module */

const domainOf = (address: string): string => `substr(${address}, instr(${address}, '@') + 1)`;

/** The rows of `room_member` for the room `new`, which is a trigger's row, or each one of the table `from`. */
const membersOf = (from = '(SELECT 1)'): string => `
  SELECT new.jid AS room, value ->> 'jid' AS jid, value ->> 'affiliation' AS relation
  FROM ${from}, json_each(new.record, '$.affiliations')
  UNION ALL SELECT new.jid, new.record ->> 'creator', 'creator' FROM ${from}
  UNION ALL SELECT new.jid, new.record ->> '$.subject.by', 'subject' FROM ${from}`;

const addMembers = (from?: string): string =>
  `INSERT INTO room_member SELECT * FROM (${membersOf(from)}) WHERE jid IS NOT NULL ON CONFLICT DO NOTHING`;

const addListing = `
  INSERT INTO room_listing
  SELECT new.jid, ${domainOf('new.jid')}, ifnull(new.listing ->> 'creator', new.jid),
    CASE WHEN new.listing ->> 'destroyed' IS NOT NULL THEN 'destroyed' WHEN new.listing ->> 'isPublic' THEN 'public'
      ELSE 'hidden' END,
    new.listing ->> '$.destroyed.at'`;

const countedAs = (row: string): readonly string[] => ["''", `${row}.creator`, `'@' || ${domainOf(`${row}.creator`)}`];
const oldCounts = `creator IN (${countedAs('old').join()}) AND domain = old.domain AND kind = old.kind`;

/** @internal */
export const roomIndexes = `
  -- Whom a room's record names. relation is an affiliation, or 'creator', or 'subject' for the author of the subject.
  CREATE TABLE room_member (
    room TEXT NOT NULL,
    jid TEXT NOT NULL,
    relation TEXT NOT NULL,
    PRIMARY KEY (room, jid, relation)
  ) STRICT, WITHOUT ROWID;

  -- kind is 'public', 'hidden' or 'destroyed'. Only the last has a time in destroyed.
  CREATE TABLE room_listing (
    jid TEXT PRIMARY KEY,
    domain TEXT NOT NULL,
    creator TEXT NOT NULL,
    kind TEXT NOT NULL,
    destroyed REAL
  ) STRICT, WITHOUT ROWID;

  -- How many rows room_listing has, since count(*) reads them all. creator is an address, or '@' and a domain for all
  -- its addresses, or empty for everybody.
  CREATE TABLE room_count (
    creator TEXT NOT NULL,
    domain TEXT NOT NULL,
    kind TEXT NOT NULL,
    rooms INTEGER NOT NULL,
    PRIMARY KEY (creator, domain, kind)
  ) STRICT, WITHOUT ROWID;

  CREATE TRIGGER room_counted AFTER INSERT ON room_listing BEGIN
    INSERT INTO room_count VALUES ${countedAs('new')
      .map((creator) => `(${creator}, new.domain, new.kind, 1)`)
      .join()}
    ON CONFLICT DO UPDATE SET rooms = rooms + 1;
  END;
  CREATE TRIGGER room_uncounted AFTER DELETE ON room_listing BEGIN
    UPDATE room_count SET rooms = rooms - 1 WHERE ${oldCounts};
    DELETE FROM room_count WHERE ${oldCounts} AND rooms = 0;
  END;

  CREATE TRIGGER room_added AFTER INSERT ON room BEGIN
    ${addMembers()};
    ${addListing};
  END;
  CREATE TRIGGER room_removed AFTER DELETE ON room BEGIN
    DELETE FROM room_member WHERE room = old.jid;
    DELETE FROM room_listing WHERE jid = old.jid;
  END;
  -- Only the rows that differ are written.
  CREATE TRIGGER room_changed AFTER UPDATE ON room WHEN (new.jid, new.record) <> (old.jid, old.record) BEGIN
    DELETE FROM room_member WHERE room = old.jid AND room || ' ' || jid || ' ' || relation NOT IN (
      SELECT room || ' ' || jid || ' ' || relation FROM (${membersOf()}) WHERE jid IS NOT NULL);
    ${addMembers()};
  END;
  CREATE TRIGGER room_relisted AFTER UPDATE ON room WHEN (new.jid, new.listing) <> (old.jid, old.listing) BEGIN
    DELETE FROM room_listing WHERE jid = old.jid;
    ${addListing};
  END;

  ${addMembers('room AS new')};
  ${addListing} FROM room AS new;

  CREATE INDEX room_member_user ON room_member (jid, room);
  CREATE INDEX room_listing_all ON room_listing (domain, jid) WHERE destroyed IS NULL;
  CREATE INDEX room_listing_public ON room_listing (domain, jid) WHERE kind = 'public';
  CREATE INDEX room_listing_destroyed ON room_listing (domain, destroyed, jid) WHERE destroyed IS NOT NULL;
  CREATE INDEX room_listing_destroyer ON room_listing (creator, destroyed, jid) WHERE kind = 'destroyed';
  `;
