/** The tables of the SQLite store, and how an older file gets them. A migration, once released, is
 *  never edited: a change is one more at the end of the list, here and in postgres/schema.ts. Not here: the statements that read and
 *  write the tables (sqlite-operations.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import { conversationRows } from './schema-conversations.ts';
import { accountCounts } from './schema-accounts.ts';
import { nodePeople } from './schema-nodes.ts';
import { asideInLedgers, ledgers, offlineRooms, offlineTexts } from './schema-offline.ts';
import { roomIndexes } from './schema-rooms.ts';
import { undo } from './transaction.ts';

/** What marks a file as ours (`PRAGMA application_id`): "Ways".
 *  @internal */
export const applicationId = 0x57617973;

/** The scripts that lead from an empty file to the present schema, in order; the number of those
 *  that a file has had is its `PRAGMA user_version`.
 *  @internal */
export const migrations: readonly string[] = [
  `
  -- The counters are here, in a short row, so that one statement finds the account, checks the
  -- limit and counts. offline_waiting is the number of rows that offline has for the account.
  CREATE TABLE account (
    id INTEGER PRIMARY KEY,
    jid TEXT NOT NULL UNIQUE,
    roster_version INTEGER NOT NULL,
    offline_sequence INTEGER NOT NULL,
    offline_waiting INTEGER NOT NULL DEFAULT 0
  ) STRICT;

  -- The highest numbers of removed accounts: a new account of an old name goes on above them, so
  -- that no roster version that a client has cached (RFC 6121 §2.6) ever comes again.
  CREATE TABLE retired (
    roster_version INTEGER NOT NULL,
    offline_sequence INTEGER NOT NULL
  ) STRICT;
  INSERT INTO retired VALUES (0, 0);

  -- keys is the JSON of core/store.ts, Credentials.
  CREATE TABLE credentials (
    account INTEGER PRIMARY KEY REFERENCES account ON DELETE CASCADE,
    keys TEXT NOT NULL
  ) STRICT;

  -- record is the JSON of core/store.ts, RosterRecord.
  CREATE TABLE roster (
    account INTEGER NOT NULL REFERENCES account ON DELETE CASCADE,
    jid TEXT NOT NULL,
    record TEXT NOT NULL,
    PRIMARY KEY (account, jid)
  ) STRICT;

  -- With a rowid: messages of all accounts go to the end of the table, and only short index
  -- entries to the middle of a tree; half the cost of clustering them by account.
  CREATE TABLE offline (
    account INTEGER NOT NULL REFERENCES account ON DELETE CASCADE,
    sequence INTEGER NOT NULL,
    at INTEGER NOT NULL,
    xml TEXT NOT NULL,
    PRIMARY KEY (account, sequence)
  ) STRICT;

  CREATE TABLE document (
    account INTEGER NOT NULL REFERENCES account ON DELETE CASCADE,
    space TEXT NOT NULL,
    key TEXT NOT NULL,
    xml TEXT NOT NULL,
    PRIMARY KEY (account, space, key)
  ) STRICT;

  PRAGMA application_id = ${applicationId};
  `,
  `
  -- record and listing are the JSON of core/store.ts, RoomRecord and RoomListing: a room is read whole, and a
  -- list of rooms reads nothing of their affiliations.
  CREATE TABLE room (
    jid TEXT PRIMARY KEY,
    record TEXT NOT NULL,
    listing TEXT NOT NULL
  ) STRICT;
  `,
  `
  -- Whether privacy has a row for the account: in the row that is read anyway, so that an account without
  -- lists costs nothing.
  ALTER TABLE account ADD COLUMN guarded INTEGER NOT NULL DEFAULT 0;

  -- lists is the XML of core/privacy/document.ts.
  CREATE TABLE privacy (
    account INTEGER PRIMARY KEY REFERENCES account ON DELETE CASCADE,
    lists TEXT NOT NULL
  ) STRICT;
  `,
  `
  -- Which messages are set aside, since when, and who has had them: the JSON of core/store.ts, Aside. They are no longer among those that
  -- account.offline_waiting counts. A table of its own: a message that one more resource has had is not written anew.
  CREATE TABLE aside (
    account INTEGER NOT NULL,
    sequence INTEGER NOT NULL,
    at INTEGER NOT NULL,
    had TEXT NOT NULL,
    PRIMARY KEY (account, sequence),
    FOREIGN KEY (account, sequence) REFERENCES offline ON DELETE CASCADE
  ) STRICT, WITHOUT ROWID;
  `,
  `
  -- Who has an archive, an account or a room. One that is removed loses its name, and what it has is cleared little by little.
  CREATE TABLE owner (
    id INTEGER PRIMARY KEY,
    jid TEXT UNIQUE
  ) STRICT;

  -- With whom: a bare JID.
  CREATE TABLE peer (
    id INTEGER PRIMARY KEY,
    jid TEXT NOT NULL UNIQUE
  ) STRICT;

  -- id is the time as well (archive.ts). sender is who has really said it in a room.
  CREATE TABLE archive (
    id INTEGER PRIMARY KEY,
    owner INTEGER NOT NULL REFERENCES owner,
    peer INTEGER NOT NULL REFERENCES peer,
    resource TEXT,
    sender TEXT,
    xml TEXT NOT NULL
  ) STRICT;

  -- A page is one range of an index, which ends with the number of the row. The second begins with the peer, so that one nobody has written with any more is
  -- found out at once, and has the resource, so that to look for one reads no messages of others.
  CREATE INDEX archive_owner ON archive (owner);
  CREATE INDEX archive_peer ON archive (peer, owner, id, resource);

  -- The highest number of all messages that were removed: it does not come again.
  ALTER TABLE retired ADD COLUMN archive_id INTEGER NOT NULL DEFAULT 0;

  -- A message that is archived has its text there, and an empty one here.
  ALTER TABLE offline ADD COLUMN archived INTEGER REFERENCES archive;
  CREATE INDEX offline_archived ON offline (archived) WHERE archived IS NOT NULL;
  `,
  `
  -- owner is the address of an account, or the domain of a service, which has no row of its own anywhere. record is the JSON of core/pubsub/operations.ts,
  -- NodeRecord.
  CREATE TABLE node (
    id INTEGER PRIMARY KEY,
    owner TEXT NOT NULL,
    name TEXT NOT NULL,
    record TEXT NOT NULL,
    -- Whether the record speaks of somebody: when an account is removed, nothing of it is left for whoever takes its name.
    people INTEGER NOT NULL DEFAULT 0,
    UNIQUE (owner, name)
  ) STRICT;
  CREATE INDEX node_people ON node (id) WHERE people = 1;

  -- number is the order of publication, in all nodes: an item that is published anew gets a new row at the end of the table.
  CREATE TABLE item (
    number INTEGER PRIMARY KEY,
    node INTEGER NOT NULL REFERENCES node ON DELETE CASCADE,
    id TEXT NOT NULL,
    publisher TEXT NOT NULL,
    at INTEGER NOT NULL,
    xml TEXT NOT NULL,
    UNIQUE (node, id)
  ) STRICT;

  -- A page is one range of this index, which ends with the number of the row.
  CREATE INDEX item_node ON item (node);
  `,
  `
  -- The time of a message whose id is ahead of it, because the clock was set back; otherwise NULL (archive.ts).
  ALTER TABLE archive ADD COLUMN accepted INTEGER;
  CREATE INDEX archive_accepted ON archive (accepted) WHERE accepted IS NOT NULL;
  CREATE INDEX archive_owner_accepted ON archive (owner, id, accepted) WHERE accepted IS NOT NULL;
  `,
  `
  -- The id that an imported message had on its former server; otherwise NULL.
  ALTER TABLE archive ADD COLUMN former_id TEXT;
  CREATE UNIQUE INDEX archive_former_id ON archive (owner, former_id) WHERE former_id IS NOT NULL;
  `,
  `
  -- What the next start recovers from (core/kernel/notes.ts). The owner need not be stored.
  CREATE TABLE note (
    shard INTEGER NOT NULL,
    owner TEXT NOT NULL,
    key TEXT NOT NULL,
    text TEXT NOT NULL,
    PRIMARY KEY (shard, owner, key)
  ) STRICT, WITHOUT ROWID;
  `,
  `
  -- Nothing reads this table.
  CREATE TABLE origin (defaults INTEGER PRIMARY KEY) STRICT;
  INSERT INTO origin SELECT 1 FROM pragma_user_version WHERE user_version = 0;
  `,
  `
  -- What waits for a webhook (core/store/event-operations.ts). An event outlives its owner and its message.
  CREATE TABLE event (
    number INTEGER PRIMARY KEY,
    at INTEGER NOT NULL,
    lines TEXT NOT NULL
  ) STRICT;
  CREATE TABLE event_batch (
    id TEXT PRIMARY KEY,
    at INTEGER NOT NULL,
    events INTEGER NOT NULL,
    bytes INTEGER NOT NULL,
    body TEXT NOT NULL
  ) STRICT;
  CREATE INDEX event_batch_at ON event_batch (at);
  `,
  `
  -- The keys with which a backend has sent messages in an account's name (core/store/backend-operations.ts, Claim).
  CREATE TABLE idempotency (
    account INTEGER NOT NULL REFERENCES account ON DELETE CASCADE,
    key TEXT NOT NULL,
    digest TEXT NOT NULL,
    id TEXT NOT NULL,
    at INTEGER NOT NULL,
    archived INTEGER,
    PRIMARY KEY (account, key)
  ) STRICT;
  CREATE INDEX idempotency_at ON idempotency (at);
  `,
  roomIndexes,
  `
  ${accountCounts}
  ${nodePeople}
  -- Who has a contact, for the removal of that contact's account.
  CREATE INDEX roster_contact ON roster (jid);
  `,
  `
  -- The addresses with a character beyond ASCII, by their domains, for a start with Nodeprep.
  CREATE INDEX account_beyond_ascii ON account (substr(jid, instr(jid, '@') + 1))
  WHERE length(jid) <> length(CAST(jid AS BLOB));
  CREATE INDEX room_beyond_ascii ON room (substr(jid, instr(jid, '@') + 1))
  WHERE length(jid) <> length(CAST(jid AS BLOB));
  `,
  conversationRows,
  offlineRooms,
  offlineTexts,
  // Most privacy lists only block, and a registration reads only those that allow something.
  `CREATE INDEX privacy_allowing ON privacy (sign(instr(lists, 'action="allow"')));`,
  ledgers,
  asideInLedgers,
];

/** Brings a file to the present schema in one transaction, so that a process that dies half-way
 *  leaves the old schema whole.
 *  @throws Error when the file is of a newer schema or of another program.
 *  @internal */
export function migrate(database: DatabaseSync, list: readonly string[] = migrations): void {
  database.exec('BEGIN IMMEDIATE');
  try {
    const version = versionOf(database, list);
    if (version < list.length) {
      for (const script of list.slice(version)) database.exec(script);
      database.exec(`PRAGMA user_version = ${list.length}`);
    }
    database.exec('COMMIT');
  } catch (error) {
    undo(database);
    throw error;
  }
}

/** How many migrations a file has had.
 *  @throws Error when the file is of a newer schema or of another program.
 *  @internal */
export function versionOf(database: DatabaseSync, { length }: readonly string[] = migrations): number {
  assertOurs(database);
  const version = numberOf(database, 'PRAGMA user_version');
  if (version <= length) return version;
  throw new Error(`a newer release of Waystate wrote it (schema ${version}; this release supports up to ${length})`);
}

/** Refuses a database of another program, which a wrong `--data` may well point to. */
function assertOurs(database: DatabaseSync): void {
  const id = numberOf(database, 'PRAGMA application_id');
  const isEmpty = numberOf(database, 'SELECT count(*) FROM sqlite_schema') === 0;
  if (id !== applicationId && !(id === 0 && isEmpty)) throw new Error('it is the database of another program');
}

function numberOf(database: DatabaseSync, sql: string): number {
  const row = database.prepare(sql).get() ?? {};
  return Number(Object.values(row)[0]);
}
