/** A chat over WebSocket that loses nothing to a dead socket, a reload or a deploy: `node hub-ws.ts 8080`. @module */
import { postgresHubStore } from 'waystate/hub-postgres';
import { sqliteHubStore } from 'waystate/hub-sqlite';
import { createHub } from 'waystate/hub';
import { WebSocketServer } from 'ws';
import { attach } from './hub-attach.ts';
import { listen, site, userOf } from './hub-site.ts';

const database = process.env['DATABASE_URL'];
const hub = createHub<string, 'online' | 'away'>({
  defaultStatus: 'online',
  store: database ? await postgresHubStore(database) : sqliteHubStore('chat.db'),
  heartbeat: Number(process.env['HEARTBEAT_MS'] ?? 10_000),
  onRole: (role) => console.error(`hub: ${role}`),
});

const sockets = new WebSocketServer({ server: site, maxPayload: 1_000_000 });
sockets.on('connection', (socket, request) => attach(hub, userOf(request), socket));
listen('user=juliet');

async function shutDown(): Promise<void> {
  await hub.stop();
  process.exit(0);
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void shutDown());
