/** The contract of a store that keeps nodes (XEP-0060, XEP-0163).
 *  @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ItemRecord, NodeOperations, NodeRecord } from '../../../src/core/store/node-operations.ts';
import { create, jid, juliet, romeo } from './fixtures.ts';
import type { Perform } from './fixtures.ts';

const service = jid('pubsub.capulet.example');
const record = (title = ''): NodeRecord => ({ options: { title: [title], roster_groups_allowed: [] } });
const item = (id: string, xml = id): ItemRecord => ({ id, publisher: juliet, at: 1_700_000_000_000, xml });

/** What a test asks most: a node with items, and which of them are there. */
function nodesOf(perform: Perform) {
  const write = (
    owner: BareJid = service,
    node = 'motto',
    rest: { readonly record?: NodeRecord; readonly most?: number } = {},
  ) => perform({ op: 'node.write', owner, node, record: record(), most: Infinity, ...rest });
  const publish = async (ids: string, owner: BareJid = service, most = Infinity): Promise<void> => {
    for (const id of ids) await perform({ op: 'item.write', owner, node: 'motto', item: item(id), most });
  };
  const read = (query: Partial<NodeOperations['item.read']['request']> = {}) =>
    perform({
      op: 'item.read',
      owner: service,
      node: 'motto',
      isLast: false,
      limit: Infinity,
      maxLength: Infinity,
      ...query,
    });
  const ids = async (query: Partial<NodeOperations['item.read']['request']> = {}): Promise<string | undefined> =>
    (await read(query))?.items.map(({ id }) => id).join('');
  return { write, publish, read, ids };
}

/** A node is kept as it was written, for who is there. */
export function nodeContract(perform: Perform): void {
  const { write, publish, read, ids } = nodesOf(perform);
  const list = (owner: BareJid) => perform({ op: 'node.list', owner });

  test('nodes: those of an owner are listed as they were written, by their names, and without those of another', async () => {
    await create(perform);
    const full: NodeRecord = {
      ...record('Ω𝒳'),
      affiliations: [{ jid: romeo, affiliation: 'publish-only' }],
      subscriptions: [romeo, `${romeo}/orchard`],
    };
    await write(juliet, 'urn:xmpp:b', { record: record('old') });
    for (const [node, kept] of [
      ['urn:xmpp:b', record('b')],
      ['urn:xmpp:a', full],
      ['urn:xmpp:bé', record()],
    ] as const)
      await write(juliet, node, { record: kept });
    await write(service, 'urn:xmpp:a', { record: record('of the service') });
    expect(await list(juliet)).toStrictEqual([
      { node: 'urn:xmpp:a', record: full },
      { node: 'urn:xmpp:b', record: record('b') },
      { node: 'urn:xmpp:bé', record: record() },
    ]);
    expect([await list(service), await list(romeo)]).toStrictEqual([
      [{ node: 'urn:xmpp:a', record: record('of the service') }],
      [],
    ]);
  });

  test('nodes: a person whom a later record names is taken out of it; items can be read uncounted', async () => {
    await create(perform);
    await write(service, 'news', { record: { ...record(), subscriptions: [romeo] } });
    await write(service, 'news', { record: { ...record(), subscriptions: [romeo, `${juliet}/balcony`] } });
    await perform({ op: 'account.remove', account: juliet });
    expect(await list(service)).toEqual([{ node: 'news', record: { ...record(), subscriptions: [romeo] } }]);
    const [place, item] = [
      { owner: service, node: 'news' },
      { id: 'a', publisher: romeo, at: 1, xml: '<a/>' },
    ];
    await perform({ op: 'item.write', ...place, item, most: 9 });
    const page = { ids: ['a'], isLast: false, limit: 9, maxLength: 9, skipsCount: true };
    expect(await perform({ op: 'item.read', ...place, ...page })).toMatchObject({ items: [item], more: false });
  });

  test('nodes: a filter leaves out none of the items that it asks for', async () => {
    await write(service, 'news');
    const place = { owner: service, node: 'news' };
    const texts = ['', '<a>Ann LEE</a>', '<a>Ann Day</a>', '<a>Ánn Lée</a>'];
    for (const [n, xml] of texts.entries())
      await perform({ op: 'item.write', ...place, item: { id: `${n}`, publisher: romeo, at: 1, xml }, most: 9 });
    for (const isLast of [false, true])
      for (const [filter, wanted] of [
        [{ onlyEmpty: true }, ['']],
        [{ words: ['lee', 'ann'] }, [texts[1], texts[3]]],
        [{ words: [] }, texts],
      ] as const) {
        const page = await perform({ op: 'item.read', ...place, ...filter, isLast, limit: 9, maxLength: 999 });
        expect(page?.items.map(({ xml }) => xml)).toEqual(expect.arrayContaining([...wanted]));
      }
  });

  test('nodes: whoever takes the name of an account that is gone is a stranger to the nodes of others (XEP-0077 §3.2)', async () => {
    await create(perform);
    const known: NodeRecord = {
      ...record(),
      affiliations: [
        { jid: juliet, affiliation: 'member' },
        { jid: romeo, affiliation: 'owner' },
      ],
      subscriptions: [`${juliet}/balcony`, romeo],
    };
    await write(service, 'motto', { record: known });
    await perform({ op: 'account.remove', account: juliet });
    expect(await list(service)).toStrictEqual([
      {
        node: 'motto',
        record: { ...record(), affiliations: [{ jid: romeo, affiliation: 'owner' }], subscriptions: [romeo] },
      },
    ]);
  });

  test('nodes: those that name a person are found, and her ban outlives her account', async () => {
    await create(perform);
    const banned: NodeRecord = { ...record(), affiliations: [{ jid: juliet, affiliation: 'outcast' }] };
    await write(service, 'motto', { record: banned });
    await write(service, 'other', { record: { ...record(), subscriptions: [romeo] } });
    await perform({ op: 'account.remove', account: juliet });
    expect(await perform({ op: 'node.list', owner: service, person: juliet })).toEqual([
      { node: 'motto', record: banned },
    ]);
  });

  test('nodes: nothing is written for an account or into a node that is not there', async () => {
    await expect(write(juliet)).rejects.toThrow(/has no account/);
    await expect(publish('1')).rejects.toThrow(/has no node/);
    await create(perform);
    await expect(publish('1', juliet)).rejects.toThrow(/has no node/);
    expect([await list(juliet), await read({ owner: juliet }), await read()]).toEqual([[], null, null]);
    expect(await perform({ op: 'item.remove', owner: service, node: 'motto' })).toBe(0);
  });

  test('nodes: a new configuration leaves the items, but no more than it has room for (XEP-0060 §8.2)', async () => {
    await write();
    await publish('1234');
    await write(service, 'motto', { most: 4 });
    expect(await ids()).toBe('1234');
    await write(service, 'motto', { most: 2 });
    expect(await ids()).toBe('34');
    await write(service, 'motto', { most: 0 });
    expect(await read()).toEqual({ items: [], more: false, count: 0, index: 0 });
  });

  test('nodes: with a node go its items, and with an account its nodes; neither comes back (§8.4)', async () => {
    await create(perform);
    for (const owner of [juliet, service]) await write(owner);
    for (const owner of [juliet, service]) await publish('12', owner);
    expect(await perform({ op: 'node.remove', owner: service, node: 'motto' })).toBe(true);
    expect(await perform({ op: 'node.remove', owner: service, node: 'motto' })).toBe(false);
    expect([await read(), await ids({ owner: juliet })]).toEqual([null, '12']);
    await write();
    expect(await ids()).toBe('');
    await publish('3');
    await perform({ op: 'account.remove', account: juliet });
    expect([await list(juliet), await read({ owner: juliet }), await ids()]).toEqual([[], null, '3']);
    await create(perform);
    await write(juliet);
    expect(await ids({ owner: juliet })).toBe('');
  });
}

/** Items are in the order in which they were published. */
export function itemContract(perform: Perform): void {
  const { write, publish, read, ids } = nodesOf(perform);

  test('items: one is kept as it was published, and one that is published anew is the newest (XEP-0060 §7.1.2)', async () => {
    await write();
    const [first, second, anew] = [
      item('1', '<motto>Ω𝒳</motto>'),
      { ...item('urn:uuid:ü/2', ''), publisher: romeo, at: 0 },
      { ...item('1', '<motto/>'), at: 7 },
    ];
    for (const each of [first, second])
      await perform({ op: 'item.write', owner: service, node: 'motto', item: each, most: 2 });
    expect(await read()).toStrictEqual({ items: [first, second], more: false, count: 2, index: 0 });
    await perform({ op: 'item.write', owner: service, node: 'motto', item: anew, most: 2 });
    expect(await read()).toStrictEqual({ items: [second, anew], more: false, count: 2, index: 0 });
  });

  test('items: the oldest go when there are more than the node has room for', async () => {
    await write();
    await publish('123', service, 3);
    await publish('1', service, 3);
    await publish('4', service, 3);
    expect(await ids()).toBe('314');
    await publish('5', service, 1);
    expect(await ids()).toBe('5');
    await publish('6', service, 0);
    expect(await ids()).toBe('');
  });

  test('items: pages have every item once, in order, from either end, and say where they are (XEP-0060 §6.5.4; XEP-0059 §2)', async () => {
    await write();
    await publish('b0123456789a');
    await publish('b');
    for (const isLast of [false, true]) {
      const pages: (readonly [ids: string, index: number])[] = [];
      for (
        let page = await read({ limit: 5, isLast });
        page !== null;
        page = page.more
          ? await read({ limit: 5, isLast, [isLast ? 'before' : 'after']: page.items.at(isLast ? 0 : -1)?.id })
          : null
      ) {
        expect(page.count).toBe(12);
        pages.push([page.items.map(({ id }) => id).join(''), page.index]);
      }
      expect(pages).toEqual(
        isLast
          ? [
              ['789ab', 7],
              ['23456', 2],
              ['01', 0],
            ]
          : [
              ['01234', 0],
              ['56789', 5],
              ['ab', 10],
            ],
      );
    }
  });

  test('items: a page ends where it is full or long, and has one item at least', async () => {
    await write();
    for (const id of ['1', '22', '333'])
      await perform({ op: 'item.write', owner: service, node: 'motto', item: item(id), most: 9 });
    const page = async (query: Parameters<typeof read>[0]) => [await ids(query), (await read(query))?.more];
    expect(await page({ limit: 3, maxLength: 6 })).toEqual(['122333', false]);
    expect(await page({ limit: 2 })).toEqual(['122', true]);
    expect(await page({ maxLength: 5 })).toEqual(['122', true]);
    expect(await page({ maxLength: 5, isLast: true })).toEqual(['22333', true]);
    expect(await page({ maxLength: 0 })).toEqual(['1', true]);
    expect(await page({ limit: 0 })).toEqual(['', true]);
  });

  test('items: they are found by their names, and a border that is not there is told from an empty page (XEP-0060 §6.5.8)', async () => {
    await write();
    await write(juliet.replace('juliet@', '') as BareJid);
    await publish('12345');
    await publish('9', jid('capulet.example'));
    const cases: readonly (readonly [Parameters<typeof read>[0], string | undefined])[] = [
      [{ ids: ['4', '2', '2', '9'] }, '24'],
      [{ ids: [] }, ''],
      [{ ids: ['9'] }, ''],
      [{ ids: ['1', '3', '5'], after: '1', before: '5' }, '3'],
      [{ after: '2', before: '5' }, '34'],
      [{ after: '4', before: '2' }, ''],
      [{ after: '5' }, ''],
      [{ after: '9' }, undefined],
      [{ before: '9' }, undefined],
      [{ node: 'other' }, undefined],
    ];
    for (const [query, found] of cases)
      for (const isLast of [false, true]) expect([query, await ids({ ...query, isLast })]).toEqual([query, found]);
    expect(await read({ ids: ['2', '4'], limit: 1, isLast: true })).toMatchObject({
      items: [{ id: '4' }],
      more: true,
      count: 5,
      index: 3,
    });
  });

  test('items: the newest of many nodes come together, where there are any (XEP-0163 §4.3.4)', async () => {
    for (const account of [juliet, romeo]) await create(perform, account);
    for (const owner of [juliet, romeo, service]) await write(owner, 'motto', { record: record(owner) });
    await write(romeo, 'empty');
    for (const owner of [juliet, romeo, service]) await publish('121', owner);
    const last = await perform({
      op: 'item.last',
      owners: [romeo, juliet, jid('nurse@capulet.example')],
      nodes: ['empty', 'motto', 'other'],
    });
    expect(last.toSorted((a, b) => (a.owner < b.owner ? -1 : 1))).toStrictEqual(
      [juliet, romeo].map((owner) => ({ owner, node: 'motto', record: record(owner), item: item('1') })),
    );
    expect(await perform({ op: 'item.last', owners: [], nodes: ['motto'] })).toEqual([]);
  });

  test('items: those that are removed are counted, and the others stay (XEP-0060 §7.2, §8.5)', async () => {
    await write();
    await publish('12345');
    const remove = (more: { readonly ids?: readonly string[] }) =>
      perform({ op: 'item.remove', owner: service, node: 'motto', ...more });
    expect([await remove({ ids: ['2', '9', '5', '5'] }), await remove({ ids: [] }), await ids()]).toEqual([
      2,
      0,
      '134',
    ]);
    expect([await remove({}), await remove({}), await ids()]).toEqual([3, 0, '']);
  });
}
