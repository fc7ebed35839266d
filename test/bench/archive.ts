/** What archives cost: `npm run bench -- --only archive`. Fills a store with more and more messages, and asks for pages
 *  of 50; then the processor time of a message that is archived, and of one that waits as well. The curve says whether
 *  a page depends on how much there is. @module */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { DatabaseSync } from 'node:sqlite';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { ArchiveEntry, ArchiveQuery } from '../../src/core/store/archive-operations.ts';
import type { Store } from '../../src/core/store/store.ts';
import { firstAt } from '../../src/stores/archive.ts';
import { databaseFile, openDatabase } from '../../src/stores/sqlite/sqlite-database.ts';
import { sqliteStore } from '../../src/stores/sqlite/sqlite.ts';
import { show, table } from './report.ts';

const { values } = parseArgs({
  options: {
    messages: { type: 'string', default: '10000,100000,1000000' },
    users: { type: 'string', default: '5000' },
    turns: { type: 'string', default: '300' },
    directory: { type: 'string', default: tmpdir() },
    writes: { type: 'string', default: '40000' },
  },
});
const sizes = values.messages.split(',').map(Number);
const [users, turns, writes] = [Number(values.users), Number(values.turns), Number(values.writes)];
// A message takes some 500 bytes, with its part of the indexes.
const needed = Math.max(...sizes) * 1000;
const { bavail, bsize } = statfsSync(values.directory);
if (bavail * bsize < needed)
  throw new Error(
    `${values.directory} needs ${show(needed / 1e9)} GB of free space: give another --directory, or fewer --messages`,
  );

/** The same pseudo-random numbers in every run (Park and Miller). */
let state = 7;
const random = (below: number): number => (state = (state * 48_271) % 2_147_483_647) % below;
/** Some have much more than others. */
const someone = (): number => Math.floor((random(1e6) / 1e6) ** 2 * users);
/** Each has thirty others to write with. */
const other = (user: number): number => (user + 1 + random(30) ** 2) % users;
const pairOf = (user: number): readonly [user: number, other: number] => [user, other(user)];
const nameOf = (user: number): BareJid => `user${user}@example.org` as BareJid;
const year = 365 * 24 * 60 * 60 * 1000;
const begin = Date.UTC(2025, 0);
/** How much of the year there is. */
let span = 0;
const textOf = (number: number): string =>
  (
    `<message xmlns="jabber:client" from="user${number % users}@example.org/phone" `
    + `to="user@example.org" type="chat" id="${number}"><body>`
  ).padEnd(380, 'word ') + '</body></message>';

function makeAccounts(database: DatabaseSync): void {
  const statements = [
    'INSERT INTO account (jid, roster_version, offline_sequence) VALUES (?, 0, 0)',
    'INSERT INTO owner (jid) VALUES (?)',
    'INSERT INTO peer (jid) VALUES (?)',
  ].map((sql) => database.prepare(sql));
  database.exec('BEGIN');
  for (let user = 0; user < users; user++) for (const statement of statements) statement.run(nameOf(user));
  database.exec('COMMIT');
}

/** Messages of a year, in their order, as they would have come. */
function fill(database: DatabaseSync, from: number, to: number, all: number): void {
  database.exec('PRAGMA synchronous = OFF; PRAGMA cache_size = -1500000; PRAGMA wal_autocheckpoint = 100000');
  const insert = database.prepare('INSERT INTO archive (id, owner, peer, resource, xml) VALUES (?, ?, ?, ?, ?)');
  for (let number = from; number < to;) {
    database.exec('BEGIN');
    for (const end = Math.min(to, number + 100_000); number < end; number += 2) {
      const [sender, receiver, id, text] = [
        someone(),
        0,
        firstAt(begin + Math.floor((number / all) * year)) + (number % 1024),
        textOf(number),
      ];
      const peer = other(sender) + receiver;
      insert.run(id, sender + 1, peer + 1, 'phone', text);
      insert.run(id + 1, peer + 1, sender + 1, 'phone', text);
    }
    database.exec('COMMIT');
  }
  database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
}

type Page = Partial<ArchiveQuery>;

/** Pages, of somebody with as much as there was in the middle of the year. */
const pages: Readonly<Record<string, (user: number, middle: number | undefined) => Page>> = {
  newest: () => ({ isLast: true }),
  after: (_, middle) => (middle === undefined ? {} : { after: middle }),
  before: (_, middle) => ({ isLast: true, ...(middle !== undefined && { before: middle }) }),
  'with, newest': (user) => ({ with: nameOf(other(user)), isLast: true }),
  'with a resource that nobody had': (user) => ({ with: `${nameOf(other(user))}/none`, isLast: true }),
  'from a time on': () => ({ start: begin + span / 3 + random(span / 3) }),
  'the size, up to 1000': () => ({ limit: 0, countTo: 1000 }),
};

/** A page of somebody.
 *  @param hasMiddle it may begin in the middle of the archive, which has to be looked for before */
async function questionOf(
  store: Store,
  make: (typeof pages)[string],
  hasMiddle: boolean,
): Promise<() => Promise<unknown>> {
  const owner = nameOf(someone());
  const ask = (page: Page) =>
    store.perform({ op: 'archive.read', owner, isLast: false, limit: 50, maxLength: 262_144, ...page });
  const middle = !hasMiddle ? undefined : (await ask({ start: begin + span / 2, limit: 1 }))?.messages[0]?.id;
  const page = make(Number(owner.slice(4, owner.indexOf('@'))), middle);
  return () => ask(page);
}

/** Milliseconds until the answer is there. */
async function timeOf(ask: () => Promise<unknown>): Promise<number> {
  const from = performance.now();
  await ask();
  return performance.now() - from;
}

const part = (figures: readonly number[], share: number): number =>
  figures.toSorted((a, b) => a - b)[Math.floor(figures.length * share)] ?? NaN;

/** Each kind of page, asked for a second time, and as the first after the system has forgotten the file: milliseconds
 *  of the tenth and the fiftieth of a hundred, since others may be at work on the machine. And the processor time of
 *  the second time, of all threads. */
async function measureReading(directory: string, size: number): Promise<void> {
  const rows: string[][] = [];
  for (const [name, make] of Object.entries(pages)) {
    const store = await sqliteStore({ directory });
    const warm: number[] = [];
    let cpuUs = 0;
    for (let turn = 0; turn < turns; turn++) {
      const ask = await questionOf(store, make, true);
      await ask();
      const before = process.cpuUsage();
      warm.push(await timeOf(ask));
      const { user, system } = process.cpuUsage(before);
      cpuUs += user + system;
    }
    await store.close();
    const cold: number[] = [];
    for (let turn = 0; turn < turns / 5; turn++) {
      spawnSync('dd', [`if=${databaseFile(directory)}`, 'iflag=nocache', 'count=0'], { stdio: 'ignore' });
      const opened = await sqliteStore({ directory });
      cold.push(await timeOf(await questionOf(opened, make, false)));
      await opened.close();
    }
    rows.push([
      name,
      show(cpuUs / 1000 / turns),
      ...[warm, cold].flatMap((figures) => [show(part(figures, 0.1)), show(part(figures, 0.5))]),
    ]);
  }
  const bytes = statSync(databaseFile(directory)).size;
  process.stdout.write(
    `\n${size} messages, ${show(bytes / 1e6)} MB\n\n`
      + `${table(['page', 'CPU ms', 'warm ms, p10', 'p50', 'cold ms, p10', 'p50'], rows)}\n`,
  );
}

/** Requests with so many under way at any time, as under load; microseconds of all threads for each message. */
async function measureWriting(perRequest: number, request: (at: number) => Promise<unknown>): Promise<number> {
  let left = writes / perRequest;
  const work = async (): Promise<void> => {
    while (left-- > 0) await request(Date.now());
  };
  const before = process.cpuUsage();
  await Promise.all(Array.from({ length: 100 }, work));
  const { user, system } = process.cpuUsage(before);
  return (user + system) / writes;
}

async function measureAllWriting(directory: string, size: number): Promise<void> {
  const store = await sqliteStore({ directory });
  let number = 0;
  // Those who are at work: the fewer they are, the more of their pages of the indexes are the same.
  const few = Array.from({ length: 50 }, () => pairOf(someone()));
  const someOf = (pairs: typeof few | undefined) => pairs?.[random(pairs.length)] ?? pairOf(someone());
  const entry = (owner: number, peer: number, at: number): ArchiveEntry => ({
    owner: nameOf(owner),
    peer: `${nameOf(peer)}/phone`,
    at,
    xml: textOf(number++),
  });
  const archive =
    (pairs?: typeof few) =>
    (at: number): Promise<unknown> => {
      const [sender, receiver] = someOf(pairs);
      return store.perform({
        op: 'archive.append',
        entries: [entry(sender, receiver, at), entry(receiver, sender, at)],
      });
    };
  const wait =
    (pairs?: typeof few) =>
    (at: number): Promise<unknown> =>
      store.perform({ op: 'archive.append', entries: [{ ...entry(...someOf(pairs), at), offline: { limit: 1e6 } }] });
  const only =
    (pairs?: typeof few) =>
    (at: number): Promise<unknown> =>
      store.perform({ op: 'offline.append', account: nameOf(someOf(pairs)[0]), at, xml: textOf(number++), limit: 1e6 });
  const rows: string[][] = [];
  const kinds: readonly (readonly [string, number, (at: number) => Promise<unknown>])[] = [
    ['archived, 50 pairs at work', 2, archive(few)],
    ['waits and is archived', 1, wait(few)],
    ['waits, without an archive', 1, only(few)],
    [`archived, ${users} users at work`, 2, archive()],
    ['waits and is archived', 1, wait()],
    ['waits, without an archive', 1, only()],
  ];
  for (const [name, perRequest, request] of kinds) {
    const figures: number[] = [];
    for (let round = 0; round < 3; round++) figures.push(await measureWriting(perRequest, request));
    rows.push([name, show(part(figures, 0)), show(part(figures, 0.5))]);
  }
  await store.close();
  process.stdout.write(
    `\nWriting to a store of ${size} messages\n\n${table(['message', 'least µs', 'median µs'], rows)}\n`,
  );
}

const directory = mkdtempSync(join(values.directory, 'waystate-archive-'));
try {
  const database = openDatabase({ directory });
  makeAccounts(database);
  database.close();
  for (const [index, size] of sizes.entries()) {
    const grown = openDatabase({ directory });
    fill(grown, sizes[index - 1] ?? 0, size, Math.max(...sizes));
    grown.close();
    span = (size / Math.max(...sizes)) * year;
    if (turns > 0) await measureReading(directory, size);
  }
  await measureAllWriting(directory, Math.max(...sizes));
} finally {
  rmSync(directory, { recursive: true });
}
