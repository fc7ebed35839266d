/** Filters, moderators and the backend decide about subscribers: with workers that are killed, and with nodes on
 *  PostgreSQL. Not here: each rule (test/src/core/modules/rooms/subscriber-rights.test.ts). @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { performAt } from '../../../src/server/control/control.ts';
import { ownerOf } from '../../../src/stores/sqlite/owner.ts';
import { secret, withNodes } from '../../src/cluster/network/suite.ts';
import { nameAt, Served, until } from '../../src/cluster/workers/serving.ts';
import * as to from '../../src/core/modules/rooms/venue.ts';
import { temporaryFolder } from '../../src/embedded/embedded.ts';
import type { Connection } from '../../support/world/connection.ts';
import { backendOf, scopes, withBackend } from './backend.ts';

const members = [nameAt(0, 'buyer'), nameAt(1, 'seller')] as const;
const nodes = ['messages', 'subscribers', 'affiliations', 'config'] as const;

function plugins(): string[] {
  const path = join(temporaryFolder(), 'reserved.mjs');
  const stanza = "async (_, { to }) => (to?.resource === 'Support' ? null : undefined)";
  writeFileSync(path, `export const extensions = [{ name: 'reserved', stanza: ${stanza} }];`);
  return [path];
}

interface Site {
  perform(name: string, input: object): Promise<unknown>;
  online(name: string): Promise<Connection>;
  restart(): Promise<void>;
}

/** The members have different homes, so the room is at another home than one of them. */
async function moderate(site: Site): Promise<void> {
  const nicks = { [members[0]]: 'Buyer', [members[1]]: 'Seller' };
  const order = { id: 'order', members: [...members, 'juliet'], nicks, subscribe: true, nodes };
  const { room } = (await site.perform('conversations.create', order)) as { room: string };
  await site.perform('rooms.setMember', { room, account: 'juliet', affiliation: 'owner' });
  async function ask(client: Connection, xml: string): Promise<string> {
    client.send(xml.replace(to.room, room));
    return to.outcomeOf(await until(client, 'id="q"'));
  }
  const juliet = await site.online('juliet');
  for (const nick of Object.values(nicks))
    expect(await ask(juliet, to.admin('set', `nick="${nick}" role="visitor"`))).toBe('ok');
  // A message that is answered has gone to each home behind the notices.
  await site.perform('messages.send', { from: 'juliet', to: room, body: 'Silence' });
  await site.restart();
  expect(await site.perform('rooms.subscribers', { room, limit: 1 })).toMatchObject({
    items: [{ account: `${members[0]}@localhost`, nick: 'Buyer', role: 'visitor', nodes }],
    total: 3,
  });
  for (const [account, nick] of Object.entries(nicks)) {
    const client = await site.online(account);
    expect(to.noticesIn(await until(client, 'Silence'))).toEqual([
      `subscribers: subscribe ${nick}`,
      'affiliations: presence member visitor 110',
    ]);
    expect(await ask(client, to.groupchat('<body>Hello</body>', 'q'))).toBe('forbidden');
    expect(await ask(client, to.subscribe('Support'))).toBe('forbidden');
    expect(await ask(client, to.subscribe(nick, '', [...nodes]))).toBe('ok');
    expect(await site.perform('rooms.subscriptions', { account })).toEqual({ items: [{ room, nick, nodes }] });
    for (const wasSubscribed of [true, false])
      expect(await site.perform('rooms.unsubscribe', { room, account })).toMatchObject({ wasSubscribed });
    expect(to.noticesIn(await until(client, '<unsubscribe'))).toEqual([`subscribers: unsubscribe ${nick}`]);
    expect(await site.perform('rooms.subscriptions', { account })).toEqual({ items: [] });
  }
  await site.perform('rooms.destroy', { room, reason: 'Shipped' });
  expect(to.noticesIn(await until(await site.online('juliet'), 'Shipped')).at(-1)).toMatch(/^config: .* destroy$/);
}

test('decisions about subscribers outlast killed workers', async () => {
  const served = new Served({ data: 'data', plugins: plugins() });
  onTestFinished(() => served.remove());
  await served.register(...members, 'juliet');
  await moderate({
    perform: (name, input) => performAt(ownerOf(join(served.folder, 'data'))?.control ?? '', name, input),
    async online(name) {
      const client = await served.connect();
      await client.logIn(name, 'secret');
      client.send('<presence/>');
      return client;
    },
    async restart() {
      for (const shard of [0, 1]) await served.replace(shard, 'SIGKILL');
    },
  });
});

withNodes('decisions about subscribers', ({ database, nats }) => {
  test('hold on the next node', async () => {
    const start = (name: string) => {
      const cluster = { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 };
      return withBackend(
        { data: join(database.directory, name), store: database.url(), nodes: cluster, plugins: plugins() },
        name,
      );
    };
    let node = await start('a');
    const { token } = await node.server.admin.tokens.create({ name: 'all', scopes: ['admin', ...scopes] });
    for (const account of members) await node.server.admin.accounts.add({ account, password: 'secret' });
    await moderate({
      perform: (name, input) => backendOf(node.stranger.with({ authorization: `Bearer ${token}` })).call(name, input),
      online: (name) => node.online(name),
      async restart() {
        await node.server.stop();
        node = await start('b');
      },
    });
  });
});

test("a user's subscriptions come in pages, and wrong requests are refused", async () => {
  const { conversations, rooms } = (await withBackend()).server.admin;
  const create = (id: string, more: object) => conversations.create({ id, members: ['juliet'], ...more });
  const made = await Promise.all([...'abc'].map((id) => create(id, { subscribe: id !== 'b' })));
  const first = await rooms.subscriptions({ account: 'juliet', limit: 1 });
  const second = await rooms.subscriptions({ account: 'juliet', limit: 1, after: first.next! });
  expect([...first.items, ...second.items]).toMatchObject(
    [0, 2].map((index) => ({ room: made[index]!.room, nodes: ['messages', 'subject'] })),
  );
  expect(second.next).toBeUndefined();
  for (const wrong of [{ nodes }, { subscribe: true, nodes: ['presence'] }, { subscribe: true, nodes: [] }])
    await expect(create('d', wrong)).rejects.toMatchObject({ condition: 'bad-request' });
  await expect(rooms.unsubscribe({ room: 'none', account: 'juliet' })).rejects.toThrow('There is no room');
});
