/** The console of a server with several processes: two workers, and two nodes. @module */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { eventually, secret, withNodes } from '../cluster/network/suite.ts';
import { nameAt, patience, Served } from '../cluster/workers/serving.ts';
import { Client, withConsole } from './client.ts';

test('with workers, a change at any worker ends sessions, and tokens outlast a worker', async () => {
  const [juliet, nurse] = [nameAt(1, 'juliet'), nameAt(0, 'nurse')];
  const server = new Served({ admins: [`${juliet}@localhost`, `${nurse}@localhost`] });
  onTestFinished(() => server.remove());
  const links = () => server.output().match(/(?<=^ {2}Console {5})\S+(?=\n)/gm) ?? [];
  await expect.poll(links, patience).toHaveLength(1);
  const stranger = new Client(links()[0]);
  const operator = await stranger.openLink(links()[0]);
  for (const account of [juliet, nurse]) await operator.call('accounts.add', { account, password: 'secret' });
  const { headers } = await operator.createToken('billing');
  const [ofJuliet, ofNurse] = [await stranger.logIn(juliet), await stranger.logIn(nurse)];

  const query = `<query xmlns="jabber:iq:register"><username>${juliet}</username><password>new</password></query>`;
  await (await server.online(juliet)).ask(`<iq id="p" type="set">${query}</iq>`);
  expect([await ofJuliet.who(), await ofNurse.who()]).toEqual([401, `${nurse}@localhost`]);

  writeFileSync(server.config, JSON.stringify({ ...JSON.parse(readFileSync(server.config, 'utf8')), admins: [] }));
  process.kill(server.pid, 'SIGHUP');
  await expect.poll(() => ofNurse.who(), patience).toBe(401);

  await server.replace(0, 'SIGKILL');
  await expect.poll(links, patience).toHaveLength(2);
  const program = new Client(links()[1], headers);
  expect((await program.call('accounts.list')).json).toMatchObject({ total: 2 });
  expect((await program.send('GET', `/${new URL(links()[0]!).search}`)).status).toBe(401);
});

withNodes('the console', ({ database, nats }) => {
  const node = (name: string) => {
    const nodes = { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 };
    return withConsole({ data: join(database.directory, name), store: database.url(), nodes, metrics: true }, []);
  };

  test('a session belongs to one node, a token to all, and a change at another node ends both', async () => {
    const [a, b] = [await node('a'), await node('b')];
    await eventually(async () => (await a.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    await a.server.accounts.create('juliet', 'secret');
    const juliet = await a.stranger.logIn('juliet');
    const program = await juliet.createToken('billing');
    const atB = b.stranger.with(program.headers);
    expect([await b.stranger.with(juliet.headers).who(), await atB.who()]).toEqual([401, 'token billing']);
    expect((await atB.call('accounts.setPassword', { account: 'juliet', password: 'new' })).status).toBe(200);
    expect([await juliet.who(), await program.who(), await atB.who()]).toEqual([401, 401, 401]);
  });
});
