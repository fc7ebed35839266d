/** The archives of accounts and rooms, as SQL statements. Not here: what numbers mean (archive.ts), the tables
 *  (schema.ts), what waits for an account (sqlite-offline.ts). @module */
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import type { StaleRows } from './sqlite-stale.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchivedMessage, ArchiveEntry, ArchiveOutcome } from '../../core/store/archive-operations.ts';
import { firstAt, messageTimeSql, numberAt, numbersIn, ownTime, partsOf, periodOf, rangeOf } from '../archive.ts';
import type { EventOutbox } from '../events.ts';
import { fitting } from '../operations.ts';
import type { OperationsOf } from '../operations.ts';
import { rowWriter } from './sqlite-inbox.ts';
import { lastNumber } from './sqlite-known.ts';
import type { IdCache } from './sqlite-known.ts';
import type { Logs } from './sqlite-logs.ts';
import { nodeClearing } from './sqlite-nodes.ts';
import type { OfflineQueue } from './sqlite-offline.ts';
import { textExpiry } from './sqlite-texts.ts';

/** Prepares the statements.
 *  @internal */
export function archiveOperations(
  database: DatabaseSync,
  queue: OfflineQueue,
  known: IdCache,
  outbox: EventOutbox,
  stale: StaleRows,
): OperationsOf<'archive'> {
  const replace = database.prepare(
    'UPDATE archive SET xml = ? WHERE id = ? AND owner = (SELECT id FROM owner WHERE jid = ?)',
  );
  return {
    'archive.append': appending(database, queue, known, outbox, stale),
    'archive.read': reading(database, known),
    'archive.replace': ({ owner, id, xml }) => replace.run(xml, id, owner).changes === 1,
    'archive.expire': expiring(database, known, outbox, queue.logs),
  };
}

function appending(
  database: DatabaseSync,
  queue: OfflineQueue,
  known: IdCache,
  outbox: EventOutbox,
  stale: StaleRows,
): OperationsOf<'archive'>['archive.append'] {
  const insert = database.prepare(`
    INSERT INTO archive (id, owner, peer, resource, sender, xml, accepted, former_id, position)
    VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`);
  const writeRow = rowWriter(database);
  const append = (entry: ArchiveEntry): ArchiveOutcome => {
    const { owner: jid, peer, at, xml, sender, formerId, offline, eventJson, log } = entry;
    const owner = known.ensureOwner(jid);
    if (owner === undefined) return 'no-owner';
    const place = offline && queue.reserve({ account: jid, ...offline });
    if (place === 'guarded') return place;
    if (place === 'full' && offline?.required === true) return { id: 0, waits: false };
    const [bare, resource] = partsOf(peer);
    const id = (known.last = numberAt(at, known.last));
    const [number, position] = [known.ensurePeer(bare), log?.position ?? null];
    insert.run(id, owner, number, resource, sender ?? null, xml, ownTime(id, at), formerId ?? null, position);
    // An invitation has a row too, by which its room finds it.
    const invited = log?.room && queue.logs.find(jid);
    if (invited) writeRow(invited.id, { ...log, at, xml: '', isExempt: true }, id);
    if (eventJson !== undefined) outbox.append(jid, at, eventJson, id);
    // The peer of a room's message is an occupant of that room.
    if (bare === jid) stale.messageArchived(jid);
    if (place === undefined) return { id };
    if (typeof place === 'string') return { id, waits: false };
    queue.fill(place, { at, xml: '', archived: id, ...offline });
    return { id, waits: true };
  };
  return ({ entries }) => entries.map(append);
}

/** The access paths of archive queries: each is a range of one index, or a few ids. */
const accessPaths = {
  owner: 'archive INDEXED BY archive_owner WHERE owner = ? AND id BETWEEN ? AND ?',
  peer: 'archive INDEXED BY archive_peer WHERE owner = ? AND id BETWEEN ? AND ? AND peer = ?',
  resource: 'archive INDEXED BY archive_peer WHERE owner = ? AND id BETWEEN ? AND ? AND peer = ? AND resource = ?',
  ids:
    'archive WHERE owner = ? AND id BETWEEN ? AND ? AND peer = ifnull(?, '
    + 'peer) AND resource IS ifnull(?, resource) AND id IN (SELECT value FROM json_each(?))',
} as const;

/** Without a period no row is read for this, so a count needs only the index. */
const inPeriod = `(? IS NULL OR ${messageTimeSql} BETWEEN ? AND ?)`;

interface PageStatements {
  readonly oldest: StatementSync;
  readonly newest: StatementSync;
  readonly count: StatementSync;
}

function reading(database: DatabaseSync, known: IdCache): OperationsOf<'archive'>['archive.read'] {
  const has = database.prepare('SELECT 1 FROM archive WHERE id = ? AND owner = ?');
  const lastUntil = database.prepare(`
    SELECT max(id) AS id FROM archive INDEXED BY archive_owner_accepted
    WHERE owner = ? AND id > ? AND id < ? AND accepted <= ?`);
  const imported = database.prepare('SELECT id FROM archive WHERE owner = ? AND former_id = ?');
  const prepared = Object.fromEntries(
    Object.entries(accessPaths).map(([name, path]) => {
      const page =
        'SELECT id, (SELECT jid FROM peer WHERE id = archive.peer) AS peer, '
        + `resource, sender, xml, former_id, ${messageTimeSql} AS at FROM ${path} AND ${inPeriod} ORDER BY id`;
      const count = `SELECT count(*) AS count FROM (SELECT 1 FROM ${path} AND ${inPeriod} LIMIT ? + 0)`;
      return [
        name,
        {
          oldest: database.prepare(`${page} LIMIT ? + 0`),
          newest: database.prepare(`${page} DESC LIMIT ? + 0`),
          count: database.prepare(count),
        },
      ];
    }),
  ) as Readonly<Record<keyof typeof accessPaths, PageStatements>>;
  return (query) => {
    const { owner: jid, with: peer, formerId, countTo, isLast, limit } = query;
    // Nobody has the number 0.
    const owner = known.owner(jid) ?? 0;
    if (numbersIn(query).some((id) => has.get(id, owner) === undefined)) return null;
    const ids = formerId === undefined ? query.ids : imported.all(owner, formerId).map(({ id }) => id);
    const [bare, resource] = peer === undefined ? [null, null] : partsOf(peer);
    const number = bare === null ? null : (known.peer(bare) ?? 0);
    const path = ids !== undefined ? 'ids' : resource !== null ? 'resource' : number !== null ? 'peer' : 'owner';
    const [first, last] = rangeOf(query);
    const [start = null, end = null] = periodOf(query) ?? [];
    const { before = Number.MAX_SAFE_INTEGER } = query;
    const later = query.end === undefined ? null : (lastUntil.get(owner, last, before, end)?.['id'] as number | null);
    const values = [
      owner,
      first,
      later ?? last,
      ...{ ids: [number, resource, JSON.stringify(ids)], resource: [number, resource], peer: [number], owner: [] }[
        path
      ],
      start,
      start,
      end,
    ];
    const rows = prepared[path][isLast ? 'newest' : 'oldest'].iterate(
      ...values,
      Math.min(limit + 1, Number.MAX_SAFE_INTEGER),
    );
    const [messages, more] = fitting(messagesOf(rows), query);
    if (countTo === undefined) return { messages, more };
    const { count } = prepared[path].count.get(...values, Math.min(countTo + 1, Number.MAX_SAFE_INTEGER)) as {
      count: number;
    };
    return { messages, more, count };
  };
}

/** Rows one by one, so that no more is read than is asked for. */
function* messagesOf(rows: Iterable<Record<string, unknown>>): Generator<ArchivedMessage> {
  for (const row of rows) {
    const {
      id,
      peer,
      resource,
      sender,
      xml,
      at,
      former_id: formerId,
    } = row as {
      id: number;
      at: number;
      peer: string;
      resource: string | null;
      sender: BareJid | null;
      xml: string;
      former_id: string | null;
    };
    yield {
      id,
      peer: resource === null ? peer : `${peer}/${resource}`,
      at,
      xml,
      ...(sender !== null && { sender }),
      ...(formerId !== null && { formerId }),
    };
  }
}

/** How many archived messages of a deleted owner are removed in one batch. Each changes two index pages, so a batch
 *  takes some 30 ms.
 *  @internal */
export const removalBatchSize = 250;

/** Takes the archive from an address that has lost its account or its room.
 *  @internal */
export function archiveRemoval(database: DatabaseSync, known: IdCache): (owner: BareJid) => void {
  const leave = database.prepare(
    'UPDATE owner SET jid = NULL WHERE jid = :jid AND NOT EXISTS (SELECT 1 FROM account WHERE jid = :jid)',
  );
  const clear = clearing(database, known);
  return (jid) => {
    if (leave.run({ jid }).changes === 0) return;
    known.forget();
    clear(removalBatchSize);
  };
}

/** Removes the archived messages of deleted accounts and rooms. */
function clearing(database: DatabaseSync, known: IdCache): (limit: number) => number {
  const find = database.prepare('SELECT id FROM owner WHERE jid IS NULL LIMIT 1');
  const forget = database.prepare('DELETE FROM owner WHERE id = ?');
  const remove = removing(
    database,
    known,
    'SELECT id FROM archive INDEXED BY archive_owner WHERE owner = ? LIMIT ? + 0',
  );
  return (limit) => {
    let count = 0;
    for (let row = find.get(); row !== undefined && count < limit; row = find.get()) {
      const owner = row['id'] as number;
      const removed = remove(owner, limit - count);
      count += removed;
      if (count >= limit) break;
      forget.run(owner);
    }
    return count;
  };
}

function expiring(
  database: DatabaseSync,
  known: IdCache,
  outbox: EventOutbox,
  logs: Logs,
): OperationsOf<'archive'>['archive.expire'] {
  const clear = clearing(database, known);
  // The items of deleted accounts are cleared in the same batches.
  const clearNodes = nodeClearing(database);
  const expireTexts = textExpiry(database);
  const remove = removing(database, known, 'SELECT id FROM archive WHERE id < ? ORDER BY id LIMIT ? + 0', logs);
  const removeByTime = removing(
    database,
    known,
    'SELECT id FROM archive WHERE accepted < ? ORDER BY accepted LIMIT ? + 0',
    logs,
  );
  return ({ before, limit }) => {
    const messages = clear(limit);
    const cleared = messages + clearNodes(limit - messages);
    const count = cleared + remove(firstAt(before), limit - cleared);
    const removed = count + removeByTime(before, limit - count);
    const expired = removed + expireTexts(before, limit - removed);
    return expired + outbox.expire(before, limit - expired);
  };
}

/** Removes the messages that a query finds, and the peers of whom nothing is left; what waits for an account gets its
 *  text.
 *  @param which its parameters are one that is its own, and the highest number of messages
 *  @param logs left out where the owner has gone */
function removing(
  database: DatabaseSync,
  known: IdCache,
  which: string,
  logs?: Logs,
): (value: number, limit: number) => number {
  const remember = database.prepare(`UPDATE retired SET archive_id = last FROM (${lastNumber})`);
  const find = database.prepare(
    'SELECT id, peer, EXISTS (SELECT 1 FROM offline WHERE archived '
      + `= archive.id) AS waits FROM archive WHERE id IN (${which})`,
  );
  const move = database.prepare(
    'UPDATE offline SET xml = (SELECT xml FROM archive WHERE id = archived), archived = NULL WHERE archived = ?',
  );
  const remove = database.prepare('DELETE FROM archive WHERE id = ?');
  const forget = database.prepare(
    'DELETE FROM peer WHERE id = :id AND NOT EXISTS (SELECT 1 FROM archive WHERE peer = :id)',
  );
  return (value, limit) => {
    const found = find.all(value, limit) as unknown as readonly {
      readonly id: number;
      readonly peer: number;
      readonly waits: number;
    }[];
    if (found.length === 0) return 0;
    remember.run();
    known.forget();
    logs?.keepOpen(found.map(({ id }) => id));
    for (const { id, waits } of found) {
      if (waits === 1) move.run(id);
      remove.run(id);
    }
    for (const id of new Set(found.map(({ peer }) => peer))) forget.run({ id });
    return found.length;
  };
}
