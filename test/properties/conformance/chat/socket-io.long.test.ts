/** `checkChat` finds the faults of a plain Socket.IO chat with connection state recovery, over real sockets and in real
 *  time. @module */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import type { Socket } from 'socket.io-client';
import { expect, test } from 'vitest';
import { checkChat } from '../../../../properties/index.ts';
import type { TestedChat } from '../../../../properties/index.ts';

async function socketIoChat(): Promise<TestedChat> {
  const http = createServer().listen(0, '127.0.0.1');
  const server = new Server(http, { connectionStateRecovery: {}, serveClient: false });
  server.on('connection', (socket) => {
    void socket.join(String(socket.handshake.auth['user']));
    socket.on('message', (to, text) => server.to(to).emit('message', text));
    socket.on('barrier', (answer) => answer());
  });
  await once(http, 'listening');
  const address = `ws://127.0.0.1:${(http.address() as AddressInfo).port}`;
  const clients: Socket[] = [];
  const connected = (client: Socket) => new Promise<void>((resolve) => client.connect().once('connect', resolve));
  // A client may be cut while it waits.
  const barrier = () =>
    Promise.allSettled(clients.filter((each) => each.connected).map((each) => each.emitWithAck('barrier')));

  return {
    async connect(user, screen) {
      const client = io(address, { auth: { user }, transports: ['websocket'], reconnection: false, forceNew: true });
      clients.push(client.on('message', screen.message));
      await connected(client);
      return {
        send: (to, text) => client.emit('message', to, text),
        cut: () => new Promise((resolve) => client.once('disconnect', resolve).io.engine.close()),
        resume: () => connected(client),
        close: () => client.disconnect(),
      };
    },
    // After the first barrier the server has read everything, and after the second the clients have.
    async advance(ms) {
      if (ms > 0) await sleep(ms);
      await barrier();
      await barrier();
    },
    stop() {
      for (const client of clients) client.disconnect();
      return server.close();
    },
  };
}

test('a plain Socket.IO chat loses messages, even with connection state recovery', async () => {
  const { failures, premises, report } = await checkChat(socketIoChat, { runs: 12, acts: 10, timeoutMs: 1 });
  expect(failures.find(({ theorem }) => theorem === 'no loss')?.fault, report).toMatch(/^no client of \w+ shows m1/);
  expect(
    failures.map(({ theorem }) => theorem),
    report,
  ).not.toContain('no errors');
  expect(premises['no duplicates']).toBeGreaterThan(0);
});
