/** The server of the hub's benchmark, in a process of its own: a hub over `ws`, or Socket.IO with connection state
 *  recovery. It answers its parent's orders with its port, its CPU time and its heap. @module */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage, Server as HttpServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Server } from 'socket.io';
import { WebSocketServer } from 'ws';
import { createHub } from '../../../src/hub/index.ts';
import type { Hub } from '../../../src/hub/index.ts';
import { sqliteHubStore } from '../../../src/stores/hub/sqlite.ts';

const userOf = ({ url = '' }: IncomingMessage) => new URLSearchParams(url.split('?')[1]).get('user') ?? '';

function attach(http: HttpServer, hub: Hub<unknown, string>) {
  new WebSocketServer({ server: http }).on('connection', (socket, request) => {
    const link = hub.accept(userOf(request), socket);
    socket
      .on('message', (data) => link.receive(String(data)))
      .on('close', link.closed)
      .on('error', link.closed);
  });
  return async () => JSON.stringify(await hub.stop());
}

/** A hub on disk, whose persistent room has as many members as the command line says. */
const roomOf = (isShown: boolean) => async (http: HttpServer) => {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
  process.on('exit', () => rmSync(folder, { recursive: true }));
  const store = sqliteHubStore(join(folder, 'hub.db'));
  const hub = createHub({
    store,
    persistent: () => true,
    contacts: () => [],
    showsMembers: () => isShown,
  });
  await Promise.all(Array.from({ length: Number(process.argv[3]) }, (_, number) => hub.join(`u${number}`, 'all')));
  return attach(http, hub);
};

/** Each starts to serve, and returns how to stop. What that returns is all that the next start gets. */
const servers = {
  hub: (http: HttpServer, saved?: string) => attach(http, createHub({ restore: saved && JSON.parse(saved) })),
  room: roomOf(true),
  'quiet room': roomOf(false),
  'socket.io'(http: HttpServer) {
    const io = new Server(http, { connectionStateRecovery: {} });
    io.on('connection', (socket) => {
      const from = userOf(socket.request);
      void socket.join(socket.handshake.query['room'] ?? from);
      // Recovery needs an event that the client has received.
      if (!socket.recovered) socket.emit('welcome');
      socket.on('chat', (to, text, confirm) => {
        io.to(to).emit('chat', from, text);
        confirm?.();
      });
    });
    return async () => void io.close();
  },
};

async function serve(port: number, saved?: string): Promise<{ port: number; restart(): ReturnType<typeof serve> }> {
  const http = createServer();
  const sockets = new Set<Socket>();
  http.on('connection', (socket) => sockets.add(socket.on('close', () => sockets.delete(socket))));
  const stop = await servers[process.argv[2] as keyof typeof servers](http, saved);
  await once(http.listen(port, '127.0.0.1'), 'listening');
  const { port: chosen } = http.address() as AddressInfo;
  async function restart() {
    const state = await stop();
    http.close();
    for (const socket of sockets) socket.destroy();
    return serve(chosen, state);
  }
  return { port: chosen, restart };
}

let running = await serve(0);
async function obey(order: unknown): Promise<void> {
  if (order === 'restart') running = await running.restart();
  if (order === 'collect') gc!();
  const { user, system } = process.cpuUsage();
  process.send!({ port: running.port, cpu: user + system, heap: process.memoryUsage().heapUsed });
}
process.on('message', (order) => void obey(order)).on('disconnect', () => process.exit());
await obey('start');
