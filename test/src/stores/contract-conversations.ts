/** What the package's stores do with the rows of conversations, the members of a large room, and messages that are
 *  exempt from the limit. Not here: the lists that follow from the rows (../../system/backend/rows.ts). @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ConversationPage, ConversationRow } from '../../../src/core/store/conversation-operations.ts';
import type { AffiliationRecord, Store } from '../../../src/core/store/store.ts';
import { missedDocument } from '../../../src/core/store/conversation-operations.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { create, jid, juliet as account, romeo, setAside, verona as room } from './fixtures.ts';

const member = (address: string, affiliation: AffiliationRecord['affiliation'] = 'member') => ({
  jid: jid(address),
  affiliation,
});
const crowd = Array.from({ length: 40 }, (_, n) => member(`user${n}@capulet.example`));
const roomWith = (affiliations: readonly AffiliationRecord[]) => ({
  record: { room, creator: romeo, options: {}, affiliations },
  listing: { room, creator: romeo, name: '', isPublic: false },
});

export function conversationContract(perform: Store['perform']): void {
  const append = (owner: BareJid, peer: string, at = 1) =>
    perform({ op: 'archive.append', entries: [{ owner, peer, at, xml: '<message/>' }] });
  const page = (more = {}) =>
    perform({
      op: 'conversation.page',
      account,
      terms: 't',
      also: [],
      after: '',
      limit: 9,
      ...more,
    }) as Promise<ConversationPage>;
  const due = async (more = {}) => (await page(more)).due.toSorted();
  const find = (...addresses: BareJid[]) => perform({ op: 'conversation.find', account, addresses });
  async function publish(id: string, xml: string) {
    const node = { owner: account, node: NS.displayed, most: 1 };
    await perform({ op: 'node.write', ...node, record: { options: {} } });
    await perform({ op: 'item.write', ...node, item: { id, publisher: account, at: 1, xml } });
  }
  /** Does what a list does. */
  async function renew(meanwhile = (): unknown => undefined) {
    const { due: addresses, upTo } = await page();
    const rows = (await find(...addresses)).map(({ address, version, last }): ConversationRow =>
      last === null
        ? { address, version, rank: null, summary: null, since: null, state: 'gone' }
        : { address, version, rank: address, summary: 's', since: 1, state: 'current' },
    );
    await meanwhile();
    expect(await perform({ op: 'conversation.save', account, rows, list: { terms: 't', upTo } })).toBe(true);
  }
  async function begin(others: readonly AffiliationRecord[] = []) {
    await create(perform);
    await perform({ op: 'room.write', ...roomWith([member(account), ...others]) });
    await Promise.all([append(room, `${room}/R`), append(account, romeo)]);
    expect(await due()).toEqual([romeo, room]);
    await renew();
  }

  test('rows: a page has the current ones in order, and other terms make all due', async () => {
    expect(await page()).toBeNull();
    await begin(crowd);
    expect(await page({ limit: 1 })).toMatchObject({ isFirst: false, due: [], rows: [{ address: romeo }], total: 2 });
    expect((await page({ after: romeo })).rows).toEqual([{ address: room, rank: room, summary: 's' }]);
    expect(await due({ also: [room, 'other@rooms.example'] })).toEqual(['other@rooms.example']);
    expect(await page({ terms: 'other' })).toMatchObject({ isFirst: true, due: { length: 2 }, rows: [], total: 0 });
  });

  test.each<[string, string, (n: number) => unknown]>([
    ['a message in a room', room, () => append(room, `${room}/R`)],
    ['a message in a chat', romeo, () => append(account, `${romeo}/phone`)],
    ['a read position', romeo, (n) => publish(romeo.toUpperCase(), `<at n="${n}"/>`)],
    [
      'an affiliation',
      room,
      (n) => perform({ op: 'room.write', ...roomWith([member(account, n ? 'admin' : 'owner')]) }),
    ],
  ])('rows: %s makes its row due, also when it comes during a list', async (_, address, change) => {
    await begin();
    await change(0);
    expect(await page()).toMatchObject({ due: [address], rows: { length: 1 }, total: 1 });
    await renew(() => change(1));
    expect(await due()).toEqual([address]);
    await renew();
    expect(await page()).toMatchObject({ due: [], total: 2 });
  });

  test('rows: they go with their room, their messages and their account', async () => {
    await begin(crowd);
    await perform({ op: 'room.remove', room });
    await renew();
    expect(await page()).toMatchObject({ due: [], total: 1 });
    await append(account, 'nurse@capulet.example', 9);
    await perform({ op: 'archive.expire', before: 5, limit: 9 });
    expect(await due()).toContain(romeo);
    await perform({ op: 'missed.write', account, rows: [['a', '1']] });
    await perform({ op: 'account.remove', account });
    await create(perform);
    expect(await page()).toMatchObject({ isFirst: true, due: [] });
    expect((await perform({ op: 'missed.read', account, limit: 9 })).rows).toEqual([]);
  });

  test('rows: a list saves a read position, but not over one that is published meanwhile', async () => {
    await begin();
    const unlisted = { rank: null, summary: null, since: null, state: 'current', position: '<old/>' } as const;
    const rows = (await find(romeo, room)).map(({ address, version }) => ({ address, version, ...unlisted }));
    await publish(romeo, '<new/>');
    await perform({ op: 'conversation.save', account, rows });
    await append(room, `${room}/R`);
    await renew();
    expect((await find(romeo, room)).map(({ position }) => position)).toEqual(['<new/>', '<old/>']);
  });

  test('rows: a read position outlasts its item, if the conversation exists', async () => {
    await begin();
    const addresses = [romeo, room, jid('nobody@capulet.example')];
    for (const address of addresses) await publish(address, '<at/>');
    const kept = addresses.map((address) => perform({ op: 'conversation.position', account, address }));
    expect(await Promise.all(kept)).toEqual(['<at/>', '<at/>', null]);
  });

  test('missed: rows are read in pages, and replace the document', async () => {
    await create(perform);
    await perform({ op: 'document.write', account, ...missedDocument, xml: '<missed/>' });
    const read = (after?: string) => perform({ op: 'missed.read', account, limit: 2, ...(after && { after }) });
    expect(await read()).toEqual({ rows: [], document: '<missed/>' });
    for (const rows of [
      { a: '1', b: '2', c: '3' },
      { a: null, b: '4', d: '5' },
    ])
      expect(await perform({ op: 'missed.write', account, rows: Object.entries(rows) })).toBe(true);
    const { rows, document } = await read();
    const all = [...rows, ...(await read(rows[1]?.[0])).rows];
    expect([all.sort().join(' '), document]).toEqual(['b,4 c,3 d,5', null]);
  });

  test('rooms: an update changes some members of a large room, and a write replaces all', async () => {
    const [first, second, ...rest] = crowd as [AffiliationRecord, AffiliationRecord];
    const changed = [member(second.jid, 'admin'), member(account), member('capulet.example')] as const;
    const update = { op: 'room.update', ...roomWith(changed), removed: [first.jid] } as const;
    const knowing = (user: BareJid) =>
      perform({ op: 'room.knowing', domain: 'rooms.example', user, after: '', limit: 9 });
    await perform({ op: 'room.write', ...roomWith([first]) });
    expect(await perform(update)).toBe(false);
    await perform({ op: 'room.write', ...roomWith(crowd) });
    expect(await perform(update)).toBe(true);
    expect(await perform({ op: 'room.find', room })).toEqual(roomWith([changed[0], ...rest, ...changed.slice(1)]));
    expect([await knowing(first.jid), await knowing(account)]).toEqual([[], [room]]);
    expect(new Set((await find(room))[0]?.record?.affiliations)).toEqual(new Set(changed.slice(1)));
    for (const affiliations of [crowd.toReversed(), crowd.slice(1), [first]]) {
      await perform({ op: 'room.write', ...roomWith(affiliations) });
      expect(await perform({ op: 'room.read', room })).toEqual(roomWith(affiliations).record);
    }
  });

  test('offline: exempt messages take no places, and leave none when they go', async () => {
    await create(perform);
    const keep = (more = {}) => perform({ op: 'offline.append', account, at: 1, xml: '<m/>', limit: 1, ...more });
    const offline = { limit: 99, isExempt: true } as const;
    await Promise.all([keep(offline), keep(offline)]);
    await perform({ op: 'archive.append', entries: [{ owner: account, peer: room, at: 1, xml: '<m/>', offline }] });
    expect([await keep(), await keep()]).toEqual(['stored', 'full']);
    const { messages } = await perform({ op: 'offline.read', account, maxBytes: 999 });
    const [first = 0, , third = 0] = messages.map(({ sequence }) => sequence);
    await perform({ op: 'offline.remove', account, ranges: [{ after: third - 1, upTo: third }] });
    await setAside(perform, account, { upTo: first });
    expect(await perform({ op: 'account.read', account })).toMatchObject({ offline: 2, exempt: 1 });
    expect(await keep()).toBe('full');
  });

  const store = (xml: string, more = {}) => perform({ op: 'offline.append', account, at: 1, xml, limit: 9, ...more });
  const stored = async () =>
    (await perform({ op: 'offline.read', account, after: 0, maxBytes: 999 })).messages.map(({ xml }) => xml);

  test('offline: what rooms have sent is set aside under a limit of its own', async () => {
    await create(perform);
    for (const xml of ['a', 'b', 'c']) await store(xml);
    for (const xml of ['1', '2', '3', '4']) await store(xml, { room });
    await setAside(perform, account, { limit: 2 });
    expect(await stored()).toEqual(['b', 'c', '3', '4']);
  });

  test('offline: an event counts all that waits, and a kept one displaces none that waits', async () => {
    await create(perform);
    const event = { room, limit: 2, isExempt: true, countsExempt: true };
    const outcomes = [await store('1', event), await store('a', { limit: 1 }), await store('2', event)];
    expect(outcomes).toEqual(['stored', 'stored', 'full']);
    const texts = [3, 4].map((position) => ({ position, at: 1, xml: `${position}`, room }));
    const ledger = { head: 4, open: [{ after: 0, upTo: 2 }], aside: [{ after: 2, upTo: 4 }], had: [] };
    const terms = { lasting: [], lastingAt: 0, aside: { since: 0, limit: 1 } };
    await perform({ op: 'inbox.save', account, ledger, texts, ...terms });
    expect(await stored()).toEqual(['1', 'a', '4']);
  });

  test('offline: messages are found by room, account and text, and replaced unless the archive has them', async () => {
    await Promise.all([create(perform), create(perform, romeo)]);
    await Promise.all([
      store('x own'),
      store('other'),
      store('x event', { room }),
      store('x', { room, account: romeo }),
    ]);
    for (const offline of [{ limit: 9 }, { limit: 9, room }])
      await perform({ op: 'archive.append', entries: [{ owner: account, peer: room, at: 1, xml: 'x', offline }] });
    const search = { op: 'offline.find', part: 'x' } as const;
    expect(await perform({ ...search, room })).toHaveLength(3);
    const keys = [...(await perform({ ...search, account })), ...(await perform({ ...search, account, room }))];
    const replacing = [...keys, { account, sequence: 0 }].map((key) =>
      perform({ op: 'offline.replace', ...key, xml: '-' }),
    );
    expect(await Promise.all(replacing)).toEqual([true, true, false, false]);
    expect(await stored()).toEqual(['-', 'other', '-', 'x', 'x']);
  });
}
