/** The migrations for the stored messages of accounts, and for their ledgers. @module */
import { asideMigration } from '../aside-migration.ts';

/** @internal */
export const offlineRooms = `
  -- The room of the server's invitation, or of an event for a subscriber; NULL for any other message.
  ALTER TABLE offline ADD COLUMN room TEXT;
  -- The exempt messages so far are invitations, whose first "from" is their room.
  UPDATE offline SET room = (
    SELECT substr(rest, 1, instr(rest, '"') - 1) FROM (
      SELECT substr(text, instr(text, ' from="') + 7) AS rest FROM (
        SELECT coalesce((SELECT xml FROM archive WHERE id = offline.archived), offline.xml) AS text)))
  WHERE (account, sequence) IN (SELECT account, sequence FROM offline_exempt);
  CREATE INDEX offline_room ON offline (room, account, sequence) WHERE room IS NOT NULL;
  CREATE INDEX offline_of_rooms ON offline (account, sequence) WHERE room IS NOT NULL;
  `;

/** @internal */
export const offlineTexts = `
  -- The text of an event for all subscribers (core/store/shared-operations.ts). While its messages may be set aside,
  -- expiry_at is the time by which it expires. It is -1 once its room has gone, and NULL once those messages have.
  CREATE TABLE offline_text (
    id INTEGER PRIMARY KEY,
    room TEXT NOT NULL,
    name TEXT NOT NULL,
    at INTEGER NOT NULL,
    expiry_at INTEGER,
    xml TEXT NOT NULL
  ) STRICT;
  CREATE INDEX offline_text_name ON offline_text (room, name);
  CREATE INDEX offline_text_expiry ON offline_text (expiry_at) WHERE expiry_at IS NOT NULL;

  -- A message with such a text has an empty one here. To keep its row small, it has a room only once it is set aside,
  -- and no row in offline_exempt: account.offline_shared counts those that wait.
  ALTER TABLE offline ADD COLUMN shared INTEGER REFERENCES offline_text;
  ALTER TABLE account ADD COLUMN offline_shared INTEGER NOT NULL DEFAULT 0;
  CREATE INDEX offline_shared ON offline (shared, room) WHERE shared IS NOT NULL;
  CREATE TRIGGER release_text AFTER DELETE ON offline WHEN old.shared IS NOT NULL BEGIN
    DELETE FROM offline_text WHERE id = old.shared AND NOT EXISTS (SELECT 1 FROM offline WHERE shared = old.shared);
  END;
  `;

/** @internal */
export const ledgers = `
  -- The last saved LedgerRecord of an account (machines/inbox/needs.ts); open, aside and had are its JSON. Exempt
  -- messages stay in offline_exempt while they are set aside, but its total counts only those that wait.
  CREATE TABLE ledger (
    account INTEGER PRIMARY KEY REFERENCES account ON DELETE CASCADE,
    head INTEGER NOT NULL,
    open TEXT NOT NULL,
    aside TEXT NOT NULL,
    had TEXT NOT NULL
  ) STRICT;

  -- The time from which a message ages while it is set aside; NULL if that is at.
  ALTER TABLE offline ADD COLUMN aside_at INTEGER;

  -- The position in the owner's log, which is offline.sequence for a message that has a row there too.
  ALTER TABLE archive ADD COLUMN position INTEGER;
  CREATE INDEX archive_position ON archive (owner, position) WHERE position IS NOT NULL;
  `;

/** @internal */
export const asideInLedgers = `
  ${asideMigration('sqlite')}
  DROP INDEX offline_of_rooms;
  `;
