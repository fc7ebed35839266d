/** The notes from which a server recovers, in memory. Not here: what they mean (src/core/kernel/notes.ts). @module */
import type { Note } from '../../core/store/shards.ts';
import type { OperationsOf } from '../operations.ts';

/** @internal */
export function noteOperations(): OperationsOf<'note'> {
  const shards = new Map<number, Map<string, Note>>();
  return {
    'note.write'({ shard, owner, key, text }) {
      shards.getOrInsertComputed(shard, () => new Map()).set(`${owner} ${key}`, { owner, key, text });
      return null;
    },
    'note.remove'({ shard, owner, key }) {
      const notes = shards.get(shard);
      if (notes?.delete(`${owner} ${key}`) === true && notes.size === 0) shards.delete(shard);
      return null;
    },
    'note.list': ({ shard }) => [...(shards.get(shard)?.values() ?? [])],
    'note.shards': () => [...shards.keys()],
  };
}
