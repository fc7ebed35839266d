/** `X-Forwarded-For` is believed from the configured proxies only. @module */
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { readSubnet, TrustedProxies } from '../../../../src/runtime/listeners/proxies.ts';
import { running } from '../running.ts';

test.each([
  ['a peer that is no proxy', '192.0.2.9', '192.0.2.1', '192.0.2.9'],
  ['a proxy', '127.0.0.1', '192.0.2.1', '192.0.2.1'],
  ['a proxy on an IPv6 socket', '::ffff:127.0.0.1', '::ffff:192.0.2.1', '192.0.2.1'],
  ['a client that has sent the header itself', '127.0.0.1', '198.51.100.1, 192.0.2.1', '192.0.2.1'],
  ['two proxies', '127.0.0.1', '198.51.100.1,192.0.2.1, 10.1.2.3', '192.0.2.1'],
  ['ports', 'fd00::1', '[2001:db8::1]:4711, 10.0.0.1:80', '2001:db8::1'],
  ['no header', '127.0.0.1', undefined, '127.0.0.1'],
  ['text that is no address', '127.0.0.1', '192.0.2.1, "><script>', '127.0.0.1'],
])('the client of a request: %s', (_, remoteAddress, forwarded, client) => {
  const proxies = new TrustedProxies(['127.0.0.1', '10.0.0.0/8', 'fd00::/8']);
  const headers = { 'x-forwarded-for': forwarded };
  expect(proxies.clientOf({ socket: { remoteAddress } as Socket, headers })).toBe(client);
});

test.each(['localhost', '10.0.0.0/33', '10.0.0.0/', '::1/129', ''])('%j is no subnet', (text) => {
  expect(readSubnet(text)).toBeUndefined();
  expect(() => new TrustedProxies([text])).toThrow(TypeError);
});

test.each([
  [['127.0.0.1'], ['192.0.2.1', '192.0.2.2']],
  [[], ['127.0.0.1']],
])('with the proxies %j, one connection for each address lets in %j', async (trustedProxies, origins) => {
  const options = { webSocket: { trustedProxies }, limits: { maxConnectionsPerAddress: 1 } };
  const { port, core } = await running(undefined, options, ['http']);
  for (const client of ['192.0.2.1', '192.0.2.1', '192.0.2.2']) {
    const headers = { 'X-Forwarded-For': client };
    const socket = new WebSocket(`ws://127.0.0.1:${port('http')}/xmpp-websocket`, 'xmpp', { headers });
    onTestFinished(() => socket.terminate());
    await once(socket, 'open').catch(() => {});
  }
  expect(core.inputs.flatMap((input) => (input.type === 'stream.opened' ? [input.origin] : []))).toEqual(origins);
});
