/** What the package's stores do with the notes from which a server recovers. @module */
import { expect, test } from 'vitest';
import { shardOf } from '../../../src/core/store/shards.ts';
import type { Note } from '../../../src/core/store/shards.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { reshardNotes } from '../../../src/stores/reshard.ts';
import { jid, juliet, romeo } from './fixtures.ts';

export function noteContract(perform: Store['perform']): void {
  const listed = async (shard: number): Promise<string[]> =>
    (await perform({ op: 'note.list', shard })).map(({ owner, key, text }) => `${owner} ${key} ${text}`).sort();
  const write = (shard: number, note: Note): Promise<null> => perform({ op: 'note.write', shard, ...note });

  test('notes: one is replaced and removed by shard, owner and key, and needs no account', async () => {
    await write(0, { owner: juliet, key: 'a', text: 'old' });
    await write(0, { owner: juliet, key: 'a', text: 'new' });
    await write(0, { owner: juliet, key: 'b', text: 'gone' });
    await write(3, { owner: juliet, key: 'b', text: 'elsewhere' });
    await perform({ op: 'note.remove', shard: 0, owner: juliet, key: 'b' });
    expect([await listed(0), await listed(3)]).toEqual([[`${juliet} a new`], [`${juliet} b elsewhere`]]);
    expect((await perform({ op: 'note.shards' })).toSorted()).toEqual([0, 3]);
  });

  test('notes: each goes to the shard of its owner when the number of workers changes', async () => {
    const store = { perform, close: async () => {} };
    const owners = [juliet, romeo, jid('nurse@capulet.lit'), jid('tybalt@capulet.lit')];
    for (const owner of owners) await write(0, { owner, key: 'a', text: '{}' });
    await reshardNotes(store, 5);
    for (const owner of owners) expect(await listed(shardOf(owner, 5))).toContain(`${owner} a {}`);
    await reshardNotes(store, 1);
    expect([await perform({ op: 'note.shards' }), (await listed(0)).length]).toEqual([[0], owners.length]);
  });
}
