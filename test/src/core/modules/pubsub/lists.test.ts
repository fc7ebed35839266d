/** A full list refuses a new item, and a feed drops its oldest. XEP-0060 §7.1.3, XEP-0402. @module */
import { afterEach, expect, test } from 'vitest';
import type { StoreRequest } from '../../../../../src/core/store/store.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { memoryStore } from '../../../../../src/stores/memory/memory.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, ask, itemsIn, options, publishing, pubsub, reading, show } from './asking.ts';

const SERVICE = 'pubsub.localhost';
let world: InProcess;
let juliet: Client;
/** How many requests for items the store has answered, and with how many items. */
let read: { requests: number; items: number };
afterEach(() => world.dispose());

async function start(items: number, kept = memoryStore()): Promise<typeof kept> {
  read = { requests: 0, items: 0 };
  async function perform(request: StoreRequest): Promise<unknown> {
    const reply = await (kept.perform as typeof perform)(request);
    if (request.op === 'item.read')
      read = { requests: read.requests + 1, items: read.items + ((reply as { items: [] } | null)?.items.length ?? 0) };
    return reply;
  }
  const config = { pubsub: { domain: SERVICE, limits: { items } } };
  world = new InProcess({ config, store: { ...kept, perform } as typeof kept });
  await world.account('juliet');
  juliet = await world.connect('juliet', 'balcony');
  return kept;
}

async function publish(node: string, ids: string, conditions?: Record<string, string>, to?: string) {
  const outcomes: string[] = [];
  for (const id of ids)
    outcomes.push((await ask(juliet, 'set', publishing(node, id, id, conditions), to)).errors.join(' '));
  return outcomes;
}
const idsAt = async (node: string, to?: string): Promise<string> =>
  itemsIn((await ask(juliet, 'get', reading(node), to)).answer).reduce((ids, item) => ids + item[0], '');
const configure = (node: string, fields: Record<string, string>) =>
  ask(
    juliet,
    'set',
    `<pubsub xmlns="${NS.pubsubOwner}"><configure node="${node}">`
      + `${options(fields, 'node_config')}</configure></pubsub>`,
  );

test.each([
  ['the bookmarks', NS.bookmarks, undefined, undefined],
  ['the bookmarks of a client that guesses a number', NS.bookmarks, { max_items: '1' }, undefined],
  ['the keys of OMEMO', 'urn:xmpp:omemo:2:bundles', undefined, undefined],
  ['a node with max', 'n', { max_items: 'max' }, undefined],
  ['a node that wants more than the limit', 'n', { max_items: '3' }, undefined],
  ['a usual node of the service', 'n', undefined, SERVICE],
])('%s: a new item is refused until one is retracted, and an old one can change', async (_, node, conditions, to) => {
  await start(2);
  expect(await publish(node, 'abca', conditions, to)).toEqual(['', '', 'conflict node-full', '']);
  expect(await idsAt(node, to)).toBe('ba');
  await ask(juliet, 'set', pubsub(`<retract node="${node}"><item id="b"/></retract>`), to);
  expect(await publish(node, 'cd', conditions, to)).toEqual(['', 'conflict node-full']);
});

test.each([
  ['a feed with a number', 'n', { max_items: '1' }, 'c'],
  ['a feed whose number is the limit', 'n', { max_items: '2' }, 'bc'],
  ['the node of read positions', NS.displayed, { max_items: 'max' }, 'bc'],
])('%s drops its oldest item', async (_, node, conditions, left) => {
  await start(2);
  expect(await publish(node, 'abc', conditions)).toEqual(['', '', '']);
  expect(await idsAt(node)).toBe(left);
});

test('of items that are published at once, the first ones get the places', async () => {
  await start(3);
  await publish('n', 'a', { max_items: 'max' });
  juliet.send([...'bcdef'].map((id) => `<iq id="${id}" type="set">${publishing('n', id, id)}</iq>`).join(''));
  const answers = (await all(juliet)).map(({ attrs }) => `${attrs.id} ${attrs.type}`);
  expect(answers).toEqual(['b result', 'c result', 'd error', 'e error', 'f error']);
  expect(await idsAt('n')).toBe('abc');
});

test('a list above a lowered limit loses nothing to a publication, a subscription or a form', async () => {
  const store = await start(4);
  await publish('n', 'abcd', { max_items: 'max' });
  await start(2, store);
  expect(await publish('n', 'ea')).toEqual(['conflict node-full', '']);
  await ask(juliet, 'set', pubsub('<subscribe node="n" jid="juliet@localhost"/>'));
  expect((await configure('n', { title: 'Notes', max_items: '' })).errors).toEqual([]);
  await start(4, store);
  expect(await idsAt('n')).toBe('bcda');
});

test('a bookmark reads no other, unless an older client wants the whole list', async () => {
  await start(100);
  await publish(NS.bookmarks, 'abcdefgh');
  expect(read).toEqual({ requests: 0, items: 0 });
  await show(juliet, NS.bookmarkStorage);
  await publish(NS.bookmarks, 'i');
  expect(read).toEqual({ requests: 1, items: 9 });
});

test.each([SERVICE, 'juliet@localhost'])('%s announces that it retracts items (§10)', async (to) => {
  await start(2);
  const { answer } = await ask(juliet, 'get', `<query xmlns="${NS.discoInfo}"/>`, to);
  expect(String(answer)).toContain(`${NS.pubsub}#retract-items`);
});
