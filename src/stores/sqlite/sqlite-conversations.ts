/** The rows of an account's conversations, as SQL statements. Not here: what the operations mean
 *  (core/store/conversation-operations.ts), what makes a row stale (sqlite-stale.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { missedDocument } from '../../core/store/conversation-operations.ts';
import type { ConversationFacts, ConversationPage } from '../../core/store/conversation-operations.ts';
import { recordFor } from '../backend.ts';
import { oldestTimeSql, withVersion } from '../conversations.ts';
import type { Operations, OperationsOf } from '../operations.ts';
import { recordWith } from '../rooms.ts';
import { ownAffiliationsSql, peerFinder, roomsOfAccountSql } from './sqlite-backend.ts';
import type { IdCache } from './sqlite-known.ts';

const accountId = '(SELECT id FROM account WHERE jid = :account)';

type Find = (account: BareJid, address: BareJid) => ConversationFacts;

/** @internal */
export function conversationOperations(database: DatabaseSync, known: IdCache): OperationsOf<'conversation'> {
  const find = finding(database, known);
  return {
    'conversation.page': paging(database, known),
    'conversation.find': ({ account, addresses }) => addresses.map((address) => find(account, address)),
    'conversation.position': ({ account, address }) => find(account, address).position,
    'conversation.save': saving(database, find),
  };
}

/** A first list calls this twice for each conversation, so its parameters have no names where that is simple. */
function finding(database: DatabaseSync, known: IdCache): Find {
  const readRoom = database.prepare(`SELECT record, ${ownAffiliationsSql} AS own FROM room WHERE jid = :address`);
  const readRow = database.prepare(
    'SELECT position, summary FROM conversation WHERE account = (SELECT id FROM account WHERE jid = ?) AND address = ?',
  );
  const ofOwner = 'FROM archive INDEXED BY archive_owner WHERE owner = ?';
  const ends = (rows: string) =>
    database.prepare(`SELECT (SELECT min(id) ${ofOwner}) AS first, (SELECT max(id) ${rows}) AS last`);
  const [ofRoom, ofChat] = [ends(ofOwner), ends('FROM archive INDEXED BY archive_peer WHERE owner = ? AND peer = ?')];
  return (account, address) => {
    const room = readRoom.get({ account, address }) as { record: string; own: string | null } | undefined;
    const owner = known.owner(room ? address : account) ?? 0;
    const found = room ? ofRoom.get(owner, owner) : ofChat.get(owner, owner, known.peer(address) ?? 0);
    const { first, last } = found as Pick<ConversationFacts, 'first' | 'last'>;
    const row = readRow.get(account, address) as Pick<ConversationFacts, 'position' | 'summary'> | undefined;
    const record = room ? recordFor(account, recordWith(room.record, room.own)) : null;
    return withVersion({
      address,
      record,
      first,
      last,
      position: row?.position ?? null,
      summary: row?.summary ?? null,
    });
  };
}

function paging(database: DatabaseSync, ids: IdCache): Operations['conversation.page'] {
  const peersOf = peerFinder(database, ids);
  const readList = database.prepare(
    'SELECT id, terms, up_to, total FROM account LEFT JOIN conversation_list ON account = id WHERE jid = ?',
  );
  const readAll = database.prepare(
    `SELECT address FROM conversation WHERE account = :id UNION ALL ${roomsOfAccountSql}`,
  );
  const readStale = database.prepare(`
    SELECT address FROM conversation INDEXED BY conversation_stale WHERE account = :id AND is_current = 0
    UNION ALL SELECT address FROM conversation INDEXED BY conversation_since
    WHERE account = :id AND since < (${oldestTimeSql})`);
  const readUnknown = database.prepare(`
    SELECT value AS address FROM json_each(?)
    WHERE NOT EXISTS (SELECT 1 FROM conversation WHERE account = ? AND address = value AND +rank IS NOT NULL)`);
  const countListed = database.prepare(
    'SELECT count(rank) AS count FROM json_each(?) CROSS JOIN conversation WHERE account = ? AND address = value',
  );
  const readRows = database.prepare(`
    SELECT address, rank, summary FROM conversation INDEXED BY conversation_rank
    WHERE account = ? AND rank > ? AND address NOT IN (SELECT value FROM json_each(?)) ORDER BY rank LIMIT ? + 0`);
  return ({ account, terms, also, after, limit }) => {
    const list = readList.get(account) as { id: number; terms: string; up_to: number; total: number } | undefined;
    if (list === undefined) return null;
    const [{ id }, isFirst] = [list, list.terms !== terms];
    const known = isFirst ? 0 : list.up_to;
    const peers = peersOf(account, known);
    const stale = isFirst ? readAll.all({ id, account }) : readStale.all({ id });
    const found = [...stale, ...readUnknown.all(JSON.stringify(also), id)].map(({ address }) => address as BareJid);
    const due = [...new Set([...found, ...peers.map(({ peer }) => peer)])];
    const upTo = peers.reduce((most, { last }) => Math.max(most, last), known);
    if (isFirst) return { isFirst, upTo, due, rows: [], total: 0 };
    const names = JSON.stringify(due);
    const rows = readRows.all(id, after, names, limit).map((row) => ({ ...row }) as ConversationPage['rows'][number]);
    return { isFirst, upTo, due, rows, total: list.total - Number(countListed.get(names, id)?.['count']) };
  };
}

function saving(database: DatabaseSync, find: Find): Operations['conversation.save'] {
  const findAccount = database.prepare('SELECT id FROM account WHERE jid = ?');
  const readRank = database.prepare('SELECT rank FROM conversation WHERE account = ? AND address = ?');
  const remove = database.prepare('DELETE FROM conversation WHERE account = ? AND address = ?');
  const write = database.prepare(`
    INSERT INTO conversation (account, address, is_current, rank, since, summary) VALUES (?, ?, ?, ?, ?, ?)
    ON CONFLICT DO UPDATE
    SET is_current = excluded.is_current, rank = excluded.rank, since = excluded.since, summary = excluded.summary`);
  const setPosition = database.prepare('UPDATE conversation SET position = ? WHERE account = ? AND address = ?');
  const count = database.prepare(`
    INSERT INTO conversation_list (account, total) VALUES (?, ?)
    ON CONFLICT DO UPDATE SET total = total + excluded.total`);
  const complete = database.prepare('UPDATE conversation_list SET terms = ?, up_to = ? WHERE account = ?');
  return ({ account, rows, list }) => {
    const id = findAccount.get(account)?.['id'];
    if (id === undefined) return false;
    let added = 0;
    for (const { address, version, rank, since, summary, position, state: wanted } of rows) {
      const isUnchanged = find(account, address).version === version;
      const state = isUnchanged ? wanted : 'stale';
      added += Number(rank !== null) - Number(typeof readRank.get(id, address)?.['rank'] === 'string');
      if (state === 'gone') remove.run(id, address);
      else write.run(id, address, Number(state === 'current'), rank, since, summary);
      if (isUnchanged && position !== undefined) setPosition.run(position, id, address);
    }
    count.run(id, added);
    if (list !== undefined) complete.run(list.terms, list.upTo, id);
    return true;
  };
}

/** @internal */
export function missedOperations(database: DatabaseSync): OperationsOf<'missed'> {
  const document = `FROM document WHERE account = ${accountId} AND space = '${missedDocument.space}' AND key = ''`;
  const readDocument = database.prepare(`SELECT xml ${document}`);
  const removeDocument = database.prepare(`DELETE ${document}`);
  const read = database.prepare(
    `SELECT key, state FROM missed WHERE account = ${accountId} AND key > :after ORDER BY key LIMIT :limit + 0`,
  );
  const remove = database.prepare(`DELETE FROM missed WHERE account = ${accountId} AND key = :key`);
  const write = database.prepare(`
    INSERT INTO missed (account, key, state) SELECT id, :key, :state FROM account WHERE jid = :account
    ON CONFLICT DO UPDATE SET state = excluded.state`);
  const writeRows: OperationsOf<'missed'>['missed.write'] = ({ account, rows }) => {
    for (const [key, state] of rows) {
      if (state === null) remove.run({ account, key });
      else write.run({ account, key, state });
    }
    removeDocument.run({ account });
    return true;
  };
  return {
    'missed.read': ({ account, after = '', limit }) => ({
      rows: read.all({ account, after, limit }).map(({ key, state }) => [key as string, state as string]),
      document: (readDocument.get({ account })?.['xml'] ?? null) as string | null,
    }),
    'missed.write': writeRows,
    'missed.writeAll': ({ writes }) => writes.every(writeRows),
  };
}
