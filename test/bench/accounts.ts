/** How long `accounts.list` takes with many accounts: `npm run bench -- --only accounts [accounts]`. Every account has
 *  a last login. It starts a PostgreSQL of its own, with the default settings. @module */
import { rmSync } from 'node:fs';
import { writeLastLogin } from '../../src/core/accounts/last-login.ts';
import type { Store } from '../../src/core/store/store.ts';
import { createServer } from '../../src/index.ts';
import { postgresStore } from '../../src/stores/postgres.ts';
import { sqliteStore } from '../../src/stores/sqlite/sqlite.ts';
import { credentials, jid, temporaryDirectory } from '../src/stores/fixtures.ts';
import { Cluster } from '../src/stores/postgres/cluster.ts';
import { show, table } from './report.ts';

const accounts = Number(process.argv[2] ?? 100_000);
const [atOnce, turns] = [1_000, 11];
const ports = { c2s: false, c2sTls: false, http: false, https: false } as const;

const inputs = {
  'the first page': {},
  'a late page': { after: 'user9' },
  'a search with one result': { search: `user${accounts - 1}` },
  'a search without a result': { search: 'nobody' },
  'a page of 1,000': { limit: 1_000 },
};

async function fill(store: Store): Promise<void> {
  const add = async (number: number): Promise<void> => {
    const account = jid(`user${number}@localhost`);
    await store.perform({ op: 'account.create', account, credentials: credentials() });
    await store.perform(writeLastLogin(account, Date.now()));
  };
  for (let from = 0; from < accounts; from += atOnce)
    await Promise.all(Array.from({ length: Math.min(atOnce, accounts - from) }, (_, index) => add(from + index)));
}

/** The median time of each input, in milliseconds. */
async function measure(store: Store): Promise<readonly string[]> {
  await fill(store);
  const server = await createServer({ store, memory: true, ports, logLevel: 'error' });
  const medians: string[] = [];
  for (const input of Object.values(inputs)) {
    const times: number[] = [];
    for (let turn = 0; turn < turns; turn += 1) {
      const start = performance.now();
      await server.admin.accounts.list(input);
      times.push(performance.now() - start);
    }
    medians.push(show(times.sort((a, b) => a - b)[turns >> 1]));
  }
  await server.stop();
  await store.close();
  return medians;
}

const [cluster, directory] = [new Cluster([]), temporaryDirectory()];
try {
  await cluster.create();
  const sqlite = await measure(await sqliteStore({ directory }));
  const postgres = await measure(await postgresStore({ url: cluster.url() }));
  const rows = Object.keys(inputs).map((what, index) => [what, sqlite[index] ?? '', postgres[index] ?? '']);
  console.log(table([`${accounts} accounts`, 'SQLite ms', 'PostgreSQL ms'], rows));
} finally {
  await cluster.dispose();
  rmSync(directory, { recursive: true });
}
