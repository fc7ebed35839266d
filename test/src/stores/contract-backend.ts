/** What the package's stores do with idempotency keys, and how they find an account's peers. @module */
import { expect, test } from 'vitest';
import type { Store } from '../../../src/core/store/store.ts';
import { create, jid, juliet, romeo } from './fixtures.ts';

export function backendContract(perform: Store['perform']): void {
  const usual = { op: 'idempotency.claim', account: juliet, key: 'k', digest: 'd', at: 10, since: 0 } as const;
  const claim = (id: string, more: object = {}) => perform({ ...usual, id, ...more });
  async function append(owner: string, peer: string): Promise<number> {
    const entries = [{ owner: jid(owner), peer, at: 1, xml: '<message/>' }];
    return ((await perform({ op: 'archive.append', entries }))[0] as { id: number }).id;
  }

  test('idempotency: the first claim holds a key, until it expires or its account goes', async () => {
    expect(await claim('a')).toBe('no-account');
    await Promise.all([create(perform), create(perform, romeo)]);
    const first = { id: 'a', at: 10, archived: null };
    const replies = await Promise.all([claim('a'), claim('b', { at: 11 }), claim('c', { digest: 'other' })]);
    expect(replies).toEqual([{ ...first, isNew: true }, { ...first, isNew: false }, 'conflict']);
    expect(await claim('d', { account: romeo })).toMatchObject({ id: 'd' });
    await perform({ op: 'idempotency.complete', account: juliet, key: 'k', archived: 2 ** 52 });
    expect(await claim('e', { since: 10 })).toEqual({ ...first, archived: 2 ** 52, isNew: false });
    await claim('f', { key: 'old' });
    const later = { at: 20, since: 11, digest: 'other' };
    expect(await claim('g', later)).toEqual({ id: 'g', at: 20, archived: null, isNew: true });
    expect(await claim('h', { key: 'old' })).toMatchObject({ id: 'h' });
    await perform({ op: 'account.remove', account: juliet });
    await create(perform);
    expect(await claim('i')).toMatchObject({ id: 'i' });
  });

  test('conversations: the peers are found behind more messages than there are peers, and behind fewer', async () => {
    await Promise.all([create(perform), create(perform, romeo)]);
    const written: (readonly [string, number])[] = [];
    for (const peer of 'abacbbcccb') written.push([peer, await append(juliet, `${peer}/${written.length}`)]);
    await Promise.all([append(romeo, 'a'), append(romeo, 'd')]);
    for (const after of [0, ...written.map(([, id]) => id)]) {
      const list = { account: juliet, terms: 't' };
      await perform({ op: 'conversation.save', account: juliet, rows: [], list: { terms: 't', upTo: after } });
      const page = await perform({ op: 'conversation.page', ...list, also: [], after: '', limit: 9 });
      const expected = [...new Map(written.filter(([, id]) => id > after)).keys()].sort();
      expect([page?.due.toSorted(), page?.upTo]).toEqual([expected, written.at(-1)?.[1]]);
    }
  });

  test('conversations: a room is found by an affiliation or by its address, not by a text in it', async () => {
    await create(perform);
    const options = { name: [`"jid":"${juliet}"`] };
    for (const [name, members] of Object.entries({ hers: [juliet, romeo], his: [romeo], named: ['capulet.example'] })) {
      const room = jid(`${name}@rooms.example`);
      const affiliations = members.map((address) => ({ jid: jid(address), affiliation: 'member' as const }));
      const listing = { room, creator: juliet, name, isPublic: true };
      await perform({ op: 'room.write', record: { room, creator: juliet, options, affiliations }, listing });
    }
    const also = ['named@rooms.example'];
    const page = await perform({ op: 'conversation.page', account: juliet, terms: 't', also, after: '', limit: 9 });
    expect(page?.due.toSorted()).toEqual(['hers@rooms.example', ...also]);
  });
}
