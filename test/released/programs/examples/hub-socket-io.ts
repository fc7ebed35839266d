/** The chat of hub-ws.ts with Socket.IO as its transport. Run `node hub-socket-io.ts 8080`. @module */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Server } from 'socket.io';
import { createHub } from 'waystate/machines';
import type { HubSnapshot } from 'waystate/machines';
import { listen, site, userOf } from './hub-site.ts';
import { sqliteStore } from './hub-sqlite.ts';

const hub = createHub<string, 'online' | 'away'>({
  defaultStatus: 'online',
  store: sqliteStore('chat.db'),
  restore: existsSync('hub.json') ? (JSON.parse(readFileSync('hub.json', 'utf8')) as HubSnapshot) : undefined,
  heartbeat: Number(process.env['HEARTBEAT_MS'] ?? 10_000),
});
rmSync('hub.json', { force: true });

new Server(site).on('connection', (socket) => {
  const link = hub.accept(userOf(socket.request), {
    send: (text) => socket.emit('hub', text),
    close: () => socket.disconnect(true),
  });
  socket.on('hub', link.receive).on('disconnect', link.closed);
});
listen('socket.io&user=juliet');

async function shutDown(): Promise<void> {
  writeFileSync('hub.json', JSON.stringify(await hub.stop()));
  process.exit(0);
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void shutDown());
