/** Sessions, devices, links and health of a server that is one process. @module */
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as listen, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { backUp } from '../../../../src/cli/commands/backup.ts';
import { parseConfig } from '../../../../src/config/config.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { createServer, type EmbeddedServer } from '../../../../src/index.ts';
import { drain, embedded, ports, temporaryFolder, until } from '../../embedded/embedded.ts';
import { connectWebSocket } from '../../../system/hostile/raw-client.ts';
import { freePort } from '../../../support/free-port.ts';
import { createAuthority } from '../../../system/peers/authority.ts';
import { RawClient as BoshClient } from '../../runtime/bosh/client.ts';
import { KeptLog } from '../../runtime/running.ts';
import {
  addAccount,
  connect,
  logInDevice,
  password,
  show,
  performOn,
  startOtherServer,
  type LiveServer,
} from './live-server.ts';
import { scenarios } from './live-suite.ts';

const data = mkdtempSync(join(tmpdir(), 'waystate-live-'));
const s2sPorts = { ...ports, s2s: 0, s2sTls: false } as const;
let own: EmbeddedServer;
let live: LiveServer;

beforeAll(async () => {
  const unknown = Object.assign(new Error('no such name'), { code: 'ENOTFOUND' });
  for (const query of ['resolveSrv', 'resolve4', 'resolve6'] as const)
    vi.spyOn(Resolver.prototype, query).mockRejectedValue(unknown);
  const { other, settings } = await startOtherServer();
  own = await createServer({ ...settings, data, log: new KeptLog() });
  const { c2s, c2sTls } = own.addresses;
  live = { c2s, c2sTls, perform: performOn(own), processes: 1, other };
});

afterAll(async () => {
  await Promise.all([own.stop(), live.other.stop()]);
  rmSync(data, { recursive: true });
  vi.restoreAllMocks();
});

test.each(scenarios)('%s', (_, scenario) => scenario(live));

test.each<[string, object, string]>([
  ['sessions.end', { session: 'juliet' }, 'bad-request'],
  ['sessions.end', { session: 'romeo@mantua.test/here' }, 'bad-request'],
  ['sessions.list', { account: 'romeo@mantua.test' }, 'bad-request'],
  ['devices.list', { account: 'nobody' }, 'item-not-found'],
  ['links.block', { domain: 'romeo@mantua.test' }, 'bad-request'],
  ['links.block', { domain: 'https://mantua.test' }, 'bad-request'],
  ['links.block', { domain: '*.mantua.test' }, 'bad-request'],
  ['links.block', { domain: 'rooms.localhost' }, 'bad-request'],
  ['links.test', { domain: 'localhost' }, 'bad-request'],
  ['links.unblock', { domain: 'padua.test' }, 'item-not-found'],
  ['links.unblock', { domain: 'rooms.spam.test' }, 'not-allowed'],
  ['server.clearLoginDelay', { ip: 'juliet' }, 'bad-request'],
])('%s refuses %j', async (name, input, condition) => {
  await expect(live.perform(name, input)).rejects.toMatchObject({ condition });
});

/** A server that answers each read with the next text, and hangs up at the closing tag.
 *  @returns its address */
async function scripted(...answers: readonly string[]): Promise<string> {
  const sockets: Socket[] = [];
  const peer = listen((socket) => {
    const left = [...answers];
    const answer = (read: Buffer) =>
      read.includes('</stream:stream>') ? socket.end() : socket.write(left.shift() ?? '');
    sockets.push(socket.on('error', () => {}).on('data', answer));
  }).listen(0, '127.0.0.1');
  await once(peer, 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    peer.close();
  });
  return `127.0.0.1:${(peer.address() as AddressInfo).port}`;
}

const header = `<stream:stream xmlns='${NS.server}' xmlns:stream='${NS.streams}' id='s' version='1.0'>`;
const features = `${header}<stream:features/>`;

test('the test of a domain names the step that failed, and the list keeps the failure', async () => {
  const refusal = `<result xmlns='${NS.dialback}' from='authentication.test' to='localhost' type='invalid'/>`;
  const targets = {
    'connection.test': `127.0.0.1:${await freePort()}`,
    'stream.test': await scripted('HTTP/1.1 400 Bad Request\r\n\r\n'),
    'tls.test': await scripted(features),
    'authentication.test': await scripted(features, refusal),
    'mantua.test': live.other.addresses.s2s ?? '',
  };
  const strict = await embedded({ ports: s2sPorts, s2s: { enabled: true, dialback: false, targets } });
  const lenient = await embedded({ ports: s2sPorts, s2s: { enabled: true, requireTls: false, targets } });
  const steps = { dns: strict, connection: strict, stream: strict, tls: strict, authentication: lenient };
  for (const [step, { server }] of Object.entries(steps))
    expect(await server.admin.links.test({ domain: `${step}.test` })).toMatchObject({ isReachable: false, step });
  const failure = { step: 'certificate', message: 'No link to mantua.test: its certificate is self-signed.' };
  expect(await strict.server.admin.links.test({ domain: 'mantua.test' })).toEqual({ isReachable: false, ...failure });
  await expect
    .poll(async () => (await performOn(strict.server)('links.list')).items)
    .toContainEqual(
      expect.objectContaining({
        domain: 'mantua.test',
        state: 'down',
        lastFailure: expect.objectContaining(failure) as unknown,
      }),
    );
});

test('a block bounces what waits for a link at once, and survives a restart', async () => {
  const s2s = { enabled: true, targets: { 'slow.test': await scripted() } };
  const options = { data: temporaryFolder(), ports: s2sPorts, s2s };
  const first = await embedded(options);
  const juliet = await first.online('juliet');
  const message = '<message to="paris@slow.test" id="waits" type="chat"><body>Hello</body></message>';
  juliet.send(message);
  await expect
    .poll(async () => (await first.server.admin.links.list()).items)
    .toMatchObject([{ domain: 'slow.test', state: 'connecting', waiting: 1 }]);
  await first.server.admin.links.block({ domain: 'slow.test' });
  expect(String(await until(juliet, 'waits'))).toContain('remote-server-not-found');
  expect(first.logged('error')).toEqual([]);
  juliet.drop();
  await first.server.stop();

  const second = await embedded(options);
  const again = await second.online('juliet');
  expect(String(await until(again.send(message), 'waits'))).toContain('remote-server-not-found');
  expect((await second.server.admin.links.list()).items).toEqual([]);
});

test('sessions over WebSocket and BOSH are listed with their transports', async () => {
  const { server } = await embedded({ ports: { ...ports, http: 0 }, bosh: { enabled: true } });
  await server.accounts.create('juliet', password);
  const page = await connectWebSocket(`ws://${server.addresses.http}/xmpp-websocket`);
  const poller = new BoshClient(`http://${server.addresses.http}/http-bind`);
  const open = `<open xmlns="${NS.framing}" to="localhost" version="1.0"/>`;
  const auth = `<auth xmlns="${NS.sasl}" mechanism="PLAIN">${btoa(`\0juliet\0${password}`)}</auth>`;
  const bind = `<iq xmlns="${NS.client}" id="b" type="set"><bind xmlns="${NS.bind}"><resource>a</resource></bind></iq>`;
  await page.send(open).hears('mechanisms');
  await page.send(auth).hears('success');
  await page.send(open).hears('bind');
  await page.send(bind).hears('<jid>');
  await poller.logIn('juliet');
  expect((await performOn(server)('sessions.list')).items).toMatchObject([
    { transport: 'websocket', ip: '127.0.0.1' },
    { transport: 'bosh', ip: '127.0.0.1' },
  ]);
  page.destroy();
  await poller.send('', "type='terminate'");
});

test('a revoked device gets no more push notifications, and another device does', async () => {
  const [account, name] = [await addAccount(live, 0, 'ida'), await addAccount(live, 0, 'push')];
  const service = await show(await connect(live.c2s, 'plain'), name);
  const sleeping: string[] = [];
  for (const device of [1, 2] as const) {
    const { client, jid } = await logInDevice(live, account, device);
    const enable = `<enable xmlns="${NS.push}" jid="${name}@localhost/here" node="phone${device}"/>`;
    await until(client.send(`<iq id="push" type="set">${enable}</iq>`), 'result');
    client.drop();
    sleeping.push(jid);
  }
  const states = async () => (await live.perform('sessions.list', { account })).items.map(({ state }) => state);
  await expect.poll(states).toEqual(['sleeping', 'sleeping']);
  const { items } = await live.perform('devices.list', { account });
  const device = items.find(({ session }) => session === sleeping[0])?.['device'];
  await live.perform('devices.revoke', { account, device });
  expect(await states()).toEqual(['sleeping']);
  service.send(`<message to="${account}@localhost" type="chat"><body>Wake up</body></message>`);
  await until(service, 'phone2');
  await drain(service);
  expect(service.heard).not.toContain('phone1');
});

test('health has the last backup, and the size of the files as it changes', async () => {
  const directory = join(temporaryFolder(), 'backup');
  expect(await own.admin.server.health()).not.toHaveProperty('lastBackup');
  const outcome = await backUp(parseConfig(JSON.stringify({ data }), 'config.json'), directory);
  expect(outcome).toMatchObject({ exitCode: 0 });
  mkdirSync(join(data, 'files', '20000'), { recursive: true });
  for (const [index, name] of ['one', 'two'].entries()) {
    writeFileSync(join(data, 'files', '20000', name), Buffer.alloc(1_000));
    const storage = { filesBytes: 1_000 * (index + 1) };
    expect(await live.perform('server.health')).toMatchObject({ lastBackup: { directory }, storage });
  }
});

test.for([
  [3, 90, 'degraded'],
  [3, 6, 'healthy'],
  [1, 6, 'degraded'],
] as const)('with a certificate that has %d of %d days left, the server is %s', async ([left, days, state]) => {
  const { key, cert } = await (await createAuthority()).issue(['localhost'], left, days - left);
  const [keyFile, certFile] = [join(data, 'own.key'), join(data, 'own.crt')];
  writeFileSync(keyFile, key);
  writeFileSync(certFile, cert);
  const { server } = await embedded({ tls: { keyFile, certFile } });
  const problems = state === 'healthy' ? [] : [expect.stringMatching(/^The certificate expires on \d{4}-/)];
  expect(await performOn(server)('server.health')).toMatchObject({ state, problems, storage: {} });
});

test("a program's own log is among the warnings, without what an error quotes of a message", async () => {
  const { server, online, logged } = await embedded({
    filter: ({ body }) => Promise.reject(new RangeError(`I can't judge ${body}`)),
  });
  const juliet = await online('juliet');
  for (const id of ['one', 'two']) {
    juliet.send(`<message to="juliet@localhost" id="${id}" type="chat"><body>Wherefore</body></message>`);
    await until(juliet, id);
  }
  const { items } = await performOn(server)('server.warnings');
  expect(items).toMatchObject([{ level: 'error', message: logged('error')[0], count: 2 }]);
  expect(items[0]?.['details']).toContain('error=RangeError');
  expect(JSON.stringify(items)).not.toContain('Wherefore');
});
