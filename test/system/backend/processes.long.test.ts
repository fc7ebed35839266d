/** A backend's messages with a store that fails, with workers that are killed, and with nodes. @module */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import type { EmbeddedServerOptions } from '../../../src/index.ts';
import { conversationName } from '../../../src/core/modules/rooms/creation.ts';
import { performAt } from '../../../src/server/control/control.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { ownerOf } from '../../../src/stores/sqlite/owner.ts';
import { eventually, secret, withNodes } from '../../src/cluster/network/suite.ts';
import { Served } from '../../src/cluster/workers/serving.ts';
import { Client } from '../../src/console/client.ts';
import { chat, drain, until } from '../../src/embedded/embedded.ts';
import { freePorts } from '../../support/free-port.ts';
import { Receiver } from '../../src/server/webhooks/receiver.ts';
import { backendOf, scopes, withBackend } from './backend.ts';
import { createAndMark, eraseEverywhere, juliet, room, sendAndRead, shop, team } from './scenarios.ts';

const writes = ['idempotency.claim', 'archive.append', 'idempotency.complete'];

test.each(writes)('the next server sends nothing twice, if the last write of one was %s', async (lastWrite) => {
  for (const to of ['juliet', room]) {
    const inner = memoryStore();
    let isCutOff = false;
    const perform: typeof inner.perform = async (request) => {
      const reply = isCutOff ? undefined : inner.perform(request);
      isCutOff ||= request.op === lastWrite;
      if (reply === undefined || isCutOff) throw new Error('the store is cut off');
      return reply;
    };
    const first = await withBackend({ store: wrapStore(inner, (request) => perform(request)) });
    await first.server.rooms.create(team);
    const order = { from: 'shop', to, body: 'shipped', idempotencyKey: 'k' };
    await expect(first.send(order)).rejects.toThrow(/^500/);
    await first.server.stop();

    const { send, bodies, online } = await withBackend({ store: inner }, 'second');
    await send({ from: 'shop', to, body: 'later' });
    const { id, isDuplicate } = await send(order);
    expect(isDuplicate).toBe(lastWrite !== 'idempotency.claim');
    expect((await bodies({ account: 'shop', with: to })).sort()).toEqual(['later', 'shipped']);
    if (to !== room) expect((await until(await online('juliet'), 'shipped')).attrs.id).toBe(id);
  }
});

test('with workers each key has one message, also when a worker is killed among the requests', async () => {
  const [port] = await freePorts(1);
  const receiver = await Receiver.open();
  const served = new Served({ data: 'data', console: { port }, webhooks: { ...receiver.settings, text: true } });
  onTestFinished(() => served.remove());
  await served.register(shop, juliet);
  const control = ownerOf(join(served.folder, 'data'))?.control ?? '';
  const { token } = (await performAt(control, 'tokens.create', { name: 'shop', scopes })) as { token: string };
  await performAt(control, 'rooms.create', { room });
  const backend = backendOf(new Client(`http://127.0.0.1:${port}`, { authorization: `Bearer ${token}` }));
  const client = await served.online(juliet);
  await sendAndRead([backend, backend], client);
  await createAndMark([backend, backend]);
  await eraseEverywhere([backend], client, receiver);
  client.drop();

  for (const shard of [1, 0]) {
    const texts = Array.from({ length: 30 }, (_, n) => `${shard}.${n}`);
    const orders = texts.flatMap((body) =>
      [juliet, room].map((to) => ({ from: shop, to, body, idempotencyKey: body })),
    );
    const attempts = orders.map((order) => backend.send(order).catch(() => undefined));
    const create = (id: string) => backend.call('conversations.create', { id, members: [shop, juliet] });
    const creations = texts.slice(0, 8).map((id) => create(id).catch(() => undefined));
    await Promise.race(attempts);
    await served.replace(shard, 'SIGKILL');
    await Promise.all(orders.map((order) => eventually(() => backend.send(order)).toHaveProperty('archiveId')));
    await Promise.all([...attempts, ...creations]);
    for (const id of texts.slice(0, 8)) {
      const created = `${conversationName(id)}@rooms.localhost`;
      await eventually(() => create(id)).toMatchObject({ room: created });
      expect(await performAt(control, 'rooms.members', { room: created })).toMatchObject({ total: 2 });
    }
    for (const archive of [{ account: shop }, { account: juliet }, { with: room }]) {
      const bodies = await backend.bodies({ ...archive, limit: 1_000 });
      expect(bodies.filter((body) => body?.startsWith(`${shard}.`)).sort()).toEqual(texts.toSorted());
    }
  }
}, 180_000);

withNodes('a backend', ({ database, nats }) => {
  async function startNodes(options: EmbeddedServerOptions = {}) {
    const node = (name: string) => {
      const nodes = { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 };
      const data = join(database.directory, name);
      return withBackend({ data, store: database.url(), nodes, metrics: true, ...options }, name);
    };
    const [a, b] = [await node('a'), await node('b')];
    await eventually(async () => (await a.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    await Promise.all([a.server.accounts.create(shop, 'secret'), a.server.rooms.create(team)]);
    return [a, b] as const;
  }

  test('finds replies beyond offline.limit in the archive of an account under archiveOnly', async () => {
    const [a, b] = await startNodes({ archiveOnly: [`${shop}@localhost`], offline: { limit: 1 } });
    const client = await a.online(juliet);
    for (const body of ['a', 'b', 'c']) client.send(chat(shop, body));
    await eventually(() => b.bodies({ account: shop })).toEqual(['c', 'b', 'a']);
    expect(await drain(client)).not.toContain('<error');
    const clerk = await b.online(shop);
    client.send(chat(shop, 'live'));
    expect((await until(clerk, '<body')).getChildText('body')).toBe('live');
  });

  test('leaves neither a membership nor a message to a name that another node frees', async () => {
    const [a, b] = await startNodes();
    const create = (id: string) => b.server.admin.conversations.create({ id, members: ['romeo', shop] });
    const ids = ['a', 'b', 'c', 'd'];
    const rooms = await Promise.all(ids.map(create));
    const { id } = await b.send({ from: shop, to: room, body: 'former' });
    let isRemoving = true;
    const repeating = ids.map(async (each) => {
      while (isRemoving) await create(each).catch(() => {});
    });
    await a.server.accounts.remove(shop).finally(() => (isRemoving = false));
    await Promise.all(repeating);
    await a.server.accounts.create(shop, 'secret');
    for (const each of rooms)
      expect((await a.server.rooms.describe(each.room))?.members).toEqual({ 'romeo@localhost': 'member' });
    await expect(b.call('messages.retract', { from: shop, to: room, id })).rejects.toThrow('removed account');
  });

  test('finds each message in the next list, while both nodes write and list for one account', async () => {
    const [a, b] = await startNodes();
    async function converse(id: string): Promise<void> {
      const { room: to } = await a.server.admin.conversations.create({ id, members: ['romeo', shop] });
      for (let unread = 1; unread <= 10; unread += 1) {
        const [writer, reader] = unread % 2 === 0 ? [a, b] : [b, a];
        await writer.send({ from: 'romeo', to, body: id });
        const { items, total } = await reader.list({ account: shop });
        expect([items.find((each) => each.with === to)?.unread, total]).toEqual([unread, items.length]);
      }
    }
    await Promise.all(['a', 'b', 'c', 'd', 'e', 'f'].map(converse));
  });

  test('sends once, whichever node it asks, and also after one has left', async () => {
    const receiver = await Receiver.open();
    const ports = { c2s: 0, c2sTls: false, http: 0, https: false } as const;
    const [a, b] = await startNodes({ ports, webhooks: { ...receiver.settings, text: true } });
    const client = await a.online(juliet);
    await sendAndRead([a, b], client);
    await createAndMark([a, b]);
    await eraseEverywhere([a, b], client, receiver);
    await a.server.stop();
    for (const to of [juliet, room])
      expect(await b.send({ from: shop, to, body: 'paid', idempotencyKey: 'paid' })).toMatchObject({
        isDuplicate: true,
      });
  });
});
