/** The same work for an account with few and with many conversations, and in a room with few and with many members. The
 *  stores are filled as an earlier release would have left them. Not here: stores of two sizes (compare.ts). @module */
import assert from 'node:assert';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { databaseFile } from '../../../src/stores/sqlite/sqlite-database.ts';
import { Cluster } from '../../src/stores/postgres/cluster.ts';
import { microsOf } from '../load/process.ts';
import { grownStore } from '../population.ts';
import { show, table } from '../report.ts';
import { inTurns, roundOf, rowOf, type Comparison } from './compare.ts';
import { ask, ping, Subject, type Case } from './subject.ts';

const settings = { rooms: { limits: { affiliations: 20_000 } } };
const roomOf = (number: number): string => `room${number}@rooms.localhost`;
/** The seller is a member of all rooms, and all users are members of the hall. */
const [seller, hall] = ['hoarder', roomOf(0)];

/** @param scripts SQL for a store that the checkout `root` has just made */
async function storeWith(
  { database, folder }: Comparison,
  size: number,
  root: string | undefined,
  scripts: AsyncIterable<string>,
): Promise<Subject> {
  const data = join(mkdtempSync(join(folder, 'axes-')), 'data');
  mkdirSync(data, { recursive: true });
  const cluster = database === 'postgres' ? new Cluster([]) : undefined;
  await cluster?.create();
  const subject = new Subject(
    { accounts: size, data, ...(cluster && { cluster }), number: () => assert.fail('no query') },
    root,
  );
  await subject.start().then(() => subject.stop());
  using file = cluster ? undefined : new DatabaseSync(databaseFile(data));
  const sql = async (script: string) => (cluster ? cluster.sql(script) : file?.exec(script));
  // The population expects to number the nodes itself.
  await sql(cluster ? 'TRUNCATE node RESTART IDENTITY CASCADE' : 'DELETE FROM node');
  for await (const script of scripts) await sql(script);
  await cluster?.sql('VACUUM ANALYZE');
  return subject;
}

async function* withConversations(size: number, isSubscribed: boolean): AsyncGenerator<string> {
  function admitting(names: readonly string[], more = {}): string {
    const members = names.map((name) => JSON.stringify({ jid: `${name}@localhost`, affiliation: 'member', ...more }));
    return `UPDATE room SET record = replace(record, '"affiliations":[', '"affiliations":[${members.join()},')`;
  }
  yield* grownStore(size, Date.now());
  yield admitting([seller], isSubscribed ? { subscription: { nick: seller, nodes: ['messages'] } } : {});
  yield `${admitting(Array.from({ length: size - 3 }, (_, n) => `user${n + 3}`))} WHERE jid = '${hall}'`;
}

async function* onlyRooms(size: number): AsyncGenerator<string> {
  for await (const script of grownStore(size, Date.now())) if (/INTO room\b/.test(script)) yield script;
}

const filled = (comparison: Comparison, size: number, root?: string, isSubscribed = false): Promise<Subject> =>
  storeWith(comparison, size, root, withConversations(size, isSubscribed));

const send = (subject: Subject, to: string) => subject.perform('messages.send', { from: 'user1', to, body: 'Hello' });
const list = (subject: Subject, account: string) =>
  subject.perform<{ total: number }>('conversations.list', { account, limit: 20 });

/** @param placeOf the reader and the room of a call */
function casesOf(placeOf: (subject: Subject, n: number) => readonly [string, string]): Record<string, Case> {
  const afterMessage =
    (call: (subject: Subject, account: string, room: string) => Promise<unknown>): Case =>
    async (subject, n) => {
      const [account, room] = placeOf(subject, n);
      await list(subject, account).then(() => send(subject, room));
      await subject.rest();
      return () => call(subject, account, room);
    };
  return {
    'one more member': (subject, n) => () =>
      subject.perform('rooms.setMember', {
        room: placeOf(subject, n)[1],
        account: subject.fresh(),
        affiliation: 'member',
      }),
    'a page': afterMessage(list),
    'a read marker': afterMessage((subject, account, room) =>
      subject.perform('conversations.markRead', { account, with: room }),
    ),
  };
}

/** The seller logs in, and is connected until she has read a message of one of her rooms. */
const login: Case = (subject, n) => async () => {
  const client = await subject.client().login(seller, 'SCRAM-SHA-1');
  const read = new Promise<void>((resolve) => (client.onStanza = (xml) => xml.includes('mucsub') && resolve()));
  client.send('<presence/>');
  await ask(client, 'get', ping);
  await Promise.all([read, send(subject, roomOf(subject.stored(n)))]);
  await client.close();
};

const axes = {
  'conversations of an account': (subject: Subject, n: number) => [seller, roomOf(subject.stored(n))] as const,
  'members of a room': (subject: Subject, n: number) => [`user${subject.stored(n)}`, hall] as const,
};

/** The processor time of one call in milliseconds, with what it leaves to the background. */
async function costOf(subject: Subject, call: () => Promise<unknown>): Promise<number> {
  const processes = subject.processes();
  const before = microsOf(processes);
  await call().then(() => subject.rest());
  return (microsOf(processes) - before) / 1000;
}

/** The two calls that read all there is, in another checkout and in this one. Each round has a new server.
 *  @returns the table */
export async function compareReads(comparison: Comparison, before: string): Promise<string> {
  const { database, accounts, only, rounds } = comparison;
  const chats = Math.min(accounts, 10_000);
  const reads = [
    {
      name: `the first list of ${show(chats)} conversations`,
      goal: 0.7,
      fill: (root?: string) => filled(comparison, chats, root),
      call: async (subject: Subject) => assert((await list(subject, seller)).total >= chats),
    },
    {
      name: `a search of ${show(accounts)} rooms`,
      goal: 0.5,
      fill: (root?: string) => storeWith(comparison, accounts, root, onlyRooms(accounts)),
      async call(subject: Subject) {
        const { total } = await subject.perform<{ total: number }>('rooms.list', { search: `Room${accounts - 1}` });
        assert.equal(total, 1);
      },
    },
  ];
  const rows = [];
  for (const { name, goal, fill, call } of reads.filter((each) => only.test(each.name))) {
    const costs: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round += 1)
      for (const [index, root] of [before, undefined].entries()) {
        const subject = await fill(root);
        try {
          await subject.start(settings);
          // The first operation loads the code of all.
          await subject.perform('rooms.list', { limit: 1 }).then(() => subject.rest());
          costs[index]?.push(await costOf(subject, () => call(subject)));
        } finally {
          await subject.stop().then(() => subject.store.cluster?.dispose());
        }
      }
    rows.push(rowOf(name, goal, costs));
  }
  return table([`${database}: processor time of a call, ms`, 'before', 'now', 'ratio', 'goal', 'met'], rows);
}

/** @param before another checkout, beside which the cost of a message is measured
 *  @returns the tables */
export async function compareAxes(comparison: Comparison, before: string | undefined): Promise<string> {
  const { database, accounts, only, rounds, say } = comparison;
  const sizes = [100, Math.min(accounts, 10_000)];
  const [own, pairs]: [Subject[], Subject[]] = [[], []];
  const [work, messages]: [string[][], string[][]] = [[], []];
  async function measure(rows: string[][], name: string, goal: number, both: Subject[], prepare: Case) {
    if (!only.test(name)) return;
    const values = await inTurns(both, rounds, (subject, round) => roundOf(subject, prepare, round, rows === messages));
    rows.push(rowOf(name, goal, values));
    say(`${database}: ${rows.at(-1)?.join('  ')}`);
  }
  await using endpoint = createServer((request, response) => request.resume().on('end', () => response.end()));
  await once(endpoint.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(endpoint.address() as AddressInfo).port}/`;
  const webhooks = { url, secret: `whsec_${'A'.repeat(44)}`, missed: true };
  try {
    for (const size of sizes) {
      const subject = await filled(comparison, size, undefined, true);
      own.push(subject);
      await subject.start(settings);
      const began = performance.now();
      assert((await list(subject, seller)).total >= size);
      say(`${database}: the first list of ${show(size)} conversations takes ${show(performance.now() - began)} ms`);
    }
    // The first list has warmed up only the larger server.
    for (const subject of own) await subject.stop().then(() => subject.start(settings));
    await measure(work, 'subscriptions of an account: a login', 2, own, login);
    for (const [axis, placeOf] of Object.entries(axes))
      for (const [name, each] of Object.entries(casesOf(placeOf)))
        await measure(work, `${axis}: ${name}`, 2, own, each);
    for (const size of before === undefined ? [] : sizes) {
      for (const subject of [...own, ...pairs]) await subject.stop();
      for (const root of [before, undefined]) pairs.push(await filled(comparison, size, root));
      const both = pairs.slice(-2);
      // The hall comes last, since a server goes on waking its members after a restart.
      for (const [axis, placeOf] of Object.entries(axes)) {
        for (const [suffix, more] of Object.entries({ '': {}, ', with message.missed': { webhooks } })) {
          for (const subject of both) await subject.stop().then(() => subject.start({ ...settings, ...more }));
          const message: Case = (subject, n) => async () => {
            for (let count = 0; count < 10; count += 1) await send(subject, placeOf(subject, n)[1]);
          };
          await measure(messages, `${show(size)} ${axis}${suffix}`, 1, both, message);
        }
      }
    }
  } finally {
    for (const subject of [...own, ...pairs]) await subject.stop().then(() => subject.store.cluster?.dispose());
  }
  const verdict = ['ratio', 'goal', 'met'];
  return [
    table([`${database}: processor time of a call, ms`, ...sizes.map(show), ...verdict], work),
    ...(before === undefined ? [] : [table(['of ten messages, ms', 'before', 'now', ...verdict], messages)]),
  ].join('\n\n');
}
