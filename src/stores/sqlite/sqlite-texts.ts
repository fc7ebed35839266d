/** The texts that the subscribers of a room share, as SQL statements. Not here: their messages (sqlite-offline.ts), the
 *  table (schema-offline.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { SharedText } from '../../core/store/shared-operations.ts';
import type { OperationsOf } from '../operations.ts';
import type { StoreReply } from '../../core/store/store.ts';

/** @internal */
export function textOperations(database: DatabaseSync): OperationsOf<'text'> {
  const find = database.prepare('SELECT name, at, xml FROM offline_text WHERE room = ? AND instr(xml, ?) ORDER BY id');
  const replace = database.prepare('UPDATE offline_text SET xml = ? WHERE room = ? AND name = ?');
  return {
    'text.find': ({ room, part }) =>
      find.all(room, part).map((row) => ({ ...row })) as unknown as StoreReply<'text.find'>,
    'text.replace': ({ room, name, xml }) => replace.run(xml, room, name).changes > 0,
  };
}

/** Finds the number of a text, and writes the text if the store lacks it. The caller must give it a message.
 *  @internal */
export function textWriter(
  database: DatabaseSync,
): (text: SharedText & { readonly at: number; readonly hasEnded?: true }) => number {
  const find = database.prepare('SELECT id FROM offline_text WHERE room = ? AND name = ?');
  const insert = database.prepare(`
    INSERT INTO offline_text (room, name, at, expiry_at, xml)
    VALUES (:room, :name, :at,
      (SELECT :at FROM room WHERE jid = :room AND listing -> 'destroyed' IS NULL AND NOT :ended), :xml)`);
  return ({ room, name, at, xml, hasEnded = false }) =>
    Number(
      find.get(room, name)?.['id'] ?? insert.run({ room, name, at, xml, ended: Number(hasEnded) }).lastInsertRowid,
    );
}

/** Marks the texts of a room that has gone. {@link textExpiry} removes their messages that are set aside.
 *  @internal */
export function textEnding(database: DatabaseSync): (room: BareJid) => void {
  const end = database.prepare('UPDATE offline_text SET expiry_at = -1 WHERE room = ? AND expiry_at >= 0');
  return (room) => void end.run(room);
}

/** Removes the messages that are set aside with an old text, or with one of a room that has gone.
 *  @returns how many messages and texts it has dealt with, `limit` at most
 *  @internal */
export function textExpiry(database: DatabaseSync): (before: number, limit: number) => number {
  const find = database.prepare('SELECT id FROM offline_text WHERE expiry_at < max(?, 0) ORDER BY expiry_at LIMIT 1');
  const remove = database.prepare(
    'DELETE FROM offline WHERE rowid IN (SELECT rowid FROM offline WHERE shared = ? AND room IS NOT NULL LIMIT ? + 0)',
  );
  const finish = database.prepare('UPDATE offline_text SET expiry_at = NULL WHERE id = ?');
  return (before, limit) => {
    let count = 0;
    while (count < limit) {
      const id = find.get(before)?.['id'];
      if (id === undefined) break;
      count += Number(remove.run(id, limit - count).changes);
      if (count < limit) count += Number(finish.run(id).changes);
    }
    return count;
  };
}
