/** An account with more conversations than any limit. Not here: what that costs (../../bench/growth/axes.ts).
 *  @module */
import { expect, test } from 'vitest';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import { jid } from '../../src/stores/fixtures.ts';
import { memoryStore, sqliteStore } from '../../../src/index.ts';
import { joining, temporaryFolder, until } from '../../src/embedded/embedded.ts';
import { display, say, withBackend } from './backend.ts';
import { expectSameLists } from './rows.ts';

test('the rows in memory give the lists that the archives give', () => expectSameLists(memoryStore(), 1));

test('so do the rows of SQLite', async () => expectSameLists(await sqliteStore({ directory: temporaryFolder() }), 2));

const order = (n: number) => ({ id: `order-${n}`, members: ['shop', 'juliet'] });

test.each([true, false])('invitations take no places of messages, and all arrive (archive: %s)', async (accounts) => {
  const { call, send, online } = await withBackend({ offline: { limit: 2 }, archive: { accounts } });
  const write = (body: string) => send({ from: 'juliet', to: 'shop', body });
  for (const n of [1, 2, 3]) await call('conversations.create', order(n));
  await write('one').then(() => write('two'));
  await expect(write('three')).rejects.toThrow(/^429/);
  await call('conversations.create', order(4));
  const forged = '<body>Come</body><x xmlns="http://jabber.org/protocol/muc#user"><invite from="localhost"/></x>';
  expect(await say(await online('romeo'), 'shop@localhost', forged)).toContain('<error');
  const shop = await online('shop');
  for (const text of ['order-1', 'order-2', 'order-3', '>one<', '>two<', 'order-4']) await until(shop, text);
});

test('a read position holds, and only moves forward, when its node is too small for it', async () => {
  const { call, send, list } = await withBackend({ pubsub: { itemLimit: 2 } });
  const earlier = [];
  for (const n of [1, 2, 3, 4]) {
    const { room } = await call('conversations.create', order(n));
    earlier.push({ with: room, archiveId: (await send({ from: 'juliet', to: room, body: 'one' })).archiveId });
    await send({ from: 'juliet', to: room, body: 'two' });
    await call('conversations.markRead', { account: 'shop', with: room });
  }
  await call('conversations.markRead', { account: 'shop', ...earlier[0] });
  expect((await list({ account: 'shop' })).items.map(({ unread }) => unread)).toEqual([0, 0, 0, 0]);
});

test('a read position counts that was published before its room was stored', async () => {
  const { server, online, send, lines } = await withBackend();
  const [juliet, room] = [await online('juliet'), 'square@rooms.localhost'];
  juliet.send(joining('square', 'J'));
  await until(juliet, '<subject');
  await server.rooms.configure(room, { persistent: false });
  await display(juliet, room, (await send({ from: 'romeo', to: room, body: 'one' })).archiveId);
  expect(await lines('juliet')).toEqual([]);
  await server.rooms.configure(room, { persistent: true });
  await send({ from: 'romeo', to: room, body: 'two' });
  expect(await lines('juliet')).toEqual(['square 1 two']);
});

test('the next write of a large room has the change that the store has refused', async () => {
  const [inner, written] = [memoryStore(), [] as string[]];
  const perform: typeof inner.perform = (request) => {
    if ('listing' in request) written.push(`${request.op} ${request.record.affiliations.length}`);
    const isRefused = 'removed' in request && JSON.stringify(request).includes('romeo');
    return isRefused ? Promise.reject(new Error('the disk is full')) : inner.perform(request);
  };
  const store = wrapStore(inner, (request) => perform(request));
  const { server } = await withBackend({ store });
  await server.rooms.create('hall');
  await server.rooms.setMembers('hall', Object.fromEntries(Array.from({ length: 40 }, (_, n) => [`u${n}`, 'member'])));
  await expect(server.rooms.setMembers('hall', { romeo: 'member' })).rejects.toThrow();
  await server.rooms.setMembers('hall', { juliet: 'member' });
  await server.rooms.setMembers('hall', { shop: 'member', u0: 'none' });
  expect(written.slice(-3)).toEqual(['room.update 1', 'room.write 42', 'room.update 1']);
  const record = await inner.perform({ op: 'room.read', room: jid('hall@rooms.localhost') });
  const { members = {} } = (await server.rooms.describe('hall')) ?? {};
  expect(record?.affiliations.map((each) => each.jid)).toEqual(Object.keys(members));
});
