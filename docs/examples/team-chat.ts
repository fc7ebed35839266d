/** A team's chat on a hub, with a login, a private room and history: `node team-chat.ts 8080`. The first login under a
 *  name sets its password, and the first user decides who is in the room `staff`. @module */
import { randomUUID, scrypt, timingSafeEqual } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { DatabaseSync } from 'node:sqlite';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { sqliteHubStore } from 'waystate/hub-sqlite';
import { createHub, HubError } from 'waystate/hub';
import type { Hub } from 'waystate/hub';
import { WebSocketServer } from 'ws';
import { attach } from './hub-attach.ts';

/** Users say texts in rooms, and ask the server for these things. */
interface Calls {
  history(room: string): Record<string, unknown>[];
  invite(user: string): void;
  remove(user: string): void;
}

const database = new DatabaseSync('team.db', { timeout: 5_000 });
database.exec(`
  CREATE TABLE IF NOT EXISTS users (name TEXT PRIMARY KEY, salt TEXT, hash BLOB);
  CREATE TABLE IF NOT EXISTS logins (token TEXT PRIMARY KEY, name TEXT);
  CREATE TABLE IF NOT EXISTS history (id TEXT UNIQUE, room TEXT, author TEXT, text TEXT);
  CREATE INDEX IF NOT EXISTS history_by_room ON history (room)`);
const query = (sql: string, ...values: (string | Buffer)[]) => database.prepare(sql).all(...values);
const isOwner = (user: string): boolean => query('SELECT name FROM users ORDER BY rowid LIMIT 1')[0]?.['name'] === user;

function forbid(): never {
  throw new HubError('forbidden', 'Not allowed', { data: 'You may not do that.' });
}

const hub: Hub<string, string> = createHub<string, string, Calls>({
  store: sqliteHubStore('team-hub.db'),
  defaultStatus: 'online',
  persistent: () => true,
  rateLimit: { perSecond: 20 },
  // Only the server lets users into rooms, and the hub lets only members write.
  allow: (request) => request.type === 'send' && (request.to === 'server' || typeof request.message === 'string'),
  // The hub checks the names that it is given.
  handlers: {
    history(room, { from }) {
      if (!hub.membersOf(room).includes(from.user)) forbid();
      return query('SELECT * FROM history WHERE room = ? ORDER BY rowid DESC LIMIT 20', room).reverse();
    },
    invite: (user, { from }) => (isOwner(from.user) ? hub.join(user, 'staff') : forbid()),
    remove: (user, { from }) => (isOwner(from.user) ? hub.leave(user, 'staff') : forbid()),
  },
  onEvent(event) {
    if (event.type !== 'message' || !('room' in event.to)) return;
    // A reply has 100,000 characters at most. After a crash a message may come again, with the same id.
    const row = [event.id, event.to.room, event.from?.user ?? '', String(event.message).slice(0, 500)];
    query('INSERT OR IGNORE INTO history VALUES (?, ?, ?, ?)', ...row);
  },
});

async function logIn(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  if (!(Number(request.headers['content-length']) < 1_000)) return response.writeHead(413).end();
  const { name = '', password = '' } = Object.fromEntries(new URLSearchParams(await text(request)));
  if (!/^[a-z]{1,32}$/.test(name) || password === '') return response.writeHead(400).end('A name has small letters.');
  const hashOf = (salt: string) => promisify(scrypt)(password, salt, 32) as Promise<Buffer>;
  const fresh = randomUUID();
  query('INSERT OR IGNORE INTO users VALUES (?, ?, ?)', name, fresh, await hashOf(fresh));
  const { salt, hash } = query('SELECT * FROM users WHERE name = ?', name)[0] as { salt: string; hash: Uint8Array };
  if (!timingSafeEqual(hash, await hashOf(salt))) return response.writeHead(403).end('Wrong password.');
  for (const room of isOwner(name) ? ['general', 'staff'] : ['general']) await hub.join(name, room);
  const token = randomUUID();
  query('INSERT INTO logins VALUES (?, ?)', token, name);
  return response.writeHead(303, { Location: '/', 'Set-Cookie': `login=${token}; HttpOnly; SameSite=Strict` }).end();
}

/** A ticket opens one socket. Other sites can't read one, although their sockets could carry the cookie. */
const tickets = new Map<string, string>();
function giveTicket({ headers: { cookie = '' } }: IncomingMessage, response: ServerResponse): unknown {
  const [login] = query('SELECT name FROM logins WHERE token = ?', /\blogin=([\w-]+)/.exec(cookie)?.[1] ?? '');
  if (login === undefined) return response.writeHead(401).end();
  const ticket = randomUUID();
  tickets.set(ticket, String(login['name']));
  setTimeout(() => tickets.delete(ticket), 10_000);
  return response.end(ticket);
}

const page = readFileSync(new URL('team-chat.html', import.meta.url));
const client = readFileSync(new URL(import.meta.resolve('waystate/client')));
const site = createServer((request, response) => {
  const { method, url } = request;
  if (method === 'POST' && url === '/login') logIn(request, response).catch(() => response.writeHead(500).end());
  else if (method === 'POST' && url === '/ticket') giveTicket(request, response);
  else if (url === '/client.js') response.setHeader('Content-Type', 'text/javascript').end(client);
  else if (url === '/about') response.setHeader('Content-Type', 'text/html').end('<h1>A chat on a Waystate hub</h1>');
  else response.setHeader('Content-Type', 'text/html; charset=utf-8').end(page);
});

new WebSocketServer({ server: site, maxPayload: 1_000_000 }).on('connection', (socket, { url = '' }) => {
  const user = tickets.get(url.slice(1));
  tickets.delete(url.slice(1));
  if (user !== undefined) return attach(hub, user, socket);
  // A ticket from before a restart is no refusal: the client fetches another.
  socket.on('error', console.error).close();
});
site.listen(Number(process.argv[2] ?? 8080), '127.0.0.1', () => {
  console.log(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`);
});
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void hub.stop().then(() => process.exit(0)));
