/** What each release from 0.2.0 on has stored, in SQLite, in PostgreSQL and in a backup, opens whole: today's server
 *  gives through the protocol what that release gave. How it was made: fill.ts in the folder of each. @module */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test, vi } from 'vitest';
import { wrapStore } from '../../src/core/store/wrap.ts';
import { createServer } from '../../src/server.ts';
import { postgresStore } from '../../src/stores/postgres.ts';
import { sqliteStore } from '../../src/stores/sqlite/sqlite.ts';
import { embedded, joining, until } from '../src/embedded/embedded.ts';
import { withPostgres } from '../src/stores/postgres/suite.ts';
import { isWhole } from '../support/effort.ts';
import { inventory as inventoryOf57bea4d0 } from './data-57bea4d0/inventory.ts';
import { contactsOfStaff } from './data-741f7705/directory.ts';
import { inventory as inventoryOf741f7705 } from './data-741f7705/inventory.ts';
import { inventory as inventoryOfB6b4fd04 } from './data-b6b4fd04/inventory.ts';
import { backlogOf } from './data-b6b4fd04/webhooks.ts';
import { eventsOf, inventory as inventoryOfBb8e8f81 } from './data-bb8e8f81/inventory.ts';
import { inventory as inventoryOfFe710d23 } from './data-fe710d23/inventory.ts';
import { inventory as inventoryOfSchema6, serveStored } from './data-schema-6/inventory.ts';
import type { Server } from './data-schema-6/inventory.ts';
import { cell, inventory as inventoryOfSchema9, sessionsIn } from './data-schema-9/inventory.ts';
import { expectIndexedRooms } from './indexed-rooms.ts';

type Kind = 'sqlite' | 'postgres';

interface Release {
  readonly version: string;
  readonly folder: string;
  /** The version of its SQLite schema. */
  readonly schema: number;
  readonly tables: readonly string[];
  readonly inventory: (server: Server, folder: string) => Promise<object>;
  /** When today's server is to start, in milliseconds since the epoch; now if left out. */
  readonly startsAt?: ((folder: string) => number) | undefined;
}

const tables = [
  'account',
  'archive',
  'aside',
  'credentials',
  'document',
  'item',
  'node',
  'offline',
  'owner',
  'peer',
  'privacy',
  'retired',
  'room',
  'roster',
];

const second: Release = { version: '0.2.0', folder: 'data-schema-6', schema: 6, tables, inventory: inventoryOfSchema6 };
const third: Release = {
  version: '0.3.0',
  folder: 'data-schema-9',
  schema: 9,
  tables: [...tables, 'note'],
  inventory: inventoryOfSchema9,
  // Saved sessions and rooms expire after ten minutes.
  startsAt: (folder) => sessionsIn(folder).stoppedAt + 1_000,
};
const fourth: Release = { ...third, version: '741f7705', folder: 'data-741f7705', inventory: inventoryOf741f7705 };
const fifth: Release = {
  ...third,
  version: '0.4.0',
  folder: 'data-b6b4fd04',
  schema: 12,
  tables: [...third.tables, 'event', 'event_batch', 'idempotency'],
  inventory: inventoryOfB6b4fd04,
};
const sixth: Release = {
  ...third,
  version: '0.5.0',
  folder: 'data-bb8e8f81',
  schema: 15,
  tables: [...fifth.tables, 'account_count', 'room_count', 'room_listing', 'room_member'],
  inventory: inventoryOfBb8e8f81,
};
const seventh: Release = {
  ...third,
  version: '0.6.0',
  folder: 'data-fe710d23',
  schema: 16,
  tables: [...sixth.tables, 'conversation', 'conversation_list', 'missed', 'offline_exempt', 'room_affiliation'],
  inventory: inventoryOfFe710d23,
};
const eighth: Release = {
  ...seventh,
  version: '0.7.0',
  folder: 'data-57bea4d0',
  schema: 17,
  // This server had put all its webhook's events into batches.
  tables: seventh.tables.filter((table) => table !== 'event'),
  inventory: inventoryOf57bea4d0,
};
const ninth: Release = {
  ...eighth,
  version: '0.8.0',
  folder: 'data-1eae53bf',
  schema: 18,
  tables: [...eighth.tables, 'offline_text'],
};
const tenth: Release = { ...ninth, version: '0.10.0', folder: 'data-38a344e1' };
const releases = [second, third, fourth, fifth, sixth, seventh, eighth, ninth, tenth];

/** A backup holds the same database as the directory beside it, so CI restores only the oldest and the newest. */
const withBackups = isWhole ? releases.slice(1) : [third, releases.at(-1)!];

const pathOf = ({ folder }: Release, ...names: readonly string[]): string =>
  join(import.meta.dirname, folder, ...names);

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-released-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** A copy of a kept directory, since SQLite writes beside what it opens. */
function copyOf(release: Release, kind: Kind, name = 'data'): string {
  const copy = emptyFolder();
  cpSync(pathOf(release, kind, name), copy, { recursive: true });
  return copy;
}

/** Sets the clock of the processes that this test starts. Unlike an argument, the environment outlasts the server's
 *  `execve`. */
function setClockOfChildren(at: number): void {
  const code = `const { now } = Date; Date.now = () => now() + ${at - Date.now()};`;
  const preload = `--import=data:text/javascript,${encodeURIComponent(code)}`;
  vi.stubEnv('NODE_OPTIONS', `${process.env['NODE_OPTIONS'] ?? ''} ${preload}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

/** An inventory lists a token's scopes in two fields, and today's API in one. */
function withAllScopes(_key: string, value: { scopes?: string[]; moreScopes?: string[] } | null): unknown {
  if (value?.moreScopes === undefined) return value;
  const { scopes = [], moreScopes, ...token } = value;
  return { ...token, scopes: [...scopes, ...moreScopes] };
}

interface Inventory {
  readonly resumed?: { readonly rosaline: { readonly heard: readonly string[] } };
  readonly ofOrder?: { readonly rooms: { readonly items: readonly { readonly room: string }[] } };
}

/** The sessions that these releases have saved end, and so does their temporary room. Rosaline gets the chat that was
 *  on its way. Before it comes one that she had read, since only a resumption would have acknowledged that. */
function withEndedSessions({ resumed, ofOrder, ...rest }: Inventory): object {
  const chats = resumed?.rosaline.heard.filter((xml) => xml.includes(' type="chat"'));
  const items = ofOrder?.rooms.items.filter(({ room }) => room !== cell);
  return {
    ...rest,
    ...(chats && { loggedIn: { rosaline: [expect.stringContaining(' id="handled"'), ...chats], laurence: [] } }),
    ...(items && { ofOrder: { ...ofOrder, rooms: { items, total: items.length } } }),
  };
}

async function expectWhole(release: Release, kind: Kind, data: string, store?: string): Promise<void> {
  const folder = pathOf(release, kind);
  if (release.startsAt !== undefined) setClockOfChildren(release.startsAt(folder));
  const server = await serveStored(pathOf(release), data, { store });
  const found = await release.inventory(server, folder).finally(() => server.stop());
  expect(server.complaints).toEqual([]);
  const expected = JSON.parse(readFileSync(join(folder, 'inventory.json'), 'utf8'), withAllScopes) as Inventory;
  expect(JSON.parse(JSON.stringify(found))).toMatchObject(withEndedSessions(expected));
  await expectIndexedRooms(await (store ? postgresStore({ url: store }) : sqliteStore({ directory: data })));
}

async function expectSnapshot(kind: Kind, store?: string): Promise<void> {
  const expected = JSON.parse(readFileSync(pathOf(fourth, kind, 'directory.json'), 'utf8')) as object;
  expect(await contactsOfStaff(createServer, copyOf(fourth, kind), store)).toMatchObject(expected);
}

async function expectBacklog(kind: Kind, store?: string): Promise<void> {
  const folder = pathOf(fifth, kind);
  setClockOfChildren(sessionsIn(folder).stoppedAt + 1_000);
  const unanswered = JSON.parse(readFileSync(join(folder, 'unanswered.json'), 'utf8')) as readonly object[];
  const events = await backlogOf(copyOf(fifth, kind), store);
  expect(events.map(({ data }) => data.body).sort()).toEqual(['in a batch', 'not yet in a batch']);
  expect(events).toEqual(expect.arrayContaining([...unanswered]));
}

test.each(releases)('data: the directory of $version has something in every table', (release) => {
  using database = new DatabaseSync(join(copyOf(release, 'sqlite'), 'waystate.db'));
  expect(database.prepare('PRAGMA user_version').get()?.['user_version']).toBe(release.schema);
  const isEmpty = (table: string): boolean => database.prepare(`SELECT 1 FROM ${table}`).get() === undefined;
  expect(release.tables.filter(isEmpty)).toEqual([]);
});

test.each(releases)('data: all that is in the directory of $version is there', (release) =>
  expectWhole(release, 'sqlite', copyOf(release, 'sqlite')),
);

test.each([
  ['beside a further domain', false],
  ['after a further domain has come and gone', true],
])('data: all that is in the directory of 0.8.0 is there %s', async (_title, isRemoved) => {
  const [data, domains] = [copyOf(ninth, 'sqlite'), JSON.stringify({ 'club.test': { openRegistration: true } })];
  setClockOfChildren(sessionsIn(pathOf(ninth, 'sqlite')).stoppedAt + 1_000);
  vi.stubEnv('WAYSTATE__DOMAINS', domains);
  if (isRemoved) {
    const server = await serveStored(pathOf(ninth), data);
    expect([await server.stop(), server.complaints]).toEqual([0, []]);
    vi.stubEnv('WAYSTATE__DOMAINS', undefined);
  }
  await expectWhole({ ...ninth, startsAt: undefined }, 'sqlite', data);
  expect(existsSync(join(data, 'domains/club.test/waystate.db'))).toBe(true);
});

test('data: the LDAP snapshot of 741f7705 gives its names and groups', () => expectSnapshot('sqlite'));

test('data: the events that wait in 0.4.0 reach the webhook', () => expectBacklog('sqlite'));

test.each([sixth, seventh, eighth, ninth, tenth])(
  'data: what $version has reported as missed is not reported again',
  async (release) => {
    const folder = pathOf(release, 'sqlite');
    setClockOfChildren(sessionsIn(folder).stoppedAt + 1_000);
    const events = await eventsOf(folder, copyOf(release, 'sqlite'));
    const missed = events.flatMap(({ type, data }) => (type === 'message.missed' ? data.user : []));
    // Rosaline's saved session ends without its messages.
    expect(missed.toSorted()).toEqual(['abram@localhost', 'rosaline@localhost', 'sampson@localhost']);
  },
);

test('data: the rooms that 0.5.0 has indexed open through a wrapper', async () => {
  const data = copyOf(sixth, 'sqlite');
  const inner = await sqliteStore({ directory: data });
  onTestFinished(() => inner.close());
  const { server, online } = await embedded({
    data,
    archive: { days: 36_500 },
    store: wrapStore(inner, (request, next) => next(request)),
  });
  const paris = await online('paris');
  paris.send(joining('loom', 'paris'));
  expect(String(await until(paris, 'loom@'))).toContain('<registration-required');
  expect((await server.admin.conversations.list({ account: 'abram' })).items).toMatchObject([{ name: 'Order 18' }]);
});

test.each(withBackups)('data: the backup of $version is restored, and all of it is there', async (release) => {
  const [main, data] = [join(import.meta.dirname, '../../src/cli/main.ts'), emptyFolder()];
  const backup = copyOf(release, 'sqlite', 'backup');
  execFileSync(process.execPath, [main, 'store', 'restore', backup, '--data', data, '--quiet']);
  await expectWhole(release, 'sqlite', data);
});

withPostgres('data: the PostgreSQL dump', (cluster) => {
  async function restored(release: Release, name: string): Promise<string> {
    const url = await cluster.database(name);
    await cluster.tool('psql', '--set=ON_ERROR_STOP=1', `--file=${pathOf(release, 'postgres/dump.sql')}`, name);
    return url;
  }

  test('of 741f7705 has the LDAP snapshot', async () => expectSnapshot('postgres', await restored(fourth, 'ldap')));

  test('of 0.4.0 has the events that wait', async () => expectBacklog('postgres', await restored(fifth, 'events')));

  test.each(releases)('of $version has something in every table, and all of it is there', async (release) => {
    const name = release.folder.replaceAll('-', '_');
    const url = await restored(release, name);
    for (const table of release.tables)
      expect(await cluster.sql(`SELECT 1 FROM ${table}`, name), table).not.toEqual([]);
    await expectWhole(release, 'postgres', copyOf(release, 'postgres'), url);
  });
});
