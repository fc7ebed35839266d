/** What programs have stored from 0.6.0 on goes on today: hubs, the records and stores of `createAccounts` and of
 *  `createStanzaHost`, and a removal under way. Each release's own code writes it. Not here: the hubs of earlier
 *  releases (hub-upgrade.long.test.ts). @module */
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { SimulatedClock } from 'xstate';
import * as machines from '../../machines/index.ts';
import { SlowStore } from '../../properties/models/decisions/accounts-store.ts';
import type * as entryPoint from '../../src/index.ts';
import { postgresHubStore } from '../../src/stores/hub/postgres.ts';
import { sqliteHubStore } from '../../src/stores/hub/sqlite.ts';
import { embedded, ports, temporaryFolder } from '../src/embedded/embedded.ts';
import { KeptLog } from '../src/runtime/running.ts';
import { withPostgres } from '../src/stores/postgres/suite.ts';
import { isWhole } from '../support/effort.ts';
import { checkAccountsUpgrade } from './accounts-upgrade.ts';
import { commits, lastCommit, ReleasedSources, withHistory, type Commit } from './history.ts';
import { defaultsOfHub } from './hub-defaults.ts';
import { checkUpgrade } from './hub-upgrade.ts';
import type { withOwners } from './hub.ts';
import { checkStanzaHostUpgrade } from './stanza-host-upgrade.ts';

type Release = typeof entryPoint & typeof withOwners;

const modules = ['src/index.ts', 'src/hub/client.ts', 'src/stores/hub/sqlite.ts', 'src/stores/hub/postgres.ts'];

/** Starts the accounts of a release, and gives one session of Juliet, which acknowledges and is available. */
async function sessionOn({ createAccounts }: typeof machines, store: SlowStore, session: string) {
  const [effects, errors]: [machines.AccountsEffect<string>[], unknown[]] = [[], []];
  const accounts = createAccounts<string>({
    store,
    clock: new SimulatedClock(),
    perform: (_user, effect) => effects.push(effect),
    onError: (error) => errors.push(error),
  });
  await accounts.start();
  function send(event: machines.AccountsEvent<string>): Promise<void> {
    accounts.send('juliet', event);
    return store.settle();
  }
  await send({ type: 'resource.bound', session, resource: session });
  await send({ type: 'acks.enabled', session });
  await send({ type: 'presence.available', session, priority: 0 });
  return { send, effects, errors };
}

function testRelease(commit: Commit): void {
  const hasAccountsStores = commit !== 'fe710d23';
  const hasStanzaHost = commits.indexOf(commit) >= commits.indexOf('6b3d75a9');
  let sources: ReleasedSources;
  let release: Release;
  beforeAll(async () => {
    sources = new ReleasedSources(commit);
    release = Object.assign({}, ...(await Promise.all(modules.map((file) => sources.load<object>(file))))) as Release;
  });
  afterAll(() => sources.remove());

  test("its hub has today's defaults", async () => {
    expect(await defaultsOfHub(machines)).toEqual(await defaultsOfHub(release));
  });

  test('a snapshot of its hub opens whole', () => checkUpgrade(undefined, () => undefined, release));

  test('a SQLite file of its hub is handed over', async () => {
    const file = join(temporaryFolder(), 'hub.db');
    const [old, store] = [release.sqliteHubStore(file), sqliteHubStore(file)];
    onTestFinished(() => [old, store].forEach((each) => each.close()));
    await checkUpgrade(old, () => store, release);
  });

  withPostgres('PostgreSQL', (cluster) => {
    test('a database of its hub is handed over', async () => {
      const url = await cluster.database('hub');
      const [old, store] = [await release.postgresHubStore(url), await postgresHubStore(url)];
      await checkUpgrade(old, () => store, release).finally(() => Promise.all([old.close(), store.close()]));
    });

    async function poolOf(database: string): Promise<pg.Pool> {
      const pool = new pg.Pool({ connectionString: await cluster.database(database) });
      // The server may stop before an ended pool has closed its sockets.
      pool.on('error', () => {});
      onTestFinished(() => pool.end());
      return pool;
    }

    if (hasAccountsStores)
      test('the tables of its `postgresAccountsStore` are handed over', async () => {
        const pool = await poolOf('accounts');
        await checkAccountsUpgrade(release, ({ postgresAccountsStore }) => postgresAccountsStore(pool));
      });

    if (hasStanzaHost)
      test('the messages and records of its `createStanzaHost` are handed over', async () => {
        const pool = await poolOf('stanzas');
        await checkStanzaHostUpgrade(release, ({ postgresAccountsStore }) => postgresAccountsStore(pool));
      });
  });

  if (hasAccountsStores)
    test('the tables of its `sqliteAccountsStore` are handed over', async () => {
      using database = new DatabaseSync(':memory:');
      await checkAccountsUpgrade(release, ({ sqliteAccountsStore }) => sqliteAccountsStore(database));
    });

  if (hasStanzaHost)
    test('the messages and records of its `createStanzaHost` are handed over in SQLite', async () => {
      using database = new DatabaseSync(':memory:');
      await checkStanzaHostUpgrade(release, ({ sqliteAccountsStore }) => sqliteAccountsStore(database));
    });

  test('after a crash of its `createAccounts`, goodbyes go out and unacknowledged messages arrive', async () => {
    const store = new SlowStore();
    const { send } = await sessionOn(release, store, 'phone');
    await send({ type: 'directed.available', session: 'phone', room: 'garden' });
    for (const message of ['1', '2', '3']) await send({ type: 'message.accepted', message, from: 'romeo' });
    await send({ type: 'messages.received', session: 'phone', upTo: 1 });
    const formats = [...store.records.values()].map(({ text }) => (JSON.parse(text) as { version: number }).version);
    expect([formats, store.rowsOf('juliet')]).toEqual([[1, 1, 1, 1], []]);

    const { effects, errors } = await sessionOn(machines, store, 'desk');
    const phone = { session: 'phone', resource: 'phone' };
    expect(effects).toContainEqual({ type: 'broadcastUnavailable', ...phone });
    expect(effects).toContainEqual({ type: 'sendUnavailable', room: 'garden', ...phone });
    expect([effects.flatMap((each) => (each.type === 'write' ? each.message : [])), errors]).toEqual([['2', '3'], []]);
  });

  test('the removal of an account that its store has interrupted is finished', async () => {
    const data = temporaryFolder();
    const inner = await release.sqliteStore({ directory: data });
    const perform: typeof inner.perform = (request) =>
      request.op === 'account.remove' ? Promise.reject(new Error('the disk is full')) : inner.perform(request);
    const store = { ...inner, perform, close: () => Promise.resolve() };
    const old = await release.createServer({ data, store, ports, host: '127.0.0.1', log: new KeptLog() });
    onTestFinished(() => old.stop());
    await old.accounts.create('romeo', 'secret');
    await expect(old.accounts.remove('romeo')).rejects.toThrow();
    expect((await old.admin.accounts.list({})).items).toHaveLength(1);
    await old.stop().then(() => inner.close());

    const { server } = await embedded({ data });
    await expect.poll(async () => (await server.admin.accounts.list({})).items).toEqual([]);
  });
}

const releases = isWhole ? commits.slice(commits.indexOf('fe710d23')) : [lastCommit];
withHistory('the data of programs', () => describe.each(releases)('%s', testRelease));
