/** The outbox for webhooks, as SQL statements. Not here: what it means (src/core/store/event-operations.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import { eventLine, type BatchSummary, type EventRow } from '../../core/store/event-operations.ts';
import { firstAt } from '../archive.ts';
import { eventPageOf, type EventOutbox } from '../events.ts';

/** From so many characters on, the next event begins a new row. */
const rowLength = 100_000;

/** An outbox that gathers the events of a transaction.
 *  @internal */
export interface SqliteOutbox extends EventOutbox {
  flush(): void;
  forget(): void;
}

/** Prepares the statements.
 *  @internal */
export function sqliteOutbox(database: DatabaseSync): SqliteOutbox {
  // Numbers follow the time. SQLite's own begin anew once an expiry has emptied the table, and a sender that has read
  // the expired events would then remove new ones.
  const insert = database.prepare(`
    INSERT INTO event (number, at, lines) VALUES (max(?, ifnull((SELECT max(number) FROM event), 0) + 1), ?, ?)`);
  const read = database.prepare('SELECT number, at, lines FROM event ORDER BY number');
  const remove = database.prepare('DELETE FROM event WHERE number IN (SELECT value FROM json_each(?))');
  const expire = database.prepare(`
    DELETE FROM event WHERE at < ? AND number IN (SELECT number FROM event ORDER BY number LIMIT ? + 0)`);
  const addBatch = database.prepare(`
    INSERT INTO event_batch (id, at, events, bytes, body) VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`);
  const listBatches = database.prepare('SELECT id, at, events, bytes FROM event_batch ORDER BY at');
  const readBatch = database.prepare('SELECT body FROM event_batch WHERE id = ?');
  const removeBatch = database.prepare('DELETE FROM event_batch WHERE id = ?');
  const expireBatches = database.prepare(`
    DELETE FROM event_batch WHERE id IN (SELECT id FROM event_batch WHERE at < ? LIMIT ? + 0)`);
  let pending: { readonly at: number; lines: string } | undefined;
  const flush = (): void => {
    if (pending !== undefined) insert.run(firstAt(pending.at), pending.at, pending.lines);
    pending = undefined;
  };
  const append: EventOutbox['append'] = (owner, at, json, archived) => {
    pending ??= { at: Math.floor(at), lines: '' };
    pending.lines += eventLine(owner, archived, json);
    if (pending.lines.length >= rowLength) flush();
  };
  return {
    append,
    flush,
    forget: () => (pending = undefined),
    expire(before, limit) {
      const count = Number(expire.run(before, limit).changes);
      return count + Number(expireBatches.run(before, limit - count).changes);
    },
    operations: {
      'event.append': ({ owner, at, json }) => (append(owner, at, json, 0), null),
      'event.read': ({ maxLength }) => (
        flush(),
        eventPageOf(read.iterate() as unknown as Iterable<EventRow>, maxLength)
      ),
      'batch.replace'(change) {
        remove.run(JSON.stringify(change.events));
        for (const id of change.batches) removeBatch.run(id);
        for (const { id, at, events, bytes, body } of change.by) addBatch.run(id, at, events, bytes, body);
        return null;
      },
      'batch.list': () => listBatches.all() as unknown as BatchSummary[],
      'batch.read': ({ id }) => (readBatch.get(id)?.['body'] as string | undefined) ?? null,
    },
  };
}
