/** A chat over WebSocket that loses nothing to a dead socket, a reload or a restart: `node hub-ws.ts 8080`. @module */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createHub } from 'waystate/machines';
import type { HubSnapshot } from 'waystate/machines';
import { WebSocketServer } from 'ws';
import { attach } from './hub-attach.ts';
import { listen, site, userOf } from './hub-site.ts';
import { sqliteStore } from './hub-sqlite.ts';

const hub = createHub<string, 'online' | 'away'>({
  defaultStatus: 'online',
  store: sqliteStore('chat.db'),
  restore: existsSync('hub.json') ? (JSON.parse(readFileSync('hub.json', 'utf8')) as HubSnapshot) : undefined,
  heartbeat: Number(process.env['HEARTBEAT_MS'] ?? 10_000),
});
rmSync('hub.json', { force: true });

const sockets = new WebSocketServer({ server: site, maxPayload: 1_000_000 });
sockets.on('connection', (socket, request) => attach(hub, userOf(request), socket));
listen('user=juliet');

async function shutDown(): Promise<void> {
  writeFileSync('hub.json', JSON.stringify(await hub.stop()));
  process.exit(0);
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void shutDown());
