/** `npm run bench -- --only crowd`: one large room in a hub with SQLite, beside Socket.IO, over `ws` on loopback.
 *  docs/guides/hub.md has the method. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { io } from 'socket.io-client';
import { WebSocket } from 'ws';
import { createHubClient } from '../../src/hub/client.ts';
import { start } from './hub/process.ts';
import { table } from './report.ts';

const { values } = parseArgs({
  options: { members: { type: 'string' }, rounds: { type: 'string' } },
});
const [members, rounds] = [Number(values.members ?? 2_000), Number(values.rounds ?? 3)];
if (![members, rounds].every((each) => Number.isSafeInteger(each) && each > 0))
  throw new Error('--members and --rounds must be whole numbers, at least 1');
const [LOGINS_AT_ONCE, MESSAGES, PAUSE_MS] = [100, 9, 300];

interface Member {
  say(text: string): void;
  /** How many members it shows. */
  sees(): number;
  close(): void;
}
type Connect = (port: number, user: string, hear: () => void) => Promise<Member>;
let frames = 0;

const hubMember: Connect = (port, user, hear) =>
  new Promise((resolve) => {
    const client = createHubClient<string>({
      connect: ({ opened, receive, closed }) =>
        new WebSocket(`ws://127.0.0.1:${port}/?user=${user}`)
          .on('open', opened)
          .on('message', (data) => ++frames && receive(String(data)))
          .on('close', closed)
          .on('error', closed),
      onEvent(event) {
        if (event.type === 'message') hear();
        if (event.type === 'joined' && event.user === user) resolve(member);
      },
    });
    const member: Member = {
      say: (text) => void client.send({ room: 'all' }, text),
      sees: () => client.rooms.get('all')?.size ?? 0,
      close: client.stop,
    };
  });

const socketIoMember: Connect = (port, user, hear) =>
  new Promise((resolve) => {
    const query = { user, room: 'all' };
    const socket = io(`ws://127.0.0.1:${port}`, { query, transports: ['websocket'], forceNew: true });
    socket.io.engine.on('packet', () => ++frames);
    const member: Member = {
      say: (text) => socket.emit('chat', 'all', text),
      sees: () => 1,
      close: () => socket.close(),
    };
    socket.on('chat', hear).once('welcome', () => resolve(member));
  });

const median = (numbers: readonly number[]) => numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)]!;

/** @param shown how many members each must show before the login counts as over */
async function measure(kind: string, connect: Connect, shown: number) {
  const server = await start(kind, String(members));
  const crowd: Member[] = [];
  let [next, unheard, done] = [0, 0, () => {}];
  async function logIn(): Promise<void> {
    while (next < members) crowd.push(await connect(server.port, `u${next++}`, () => --unheard === 0 && done()));
  }
  frames = 0;
  const begun = performance.now();
  await Promise.all(Array.from({ length: LOGINS_AT_ONCE }, logIn));
  while (crowd.some((member) => member.sees() < shown)) await sleep(5);
  const login = { login: performance.now() - begun, frames };
  const [before, times] = [await server.ask('collect'), [] as number[]];
  for (let number = 0; number < MESSAGES; number += 1) {
    const sent = performance.now();
    await new Promise<void>((resolve) => {
      [unheard, done] = [members, resolve];
      crowd[0]!.say('x'.repeat(100));
    });
    times.push(performance.now() - sent);
    await sleep(PAUSE_MS);
  }
  // The last acknowledgements, and their checkpoint, count too.
  await sleep(1_000);
  const cpu = ((await server.ask('time')).cpu - before.cpu) / MESSAGES / 1_000;
  for (const member of crowd) member.close();
  server.stop();
  await sleep(PAUSE_MS);
  return { ...login, message: median(times), cpu };
}

const subjects: (readonly [name: string, ...Parameters<typeof measure>])[] = [
  ['Socket.IO', 'socket.io', socketIoMember, 1],
  ['hub, members not shown', 'quiet room', hubMember, 1],
  ['hub, members shown', 'room', hubMember, members],
];
type Result = Awaited<ReturnType<typeof measure>>;
const results = subjects.map((): Result[] => []);
// In turns, so that a change of the machine's speed concerns all.
for (let round = 0; round < rounds; round += 1)
  for (const [index, [, ...given]] of subjects.entries()) results[index]!.push(await measure(...given));
const figureOf = (index: number, key: keyof Result) => median(results[index]!.map((each) => each[key]));
const rows = subjects.map(([name], index) => [
  name,
  String(figureOf(index, 'frames')),
  ...(['login', 'message', 'cpu'] as const).map(
    (key) => `${figureOf(index, key).toFixed(0)} ms (${(figureOf(index, key) / figureOf(0, key)).toFixed(2)})`,
  ),
]);
console.log(table([`${members} members`, 'frames to log in', 'login', 'a message', "server's CPU for it"], rows));
