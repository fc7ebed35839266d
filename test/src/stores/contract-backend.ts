/** What the package's stores do with idempotency keys, and how they find an account's peers and rooms. @module */
import { expect, test } from 'vitest';
import type { NodeStore } from '../../../src/cluster/network/store.ts';
import { create, jid, juliet, romeo } from './fixtures.ts';

export function backendContract(perform: NodeStore['perform']): void {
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
    expect(await perform({ op: 'conversation.peers', owner: juliet, after: 0 })).toEqual({ first: null, peers: [] });
    await Promise.all([create(perform), create(perform, romeo)]);
    const written: (readonly [string, number])[] = [];
    for (const peer of 'abacbbcccb') written.push([peer, await append(juliet, `${peer}/${written.length}`)]);
    await Promise.all([append(romeo, 'a'), append(romeo, 'd')]);
    for (const after of [0, ...written.map(([, id]) => id)]) {
      const { first, peers } = await perform({ op: 'conversation.peers', owner: juliet, after });
      const expected = [...new Map(written.filter(([, id]) => id > after))].sort();
      expect([first, peers.map(({ peer, last }) => [peer, last]).sort()]).toEqual([written[0]?.[1], expected]);
    }
  });

  test('conversations: a room is found by an affiliation or by its address, not by a text in it', async () => {
    const member = (address: string) => ({ jid: jid(address), affiliation: 'member' as const });
    const options = { name: [`"jid":"${juliet}"`] };
    const members = { hers: [juliet, romeo], his: [romeo], named: ['capulet.example'], empty: [juliet] };
    const rooms = [];
    for (const [name, addresses] of Object.entries(members)) {
      const [room, affiliations] = [jid(`${name}@rooms.example`), addresses.map(member)];
      const listing = { room, creator: juliet, name, isPublic: true };
      await perform({ op: 'room.write', record: { room, creator: juliet, options, affiliations }, listing });
      const record = { room, options, affiliations: affiliations.slice(0, 1) };
      if (name !== 'empty') rooms.push({ record, first: await append(room, room), last: await append(room, room) });
    }
    const found = await perform({ op: 'conversation.rooms', account: juliet, also: ['named@rooms.example', 'none'] });
    expect(found.toSorted((one, other) => one.first - other.first)).toEqual([rooms[0], rooms[2]]);
  });
}
