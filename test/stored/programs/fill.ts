/** Makes the file of a release, by `node test/stored/programs/fill.ts CHECKOUT COMMIT`. A file is never made again.
 *  @module */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import pg from 'pg';
import type { AccountsStore } from '../../../machines/index.ts';
import type { postgresHubStore } from '../../../src/stores/hub/postgres.ts';
import type { sqliteHubStore } from '../../../src/stores/hub/sqlite.ts';
import { Cluster } from '../../src/stores/postgres/cluster.ts';
import { namedCheckout } from '../filling.ts';
import { fileOf, restoreDump, restoreFile, restoreSecret, savedBy, type Databases, type Saved } from './saved.ts';
import * as write from './write.ts';

const commit = process.argv[3] ?? '';
const modules = ['src/index.ts', 'src/stores/hub/sqlite.ts', 'src/stores/hub/postgres.ts']
  .concat('src/hub/client.ts', 'machines/hub/client.ts')
  .map((file) => join(namedCheckout(), file))
  .filter(existsSync);
const loaded = await Promise.all(modules.map((file) => import(pathToFileURL(file).href) as Promise<object>));
const release = Object.assign({}, ...loaded) as write.Release & {
  readonly sqliteHubStore: typeof sqliteHubStore;
  readonly postgresHubStore: typeof postgresHubStore;
};

const scratch = mkdtempSync(join(tmpdir(), 'waystate-fill-'));
const cluster = new Cluster();
await cluster.create();
let databases = 0;

/** @param work fills the file `waystate.db` in a folder, and closes it */
async function fileAfter(work: (folder: string, file: string) => Promise<unknown>): Promise<string> {
  const folder = mkdtempSync(join(scratch, 'data-'));
  await work(folder, join(folder, 'waystate.db'));
  if (existsSync(join(folder, 'waystate.db-wal'))) throw new Error('the file is still open');
  return readFileSync(join(folder, 'waystate.db'), 'base64');
}

async function dumpAfter(work: (url: string) => Promise<unknown>, earlier = ''): Promise<string> {
  const name = `filled_${(databases += 1)}`;
  await work(await restoreDump(earlier, cluster, name));
  return cluster.tool('pg_dump', name);
}

async function hubsWith(roomLogs: boolean): Promise<Saved['hubs'][number]> {
  const memory = await write.stopHub(release, undefined, roomLogs);
  let [sqlite, postgres] = [memory, memory];
  const file = await fileAfter(async (_folder, path) => {
    const store = release.sqliteHubStore(path);
    sqlite = await write.stopHub(release, store, roomLogs).finally(() => store.close());
  });
  const dump = await dumpAfter(async (url) => {
    const store = await release.postgresHubStore(url);
    postgres = await write.stopHub(release, store, roomLogs).finally(() => store.close());
  });
  const stores = { sqlite: { ...sqlite, database: file }, postgres: { ...postgres, database: dump } };
  return { roomLogs, memory: { ...memory, database: '' }, ...stores };
}

const tablesAfter = async <M>(crash: (of: write.Release, store: AccountsStore<M>) => Promise<void>) => ({
  sqlite: await fileAfter(async (_folder, file) => {
    using database = new DatabaseSync(file);
    await crash(release, release.sqliteAccountsStore<M>(database));
  }),
  postgres: await dumpAfter(async (connectionString) => {
    const pool = new pg.Pool({ connectionString });
    await crash(release, release.postgresAccountsStore<M>(pool)).finally(() => pool.end());
  }),
});

const positionsAfter = async (work: typeof write.readTwo, earlier?: Databases): Promise<Databases> => ({
  sqlite: await fileAfter((data) => {
    if (earlier !== undefined) restoreFile(earlier.sqlite, data);
    return work(release, { data: restoreSecret(data) });
  }),
  postgres: await dumpAfter(
    (store) => work(release, { data: restoreSecret(mkdtempSync(join(scratch, 'data-'))), store }),
    earlier?.postgres,
  ),
});

try {
  const saved: Saved = {
    hubs: [await hubsWith(false), ...(commit === '741f7705' ? [] : [await hubsWith(true)])],
    ...('createAccounts' in release && {
      records: await write.crashOnOwnStore(release),
      removal: await fileAfter((data) => write.interruptRemoval(release, data)),
    }),
    ...('sqliteAccountsStore' in release && { accounts: await tablesAfter(write.crashAccounts) }),
    ...('createStanzaHost' in release && { stanzas: await tablesAfter(write.crashStanzaHost) }),
    ...(commit === 'bb8e8f81' && { positions: await positionsAfter(write.readTwo) }),
    ...(commit === 'fe710d23' && { positions: await positionsAfter(write.miscount, savedBy('bb8e8f81').positions) }),
  };
  writeFileSync(fileOf(commit), gzipSync(JSON.stringify(saved), { level: 9 }), { flag: 'wx' });
} finally {
  await cluster.dispose();
  rmSync(scratch, { recursive: true });
}
