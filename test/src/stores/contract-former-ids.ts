/** The contract of the package's stores for imported messages, which keep the ids of their former server. @module */
import { expect, test } from 'vitest';
import { create, juliet, romeo } from './fixtures.ts';
import type { Perform } from './fixtures.ts';

/** A former id is kept, found in its own archive only, and given with the offline message. */
export function formerIdContract(perform: Perform): void {
  test('former ids: an imported message is found by its id, and waits with it', async () => {
    await create(perform);
    await create(perform, romeo);
    const entries = [
      { owner: romeo, peer: juliet, at: 1_000, xml: 'his', formerId: 'a' },
      { owner: juliet, peer: romeo, at: 2_000, xml: 'new' },
      { owner: juliet, peer: romeo, at: 3_000, xml: 'hers', formerId: 'a', offline: { limit: 9 } },
      { owner: juliet, peer: romeo, at: 4_000, xml: 'last', formerId: 'b' },
    ];
    await perform({ op: 'archive.append', entries });
    const read = async (owner: typeof juliet, condition = {}) => {
      const page = await perform({ op: 'archive.read', owner, isLast: false, limit: 9, maxLength: 99, ...condition });
      return page?.messages.map(({ xml, formerId }) => `${xml} ${formerId}`);
    };
    expect(await read(juliet)).toEqual(['new undefined', 'hers a', 'last b']);
    expect(await read(juliet, { formerId: 'a' })).toEqual(['hers a']);
    expect(await read(romeo, { formerId: 'b' })).toEqual([]);
    const { messages } = await perform({ op: 'offline.read', account: juliet, maxBytes: 99 });
    expect(messages).toMatchObject([{ xml: 'hers', formerId: 'a' }]);
  });
}
