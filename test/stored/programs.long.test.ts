/** What programs have stored goes on today: hubs, the records and stores of `createAccounts` and of `createStanzaHost`,
 *  and a removal under way. How it was made: programs/fill.ts. @module */
import { DatabaseSync } from 'node:sqlite';
import pg from 'pg';
import { describe, expect, onTestFinished, test } from 'vitest';
import * as today from '../../machines/index.ts';
import type { AccountsStore, StoredStanza } from '../../machines/index.ts';
import type { HubStore } from '../../src/hub/index.ts';
import { SlowStore } from '../../properties/models/decisions/accounts-store.ts';
import { postgresHubStore } from '../../src/stores/hub/postgres.ts';
import { sqliteHubStore } from '../../src/stores/hub/sqlite.ts';
import { storedIn } from '../src/account-host/process.ts';
import { embedded, temporaryFolder } from '../src/embedded/embedded.ts';
import { Network } from '../src/hub/network.ts';
import { withPostgres } from '../src/stores/postgres/suite.ts';
import { ACCEPTED_AT, available, bound, ROOM, startAccounts, startStanzaHost, SUBSCRIBER } from './programs/hosts.ts';
import { restoreDump, restoreFile, savedBy, type Saved, type SavedHub } from './programs/saved.ts';

const commits = ['741f7705', 'b6b4fd04', 'bb8e8f81', 'fe710d23', '57bea4d0', '1eae53bf', '6b3d75a9', '38a344e1'];
const releases = commits.map((commit) => ({ commit, ...savedBy(commit) }));
const hubs = releases.flatMap(({ commit, hubs: all }) => all.map((hub) => ({ commit, ...hub })));

/** The releases that have stored something, each with that. */
const having = <Key extends keyof Saved>(key: Key) =>
  releases.flatMap((each) => (each[key] === undefined ? [] : [[each.commit, each[key]] as const])) as [
    commit: string,
    saved: NonNullable<Saved[Key]>,
  ][];

async function expectHub({ snapshot, clients }: SavedHub, store?: HubStore): Promise<void> {
  const options = { store: undefined as HubStore | undefined, persistent: () => true };
  const net = new Network(options);
  options.store = store;
  await net.restart('crash', snapshot);
  await net.hub.settled();
  expect([net.hub.statusOf('romeo'), net.hub.connectionsOf('romeo').length]).toEqual(['online', 1]);
  const juliet = net.open('juliet', { restore: clients.juliet });
  const romeo = net.open('romeo', { restore: clients.romeo });
  await net.settle();
  void juliet.client.send({ room: 'ball' }, 'after');
  await net.settle();
  expect([juliet.heard()[0], juliet.messages]).toEqual(['resumed', ['unsent', 'after']]);
  expect([romeo.heard()[0], romeo.messages]).toEqual(['resumed', ['before', 'unsent', 'after']]);

  await net.restart('deploy');
  const [nurse] = await net.connect('nurse');
  expect([nurse.messages, net.hub.statusOf('nurse')]).toEqual([['before', 'direct', 'unsent', 'after'], 'away']);
  expect([(await net.hub.stop()).unsaved, net.errors]).toEqual([undefined, []]);
}

/** Waiting, set-aside and unacknowledged messages arrive, and a room gets its goodbye. */
async function expectAccounts(store: AccountsStore<string>): Promise<void> {
  const { send, stop, writtenTo, effects, errors } = await startAccounts(today, store);
  expect(await store.loadLedger('mércutio')).toMatchObject({ open: [], had: [['script', [{}]]] });
  const users = ['romeo', 'mércutio', 'juliet'];
  for (const user of users) send(user, bound('desk'), available('desk'));
  await expect.poll(() => users.map(writtenTo)).toEqual([['waits 🌙', 'waits too'], ['set aside'], ['unacknowledged']]);
  expect(effects).toContainEqual(expect.objectContaining({ type: 'sendUnavailable', room: 'garden', user: 'juliet' }));
  await stop();
  expect(await Promise.all(users.map((user) => storedIn(store, user)))).toEqual([[], [], []]);
  expect([errors, await store.restore()]).toEqual([[], []]);
}

/** Messages arrive with their sender and time, and a room and a subscriber get their goodbyes. */
async function expectStanzas(store: AccountsStore<StoredStanza>): Promise<void> {
  const { logIn, stop, routed, errors } = await startStanzaHost(today, store, ACCEPTED_AT + 3_600_000);
  const goodbyes = () => routed.map(({ attrs }) => `${attrs.type} from ${attrs.from} to ${attrs.to}`).sort();
  const told = [`${ROOM}/Juliet`, SUBSCRIBER];
  await expect.poll(goodbyes).toEqual(told.map((to) => `unavailable from juliet@localhost/phone to ${to}`));

  const users = ['romeo', 'juliet'];
  const read = users.map((name) => logIn(name, 'desk', '<presence/>'));
  const bodies = () => read.map((messages) => messages.map((message) => message.getChildText('body')));
  await expect.poll(bodies).toEqual([['waits 🌙', 'waits too'], ['unacknowledged']]);
  for (const message of read.flat()) {
    expect(message.attrs.from).toBe('nurse@localhost/kitchen');
    expect(Date.parse(message.getChild('delay')?.attrs.stamp ?? '')).toBe(ACCEPTED_AT);
  }
  await stop();
  expect(await Promise.all(users.map((name) => storedIn(store, `${name}@localhost`)))).toEqual([[], []]);
  expect(errors).toEqual([]);
}

test('each release has stored what it could', () => {
  const counts = (['records', 'removal', 'accounts', 'stanzas'] as const).map((key) => having(key).length);
  expect([hubs.length, ...counts]).toEqual([15, 5, 5, 4, 2]);
});

test.each(hubs)('the snapshot of a hub of $commit opens whole (logs: $roomLogs)', ({ memory }) => expectHub(memory));

test.each(having('records'))('after a crash of `createAccounts` of %s, nothing is lost', async (_commit, records) => {
  const store = new SlowStore();
  for (const [key, record] of records) store.records.set(key, record);
  const { send, writtenTo, effects, errors } = await startAccounts(today, store);
  for (const event of [bound('desk'), available('desk')]) {
    send('juliet', event);
    await store.settle();
  }
  const phone = { user: 'juliet', session: 'phone', resource: 'phone' };
  expect(effects).toContainEqual({ type: 'broadcastUnavailable', ...phone });
  expect(effects).toContainEqual({ type: 'sendUnavailable', room: 'garden', ...phone });
  expect([writtenTo('juliet'), errors]).toEqual([['2', '3'], []]);
});

describe('SQLite', () => {
  const fileWith = (database: string): string => restoreFile(database, temporaryFolder());

  test.each(hubs)('the file of a hub of $commit opens whole (logs: $roomLogs)', async ({ sqlite }) => {
    const store = sqliteHubStore(fileWith(sqlite.database));
    await expectHub(sqlite, store).finally(() => store.close());
  });

  test.each(having('accounts'))('the tables of `createAccounts` of %s open whole', async (_commit, { sqlite }) => {
    using database = new DatabaseSync(fileWith(sqlite));
    await expectAccounts(today.sqliteAccountsStore(database));
  });

  test.each(having('stanzas'))('the tables of `createStanzaHost` of %s open whole', async (_commit, { sqlite }) => {
    using database = new DatabaseSync(fileWith(sqlite));
    await expectStanzas(today.sqliteAccountsStore(database));
  });

  test.each(having('removal'))('a removal that the store of %s has interrupted is finished', async (_commit, file) => {
    const data = temporaryFolder();
    {
      using database = new DatabaseSync(restoreFile(file, data));
      expect(database.prepare('SELECT jid FROM account').all()).toEqual([{ jid: 'romeo@localhost' }]);
    }
    const { server } = await embedded({ data });
    await expect.poll(async () => (await server.admin.accounts.list({})).items).toEqual([]);
  });
});

withPostgres('PostgreSQL', (cluster) => {
  async function poolWith(dump: string, name: string): Promise<pg.Pool> {
    const pool = new pg.Pool({ connectionString: await restoreDump(dump, cluster, name) });
    // The server may stop before an ended pool has closed its sockets.
    pool.on('error', () => {});
    onTestFinished(() => pool.end());
    return pool;
  }

  test.each(hubs)('the database of a hub of $commit opens whole (logs: $roomLogs)', async (hub) => {
    const url = await restoreDump(hub.postgres.database, cluster, `hub_${hub.commit}_${hub.roomLogs}`);
    const store = await postgresHubStore(url);
    await expectHub(hub.postgres, store).finally(() => store.close());
  });

  test.each(having('accounts'))('the tables of `createAccounts` of %s open whole', async (commit, { postgres }) =>
    expectAccounts(today.postgresAccountsStore(await poolWith(postgres, `accounts_${commit}`))),
  );

  test.each(having('stanzas'))('the tables of `createStanzaHost` of %s open whole', async (commit, { postgres }) =>
    expectStanzas(today.postgresAccountsStore(await poolWith(postgres, `stanzas_${commit}`))),
  );
});
