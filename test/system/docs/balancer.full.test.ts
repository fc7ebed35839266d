/** Two nodes of docs/guides/many-machines.md behind HAProxy, as that guide sets it up. Only addresses, ports and paths
 *  are changed in its text, the third node is left out, and health checks wait for a busy machine. Clients have
 *  addresses of their own on loopback. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { parse } from 'jsonc-parser';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Facts } from '../../src/cli/server-process.ts';
import { serve, site } from '../../src/cli/site.ts';
import { isInstalled as hasNats, Nats } from '../../src/cluster/network/nats.ts';
import { until } from '../../src/cluster/workers/serving.ts';
import { FrameClient, StreamClient } from '../hostile/raw-client.ts';
import { freeNetwork, freePorts } from '../../support/free-port.ts';
import { creation, RawClient as BoshClient } from '../../src/runtime/bosh/client.ts';
import { line } from '../../src/runtime/listeners/proxy-headers.ts';
import { certificate } from '../../src/runtime/running.ts';
import { Cluster, isInstalled as hasPostgres } from '../../src/stores/postgres/cluster.ts';
import { Connection } from '../../support/world/connection.ts';
import { pages } from './pages.ts';

const haproxy = '/usr/sbin/haproxy';
const isInstalled = existsSync(haproxy) && hasNats && hasPostgres;
if (!isInstalled) console.warn('Not tested, because one is not installed: haproxy, nats-server, postgresql');

const guide = pages.find(({ path }) => path === 'docs/guides/many-machines.md')?.text ?? '';
const blockOf = (text: string): string =>
  [...guide.matchAll(/^```\w+\n(.*?)^```/gms)].find(([, code]) => code?.includes(text))?.[1] ?? '';

/** HAProxy's connections to any address of loopback come from 127.0.0.1. */
const keyOfGuide = parse(blockOf('proxyProtocol').replace('10.0.0.9', '127.0.0.1')) as object;
const patience = { timeout: 60_000 };
const untrusting = { rejectUnauthorized: false };
const auth = (name: string, password: string) =>
  `<auth xmlns="${NS.sasl}" mechanism="PLAIN">${btoa(`\0${name}\0${password}`)}</auth>`;
const failedLogins = (log: readonly Facts[]) =>
  log.filter(({ msg }) => msg === 'login failed').map(({ address }) => address);

async function startNodes() {
  const [database, nats] = [new Cluster(), new Nats()];
  onTestFinished(() => Promise.all([database.dispose(), nats.stop()]).then(() => {}));
  const [{ key, cert }] = await Promise.all([certificate(), database.create(), nats.start()]);
  const network = freeNetwork();
  const [c2s = 0, c2sTls = 0, s2s = 0, s2sTls = 0, https = 0, health = 0] = await freePorts(6);
  const ports = { c2s, c2sTls, s2s, s2sTls, https };
  const nodes = ['verona', 'mantua'].map((name, index) => {
    const host = `${network}.${index + 1}`;
    const { config } = site({
      ...keyOfGuide,
      host,
      ports: { ...ports, http: false },
      health: { host, port: health },
      tls: { keyFile: database.file('key', key), certFile: database.file('cert', cert) },
      store: database.url(),
      nodes: { name, nats: nats.url, secret: 's'.repeat(32), shards: 1 },
      bosh: { enabled: true },
      files: { enabled: false },
      insecurePlain: false,
      openRegistration: false,
      registration: true,
      accounts: { registrationsPerHour: 1 },
      auth: { iterations: 4096, freeFailures: 1, maxDelayMs: 1_000 },
    });
    return serve(config);
  });
  for (const addresses of await Promise.all(nodes.map((node) => node.addresses)))
    await expect.poll(async () => (await fetch(`http://${addresses['health']}/ready`)).status, patience).toBe(200);
  const numbers: Record<string, number> = { 5222: c2s, 5223: c2sTls, 5269: s2s, 5270: s2sTls, 5443: https };
  const host = `${network}.9`;
  const text = blockOf('listen xmpp')
    .replace(/.*padua.*\n/, '')
    .replace('mode tcp', 'mode tcp\n  timeout check 60s')
    .replaceAll('10.0.0', network)
    .replace('5290', String(health))
    .replace(/(?<=[ ,]):(\d+)/g, (_, port: string) => `${host}:${numbers[port]}`);
  return { nodes, host, ports, text };
}

/** Starts HAProxy, and gives the function that stops it. */
async function startBalancer(text: string, host: string, port: number): Promise<() => Promise<void>> {
  const file = join(site().folder, 'haproxy.cfg');
  writeFileSync(file, text);
  const child = spawn(haproxy, ['-db', '-n', '100', '-f', file], { stdio: 'ignore' });
  const ended = once(child, 'close');
  const stop = async () => void (child.kill(), await ended);
  onTestFinished(stop);
  const accepts = (socket = connect({ host, port })) => once(socket, 'connect').then(() => socket.destroy().destroyed);
  await expect.poll(() => accepts(), patience).toBe(true);
  return stop;
}

test.runIf(isInstalled || process.env['WAYSTATE_REQUIRE_ALL'])(
  'behind the HAProxy of the guide, each node knows the address of each client',
  async () => {
    const { nodes, host, ports, text } = await startNodes();
    const dial = (port: number, localAddress: string) => connect({ host, port, localAddress });
    const directTls = (from: string) => new Connection(connectTls({ socket: dial(ports.c2sTls, from), ...untrusting }));
    const startTls = async (from: string) => {
      const plain = new Connection(dial(ports.c2s, from));
      expect((await plain.openStream()).getChildElements().map(({ name }) => name)).not.toContain('mechanisms');
      await plain.ask(`<starttls xmlns="${NS.tls}"/>`);
      return new Connection(connectTls({ socket: plain.socket, ...untrusting }));
    };
    const register = async (name: string, from: string) =>
      (await directTls(from).register(name, 'secret')).attrs['type'] as string;

    // As the guide has it. Each of these would delay the others, and get some refused, if they shared an address.
    const stop = await startBalancer(text, host, ports.https);
    expect([await register('juliet', '127.0.0.2'), await register('romeo', '127.0.0.3')]).toEqual(['result', 'result']);
    const guessers = Array.from({ length: 12 }, (_, index) => `127.0.1.${index + 10}`);
    const guess = async (from: string, index: number) => {
      const client = index % 2 === 0 ? directTls(from) : await startTls(from);
      await client.openStream();
      expect(String(await client.ask(auth(`nobody${index}`, 'guess')))).toContain('not-authorized');
    };
    await Promise.all(guessers.map(guess));
    const options = { localAddress: '127.0.1.30', ...untrusting };
    const web = new FrameClient(new WebSocket(`wss://${host}:${ports.https}/xmpp-websocket`, 'xmpp', options));
    await once(web.webSocket, 'open');
    await web.send(`<open xmlns="${NS.framing}" to="localhost" version="1.0"/>`).hears('mechanisms');
    await web.send(auth('tybalt', 'guess')).hears('not-authorized');
    const header = `<stream:stream xmlns="jabber:server" xmlns:stream="${NS.streams}" to="localhost" version="1.0">`;
    const secure = connectTls({ socket: dial(ports.s2sTls, '127.0.0.4'), ...untrusting });
    for (const socket of [dial(ports.s2s, '127.0.0.4'), secure])
      await new StreamClient(socket).send(header).hears('features');

    const [juliet, romeo] = [await startTls('127.0.0.2'), directTls('127.0.0.3')];
    const to = await juliet.logIn('juliet', 'secret');
    await romeo.logIn('romeo', 'secret');
    romeo.send(`<message to="${to}"><body>through the balancer</body></message>`);
    await until(juliet, 'through the balancer');
    await stop();

    // With the sticky sessions that BOSH needs, and with version 1.
    await startBalancer(text.replace('leastconn', 'source').replace('send-proxy-v2', 'send-proxy'), host, ports.https);
    const bosh = new BoshClient(`https://${host}:${ports.https}/http-bind`);
    const from = { localAddress: '127.0.1.31' };
    bosh.sid = String((await bosh.post(creation(), from)).attrs['sid']);
    let read = String(await bosh.post(bosh.next(auth('paris', 'guess')), from));
    while (!/failure|terminate/.test(read)) read = String(await bosh.post(bosh.next(), from));
    expect(read).toContain('not-authorized');
    expect([await register('nurse', '127.0.0.5'), await register('peter', '127.0.0.5')]).toEqual(['result', 'error']);

    const logged = () => nodes.flatMap(({ log }) => failedLogins(log)).toSorted();
    await expect.poll(logged, patience).toEqual([...guessers, options.localAddress, from.localAddress]);
    for (const { log } of nodes) {
      expect(failedLogins(log)).not.toEqual([]);
      expect(log.filter((facts) => 'proxy' in facts)).toEqual([]);
    }
  },
);

test('each worker reads PROXY headers', async () => {
  const server = serve(
    site({
      ...keyOfGuide,
      workers: 2,
      insecurePlain: false,
      ports: { c2s: false, c2sTls: 0, http: false, https: false },
    }).config,
  );
  const port = Number((await server.addresses)['c2sTls']?.split(':')[1]);
  const sources = ['192.0.2.1', '2001:db8::1', '192.0.2.2', '192.0.2.3'];
  for (const [index, source] of sources.entries()) {
    const socket = connect({ host: '127.0.0.1', port });
    await new Promise((written) => socket.write(line(source), written));
    const client = new Connection(connectTls({ socket, ...untrusting }));
    await expect(client.authenticate(`nobody${index}`, 'guess')).rejects.toThrow('not-authorized');
  }
  await expect.poll(() => failedLogins(server.log).toSorted(), patience).toEqual(sources.toSorted());
  expect(await server.stop()).toBe(0);
});
