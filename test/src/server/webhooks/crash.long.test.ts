/** Webhooks across SIGKILL: of one process, of a worker, and of a node that never returns. @module */
import { expect, onTestFinished, test } from 'vitest';
import { statusAt } from '../../../../src/server/control/control.ts';
import { ownerOf } from '../../../../src/stores/sqlite/owner.ts';
import { waystate } from '../../cli/command-line.ts';
import { serve, site } from '../../cli/site.ts';
import { secret, withNodes } from '../../cluster/network/suite.ts';
import { nameAt, Served, until } from '../../cluster/workers/serving.ts';
import { chat, joining } from '../../embedded/embedded.ts';
import { Connection } from '../../../support/world/connection.ts';
import { eventually, Receiver } from './receiver.ts';

const patience = { timeout: 180_000 };
const limits = { stanzasPerSecond: 10_000 };
const [romeo, juliet, nurse] = [nameAt(0, 'romeo'), nameAt(0, 'juliet'), nameAt(1, 'nurse')];

type Server = Pick<Served, 'addresses'>;

async function connect({ addresses }: Server): Promise<Connection> {
  const client = await Connection.open((await addresses)['c2s'], 'plain');
  onTestFinished(() => client.drop());
  return client;
}

async function archiveIdsOf(server: Server, name: string): Promise<string[]> {
  const client = await connect(server);
  await client.logIn(name, 'secret');
  const page = '<set xmlns="http://jabber.org/protocol/rsm"><max>50</max></set>';
  client.send(`<iq id="q" type="set"><query xmlns="urn:xmpp:mam:2">${page}</query></iq>`);
  return (await until(client, '<fin')).flatMap((element) => element.getChild('result')?.attrs['id'] ?? []);
}

/** Romeo writes to two absent users while a request is unanswered, and his home is killed amid his messages.
 *  @param crash kills the process that has shard 0, and gives the server that goes on */
async function survives(receiver: Receiver, server: Server, crash: () => Promise<Server>): Promise<void> {
  for (const name of [romeo, juliet, nurse]) await (await connect(server)).register(name, 'secret');
  receiver.misbehave = () => {};
  const client = await connect(server);
  await client.logIn(romeo, 'secret', 'here');
  client.send(joining(nameAt(0, 'garden', 'rooms.localhost'), 'R'));
  await until(client, '<subject');
  await eventually(() => receiver.requests.length).toBeGreaterThan(0);
  const burst = (word: string) => Array.from({ length: 40 }, (_, n) => chat(n % 2 ? juliet : nurse, word + n)).join('');
  client.send(`${burst('sure')}<iq id="handled" type="get"><ping xmlns="urn:xmpp:ping"/></iq>${burst('maybe')}`);
  await until(client, 'handled');
  receiver.misbehave = undefined;
  const next = await crash();

  for (const type of ['session.ended', 'room.left'] as const)
    await eventually(() => receiver.dataOf(type)).toMatchObject([{ user: `${romeo}@localhost`, recovered: true }]);
  for (const name of [juliet, nurse]) {
    const archived = await archiveIdsOf(next, name);
    expect(archived.length).toBeGreaterThanOrEqual(20);
    const reported = () => receiver.dataOf('message.sent').filter(({ absent }) => absent[0] === `${name}@localhost`);
    await eventually(() =>
      reported()
        .map(({ archiveId }) => archiveId)
        .sort(),
    ).toEqual(archived.sort());
  }
  await eventually(() => receiver.requests.slice(1)).toContainEqual(receiver.requests[0]);
}

async function survivesAlone(settings: object): Promise<void> {
  const receiver = await Receiver.open();
  const { config } = site({ webhooks: receiver.settings, limits, ...settings });
  const server = serve(config);
  await survives(receiver, server, () => server.stop('SIGKILL').then(() => serve(config)));
  expect(server.logged()).not.toMatch(/whsec|hidden/);
}

test('SQLite: the archived messages, and only they, have events after a kill', patience, () => survivesAlone({}));

test('workers: the replacement of the sender goes on', patience, async () => {
  const receiver = await Receiver.open();
  const server = new Served({ webhooks: receiver.settings });
  onTestFinished(() => server.remove());
  await survives(receiver, server, () => server.replace(0, 'SIGKILL').then(() => server));
});

test('workers: 410 outlasts a kill, shows in the status, and one command sends what has waited', patience, async () => {
  const receiver = await Receiver.open();
  receiver.misbehave = (response) => response.writeHead(410).end();
  const { config, data } = site({ webhooks: receiver.settings, workers: 2, health: { port: 0 } });
  const logIn = async (server: Server, name: string) => {
    await (await connect(server)).register(name, 'secret');
    await (await connect(server)).logIn(name, 'secret');
  };
  const problems = async () => (await statusAt(ownerOf(data)!.control!)).problems.join();
  const first = serve(config);
  await logIn(first, romeo);
  await eventually(problems).toContain('Webhooks are disabled');
  await first.stop('SIGKILL');
  receiver.misbehave = undefined;

  const second = serve(config);
  await logIn(second, nurse);
  await eventually(problems).toMatch(/disabled, with [2-9] events/);
  const metrics = await fetch(`http://${(await second.addresses)['health']}/metrics`);
  expect(await metrics.text()).toContain('waystate_webhook_endpoint_disabled 1');
  expect(receiver.requests).toHaveLength(1);
  const { stdout } = await waystate(['admin', 'server', 'enable-webhooks', '--config', config, '--json']);
  expect(JSON.parse(stdout)).toEqual({ wasDisabled: true });
  await eventually(() => receiver.dataOf('session.started')).toHaveLength(2);
  expect(await problems()).toBe('');
});

withNodes('webhooks', ({ database, nats }) => {
  test('PostgreSQL: one process is killed', patience, () => survivesAlone({ store: database.url() }));

  test('another node sends the events of one that never returns', patience, async () => {
    const receiver = await Receiver.open();
    const start = (name: string) => {
      const nodes = { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 };
      return serve(
        site({ webhooks: receiver.settings, limits, store: database.url(), nodes, health: { port: 0 } }).config,
      );
    };
    const metricsOf = async ({ addresses }: Server) =>
      (await fetch(`http://${(await addresses)['health']}/metrics`)).text();
    const [a, b] = [start('a'), start('b')];
    const balanced = /^waystate_(node_shards|shard_served).* 1$/gm;
    await Promise.all([a.addresses, b.addresses]);
    await eventually(async () => (await metricsOf(a)).match(balanced)).toHaveLength(4);
    const isA = (await metricsOf(a)).includes('node="a",shard="0"');
    const [sender, other] = isA ? [a, b] : [b, a];
    await eventually(() => metricsOf(other)).toContain('waystate_webhook_backlog_events 0');
    await survives(receiver, sender, async () => {
      await sender.stop('SIGKILL');
      // A lease that no loaded machine loses would take minutes to lapse.
      await database.sql(`UPDATE life SET lease = 0 WHERE node = '${isA ? 'a' : 'b'}'`);
      return other;
    });
  });
});
