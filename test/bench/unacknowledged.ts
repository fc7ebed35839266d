/** What a session costs that reads thousands of messages of 1 kB, acknowledges none (XEP-0198 §4), and ends: processor
 *  time, the longest wait of another user, and the growth of the server's memory. Linux only.
 *  `npm run bench -- --only unacknowledged [--before DIR] [--messages LIST] [--cases LIST]` @module */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { NS } from '../../src/core/xml/namespaces.ts';
import { answersTo } from '../system/hostile/dialogue.ts';
import type { StreamClient } from '../system/hostile/raw-client.ts';
import { THIS_CHECKOUT, withServer } from './default-server.ts';
import type { DefaultServer } from './default-server.ts';
import { microsOf } from './load/process.ts';
import { show, table } from './report.ts';

interface Case {
  /** Sessions that write, 20 of each account. */
  readonly senders?: number;
  /** The messages are for the bare JID, and the recipient's clients send no presence. */
  readonly isBot?: boolean;
  /** The session may be resumed. It loses its connection, and ends when its client binds the same name anew. */
  readonly mayResume?: boolean;
  /** A second client is connected, and gets the messages in place of the store. */
  readonly hasDesktop?: boolean;
  /** A second session has lost its connection, and may be resumed. */
  readonly hasSleeper?: boolean;
  /** The client doesn't use XEP-0198, so the server keeps nothing: this is what the traffic itself costs. */
  readonly isPlain?: boolean;
  /** Identifiers are as long as a UUID. V8 doesn't copy such a text, and refers to the read that has brought it. */
  readonly idLength?: number;
}

const cases: Readonly<Record<string, Case>> = {
  plain: { isPlain: true },
  alone: {},
  uuid: { idLength: 36 },
  senders: { senders: 40 },
  desktop: { hasDesktop: true },
  detached: { mayResume: true },
  sleeper: { hasSleeper: true },
  bot: { isBot: true },
  bots: { isBot: true, hasDesktop: true },
};

const { values } = parseArgs({
  options: {
    checkout: { type: 'string', default: THIS_CHECKOUT },
    before: { type: 'string' },
    messages: { type: 'string', default: '3250,13000' },
    cases: { type: 'string', default: Object.keys(cases).join() },
    resume: { type: 'boolean', default: false },
    desktop: { type: 'boolean', default: false },
  },
});

const megabytes = (pid: number, field: string): number =>
  Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;

/** The time for which the event loop has had a core: unlike the time of day, it doesn't depend on other processes. */
const busyMs = (pid: number): number => parseFloat(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8')) / 1e6;

/** Collects the numbers of the messages that a client reads from now on, and keeps nothing else. */
function tally(client: StreamClient, ids: Set<string>): StreamClient {
  let tail = '';
  client.socket.removeAllListeners('data').on('data', (bytes: Buffer) => {
    const text = tail + bytes.toString();
    for (const [, id = ''] of text.matchAll(/ id="m(\d+)"/g)) ids.add(id);
    tail = text.slice(-48);
  });
  return client;
}

async function flood(senders: readonly StreamClient[], to: string, total: number, idLength = 0): Promise<void> {
  const body = `<body>${'x'.repeat(1_000)}</body>`;
  const write = async ({ socket }: StreamClient, first: number): Promise<void> => {
    for (let number = first; number < total; number += senders.length) {
      const id = `m${String(number).padStart(idLength - 1, '0')}`;
      if (!socket.write(`<message to='${to}' type='chat' id='${id}'>${body}</message>`)) await once(socket, 'drain');
    }
  };
  await Promise.all(senders.map(write));
}

const NOTE = `<message to='nurse@localhost' type='chat'><body>Anon!</body></message>`;

/** Has another user ping the server during some work, and until the server does little else for 50 pings. Every
 *  tenth ping is behind a message, and so waits for the store too.
 *  @returns the server's processor time, and the longest that a ping has waited and that the event loop has worked
 *   between two answers */
async function observe(pid: number, witness: StreamClient, work: () => Promise<unknown>) {
  const [times, progress] = [[microsOf([pid])], { isDone: false }];
  const working = work().finally(() => (progress.isDone = true));
  let [waitMs, workMs] = [0, 0];
  while (!progress.isDone || (times.at(-1) ?? 0) - (times.at(-50) ?? -Infinity) > 120_000) {
    const busy = busyMs(pid);
    await sleep(10);
    const began = performance.now();
    await answersTo(witness, times.length % 10 === 0 ? NOTE : '');
    waitMs = Math.max(waitMs, performance.now() - began);
    workMs = Math.max(workMs, busyMs(pid) - busy);
    witness.discardRead();
    times.push(microsOf([pid]));
  }
  await working;
  return { micros: microsOf([pid]) - (times[0] ?? 0), waitMs, workMs };
}

async function logInSenders({ register, logIn }: DefaultServer, count: number): Promise<StreamClient[]> {
  const senders = [];
  for (let number = 0; number < count; number += 1) {
    const name = `romeo${Math.floor(number / 20)}`;
    if (number % 20 === 0) await register(name);
    senders.push(await logIn(name));
  }
  return senders;
}

/** Waits until a count has reached a total, or has stood still for ten seconds. */
async function untilCounted(count: () => number, total: number): Promise<void> {
  for (let [last, still] = [count(), 0]; last < total && still < 100; last = count()) {
    await sleep(100);
    still = count() === last ? still + 1 : 0;
  }
}

const enable = (mayResume: boolean): string => `<enable xmlns='${NS.streamManagement}' resume='${mayResume}'/>`;

const COLUMNS = ['flood, µs each', 'end, µs each', 'longest wait, ms', 'longest work, ms', 'added MB'];

/** @returns a figure for each of the {@link COLUMNS}
 *  @throws Error if a message is neither delivered to another client nor bounced */
async function measure(server: DefaultServer, kind: Case, total: number): Promise<readonly number[]> {
  const { pid, register, logIn } = server;
  const { isBot = false, isPlain = false, mayResume = values.resume, hasDesktop = values.desktop } = kind;
  const [read, settled] = [new Set<string>(), new Set<string>()];
  const presence = isBot ? '' : '<presence/>';
  const logInNext = async (name: string): Promise<unknown> =>
    tally(await logIn('juliet', name), settled).send(presence);
  for (const name of ['juliet', 'nurse']) await register(name);
  const [phone, witness] = [await logIn('juliet', 'phone'), await logIn('nurse')];
  const senders = (await logInSenders(server, kind.senders ?? 1)).map((sender) => tally(sender, settled));
  await answersTo(phone, (isPlain ? '' : enable(mayResume)) + presence);
  await answersTo(witness, '<presence/>');
  tally(phone, isPlain ? settled : read);
  if (kind.hasSleeper === true) {
    const tablet = await logIn('juliet', 'tablet');
    await answersTo(tablet, enable(true) + presence);
    tablet.destroy();
  }
  if (hasDesktop) await logInNext('desktop');

  // The server collects the garbage of its start after a second. Then the kernel is told to forget the peak so far.
  await sleep(2_000);
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
  const before = megabytes(pid, 'VmRSS');
  const flooding = await observe(pid, witness, async () => {
    await flood(senders, isBot ? 'juliet@localhost' : 'juliet@localhost/phone', total, kind.idLength);
    await untilCounted(() => Math.max(read.size, settled.size), total);
  });
  const ending = await observe(pid, witness, async () => {
    phone.destroy();
    await sleep(200);
    if (mayResume) await logInNext('phone');
  });
  const added = megabytes(pid, 'VmHWM') - before;

  if (!hasDesktop && !mayResume) await logInNext('desktop');
  await untilCounted(() => settled.size, total);
  if (settled.size < total) throw new Error(`${total - settled.size} messages were neither delivered nor bounced`);
  const longest = (['waitMs', 'workMs'] as const).map((figure) => Math.max(flooding[figure], ending[figure]));
  return [flooding.micros / total, ending.micros / total, ...longest, added];
}

const rows = [];
for (const name of values.cases.split(',')) {
  const kind = cases[name];
  if (kind === undefined) throw new Error(`There is no case ${name}. Choose from ${Object.keys(cases).join(', ')}.`);
  for (const total of values.messages.split(',')) {
    const run = (checkout: string) => withServer(checkout, (server) => measure(server, kind, Number(total)));
    const before = values.before === undefined ? undefined : await run(values.before);
    const cellOf = (now: number, column: number): string => {
      const old = before?.[column];
      return old === undefined ? show(now) : `${show(now)} / ${show(old)} = ${(now / old).toFixed(2)}`;
    };
    rows.push([name, total, ...(await run(values.checkout)).map(cellOf)]);
  }
}
console.log(table([values.before === undefined ? 'case' : 'now / before', 'messages', ...COLUMNS], rows));
