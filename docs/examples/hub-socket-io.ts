/** The chat of hub-ws.ts with Socket.IO as its transport. Run `node hub-socket-io.ts 8080`. @module */
import { Server } from 'socket.io';
import { sqliteHubStore } from 'waystate/hub-sqlite';
import { createHub } from 'waystate/hub';
import { listen, site, userOf } from './hub-site.ts';

const hub = createHub<string, 'online' | 'away'>({
  defaultStatus: 'online',
  store: sqliteHubStore('chat.db'),
  heartbeat: Number(process.env['HEARTBEAT_MS'] ?? 10_000),
});

new Server(site).on('connection', (socket) => {
  const link = hub.accept(userOf(socket.request), {
    send: (text) => socket.emit('hub', text),
    close: () => socket.disconnect(true),
  });
  socket.on('hub', link.receive).on('disconnect', link.closed);
});
listen('socket.io&user=juliet');

async function shutDown(): Promise<void> {
  await hub.stop();
  process.exit(0);
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void shutDown());
