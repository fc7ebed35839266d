/** Subscriptions that a backend makes: with workers that are killed, with nodes on PostgreSQL, and in a backup.
 *  @module */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { publishedMessageIn } from '../../../properties/random/world/copies.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { performAt } from '../../../src/server/control/control.ts';
import { ownerOf } from '../../../src/stores/sqlite/owner.ts';
import { main } from '../../src/cli/server-process.ts';
import { eventually, secret, withNodes } from '../../src/cluster/network/suite.ts';
import { nameAt, Served, until } from '../../src/cluster/workers/serving.ts';
import { subscribe, subscriptions } from '../../src/core/modules/rooms/venue.ts';
import { drain, temporaryFolder } from '../../src/embedded/embedded.ts';
import type { Connection } from '../../support/world/connection.ts';
import { codeBlocks } from '../docs/pages.ts';
import { say, withBackend } from './backend.ts';

const members = [nameAt(0, 'buyer'), nameAt(1, 'seller')];
const order = { id: 'order', members: ['juliet', 'romeo'], subscribe: true };

/** The texts of the events up to a stanza with some text. */
const eventsUntil = async (client: Connection, last: string) =>
  (await until(client, last)).flatMap((stanza) => publishedMessageIn(stanza)?.getChildText('body') ?? []);

async function roomsOf(client: Connection) {
  client.send(subscriptions('rooms.localhost'));
  const list = (await until(client, '<subscriptions')).at(-1)?.getChild('subscriptions');
  return list?.getChildren('subscription').map(({ attrs }) => attrs);
}

test('members are subscribed only on request, under pseudonyms, and an erasure reaches their events', async () => {
  const { server, online, send, call } = await withBackend();
  const { conversations } = server.admin;
  const { room } = await conversations.create({ ...order, subscribe: false });
  const juliet = await online('juliet');
  expect(await roomsOf(juliet)).toEqual([]);
  await conversations.create(order);
  expect((await roomsOf(juliet))?.[0]?.nick).toMatch(/^user-\w{8}$/);
  await conversations.create({ ...order, subscribe: false, nicks: { juliet: 'Buyer' } });
  expect(await roomsOf(juliet)).toEqual([{ jid: room, nick: 'Buyer' }]);
  const { archiveId } = await send({ from: 'juliet', to: room, body: 'secret' });
  await call('messages.erase', { from: 'juliet', to: room, id: archiveId });
  await say(juliet, room, '<body>last</body>');
  expect(await eventsUntil(await online('romeo'), 'last')).toEqual(['last']);
});

test("the guide's app lists her rooms, and reads from their archives what her desk has received", async () => {
  const guide = codeBlocks.filter(({ page, language }) => page === 'docs/guides/backend.md' && language === 'xml');
  const [list = '', query = ''] = guide.map(({ code }) => code);
  const { server, online, send, connect } = await withBackend();
  const { room } = await server.admin.conversations.create(order);
  const desk = await online('juliet');
  const { archiveId = '' } = await send({ from: 'romeo', to: room, body: 'known' });
  await send({ from: 'romeo', to: room, body: 'missed' });
  expect(await eventsUntil(desk, 'missed')).toEqual(['known', 'missed']);
  const app = await connect();
  await app.logIn('juliet', 'secret', 'app');
  app.send(list);
  const rooms = (await until(app, '<subscriptions')).at(-1)?.getChild('subscriptions')?.getChildren('subscription');
  expect(rooms?.map(({ attrs }) => attrs.jid)).toEqual([room]);
  async function textsOf(request: string) {
    app.send(request.replace('ROOM', room));
    return String(await until(app, 'complete="true"')).match(/(?<=<body>)\w+/g);
  }
  expect(await textsOf(query.replace('LAST', archiveId))).toEqual(['missed']);
  expect(await textsOf(query.replace('<after>LAST</after>', '<before/>'))).toEqual(['known', 'missed']);
});

test('a new account inherits neither the subscription nor the occupant id of its name in a large room', async () => {
  const { server, online, send } = await withBackend({ memory: false, data: temporaryFolder() });
  const { room } = await server.admin.conversations.create(order);
  for (let number = 0; number < 40; number += 1)
    await server.admin.rooms.setMember({ room, account: `user${number}@example.test`, affiliation: 'outcast' });
  async function occupantIds(client: Connection): Promise<Set<string>> {
    await send({ from: 'juliet', to: room, body: 'posted' });
    return new Set((await say(client, room, '<body>said</body>')).match(/<occupant-id [^>]*>/g));
  }
  const before = await occupantIds(await online('juliet'));
  await server.accounts.remove('juliet');
  const successor = await online('juliet');
  expect(await roomsOf(successor)).toEqual([]);
  await server.admin.conversations.create(order);
  const after = await occupantIds(successor);
  expect([before.size, after.size, new Set([...before, ...after]).size]).toEqual([1, 1, 2]);
});

test('a backup has the subscriptions of members and of others, and their waiting events', async () => {
  const [data, copy, restored] = ['data', 'copy', 'restored'].map((name) => join(temporaryFolder(), name)) as [
    string,
    string,
    string,
  ];
  const first = await withBackend({ memory: false, data });
  const { room } = await first.server.admin.conversations.create(order);
  const hall = 'hall@rooms.localhost';
  await first.server.admin.rooms.create({ room: hall, membersOnly: false });
  const shop = await first.online('shop');
  shop.send(subscribe('Shop', '', ['messages'], hall));
  await until(shop, '<subscribe');
  await first.send({ from: 'juliet', to: room, body: 'before' });
  await first.server.stop();
  await promisify(execFile)(process.execPath, [main, 'store', 'backup', copy, '--data', data]);
  await promisify(execFile)(process.execPath, [main, 'store', 'restore', copy, '--data', restored]);
  const second = await withBackend({ memory: false, data: restored }, 'second');
  await second.send({ from: 'juliet', to: room, body: 'after' });
  expect(await eventsUntil(await second.online('romeo'), 'after')).toEqual(['before', 'after']);
  expect(await roomsOf(await second.online('shop'))).toEqual([{ jid: hall, nick: 'Shop' }]);
});

test('subscribers get their unacknowledged events after both workers are killed', async () => {
  const served = new Served({ data: 'data' });
  onTestFinished(() => served.remove());
  await served.register(...members);
  const perform = (name: string, input: object) =>
    performAt(ownerOf(join(served.folder, 'data'))?.control ?? '', name, input);
  const { room } = (await perform('conversations.create', { ...order, members })) as { room: string };
  const post = (body: string) => perform('messages.send', { from: members[0], to: room, body });
  async function logIn(name: string): Promise<Connection> {
    const client = await served.connect();
    await client.logIn(name, 'secret');
    client.send(`<enable xmlns="${NS.streamManagement}" resume="true"/>`);
    return client;
  }
  const clients = await Promise.all(members.map(logIn));
  for (const client of clients) await drain(client);
  for (const body of ['first', 'second']) await post(body);
  for (const client of clients) expect(await eventsUntil(client, 'second')).toEqual(['first', 'second']);
  for (const client of clients) client.drop();
  for (const shard of [0, 1]) await served.replace(shard, 'SIGKILL');
  await post('third');
  for (const client of await Promise.all(members.map(logIn)))
    expect([...new Set(await eventsUntil(client, 'third'))]).toEqual(['first', 'second', 'third']);
});

withNodes('subscriptions', ({ database, nats }) => {
  test('move with their room, and their events leave the limit to direct messages', async () => {
    const node = (name: string) => {
      const nodes = { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 };
      const settings = { store: database.url(), nodes, metrics: true, offline: { limit: 4 } };
      return withBackend({ data: join(database.directory, name), ...settings }, name);
    };
    const a = await node('a');
    const clients = await Promise.all(members.map((name) => a.online(name)));
    const { room } = await a.server.admin.conversations.create({ ...order, members: [...members, 'juliet'] });
    await a.send({ from: members[0], to: room, body: 'first' });
    for (const client of clients) expect(await eventsUntil(client, 'first')).toEqual(['first']);
    const b = await node('b');
    await eventually(async () => (await b.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    for (const body of ['second', 'third']) await b.send({ from: members[0], to: room, body });
    await eventually(() => database.sql("SELECT FROM offline WHERE xml LIKE '%juliet%<overflow%'")).toHaveLength(1);
    for (const body of ['a', 'b', 'c', 'last']) await b.send({ from: 'shop', to: 'juliet', body });
    const juliet = await b.online('juliet');
    expect(await eventsUntil(juliet, '>last<')).toEqual(['first', 'second']);
    expect(await roomsOf(juliet)).toMatchObject([{ jid: room }]);
  });
});
