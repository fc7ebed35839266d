/** Two programs as the nodes of one cluster: each call works at either, wherever its account or room is. @module */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { StanzaError, type Message } from '../../../src/index.ts';
import { eventually, secret, withNodes } from '../cluster/network/suite.ts';
import { nameAt } from '../cluster/workers/serving.ts';
import { command } from '../server/operations/administered.ts';
import { causeEvents, pluginFile, reporter } from '../server/plugins/reporter.ts';
import { KeptLog } from '../runtime/running.ts';
import { chat, drain, embedded, joining, until } from './embedded.ts';

withNodes('createServer', ({ database, nats }) => {
  const filter = async ({ body }: Message) => (body === 'spam' ? new StanzaError('policy-violation') : undefined);
  const node = (name: string, more = {}) =>
    embedded({
      data: join(database.directory, name),
      store: database.url(),
      nodes: { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 },
      metrics: true,
      admins: [`${nameAt(0, 'juliet')}@localhost`],
      filter,
      ...more,
    });

  test("each event comes to one node's plugin", { timeout: 120_000 }, async () => {
    const more = { plugins: [pluginFile(reporter)], log: new KeptLog(), registration: true };
    const [a, b] = [await node('a', more), await node('b', more)];
    await eventually(async () => (await a.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    const names = [nameAt(0, 'a'), nameAt(1, 'b')] as const;
    const expected = await causeEvents(names, [await a.online(names[0]), await b.online(names[1])]);
    await Promise.all([a.server.stop(), b.server.stop()]);
    const reported = more.log.lines
      .filter(({ facts }) => facts['plugin'] === 'own.mjs')
      .map(({ sentence }) => sentence);
    expect(reported.sort()).toEqual([...expected, 'stopped, leader: true', 'stopped, leader: false'].sort());
  });

  test('messages, contacts, rooms and the filter work across nodes', { timeout: 120_000 }, async () => {
    const [a, b] = [await node('a'), await node('b')];
    await eventually(async () => (await a.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    const names = [nameAt(0, 'juliet'), nameAt(1, 'romeo')] as const;
    const [juliet, romeo] = [await a.online(names[0]), await b.online(names[1])];
    const heard: unknown[] = [];
    for (const [index, { server }] of [a, b].entries()) {
      server.on('message', ({ body }) => heard.push(body));
      expect(await server.accounts.online()).toEqual(names.map((name) => `${name}@localhost`));
      const sent = [
        await server.sendMessage({ from: names[1], to: names[0], body: 'Lady!' }),
        await server.sendMessage({ to: names[1], body: 'Sir!' }),
        await server.sendMessage({ to: 'nobody', body: 'Anybody?' }),
        await server.sendMessage({ from: names[1], to: 'paris@verona.test', body: 'Away!' }),
      ];
      expect(sent.map(({ fate }) => fate)).toEqual(['delivered', 'delivered', 'bounced', 'bounced']);
      for (const room of [0, 1].map((shard) => nameAt(shard, `room${index}`, 'rooms.localhost'))) {
        await server.rooms.create(room, { membersOnly: true });
        await server.rooms.setMembers(room, { [names[0]]: 'member' });
        await server.rooms.post(room, { body: `in ${room}` });
        juliet.send(joining(room, 'j'));
        await until(juliet, `in ${room}`);
        expect(await server.rooms.list()).toMatchObject([{ jid: `${room}@rooms.localhost` }]);
        expect((await server.archive.ofRoom(room)).messages).toMatchObject([{ body: `in ${room}` }]);
        expect(await server.rooms.destroy(room)).toBe(true);
      }
    }
    for (const name of names) expect((await a.server.archive.ofAccount(name)).messages[0]?.body).toBe('Lady!');
    await a.server.contacts.add(...names);
    await until(romeo, `from="${names[0]}@localhost/here"`);
    await eventually(() => b.server.contacts.list(names[0])).toMatchObject([{ subscription: 'both' }]);
    romeo.send(chat(names[0], 'spam') + chat(names[0], 'ham'));
    await until(juliet, 'ham');
    expect(await drain(romeo)).toContain('policy-violation');
    for (const { server } of [a, b]) {
      await eventually(async () => (await server.admin.accounts.list()).items).toMatchObject(
        names.map((name) => ({ account: `${name}@localhost`, lastLogin: expect.any(String) })),
      );
      await server.admin.server.announce({ text: 'Peace' });
      for (const client of [juliet, romeo]) await until(client, 'Peace');
    }
    const room = nameAt(1, 'hall', 'rooms.localhost');
    expect((await command(juliet, 'rooms.create', { room })).status).toBe('completed');
    await a.server.admin.accounts.disable({ account: names[1] });
    await until(romeo, 'disabled');
    expect([heard, a.logged('error'), b.logged('error')]).toEqual([['ham'], [], []]);
  });
});
