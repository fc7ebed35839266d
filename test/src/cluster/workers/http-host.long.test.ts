/** The HTTP port has its own address also where workers share the ports. @module */
import { expect, onTestFinished, test } from 'vitest';
import { Served } from './serving.ts';
import { hasLoopbackRange } from '../../../support/loopback.ts';

test.runIf(hasLoopbackRange)('workers serve HTTP on httpHost, and clients on host', async () => {
  const server = new Served({ memory: true, httpHost: '127.0.0.2', webSocket: { behindProxy: true } });
  onTestFinished(() => server.remove());
  const { c2s, http } = await server.addresses;
  expect([c2s, http].map((address) => String(address).split(':')[0])).toEqual(['127.0.0.1', '127.0.0.2']);
  expect((await fetch(`http://${String(http)}/.well-known/host-meta`)).status).toBe(200);
});
