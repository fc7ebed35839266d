/** The migration that gives conversations and the members of large rooms their rows. It only makes empty tables, which
 *  fill as they are used, so it takes no longer in a large store. @module */

/** @internal */
export const conversationRows = `
  -- core/store/conversation-operations.ts says what the columns mean.
  CREATE TABLE conversation (
    account INTEGER NOT NULL REFERENCES account ON DELETE CASCADE,
    address TEXT NOT NULL,
    is_current INTEGER NOT NULL DEFAULT 0,
    rank TEXT,
    since INTEGER,
    summary TEXT,
    position TEXT,
    PRIMARY KEY (account, address)
  ) STRICT;
  CREATE INDEX conversation_rank ON conversation (account, rank) WHERE rank IS NOT NULL;
  CREATE INDEX conversation_since ON conversation (account, since) WHERE since IS NOT NULL;
  CREATE INDEX conversation_stale ON conversation (account) WHERE is_current = 0;
  CREATE INDEX conversation_address ON conversation (address, is_current);

  -- total is the number of the account's rows that have a rank. terms is empty until its first list is complete.
  CREATE TABLE conversation_list (
    account INTEGER PRIMARY KEY REFERENCES account ON DELETE CASCADE,
    terms TEXT NOT NULL DEFAULT '',
    up_to INTEGER NOT NULL DEFAULT 0,
    total INTEGER NOT NULL DEFAULT 0
  ) STRICT;

  -- state is the JSON of core/missed/conversation.ts. It is no column of conversation: at one message the homes of the
  -- account and of the room would wait for each other's lock of that row.
  CREATE TABLE missed (
    account INTEGER NOT NULL REFERENCES account ON DELETE CASCADE,
    key TEXT NOT NULL,
    state TEXT NOT NULL,
    PRIMARY KEY (account, key)
  ) STRICT;

  -- The waiting messages that don't count against the limit. In an account's last row, total is the number of its rows.
  CREATE TABLE offline_exempt (
    account INTEGER NOT NULL REFERENCES account ON DELETE CASCADE,
    sequence INTEGER NOT NULL,
    total INTEGER NOT NULL,
    PRIMARY KEY (account, sequence)
  ) STRICT, WITHOUT ROWID;

  -- The affiliations of a large room, in the order of their numbers. Its record then has none, and so room_member has
  -- none either. record is the JSON of core/store/store.ts, AffiliationRecord.
  CREATE TABLE room_affiliation (
    number INTEGER PRIMARY KEY,
    room TEXT NOT NULL,
    jid TEXT NOT NULL,
    record TEXT NOT NULL,
    UNIQUE (room, jid)
  ) STRICT;
  CREATE INDEX room_affiliation_user ON room_affiliation (jid, room);
  `;
