/** What a room's messages cost while its subscribers are away: processor time, disk, memory, and how long another
 *  user's chat waits. It runs beside the same room without subscriptions, and beside another checkout. Linux only.
 *  `npm run bench -- --only team [--before DIR] [--members N] [--messages N] [--cases LIST]` @module */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { BareJid } from '../../machines/vocabulary.ts';
import { writeRoom } from '../../properties/random/world/contents.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import type { StreamClient } from '../system/hostile/raw-client.ts';
import { THIS_CHECKOUT, withServer, type DefaultServer } from './default-server.ts';
import { atRest, cpuMicros } from './load/process.ts';
import { show, table } from './report.ts';
import { openEndpoint } from './servers/endpoint.ts';

const { values } = parseArgs({
  options: {
    before: { type: 'string' },
    members: { type: 'string', default: '1000' },
    messages: { type: 'string', default: '500' },
    cases: { type: 'string', default: 'paced,burst,missed,large' },
  },
});

interface Case {
  readonly about: string;
  readonly messages: number;
  readonly length: number;
  /** The speaker doesn't wait for the echo of each message. */
  readonly isBurst?: true;
  readonly reportsMissed?: true;
}

const messages = Number(values.messages);
const cases: Readonly<Record<string, Case>> = {
  paced: { about: 'short messages, each after the echo of the last', messages, length: 60 },
  burst: { about: 'short messages at once', messages, length: 60, isBurst: true },
  missed: { about: 'short messages in turn, with webhooks.missed', messages, length: 60, reportsMissed: true },
  large: { about: 'messages of 200 kB', messages: 2, length: 200_000, isBurst: true },
};

const ROOM = 'team@rooms.localhost';
const jidOf = (name: string): BareJid => `${name}@localhost` as BareJid;
const members = Array.from({ length: Number(values.members) }, (_, number) => jidOf(`member${number}`));

/** Fills a data directory with the store of the checkout that will open it. */
async function fill(checkout: string, directory: string, isSubscribed: boolean): Promise<void> {
  const own = (await import(resolve(checkout, 'src/index.ts'))) as typeof import('../../src/index.ts');
  const [store, credentials] = await Promise.all([own.sqliteStore({ directory }), own.deriveCredentials('secret')]);
  const accounts = [...members, ...['speaker', 'witness'].map(jidOf)];
  await Promise.all(accounts.map((account) => store.perform({ op: 'account.create', account, credentials })));
  await store.perform(writeRoom(ROOM, jidOf('speaker'), undefined, isSubscribed ? members : []));
  await store.close();
}

/** The size of the database with its log written back, and how many messages wait in it. */
function stored(data: string): { bytes: number; waiting: number } {
  const database = new DatabaseSync(join(data, 'waystate.db'), { readOnly: true });
  const row = database
    .prepare(
      `SELECT page_count * page_size AS bytes, (SELECT count(*) FROM offline) AS waiting
      FROM pragma_page_count, pragma_page_size`,
    )
    .get();
  database.close();
  return row as ReturnType<typeof stored>;
}

async function speak(speaker: StreamClient, { messages, length, isBurst }: Case): Promise<void> {
  const ids = Array.from({ length: messages }, (_, number) => `m${number}`);
  const say = (id: string) =>
    speaker.send(`<message to="${ROOM}" type="groupchat" id="${id}"><body>${'x'.repeat(length)}</body></message>`);
  if (isBurst) ids.forEach(say);
  for (const id of ids) {
    await (isBurst ? speaker : say(id)).hears(`id="${id}"`);
    speaker.discardRead();
  }
  // The answer comes once the store has the events.
  await speaker.send(`<iq type="get" id="end"><ping xmlns="${NS.ping}"/></iq>`).hears('id="end"');
}

/** Chats until some work has ended. @returns the round trips in ms, sorted */
async function chatDuring(witness: StreamClient, work: Promise<void>): Promise<number[]> {
  const [trips, ended] = [[] as number[], work.then(() => true)];
  do {
    const began = performance.now();
    await witness.send('<message to="witness@localhost/r" type="chat"><body>Hello</body></message>').hears('Hello');
    trips.push(performance.now() - began);
    witness.discardRead();
  } while (!(await Promise.race([ended, sleep(100, false)])));
  return trips.sort((a, b) => a - b);
}

async function measure({ pid, data, logIn }: DefaultServer, chosen: Case, subscribers: number) {
  const [speaker, witness] = await Promise.all([logIn('speaker', 'r'), logIn('witness', 'r')]);
  await speaker.send(`<presence to="${ROOM}/speaker"><x xmlns="${NS.muc}"/></presence>`).hears('<subject');
  await atRest(pid);
  const [before, cpu] = [stored(data), cpuMicros(pid)];
  const trips = await chatDuring(witness, speak(speaker, chosen));
  await atRest(pid);
  const [after, events] = [stored(data), chosen.messages * subscribers];
  if (after.waiting < events) throw new Error(`${after.waiting} of ${events} events wait`);
  return {
    'processor time for a message, ms': (cpuMicros(pid) - cpu) / 1_000 / chosen.messages,
    'growth of the database, MB': (after.bytes - before.bytes) / 1e6,
    'the same for an event, bytes': events === 0 ? NaN : (after.bytes - before.bytes) / events,
    'most resident memory, MB': Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1e3,
    "another user's chat, median, ms": trips[trips.length >> 1] ?? NaN,
    'the same, slowest, ms': trips.at(-1) ?? NaN,
  };
}

const { webhooks } = (await openEndpoint()).settings as { webhooks: { url: string; secret: string } };
const reporting = {
  WAYSTATE__WEBHOOKS__URL: webhooks.url,
  WAYSTATE__WEBHOOKS__SECRET: webhooks.secret,
  WAYSTATE__WEBHOOKS__MISSED: 'true',
};

function run(checkout: string, chosen: Case, isSubscribed: boolean) {
  // A public server has no inspector, and the speaker is faster than a client may be.
  const limits = { WAYSTATE__LIMITS__STANZAS_PER_SECOND: '100000', WAYSTATE__LIMITS__BYTES_PER_SECOND: '100000000' };
  const env = { WAYSTATE__INSPECTOR__ENABLED: 'false', ...limits, ...(chosen.reportsMissed && reporting) };
  const work = (server: DefaultServer) => measure(server, chosen, isSubscribed ? members.length : 0);
  return withServer(checkout, work, env, (data) => fill(checkout, data, isSubscribed));
}

for (const name of values.cases.split(',')) {
  const chosen = cases[name];
  if (chosen === undefined)
    throw new Error(`There is no case ${name}. The cases are ${Object.keys(cases).join(', ')}.`);
  const [now, without] = [await run(THIS_CHECKOUT, chosen, true), await run(THIS_CHECKOUT, chosen, false)];
  const before = values.before === undefined ? undefined : await run(values.before, chosen, true);
  const rows = (Object.keys(now) as (keyof typeof now)[]).map((row) => {
    const others = [without, ...(before ? [before] : [])].flatMap((other) => [other[row], now[row] / other[row]]);
    return [row, ...[now[row], ...others].map((value) => (Number.isFinite(value) ? show(value) : ''))];
  });
  const heads = ['subscribed', 'not subscribed', 'ratio', ...(before ? ['before', 'ratio'] : [])];
  console.log(`${table([`${chosen.messages} ${chosen.about}`, ...heads], rows)}\n`);
}
