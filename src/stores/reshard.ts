/** Gives each note to the shard that will recover from it, since the number of workers may have changed since the note
 *  was written. Not here: the same for nodes, which do it while they join (postgres/cluster/join.ts). @module */
import { shardOf } from '../core/store/shards.ts';
import type { Store } from '../core/store/store.ts';
import { isAccount } from './operations.ts';

/** To be called before any core runs. A note is written before it is removed, so an interruption loses none.
 *  @throws (rejects) when the store fails
 *  @internal */
export async function reshardNotes(store: Store, shards: number): Promise<void> {
  for (const from of await store.perform({ op: 'note.shards' })) {
    if (shards === 1 && from === 0) continue;
    const notes = await store.perform({ op: 'note.list', shard: from });
    const moves = notes.map(async (note) => {
      // Every shard has a note about the domain.
      const shard = isAccount(note.owner) ? shardOf(note.owner, shards) : from % shards;
      if (shard === from) return;
      await store.perform({ op: 'note.write', shard, ...note });
      await store.perform({ op: 'note.remove', shard: from, owner: note.owner, key: note.key });
    });
    await Promise.all(moves);
  }
}
