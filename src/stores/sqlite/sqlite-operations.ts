/** The operations of the store as SQL statements, prepared once. Each is carried out inside a
 *  transaction that sqlite-batch.ts opens; the tables are in schema.ts. Not here: messages that wait
 *  (sqlite-offline.ts), those that are archived (sqlite-archive.ts), nodes (sqlite-nodes.ts).
 *  All these files write `LIMIT ? + 0`: with a bare parameter, SQLite compiles a statement anew at each call.
 *  @module */
import type { DatabaseSync } from 'node:sqlite';
import { exemptSql } from '../conversations.ts';
import { staleRows } from './sqlite-stale.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { KeyGroup } from '../../core/store/keys.ts';
import type { Credentials, RosterRecord } from '../../core/store/store.ts';
import { uncountedSql } from '../ledger-sql.ts';
import { noAccount } from '../operations.ts';
import type { Operations, OperationsOf as Of } from '../operations.ts';
import { archiveOperations, archiveRemoval, removalBatchSize } from './sqlite-archive.ts';
import { idempotencyOperations } from './sqlite-backend.ts';
import { conversationOperations, missedOperations } from './sqlite-conversations.ts';
import { sqliteOutbox } from './sqlite-events.ts';
import { inboxOperations } from './sqlite-inbox.ts';
import { IdCache } from './sqlite-known.ts';
import type { Logs } from './sqlite-logs.ts';
import { nodeOperations, nodeRemoval, personRemoval } from './sqlite-nodes.ts';
import { noteOperations } from './sqlite-notes.ts';
import { offlineOperations, offlineQueue } from './sqlite-offline.ts';
import { beyondAsciiIn, roomOperations } from './sqlite-rooms.ts';
import { textOperations } from './sqlite-texts.ts';

/** The operations, and what they know by heart: it is to be forgotten when somebody else has written, and when what they did is undone.
 *  @internal */
export interface SqliteOperations extends Operations {
  forget(): void;
  /** Writes the events that have gathered. To be called before a commit, and before a savepoint is released. */
  flush(): void;
}

/** Prepares every statement of the store.
 *  @internal */
export function sqliteOperations(database: DatabaseSync): SqliteOperations {
  const queue = offlineQueue(database);
  const known = new IdCache(database);
  const outbox = sqliteOutbox(database);
  const stale = staleRows(database);
  const removeArchive = archiveRemoval(database, known);
  return {
    ...accountOperations(database, removeArchive, queue.logs),
    ...credentialsOperations(database),
    ...rosterOperations(database),
    ...offlineOperations(database, queue),
    ...inboxOperations(database, queue.logs),
    ...textOperations(database),
    ...documentOperations(database),
    ...privacyOperations(database),
    ...idempotencyOperations(database),
    ...conversationOperations(database, known),
    ...missedOperations(database),
    ...roomOperations(database, removeArchive, stale),
    ...archiveOperations(database, queue, known, outbox, stale),
    ...outbox.operations,
    ...nodeOperations(database, stale),
    ...noteOperations(database),
    flush: () => outbox.flush(),
    forget() {
      known.forget();
      outbox.forget();
    },
  };
}

type Removal = ReturnType<typeof archiveRemoval>;

function accountOperations(database: DatabaseSync, removeArchive: Removal, logs: Logs): Of<'account'> {
  // The first @ is the separator: a localpart can't contain one (RFC 7622 §3.3).
  const list = database.prepare("SELECT jid FROM account WHERE substr(jid, instr(jid, '@') + 1) = ? ORDER BY jid");
  const listBeyondAscii = database.prepare(`SELECT jid ${beyondAsciiIn('account')}`);
  const listAmong = database.prepare(`
    SELECT jid FROM account WHERE jid IN (SELECT value FROM json_each(?)) AND substr(jid, instr(jid, '@') + 1) = ?
    ORDER BY jid`);
  const listHolders = database.prepare(`
    SELECT jid FROM account WHERE substr(jid, instr(jid, '@') + 1) = ? AND id IN (SELECT account FROM roster WHERE jid = ?) ORDER BY jid`);
  const listNaming = database.prepare(`
    SELECT jid FROM account WHERE substr(jid, instr(jid, '@') + 1) = :domain AND id IN (
      SELECT account FROM roster WHERE jid = :naming
      UNION SELECT account FROM privacy WHERE sign(instr(lists, 'action="allow"')) = 1 AND instr(lists, :naming) > 0
      UNION SELECT account.id FROM node_person CROSS JOIN node ON node.id = node
      CROSS JOIN account ON account.jid = owner WHERE node_person.jid = :naming)
    ORDER BY jid`);
  const matching = `FROM account WHERE substr(jid, -length(:suffix)) = :suffix
    AND instr(jid, :search) BETWEEN 1 AND length(jid) - length(:suffix) - length(:search) + 1
    AND (offline_waiting >= :waiting OR EXISTS (SELECT 1 ${uncountedSql}))`;
  const page = database.prepare(`SELECT jid ${matching} AND jid > :after ORDER BY jid LIMIT :limit + 0`);
  const count = database.prepare(`SELECT count(*) AS total ${matching}`);
  const countAll = database.prepare('SELECT ifnull(sum(count), 0) AS total FROM account_count WHERE domain = ?');
  const create = database.prepare(`
    INSERT INTO account (jid, roster_version, offline_sequence)
    SELECT ?, roster_version, offline_sequence FROM retired WHERE true
    ON CONFLICT (jid) DO NOTHING RETURNING id`);
  const addCredentials = database.prepare('INSERT INTO credentials (account, keys) VALUES (?, ?)');
  const retire = database.prepare(`
    UPDATE retired SET
      -- An empty roster is another than the last one of the same name.
      roster_version = max(retired.roster_version, account.roster_version + 1),
      offline_sequence = max(retired.offline_sequence, account.offline_sequence)
    FROM account WHERE account.jid = ?`);
  const remove = database.prepare('DELETE FROM account WHERE jid = ?');
  const removeNodes = nodeRemoval(database, removalBatchSize);
  const removePerson = personRemoval(database);
  const read = database.prepare(`
    SELECT offline_waiting + (SELECT count(*) ${uncountedSql}) AS waiting, guarded,
      offline_shared + ${exemptSql('account.id')} AS exempt
    FROM account WHERE jid = ?`);
  return {
    'account.list': ({ domain, contact, naming, beyondAscii, among }) => {
      if (naming !== undefined) return listNaming.all({ domain, naming }).map((row) => row['jid'] as BareJid);
      if (among !== undefined) return listAmong.all(JSON.stringify(among), domain).map((row) => row['jid'] as BareJid);
      const ofDomain = beyondAscii ? listBeyondAscii : list;
      const rows = contact === undefined ? ofDomain.all(domain) : listHolders.all(domain, contact);
      return rows.map((row) => row['jid'] as BareJid);
    },
    'account.page': ({ domain, search, after, limit, hasOffline = false }) => {
      const wanted = { suffix: `@${domain}`, search, waiting: Number(hasOffline) };
      const accounts = page.all({ ...wanted, after, limit }).map((row) => row['jid'] as BareJid);
      if (after === '' && accounts.length < limit) return { accounts, total: accounts.length };
      const counted = search === '' && !hasOffline ? countAll.get(domain) : count.get(wanted);
      return { accounts, total: counted?.['total'] as number };
    },
    'account.create': ({ account, credentials }) => {
      const created = create.get(account) as { id: number } | undefined;
      if (created === undefined) return false;
      addCredentials.run(created.id, JSON.stringify(credentials));
      return true;
    },
    'account.remove': ({ account, onlyFromNodes }) => {
      if (onlyFromNodes) {
        removePerson(account);
        return false;
      }
      logs.catchUp(account);
      retire.run(account);
      const isRemoved = remove.run(account).changes === 1;
      if (isRemoved) removeArchive(account);
      if (isRemoved) removeNodes(account);
      return isRemoved;
    },
    'account.read': ({ account }) => {
      const row = read.get(account) as Record<string, number> | undefined;
      const { waiting: offline = 0, guarded, exempt = 0 } = row ?? {};
      const rare = { ...(guarded === 1 && { guarded: true as const }), ...(exempt > 0 && { exempt }) };
      return { exists: row !== undefined, offline, ...rare };
    },
  };
}

function credentialsOperations(database: DatabaseSync): Of<'credentials'> {
  const read = database.prepare('SELECT keys FROM credentials WHERE account = (SELECT id FROM account WHERE jid = ?)');
  const write = database.prepare(`
    UPDATE credentials SET keys = ?
    WHERE account = (SELECT id FROM account WHERE jid = ?) AND keys = coalesce(?, keys)`);
  const survey = database.prepare('SELECT shapes, count FROM account_count WHERE domain = ? AND count > 0');
  return {
    'credentials.read': ({ account }) => {
      const row = read.get(account) as { keys: string } | undefined;
      return row === undefined ? null : (JSON.parse(row.keys) as Credentials);
    },
    'credentials.write': ({ account, credentials, previous }) =>
      write.run(JSON.stringify(credentials), account, previous ? JSON.stringify(previous) : null).changes === 1,
    'credentials.survey': ({ domain }) =>
      survey.all(domain).map(({ shapes, count }) => ({
        shapes: JSON.parse(shapes as string) as KeyGroup['shapes'],
        accounts: count as number,
      })),
  };
}

function rosterOperations(database: DatabaseSync): Of<'roster'> {
  type Row = { readonly id: number; readonly version: number } | undefined;
  const version = database.prepare('SELECT id, roster_version AS version FROM account WHERE jid = ?');
  const read = database.prepare('SELECT record FROM roster WHERE account = ?');
  const advance = database.prepare(`
    UPDATE account SET roster_version = max(roster_version + 1, ?)
    WHERE jid = ? RETURNING id, roster_version AS version`);
  const write = database.prepare(`
    INSERT INTO roster (account, jid, record) VALUES (?, ?, ?)
    ON CONFLICT (account, jid) DO UPDATE SET record = excluded.record`);
  const remove = database.prepare('DELETE FROM roster WHERE account = ? AND jid = ?');
  return {
    'roster.read': ({ account }) => {
      const found = version.get(account) as Row;
      if (found === undefined) return { version: 0, records: [] };
      const records = read.all(found.id).map(({ record }) => JSON.parse(record as string) as RosterRecord);
      return { version: found.version, records };
    },
    'roster.write': ({ account, record, at = 0 }) => {
      const advanced = advance.get(at, account) as Row;
      if (advanced === undefined) throw noAccount(account);
      write.run(advanced.id, record.jid, JSON.stringify(record));
      return advanced.version;
    },
    'roster.remove': ({ account, jid, at = 0 }) => {
      const advanced = advance.get(at, account) as Row;
      if (advanced === undefined) throw noAccount(account);
      remove.run(advanced.id, jid);
      return advanced.version;
    },
  };
}

function documentOperations(database: DatabaseSync): Of<'document'> {
  const read = database.prepare(`
    SELECT xml FROM document
    WHERE account = (SELECT id FROM account WHERE jid = ?) AND space = ? AND key = ?`);
  const write = database.prepare(`
    INSERT INTO document (account, space, key, xml)
    SELECT id, ?, ?, ? FROM account WHERE jid = ?
    ON CONFLICT (account, space, key) DO UPDATE SET xml = excluded.xml`);
  return {
    'document.read': ({ account, space, key }) => {
      const row = read.get(account, space, key) as { xml: string } | undefined;
      return row?.xml ?? null;
    },
    'document.write': ({ account, space, key, xml }) => {
      if (write.run(space, key, xml, account).changes !== 1) throw noAccount(account);
      return null;
    },
  };
}

function privacyOperations(database: DatabaseSync): Of<'privacy'> {
  const read = database.prepare('SELECT lists FROM privacy WHERE account = (SELECT id FROM account WHERE jid = ?)');
  const mark = database.prepare('UPDATE account SET guarded = ? WHERE jid = ? RETURNING id');
  const write = database.prepare('INSERT INTO privacy (account, lists) VALUES (?, ?) ON CONFLICT (account) DO UPDATE SET lists = excluded.lists');
  const remove = database.prepare('DELETE FROM privacy WHERE account = ?');
  return {
    'privacy.read': ({ account }) => {
      const row = read.get(account) as { lists: string } | undefined;
      return row?.lists ?? null;
    },
    'privacy.write': ({ account, xml }) => {
      const marked = mark.get(xml === null ? 0 : 1, account) as { id: number } | undefined;
      if (marked === undefined) throw noAccount(account);
      if (xml === null) remove.run(marked.id);
      else write.run(marked.id, xml);
      return null;
    },
  };
}
