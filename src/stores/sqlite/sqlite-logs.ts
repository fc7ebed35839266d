/** The logs of accounts, as SQL statements: what the requests for stored messages and archives need of them. Not here:
 *  the requests for a log (sqlite-inbox.ts), the counters' rule (../ledger-sql.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import type { LedgerRecord } from '../../../machines/inbox/needs.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import type { LogMessage } from '../../core/store/inbox-operations.ts';
import { addressed } from '../../core/store/shared-operations.ts';
import { messageTimeSql } from '../archive.ts';
import { uncountedSql } from '../ledger-sql.ts';
import { emptyLedger, ledgerIn, openIn, type LedgerRow } from '../ledger.ts';

/** What a request needs to know of an account's log.
 *  @internal */
export interface Log {
  readonly jid: string;
  readonly id: number;
  /** The number of its archive. */
  readonly owner: number | null;
  /** The last position that the counters know of. */
  readonly sequence: number;
  /** The last position, if it is beyond that. */
  readonly uncounted: number | null;
  readonly hasRows: 0 | 1;
}

/** @internal */
export interface Logs {
  find(jid: string): Log | undefined;
  ledgerOf(log: Log): LedgerRecord;
  /** The positions with a text, in their order. */
  positions(log: Log, ranges: Ranges, limit?: number): number[];
  /** The messages one by one, so that no more is read than is asked for. */
  messages(log: Log, ranges: Ranges): Iterable<LogMessage>;
  /** Which of some open positions are rooms' events, and which are exempt otherwise. */
  ofRooms(log: Log, open: Ranges): Record<'events' | 'invitations', number[]>;
  /** Counts the archived positions beyond the counters. */
  catchUp(jid: string): Log | undefined;
  /** Counts the open messages anew. */
  recount(log: Log, ledger: LedgerRecord): void;
  /** Takes positions out for good. The counters stay. */
  forget(log: Log, ranges: Ranges): void;
  /** Copies the texts of those among some archived messages that are open. */
  keepOpen(ids: readonly number[]): void;
}

/** Whether a column is in the range that `json_each` has given.
 *  @internal */
export const inRange = (column: string): string => `${column} > value ->> 'after' AND ${column} <= value ->> 'upTo'`;

/** The rows of the account `:id` within `:ranges`.
 *  @internal */
export const rowsSql = `json_each(:ranges) CROSS JOIN offline ON account = :id AND ${inRange('sequence')}`;

/** The archived messages of `:owner` within `:ranges`.
 *  @internal */
export const entriesSql = `json_each(:ranges) CROSS JOIN archive ON owner = :owner AND ${inRange('position')}`;

/** Whether no client has received a row of `archive`, in a query that has its account's ledger or NULLs.
 *  @internal */
export const isOpenSql = `
  (position > ifnull(head, 0) OR EXISTS (SELECT 1 FROM json_each(open) WHERE ${inRange('position')}))`;

/** A column with the positions of the rows that meet a condition; {@link listsIn} reads it, and sorts them
 *  at less cost than SQLite would.
 *  @internal */
export const listSql = (condition: string): string => `json_group_array(sequence) FILTER (WHERE ${condition})`;

/** @internal */
export const listsIn = <Name extends string>(row: object = {}): Record<Name, number[]> =>
  Object.fromEntries(
    Object.entries(row).map(([name, list]) => [name, (JSON.parse(list as string) as number[]).sort((a, b) => a - b)]),
  ) as never;

/** @internal */
export function sqliteLogs(database: DatabaseSync): Logs {
  const reader = logReader(database);
  const advance = database.prepare(`
    UPDATE account SET offline_sequence = ?, offline_waiting = offline_waiting + (SELECT count(*) ${uncountedSql})
    WHERE id = ?`);
  const count = database.prepare(
    'UPDATE account SET offline_sequence = ?, offline_waiting = ?, offline_shared = ? WHERE id = ?',
  );
  const releaseExempt = database.prepare(`
    DELETE FROM offline_exempt WHERE account = :id
      AND NOT EXISTS (SELECT 1 FROM offline WHERE account = :id AND sequence = offline_exempt.sequence)`);
  const countExempt = database.prepare(`
    UPDATE offline_exempt SET total = :total
    WHERE account = :id AND sequence = (SELECT max(sequence) FROM offline_exempt WHERE account = :id)`);
  const remove = database.prepare(`DELETE FROM offline WHERE rowid IN (SELECT offline.rowid FROM ${rowsSql})`);
  const unlink = database.prepare(
    `UPDATE archive SET position = NULL WHERE id IN (SELECT archive.id FROM ${entriesSql})`,
  );
  const findOpen = database.prepare(`
    SELECT archive.id, account.jid FROM archive CROSS JOIN owner ON owner.id = archive.owner
    CROSS JOIN account ON account.jid = owner.jid LEFT JOIN ledger ON account = account.id
    WHERE archive.id IN (SELECT value FROM json_each(?)) AND ${isOpenSql}`);
  const copy = database.prepare(`
    INSERT INTO offline (account, sequence, at, xml) SELECT ?, position, ${messageTimeSql}, xml FROM archive WHERE id = ?
    ON CONFLICT DO NOTHING`);
  const catchUp: Logs['catchUp'] = (jid) => {
    const log = reader.find(jid);
    if (!log?.uncounted) return log;
    advance.run(log.uncounted, log.id);
    return reader.find(jid);
  };
  return {
    ...reader,
    catchUp,
    recount(log, ledger) {
      const [{ id, hasRows }, open] = [log, openIn(ledger)];
      const last = Math.max(log.uncounted ?? log.sequence, ledger.head);
      // Most saves of a chat end here.
      if (!hasRows && ledger.open.length === 0 && last === ledger.head) return void count.run(last, 0, 0, id);
      const { events = [], invitations = [] } = hasRows ? reader.ofRooms(log, open) : {};
      count.run(last, reader.positions(log, open).length, events.length, id);
      if (!hasRows) return;
      releaseExempt.run({ id });
      countExempt.run({ id, total: invitations.length });
    },
    forget({ id, owner }, positions) {
      const ranges = JSON.stringify(positions);
      remove.run({ id, ranges });
      unlink.run({ owner, ranges });
    },
    keepOpen(ids) {
      for (const { id, jid } of findOpen.all(JSON.stringify(ids)))
        copy.run((catchUp(jid as string) as Log).id, id as number);
    },
  };
}

function logReader(database: DatabaseSync): Pick<Logs, 'find' | 'ledgerOf' | 'positions' | 'messages' | 'ofRooms'> {
  const find = database.prepare(`
    SELECT jid, id, (SELECT id FROM owner WHERE jid = account.jid) AS owner, offline_sequence AS sequence,
      (SELECT max(position) ${uncountedSql}) AS uncounted,
      EXISTS (SELECT 1 FROM offline WHERE account = account.id) AS hasRows
    FROM account WHERE jid = ?`);
  const saved = database.prepare('SELECT head, open, aside, had FROM ledger WHERE account = ?');
  const positionsSql = `
    SELECT sequence FROM offline WHERE account = :id AND sequence > :after AND sequence <= :upTo
    UNION SELECT position FROM archive WHERE owner = :owner AND position > :after AND position <= :upTo ORDER BY 1`;
  const each = database.prepare(positionsSql);
  const all = database.prepare(`SELECT json_group_array(sequence) AS list FROM (${positionsSql} LIMIT :limit + 0)`);
  const readRow = database.prepare(`
    SELECT offline.at, coalesce(archive.xml, offline_text.xml, offline.xml) AS xml, archived, former_id AS formerId,
      aside_at AS asideAt, coalesce(offline.room, offline_text.room) AS room, shared,
      shared IS NULL OR offline.room IS NULL OR expiry_at >= 0 AS lasts
    FROM offline LEFT JOIN archive ON archive.id = archived LEFT JOIN offline_text ON offline_text.id = shared
    WHERE account = ? AND sequence = ?`);
  const readEntry = database.prepare(`
    SELECT ${messageTimeSql} AS at, xml, id AS archived, former_id AS formerId, 1 AS lasts
    FROM archive WHERE owner = ? AND position = ?`);
  const isExempt = 'EXISTS (SELECT 1 FROM offline_exempt WHERE account = :id AND sequence = offline.sequence)';
  const ofRooms = database.prepare(
    `SELECT ${listSql('shared IS NOT NULL')} AS events, ${listSql(isExempt)} AS invitations FROM ${rowsSql}`,
  );
  return {
    find: (jid) => find.get(jid) as Log | undefined,
    ledgerOf({ id }) {
      const row = saved.get(id) as LedgerRow | undefined;
      return row === undefined ? emptyLedger : ledgerIn(row);
    },
    positions({ id, owner }, ranges, most = Number.MAX_SAFE_INTEGER) {
      let limit = most;
      return ranges.flatMap(({ after, upTo }) => {
        const { list } = listsIn<'list'>(all.get({ id, owner, after, upTo, limit }));
        limit -= list.length;
        return list;
      });
    },
    *messages({ jid, id, owner }, ranges) {
      for (const { after, upTo } of ranges)
        for (const { sequence = 0 } of each.iterate({ id, owner, after, upTo })) {
          const { lasts, shared, ...row } = readRow.get(id, sequence) ?? readEntry.get(owner, sequence) ?? {};
          if (shared) row['xml'] = addressed(row['xml'] as string)(jid);
          const fields = Object.entries({ sequence, ...row }).filter(([, value]) => value !== null);
          if (lasts) yield Object.fromEntries(fields) as unknown as LogMessage;
        }
    },
    ofRooms: ({ id }, open) => listsIn(ofRooms.get({ id, ranges: JSON.stringify(open) })),
  };
}
