/** The requests for an account's log, as SQL statements. Not here: what they mean (core/store/inbox-operations.ts),
 *  what other requests need too (sqlite-logs.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import { rangesOf } from '../../../machines/inbox/ranges.ts';
import type { UnsavedText } from '../../core/store/inbox-operations.ts';
import { messageTimeSql } from '../archive.ts';
import { exemptSql } from '../conversations.ts';
import { agreedUpTo, gapsIn, listedIn, loadedLedger, logPage, mayDeferBounds, mostChecked } from '../ledger.ts';
import { openIn, rowOf, surplusOf, type Save } from '../ledger.ts';
import type { OperationsOf } from '../operations.ts';
import { entriesSql, listSql, listsIn, rowsSql, type Log, type Logs } from './sqlite-logs.ts';
import { textWriter } from './sqlite-texts.ts';

/** @internal */
export function inboxOperations(database: DatabaseSync, logs: Logs): OperationsOf<'inbox'> {
  const write = database.prepare(`
    INSERT INTO ledger (account, head, open, aside, had) VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE
    SET head = excluded.head, open = excluded.open, aside = excluded.aside, had = excluded.had`);
  const findRowBehind = database.prepare('SELECT 1 FROM offline WHERE account = ? AND sequence > ? LIMIT 1');
  const writeRow = rowWriter(database);
  const saveRows = rowSaver(database, logs);
  return {
    'inbox.load': ({ account }) => {
      const log = logs.find(account);
      if (log === undefined) return null;
      const ledger = logs.ledgerOf(log);
      const [open, aside] = [logs.positions(log, openIn(ledger)), logs.positions(log, ledger.aside, mostChecked)];
      return loadedLedger(ledger, log.uncounted ?? log.sequence, { open, aside, ...logs.ofRooms(log, openIn(ledger)) });
    },
    'inbox.read': ({ account, positions, maxBytes }) => {
      const log = logs.find(account);
      return logPage(log ? logs.messages(log, positions) : [], positions, maxBytes);
    },
    'inbox.save': (request) => {
      const [found, { ledger }] = [logs.find(request.account), request];
      if (found === undefined) return 0;
      const { texts, lasting } = listedIn(request);
      const addsRows = texts.length + lasting.length > 0;
      const log: Log = addsRows ? { ...found, hasRows: 1 } : found;
      const isDeferred =
        found.hasRows
        && !addsRows
        && mayDeferBounds(ledger)
        && !findRowBehind.get(log.id, agreedUpTo(logs.ledgerOf(log), ledger));
      const { head, open, aside, had } = rowOf(ledger);
      write.run(log.id, head, open, aside, had);
      for (const text of texts) if (logs.positions(log, rangesOf([text.position])).length === 0) writeRow(log.id, text);
      const givenUp = log.hasRows && !isDeferred ? saveRows(log, { ...request, lasting }) : 0;
      logs.recount(log, ledger);
      return givenUp;
    },
  };
}

/** Gives a position a row, unless it has one.
 *  @internal */
export function rowWriter(database: DatabaseSync): (account: number, text: UnsavedText, archived?: number) => void {
  const writeText = textWriter(database);
  const insert = database.prepare(`
    INSERT INTO offline (account, sequence, at, xml, archived, room, shared) VALUES (?, ?, ?, ?, ?, ?, ?)
    ON CONFLICT DO NOTHING`);
  const exempt = database.prepare(
    `INSERT INTO offline_exempt (account, sequence, total) VALUES (:id, :position, ${exemptSql(':id')} + 1)`,
  );
  return (id, text, archived) => {
    const { position, at } = text;
    if ('shared' in text) insert.run(id, position, at, '', null, null, writeText({ ...text, ...text.shared }));
    else if (insert.run(id, position, at, text.xml, archived ?? null, text.room ?? null, null).changes && text.isExempt)
      exempt.run({ id, position });
  };
}

/** Brings an account's rows in line with a save, and answers how many it has given up. */
function rowSaver(database: DatabaseSync, logs: Logs): (log: Log, save: Save) => number {
  const changing = (change: string, condition = 'true') =>
    database.prepare(`${change} WHERE rowid IN (SELECT offline.rowid FROM ${rowsSql} WHERE ${condition})`);
  // The expiry of an archived message copies the text into its row.
  const addLasting = database.prepare(`
    INSERT INTO offline (account, sequence, at, xml, archived)
    SELECT :id, position, ${messageTimeSql}, '', id FROM archive WHERE id IN (SELECT archive.id FROM ${entriesSql})
    ON CONFLICT DO NOTHING`);
  const setTime = changing('UPDATE offline SET aside_at = :at');
  // A receipt may be taken back, and the text is then looked for in the archive.
  const link = database.prepare(`
    UPDATE archive SET position = first FROM (
      SELECT archived, min(sequence) AS first FROM ${rowsSql} WHERE +archived IS NOT NULL GROUP BY +archived) AS received
    WHERE archive.id = archived AND position IS NULL`);
  const remove = changing('DELETE FROM offline');
  // An event has its room only while it is set aside (schema-offline.ts).
  const nameRooms = changing('UPDATE offline SET room = (SELECT room FROM offline_text WHERE id = shared)');
  const dropRooms = changing('UPDATE offline SET room = NULL', '+shared IS NOT NULL AND +room IS NOT NULL');
  // The expiry of a text removes the events that have their room.
  const survey = database.prepare(`
    SELECT ${listSql('isOver')} AS expired, ${listSql('NOT isOver AND shared IS NOT NULL AND room IS NULL')} AS unnamed,
      ${listSql('NOT isOver AND archived IS NULL AND coalesce(room, shared) IS NULL')} AS direct,
      ${listSql('NOT isOver AND archived IS NULL AND coalesce(room, shared) IS NOT NULL')} AS ofRooms
    FROM (
      SELECT sequence, archived, room, shared, coalesce(aside_at, at) < :since OR shared IS NOT NULL AND room IS NULL
        AND NOT EXISTS (SELECT 1 FROM offline_text WHERE offline_text.id = shared AND expiry_at >= 0) AS isOver
      FROM ${rowsSql})`);
  return (log, { ledger, lasting, lastingAt, aside: { since, limit } }) => {
    const { id, owner } = log;
    const within = (ranges: Save['lasting']) => ({ id, ranges: JSON.stringify(ranges) });
    if (lasting.length > 0) {
      addLasting.run({ ...within(lasting), owner });
      setTime.run({ ...within(lasting), at: lastingAt });
    }
    for (const statement of [link, remove]) statement.run(within(gapsIn(ledger)));
    dropRooms.run(within(openIn(ledger)));
    if (ledger.aside.length === 0) return 0;
    const rows = listsIn<'expired' | 'unnamed' | 'direct' | 'ofRooms'>(survey.get({ ...within(ledger.aside), since }));
    if (rows.unnamed.length > 0) nameRooms.run(within(rangesOf(rows.unnamed)));
    const surplus = [...surplusOf(rows.direct, limit), ...surplusOf(rows.ofRooms, limit)];
    if (rows.expired.length + surplus.length > 0) logs.forget(log, rangesOf([...rows.expired, ...surplus]));
    return surplus.length;
  };
}
