/** A chat over WebSocket and JSON: who is online, who is away, and no message lost when the wifi is. Try it: `node presence-server.ts 8080`,
 *  then open http://localhost:8080/?juliet and http://localhost:8080/?romeo side by side. @module */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createConnection } from 'waystate/machines';
import type { Connection } from 'waystate/machines';
import { WebSocketServer } from 'ws';
import type { WebSocket } from 'ws';

type Status = 'online' | 'away';
interface Message { readonly from: string; readonly text: string }
/** A phone or a browser tab of a person. */
interface Device { readonly name: string; readonly connection: Connection<Message, Status>; socket: WebSocket }

const resumptionTimeout = Number(process.env['RESUMPTION_MS'] ?? 30_000);
const devices = new Map<string, Device>();
const stored = new Map<string, readonly Message[]>();
/** What others were told last: a second device changes nothing. */
const told = new Map<string, Status>();

const devicesOf = (name: string): Device[] => [...devices.values()].filter((device) => device.name === name);
const tell = ({ socket }: Device, what: object): void => socket.send(JSON.stringify(what));

function announce(name: string): void {
  const statuses = devicesOf(name).map(({ connection }) => connection.status);
  const status = statuses.find((each) => each === 'online') ?? statuses.find((each) => each === 'away');
  if (status === told.get(name)) return;
  if (status === undefined) told.delete(name);
  else told.set(name, status);
  for (const device of devices.values()) if (device.name !== name) tell(device, { who: name, status: status ?? 'gone' });
}

function deliver(to: string, message: Message): void {
  const reachable = devicesOf(to);
  if (reachable.length === 0) stored.set(to, [...stored.get(to) ?? [], message]);
  for (const { connection } of reachable) connection.deliver(message);
}

function logIn(name: string, socket: WebSocket): Device {
  const key = randomUUID();
  const device: Device = {
    name, socket,
    connection: createConnection<Message, Status>({
      say: (message) => tell(device, message),
      tellOthers: () => announce(name),
      // Another device of hers has them, too.
      keep: (messages) => void (devicesOf(name).length === 1 && stored.set(name, [...stored.get(name) ?? [], ...messages])),
      closed: () => devices.delete(key),
    }, { id: `${name}-${key.slice(0, 4)}`, resumptionTimeout, acknowledged: true }),
  };
  devices.set(key, device);
  tell(device, { key, people: Object.fromEntries(told) });
  device.connection.show('online');
  for (const message of stored.get(name) ?? []) device.connection.deliver(message);
  stored.delete(name);
  return device;
}

/** The client names its key when it comes back, and how many messages it has. */
function comeBack(device: Device, socket: WebSocket, received: number): Device {
  device.socket.terminate();
  device.socket = socket;
  tell(device, { people: Object.fromEntries(told) });
  device.connection.received(received);
  device.connection.resume();
  return device;
}

interface Said { readonly to?: unknown; readonly text?: unknown; readonly status?: unknown; readonly received?: unknown }
function read(json: string): Said {
  try {
    return (JSON.parse(json) ?? {}) as Said;
  } catch {
    return {};
  }
}

const page = readFileSync(new URL('presence.html', import.meta.url));
const server = createServer((_, response) => response.setHeader('Content-Type', 'text/html; charset=utf-8').end(page));
new WebSocketServer({ server }).on('connection', (socket, { url = '' }) => {
  const asked = new URL(url, 'http://localhost').searchParams;
  // Your program finds out here who it is: this one believes everybody.
  const name = asked.get('name') ?? 'somebody';
  const known = devices.get(asked.get('key') ?? '');
  const device = known?.name === name ? comeBack(known, socket, Number(asked.get('received')) || 0) : logIn(name, socket);

  let isAlive = true;
  const pulse = setInterval(() => {
    if (!isAlive) return socket.terminate();
    isAlive = false;
    socket.ping();
  }, 10_000);
  socket.on('pong', () => void (isAlive = true)).on('error', () => {});
  socket.on('message', (data) => {
    const { to, text, status, received } = read(String(data));
    if (typeof received === 'number') device.connection.received(received);
    if (status === 'hidden') device.connection.hide();
    if (status === 'online' || status === 'away') device.connection.show(status);
    if (typeof to === 'string') deliver(to, { from: name, text: String(text) });
  });
  socket.on('close', (code) => {
    clearInterval(pulse);
    if (device.socket !== socket) return; // The device has come back on another one.
    if (code === 1000) device.connection.end(); // She has logged out.
    else device.connection.lost();
  });
});
server.listen(Number(process.argv[2] ?? 8080), '127.0.0.1', () => console.log(`http://localhost:${(server.address() as { port: number }).port}`));
