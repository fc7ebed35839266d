/** Listeners behind a proxy that sends PROXY headers. The proxy is 127.0.0.1. Not here: HAProxy and a whole server
 *  (test/system/docs/balancer.full.test.ts). @module */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { parseConfig } from '../../../../src/config/config.ts';
import type { ListenerKind } from '../../../../src/runtime/listeners/listener.ts';
import type { ServerOptions } from '../../../../src/runtime/server.ts';
import { connectSecurely } from '../../../system/hostile/raw-client.ts';
import { header, Peer } from '../peer.ts';
import { certificate, running } from '../running.ts';
import { binary, binaryFrom, line } from './proxy-headers.ts';
import { hasLoopbackRange } from '../../../support/loopback.ts';

const tls = await certificate();
const trustedProxies = ['127.0.0.1'];
const upgrade =
  'GET /xmpp-websocket HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n'
  + 'Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: xmpp\r\n\r\n';

async function behindProxy(kind: ListenerKind, options: Partial<ServerOptions> = {}) {
  const started = await running(undefined, { tls, proxyProtocol: { trustedProxies }, ...options }, [kind]);
  const dial = async (localAddress = '127.0.0.1'): Promise<Socket> => {
    const socket = connect({ host: '127.0.0.1', port: started.port(kind), localAddress, noDelay: true });
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
    return socket;
  };
  return {
    ...started,
    dial,
    /** Sends the parts in one packet. */
    open: async (...parts: readonly (Buffer | string)[]) =>
      new Peer(await dial()).send(Buffer.concat(parts.map((part) => Buffer.from(part)))),
    origins: () => started.core.all('stream.opened').map(({ origin }) => origin),
    warnings: () => started.log.lines.filter(({ level }) => level === 'warn').map(({ facts }) => facts),
  };
}

/** A stream that sends the header in one packet with its first bytes. */
function withHeader(socket: Socket, bytes: Buffer): Duplex {
  const unsent = [bytes];
  const stream = new Duplex({
    read: () => {},
    write: (chunk: Buffer, _, done) => socket.write(Buffer.concat([...unsent.splice(0), chunk]), done),
  });
  socket.on('data', (chunk) => stream.push(chunk)).on('error', () => stream.destroy());
  return stream;
}

const kinds = ['c2s', 'c2sTls', 'http', 'https', 's2s', 's2sTls'] as const;

test.each(kinds)(
  '%s takes the address from a header that comes with the first bytes, or byte by byte',
  async (kind) => {
    const { dial, origins, warnings } = await behindProxy(kind, { webSocket: { behindProxy: true } });
    const [first, answer] = kind.startsWith('http') ? [upgrade, ' 101 '] : [header, '<stream:stream'];
    const greet = (socket: Duplex) =>
      new Peer(/Tls|https/.test(kind) ? connectTls({ socket, rejectUnauthorized: false }) : (socket as Socket))
        .send(kind.startsWith('s2s') ? first.replace('jabber:client', 'jabber:server') : first)
        .hears(answer);
    await greet(withHeader(await dial(), line('192.0.2.1')));
    await greet(withHeader(await dial(), binaryFrom([192, 0, 2, 2], [4, 0, 1, 0])));
    const slow = await dial();
    for (const byte of line('2001:db8::1'))
      await new Promise((done) => slow.write(Buffer.of(byte), done)).then(() => nextTurn());
    await greet(slow);
    expect([origins(), warnings()]).toEqual([['192.0.2.1', '192.0.2.2', '2001:db8:0:0'], []]);
    if (!hasLoopbackRange) return;
    await greet(await dial('127.0.0.2'));
    expect([origins().slice(3), warnings()]).toEqual([['127.0.0.2'], []]);
  },
);

test('the limit for each address counts clients, and forgets those that leave', async () => {
  const { open, core } = await behindProxy('c2s', { limits: { maxConnectionsPerAddress: 1 } });
  const first = await open(line('192.0.2.1'), header);
  await first.roundTrip();
  await (await open(line('192.0.2.1'), header)).hears('policy-violation');
  await (await open(line('192.0.2.2'), header)).roundTrip();
  first.destroy();
  await core.next('stream.lost');
  await (await open(line('192.0.2.1'), header)).roundTrip();
});

test.each([
  ['a remote client', line('192.0.2.1'), '192.0.2.1'],
  ['a client on its own loopback', line('127.0.0.9'), '127.0.0.9'],
  ['UNKNOWN', Buffer.from('PROXY UNKNOWN\r\n'), '127.0.0.1'],
  ['LOCAL', binary(0x20, 0), '127.0.0.1'],
])('a proxy on loopback that names %s gets no service without TLS', async (_, bytes, origin) => {
  const { open, core } = await behindProxy('c2s', { insecurePlain: true });
  await open(bytes, header);
  const channel = { tlsRequired: true, mechanisms: expect.not.arrayContaining(['PLAIN']) };
  expect(await core.next('stream.opened')).toMatchObject({ origin, channel });
  await (await (await behindProxy('http')).open(bytes, upgrade)).hears(' 403 ');
});

test('STARTTLS works after a header', async () => {
  const { open } = await behindProxy('c2s');
  const plain = await open(line('192.0.2.1'), header, "<starttls xmlns='urn:ietf:params:xml:ns:xmpp-tls'/>");
  await plain.hears('<proceed/>');
  expect(await (await connectSecurely(plain.socket)).send(header).hears('<stream:stream')).toContain('<?xml');
});

test.runIf(hasLoopbackRange)('only the first header of a trusted proxy on a listed port is believed', async () => {
  const { open, dial, origins } = await behindProxy('c2s');
  await new Peer(await dial('127.0.0.2')).send(`${String(line('192.0.2.1'))}${header}`).ended;
  await (
    await open(line('192.0.2.2'), line('192.0.2.1'), header)
  ).ended;
  expect(origins()).toEqual(['127.0.0.2', '192.0.2.2']);
  const unlisted = await behindProxy('c2s', { proxyProtocol: { trustedProxies, ports: ['https'] } });
  const component = await behindProxy('component');
  for (const other of [unlisted, component]) {
    await other.dial();
    expect(await other.core.next('stream.opened')).toMatchObject({ origin: '127.0.0.1' });
  }
});

test('X-Forwarded-For counts only if the address in the header is a trusted web proxy', async () => {
  const webSocket = { behindProxy: true, trustedProxies: ['127.0.0.1', '10.0.0.7'] };
  const { open, origins } = await behindProxy('http', { webSocket });
  const request = upgrade.replace('Host:', 'X-Forwarded-For: 198.51.100.1\r\nHost:');
  for (const source of ['192.0.2.1', '10.0.0.7']) await (await open(line(source), request)).hears(' 101 ');
  expect(origins()).toEqual(['192.0.2.1', '198.51.100.1']);
});

test.each(['c2s', 'https'] as const)('%s closes a bad header without an answer, and warns once', async (kind) => {
  const { open, origins, warnings, port } = await behindProxy(kind);
  for (const bytes of [header, 'PROXY TCP4 x\r\n', `PROXY ${'x'.repeat(100_000)}`]) {
    const peer = await open(bytes);
    await peer.ended;
    expect(peer.heard).toBe('');
  }
  expect(origins()).toEqual([]);
  expect(warnings()).toEqual([{ proxy: '127.0.0.1', port: port(kind), reason: 'it has sent no header' }]);
});

test.each(kinds)('health checks of %s are closed, and cause no warning', async (kind) => {
  const { dial, warnings } = await behindProxy(kind);
  for (const bytes of [Buffer.alloc(0), binary(0x20, 0), line('127.0.0.1')]) {
    const reset = await dial();
    reset.write(bytes, () => reset.resetAndDestroy());
    await once((await dial()).resume().end(bytes), 'close');
  }
  expect(warnings()).toEqual([]);
});

test('a header that stays incomplete is closed', async () => {
  const { open, warnings } = await behindProxy('c2s', { limits: { tlsHandshakeTimeoutMs: 20 } });
  await (
    await open('PROXY TCP4 192.')
  ).ended;
  expect(warnings()).toMatchObject([{ reason: 'the header took too long' }]);
});

test('incomplete headers are limited in number, and a stop does not wait for them', async () => {
  const limits = { maxConnections: 1, tlsHandshakeTimeoutMs: 3_600_000 };
  const { open, server, warnings } = await behindProxy('c2s', { limits });
  const waiting = await open('PROXY');
  await (
    await open('PROXY')
  ).ended;
  expect([waiting.hasEnded, warnings()]).toMatchObject([false, [{ reason: 'too many headers are awaited' }]]);
  await Promise.all([server.stop(), waiting.ended]);
});

test('a server behind a balancer has none of the conveniences of loopback', () => {
  const configOf = (more: object) =>
    parseConfig(JSON.stringify({ proxyProtocol: { trustedProxies }, ...more }), 'c.json');
  expect(configOf({}).inspector.port).toBe(false);
  expect(() => configOf({ insecurePlain: true })).toThrow('insecurePlain contradicts proxyProtocol');
  expect(configOf({ proxyProtocol: {} })).toEqual(parseConfig('{}', 'c.json'));
});
