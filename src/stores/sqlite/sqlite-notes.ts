/** The notes from which a server recovers, as SQL statements. Not here: what they mean (src/core/kernel/notes.ts).
 *  @module */
import type { DatabaseSync } from 'node:sqlite';
import type { Note } from '../../core/store/shards.ts';
import type { OperationsOf } from '../operations.ts';

/** @internal */
export function noteOperations(database: DatabaseSync): OperationsOf<'note'> {
  const write = database.prepare(`
    INSERT INTO note (shard, owner, key, text) VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET text = excluded.text`);
  const remove = database.prepare('DELETE FROM note WHERE shard = ? AND owner = ? AND key = ?');
  const list = database.prepare('SELECT owner, key, text FROM note WHERE shard = ?');
  const shards = database.prepare('SELECT DISTINCT shard FROM note');
  return {
    'note.write': ({ shard, owner, key, text }) => (write.run(shard, owner, key, text), null),
    'note.remove': ({ shard, owner, key }) => (remove.run(shard, owner, key), null),
    'note.list': ({ shard }) => list.all(shard).map((row) => ({ ...row }) as unknown as Note),
    'note.shards': () => shards.all().map((row) => Number(row['shard'])),
  };
}
