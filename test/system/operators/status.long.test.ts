/** `waystate status`, `waystate account` and the health port, with one process and from either node of a cluster.
 *  @module */
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Accounts } from '../../../src/server/changes/accounts.ts';
import { accountsAt } from '../../../src/server/control/control.ts';
import { openHealth } from '../../../src/server/monitoring/health.ts';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { startServer } from '../../../src/server/start.ts';
import { showStatus } from '../../../src/cli/commands/status.ts';
import type { Status } from '../../../src/cluster/node/status.ts';
import { deriveCredentials } from '../../../src/runtime/sasl/credentials.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { writeRoom } from '../../../properties/random/world/contents.ts';
import { ownerOf } from '../../../src/stores/sqlite/owner.ts';
import { version } from '../../../src/support/version.ts';
import { ask, person } from '../../src/inspector/looking.ts';
import { binary, binaryFrom, line } from '../../src/runtime/listeners/proxy-headers.ts';
import { Peer } from '../../src/runtime/peer.ts';
import { KeptLog } from '../../src/runtime/running.ts';
import { configIn, juliet, nameAt, pair, patience, romeo, type Seat } from './pair.ts';

const get = ({ addresses }: Pick<RunningServer, 'addresses'>, path: string, method = 'GET'): Promise<string> =>
  ask(`http://${addresses.health}`, { path, method }).then(({ status, text }) => `${status} ${text.trim()}`);
const statusAt = async ({ config }: Seat): Promise<Status> =>
  JSON.parse((await showStatus(config, true)).output ?? '') as Status;
const through = ({ config }: Seat): Accounts => accountsAt(ownerOf(config.data)?.control ?? '');
const bare = (name: string): BareJid => `${name}@localhost` as BareJid;
const credentials = await deriveCredentials('another');

test('one process has a status, health and metrics', async () => {
  const config = configIn();
  expect(await showStatus(config, false)).toEqual({
    exitCode: 1,
    complaint: expect.stringMatching(/^No server .* Use --data/),
  });
  const server = await startServer(config, { log: new KeptLog() });
  onTestFinished(() => server.stop());
  await person(server, juliet, 'balcony');
  expect(await showStatus(config, false)).toEqual({
    exitCode: 0,
    output: expect.stringMatching(/^localhost is served: one process, 1 session\./),
  });
  expect([
    await get(server, '/health'),
    await get(server, '/ready?probe'),
    await get(server, '/'),
    await get(server, '/ready', 'POST'),
  ]).toEqual([
    '200 alive',
    '200 serving',
    '404 This port has /health, /ready and /metrics.',
    '405 This port is read-only.',
  ]);
  expect(await get(server, '/metrics')).toContain('\nwaystate_logins_total{outcome="succeeded"} 1\n');
  const taken = configIn({ health: { port: Number(server.addresses.health?.split(':')[1]) } });
  await expect(startServer(taken, { log: new KeptLog() })).rejects.toThrow(
    'is in use by another program. Check the keys health.host and health.port.',
  );
});

test('the status names a limit that is reached', async () => {
  const config = configIn({ limits: { maxConnections: 1 } });
  const server = await startServer(config, { log: new KeptLog() });
  onTestFinished(() => server.stop());
  expect((await showStatus(config, false)).output).not.toContain('The limit');
  await person(server, juliet, 'balcony');
  expect((await showStatus(config, false)).output).toContain('limits.maxConnections is reached, with 1 of 1');
});

test('each node names all nodes and shards, and counts a session at its home', async () => {
  const { east, west } = await pair();
  await person(east.server, romeo, 'orchard');
  for (const seat of [east, west]) {
    expect(await statusAt(seat)).toMatchObject({
      problems: [],
      silent: [],
      nodes: [
        { name: 'east', release: version, state: 'serving', connections: 1, sessions: 0 },
        { name: 'west', connections: 0, sessions: 1 },
      ],
      shards: [
        { shard: 0, node: 'east', state: 'serving', epoch: 7, sessions: 0 },
        { shard: 1, node: 'west', sessions: 1 },
      ],
    });
    const lines = (await get(seat.server, '/metrics')).split('\n');
    expect(lines).toEqual(
      expect.arrayContaining([
        'waystate_logins_total{node="east",outcome="succeeded"} 1',
        'waystate_resources{node="west"} 1',
        'waystate_shard_epoch{node="west",shard="1"} 7',
      ]),
    );
    expect(new Set(lines).size).toBe(lines.length);
    expect(lines.join()).not.toContain(romeo);
  }
  expect(await showStatus(west.config, false)).toEqual({
    exitCode: 0,
    output: expect.stringMatching(/^1 +serving +west +7 +1 /m),
  });
});

test('a node that does not answer is named, with its shard and what waits for it', { timeout: 60_000 }, async () => {
  const { east } = await pair();
  const client = await person(east.server, juliet, 'balcony');
  await new Promise<void>((resolve) => {
    east.cluster.send = (_, frame) => void (frame.includes('"errand"') && resolve());
    client.send(`<message to='${bare(romeo)}' type='chat'><body>Romeo?</body></message>`);
  });
  const [outcome, metrics] = await Promise.all([showStatus(east.config, false), get(east.server, '/metrics')]);
  expect(outcome).toEqual({
    exitCode: 1,
    complaint: 'Node west does not answer. Shard 1 is not served.',
    output: expect.stringMatching(/\d frames?\nwest +no answer.*\n1 +unserved[ -]+\d errand/s),
  });
  expect(metrics.split('\n')).toEqual(
    expect.arrayContaining(['waystate_node_up{node="west"} 0', 'waystate_shard_served{shard="1"} 0']),
  );
  expect(await get(east.server, '/ready')).toBe('200 serving');
});

test('a node without a lease, or one that stops, is alive and not ready', async () => {
  const { east, west } = await pair();
  east.cluster.hasLease = () => false;
  expect([await get(east.server, '/health'), await get(east.server, '/ready')]).toEqual([
    '200 alive',
    '503 without lease',
  ]);
  east.member.depose();
  expect(await showStatus(east.config, true)).toMatchObject({
    exitCode: 1,
    complaint: expect.stringContaining('no lease'),
  });
  const heard: string[] = [];
  west.cluster.leave = async () => void heard.push(await get(west.server, '/health'), await get(west.server, '/ready'));
  await west.server.stop();
  expect(heard).toEqual(['200 alive', '503 stopping']);
});

test('a server that starts is not ready', async () => {
  const health = await openHealth('127.0.0.1', 0, { state: () => 'starting', metrics: async () => [] });
  onTestFinished(() => health.close());
  expect(await get({ addresses: { health: health.address } }, '/ready')).toBe('503 starting');
});

test.each([
  ['a trusted proxy with or without a PROXY header', '127.0.0.1', '200'],
  ['another peer only without a PROXY header', '192.0.2.9', '400'],
])('the health port answers %s', async (_, proxy, status) => {
  const config = configIn({
    insecurePlain: false,
    proxyProtocol: { trustedProxies: [proxy] },
    limits: { tlsHandshakeTimeoutMs: 600_000 },
  });
  const server = await startServer(config, { log: new KeptLog() });
  onTestFinished(() => server.stop());
  const dial = () => new Peer(connect(Number(server.addresses.health?.split(':')[1]), '127.0.0.1'));
  const unfinished = dial().send('PRO');
  for (const header of [line('192.0.2.1'), binary(0x20, 0), binaryFrom([192, 0, 2, 1])]) {
    const peer = dial().send(Buffer.concat([header, Buffer.from('GET /ready HTTP/1.0\r\n\r\n')]));
    await peer.ended;
    expect(peer.heard).toContain(`HTTP/1.1 ${status} `);
  }
  expect([await get(server, '/ready'), await get(server, '/ready', 'POST')]).toEqual([
    '200 serving',
    '405 This port is read-only.',
  ]);
  await Promise.all([server.stop(), unfinished.ended]);
});

test('a worker that is not attended opens nothing for operators, and is counted', async () => {
  const { east, west } = await pair({}, false);
  expect([
    west.server.addresses.health,
    west.server.inspector,
    (await showStatus(west.config, false)).exitCode,
  ]).toEqual([undefined, undefined, 1]);
  expect(await get(east.server, '/metrics')).toContain('waystate_streams{node="west"} 0');
});

test('a new account, a new password and a removal reach the homes of other nodes', async () => {
  const { east, west } = await pair({ groups: { All: ['@all'] } });
  const [nurse, tybalt] = [nameAt(0, 'nurse'), nameAt(1, 'tybalt')];
  const [lover, cousin] = [await person(west.server, romeo, 'orchard'), await person(west.server, tybalt, 'street')];
  await lover.send("<iq type='get' id='r'><query xmlns='jabber:iq:roster'/></iq>").hears('id="r"');
  expect(await through(east).add(bare(nurse), credentials)).toBe(true);
  await lover.hears(bare(nurse));
  expect(await through(east).remove(bare(nurse))).toBe(true);
  await lover.hears('subscription="remove"');
  expect(await through(east).remove(bare(tybalt))).toBe(true);
  await cousin.hears('</stream:stream>');
  expect(await through(east).remove(bare(tybalt))).toBe(false);
  expect(await through(east).changePassword(bare(romeo), credentials, true)).toBe(true);
  await lover.hears('<reset');
});

test('the status shows a removal, whose caller is answered although its home has been replaced', async () => {
  const store = memoryStore();
  const [reached, late] = [Promise.withResolvers<void>(), Promise.withResolvers<boolean>()];
  let isStuck = true;
  const perform: typeof store.perform = (request) =>
    isStuck && request.op === 'account.remove' ? (reached.resolve(), late.promise as never) : store.perform(request);
  const { east, west } = await pair({}, true, { perform });
  await through(east).add(bare(romeo), credentials);
  for (let n = 0; n < 120; n += 1) await store.perform(writeRoom(`r${n}@rooms.localhost`, bare(juliet), [bare(romeo)]));
  const removal = through(east).remove(bare(romeo));
  await reached.promise;
  expect((await showStatus(east.config, false)).output).toMatch(/ROOMS DONE\nromeo\d@localhost +\S+ +deleting +120/);
  isStuck = false;
  west.member.take(1, 8);
  late.resolve(false);
  expect(await removal).toBe(true);
  expect(await statusAt(east)).not.toHaveProperty('removals');
});

test('where an account has no home, the account commands say so instead of waiting', async () => {
  const { east, west } = await pair();
  await through(east).add(bare(romeo), credentials);
  await west.member.close(1);
  await expect(through(east).remove(bare(romeo))).rejects.toThrow(
    `Nothing was removed: shard 1, which has ${bare(romeo)}, is not served.`,
  );
  await expect(through(east).changePassword(bare(romeo), credentials, true)).rejects.toThrow(
    'The password is changed, but open sessions may go on',
  );
  east.member.take(1, 8);
  await expect
    .poll(async () => (await statusAt(west)).shards[1], patience)
    .toMatchObject({ node: 'east', state: 'serving', epoch: 8, errands: 0 });
});

test('a cluster does not record', () => {
  expect(() => configIn({ workers: 2, record: { directory: 'traces' } })).toThrow(
    'needs one process, and contradicts workers. Keep one of them.',
  );
});
