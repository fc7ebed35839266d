/** `npm run bench -- --only hub`: the hub beside Socket.IO with connection state recovery, in one
 *  run, all over WebSocket on loopback. docs/guides/hub.md has the method. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { io } from 'socket.io-client';
import { createHubClient } from '../../src/hub/client.ts';
import { createHub } from '../../src/hub/index.ts';
import { start } from './hub/process.ts';
import { startProxy } from './hub/proxy.ts';
import { table } from './report.ts';

const count = (fallback: string) => ({ type: 'string', default: fallback }) as const;
const { values } = parseArgs({
  options: { cuts: count('1000'), restarts: count('20'), messages: count('20000'), rounds: count('7') },
});
function option(name: keyof typeof values): number {
  if (!(Number(values[name]) >= 1)) throw new Error(`--${name} must be a number, at least 1`);
  return Math.floor(Number(values[name]));
}
const [cuts, restarts, messages, rounds] = [option('cuts'), option('restarts'), option('messages'), option('rounds')];
const [USERS, IDLE, RETRY_MS] = [20, 500, 10];

interface Client {
  send(to: string, text: string): void;
  close(): void;
}
type Connect = (port: number, user: string, hear: (text: string) => void) => Promise<Client>;

const hubClient =
  (create: typeof createHubClient): Connect =>
  (port, user, hear) =>
    new Promise((resolve) => {
      const client = create<string>({
        connect: `ws://127.0.0.1:${port}/?user=${user}`,
        retryDelay: () => RETRY_MS,
        onEvent(event) {
          if (event.type === 'message') hear(event.message);
          if (event.type !== 'connected') return;
          resolve({ send: (to, text) => void client.send({ user: to }, text), close: () => void client.stop() });
        },
      });
    });

const socketIoClient =
  (isConfirmed: boolean): Connect =>
  (port, user, hear) =>
    new Promise((resolve) => {
      const socket = io(`ws://127.0.0.1:${port}`, {
        query: { user },
        transports: ['websocket'],
        forceNew: true,
        reconnectionDelay: RETRY_MS,
        reconnectionDelayMax: RETRY_MS,
        ...(isConfirmed && { retries: 1_000, ackTimeout: 5_000 }),
      });
      socket.on('chat', (_, text) => hear(text));
      socket.once('welcome', () =>
        resolve({ send: (to, text) => socket.emit('chat', to, text), close: () => socket.close() }),
      );
    });

type Server = Awaited<ReturnType<typeof start>>;

/** Lost and duplicated messages, while connections are cut and the server restarts. */
async function faults(server: Server, connect: Connect): Promise<string[]> {
  let seed = 1;
  const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  const pick = () => Math.floor(random() * USERS);
  const proxy = await startProxy(server.port);
  const arrivals: number[] = [];
  let heard = 0;
  const hear = (text: string) => void ((arrivals[Number(text)]! += 1), (heard += 1));
  const clients = await Promise.all(Array.from({ length: USERS }, (_, user) => connect(proxy.port, `u${user}`, hear)));
  for (let cut = 1; cut <= cuts; cut += 1) {
    const choice = random();
    while (!proxy.cut(choice, 10)) await sleep(5);
    for (let each = 0; each < 5; each += 1) clients[pick()]!.send(`u${pick()}`, String(arrivals.push(0) - 1));
    if (Math.floor((cut * restarts) / cuts) > Math.floor(((cut - 1) * restarts) / cuts)) await server.ask('restart');
    await sleep(10);
  }
  // Longer than Socket.IO waits before it retries.
  for (let before = -1; before < heard; await sleep(6_000)) before = heard;
  for (const client of clients) client.close();
  proxy.close();
  const [lost, twice] = [arrivals.filter((times) => times === 0), arrivals.filter((times) => times > 1)];
  return [`${lost.length} of ${arrivals.length}`, String(twice.length)];
}

/** The server's CPU time for each message: each client answers the next, so 20 messages are under way. */
async function cpu(server: Server, connect: Connect, prefix: string): Promise<number> {
  const text = 'x'.repeat(100);
  let [toSend, toHear, done] = [0, 0, () => {}];
  const pass = (user: number) => toSend-- > 0 && clients[user]!.send(`${prefix}${(user + 1) % USERS}`, text);
  const hear = (user: number) => () => (--toHear === 0 ? done() : pass(user));
  const clients = await Promise.all(
    Array.from({ length: USERS }, (_, user) => connect(server.port, `${prefix}${user}`, hear(user))),
  );
  const round = (size: number) =>
    new Promise<void>((resolve) => {
      [toSend, toHear, done] = [size, size, resolve];
      for (const user of clients.keys()) pass(user);
    });
  await round(Math.ceil(messages / 2));
  const before = await server.ask('time');
  await round(messages);
  const after = await server.ask('time');
  for (const client of clients) client.close();
  return (after.cpu - before.cpu) / messages;
}

const kib = (bytes: number) => `${(bytes / 1_024).toFixed(1)} KiB`;

/** The growth of the server's heap for each idle connection, socket included. */
async function memory(server: Server, connect: Connect): Promise<string> {
  const crowd = (prefix: string, length: number) =>
    Promise.all(Array.from({ length }, (_, user) => connect(server.port, `${prefix}${user}`, () => {})));
  const clients = await crowd('warm', 50);
  const before = await server.ask('collect');
  for (let batch = 0; batch < IDLE / 50; batch += 1) clients.push(...(await crowd(`idle${batch}-`, 50)));
  const after = await server.ask('collect');
  for (const client of clients) client.close();
  return kib((after.heap - before.heap) / IDLE);
}

/** The same without sockets: 5,000 users with one connection and a status each, who have each had a message. */
async function ownMemory(): Promise<string> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const heap = () => (collect(), process.memoryUsage().heapUsed);
  const hub = createHub({ defaultStatus: 'online', contacts: () => [], heartbeat: Infinity });
  const socket = { send() {}, close() {} };
  const before = heap();
  const links = Array.from({ length: 5_000 }, (_, user) => hub.accept(`u${user}`, socket));
  for (const [user, { receive }] of links.entries()) {
    const frames = [
      { type: 'hello', client: `client-${user}`, attempt: 1, earlier: [], batches: true },
      { type: 'send', seq: 1, to: { user: `u${user}` }, message: 'x' },
      { type: 'ack', received: 1 },
    ];
    for (const frame of frames) {
      receive(JSON.stringify(frame));
      await new Promise(setImmediate);
    }
  }
  const grown = (heap() - before) / links.length;
  await hub.stop();
  return kib(grown);
}

const own = await ownMemory();
const kinds = [
  ['hub', 'hub', hubClient(createHubClient)],
  ['Socket.IO, recovery', 'socket.io', socketIoClient(false)],
  ['Socket.IO, recovery and retries', 'socket.io', socketIoClient(true)],
] as const;
const subjects = [];
for (const [name, kind, connect] of kinds) {
  const server = await start(kind);
  subjects.push({ name, server, connect, heap: await memory(server, connect), times: [] as number[] });
}
// In turns, so that a change of the machine's speed concerns all.
for (let round = 0; round < rounds; round += 1)
  for (const { server, connect, times } of subjects) times.push(await cpu(server, connect, `c${round}-`));
const rows: string[][] = [];
for (const { name, server, connect, heap, times } of subjects) {
  const median = times.sort((a, b) => a - b)[Math.floor(rounds / 2)]!;
  rows.push([name, ...(await faults(server, connect)), `${median.toFixed(1)} µs`, heap]);
  console.error(`measured: ${rows.at(-1)!.join(' | ')}`);
  server.stop();
}
const head = [`${cuts} cuts, ${restarts} restarts`, 'lost', 'duplicated', 'CPU for a message', 'heap for a connection'];
console.log(`${table(head, rows)}\n\nThe hub's own part of a connection: ${own}`);
