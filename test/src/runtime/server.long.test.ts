/** How a server starts, and what it says of its parts then. @module */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Effect } from '../../../src/core/effect.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { freePort } from '../../support/free-port.ts';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import { running } from './running.ts';
import { ScriptedCore } from './scripted-core.ts';

describe('server: a link that recovery asks for', () => {
  const host = '127.0.0.1';
  const recovery = [
    { type: 'connect', stream: 's2s-1', domain: 'peer.test', from: 'localhost' },
    { type: 'store', request: 1, operation: { op: 'account.read', account: 'juliet@localhost' } },
  ] as Effect[];
  /** Recovery lasts for longer than a connection on loopback takes. */
  const store = wrapStore(memoryStore(), (request, next) =>
    request.op === 'account.read' ? sleep(100, null) : next(request),
  );

  /** Starts the other server, and gives the options of a server that listens on a port and can reach it. */
  async function startPeer(port: number) {
    const peer = createServer((socket) => socket.destroy());
    await once(peer.listen(0, host), 'listening');
    onTestFinished(() => void peer.close());
    const { port: peerPort } = peer.address() as AddressInfo;
    const targets = new Map([['peer.test', { host, port: peerPort, tls: false }]]);
    const listeners = [{ kind: 's2s', host, port }] as const;
    const core = new ScriptedCore();
    core.order = ({ type }) => (type === 'server.starting' ? recovery : []);
    return { peer, peerPort, options: { core, store, recovers: true, s2s: { targets }, listeners } };
  }

  test('is opened once the other server can connect back to verify its key (XEP-0220 §2.1.2)', async () => {
    const port = await freePort();
    const { peer, options } = await startPeer(port);
    const verified = once(peer, 'connection').then(() => {
      const back = connect(port, host);
      return once(back, 'connect').finally(() => back.destroy());
    });
    const [outcome] = await Promise.allSettled([verified, running(undefined, options)]);
    expect(outcome).toEqual({ status: 'fulfilled', value: [] });
  });

  test('is not opened when the port is taken', async () => {
    const { peer, peerPort, options } = await startPeer(0);
    let connections = 0;
    peer.on('connection', () => (connections += 1));
    const listeners = [{ kind: 's2s', host, port: peerPort }] as const;
    await expect(running(undefined, { ...options, listeners })).rejects.toThrow('EADDRINUSE');
    expect(connections).toBe(0);
  });
});
