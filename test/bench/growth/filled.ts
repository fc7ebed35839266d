/** A store of a given size, in either database, with a copy that outlasts the run. Not here: what is in it
 *  (../population.ts). @module */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { postgresStore } from '../../../src/stores/postgres.ts';
import { migrations as postgresMigrations } from '../../../src/stores/postgres/schema.ts';
import { migrations as sqliteMigrations } from '../../../src/stores/sqlite/schema.ts';
import { databaseFile, defaultPatienceMs, openDatabase } from '../../../src/stores/sqlite/sqlite-database.ts';
import { Cluster } from '../../src/stores/postgres/cluster.ts';
import { grownStore } from '../population.ts';

export const databases = ['sqlite', 'postgres'] as const;
export type Database = (typeof databases)[number];

export interface FilledStore {
  readonly accounts: number;
  /** The data directory of its server. */
  readonly data: string;
  /** The database server, if it has one. */
  readonly cluster?: Cluster;
  /** The one value that a query gives. */
  number(query: string): Promise<number>;
}

const weekMs = 604_800_000;
/** The messages are from before this time. It moves on each week, so that a kept store doesn't reach the retention. */
const filledAt = Math.floor(Date.now() / weekMs) * weekMs;

/** With `cp`, since the files of PostgreSQL have to keep their owner. */
function copy(from: string, to: string): void {
  rmSync(to, { recursive: true, force: true });
  execFileSync('cp', ['-a', from, `${to}.part`]);
  renameSync(`${to}.part`, to);
}

async function fillSqlite(directory: string, accounts: number): Promise<void> {
  using database = openDatabase({ directory });
  database.exec('PRAGMA synchronous = OFF; PRAGMA cache_size = -500000; BEGIN');
  for await (const script of grownStore(accounts, filledAt)) database.exec(script);
  database.exec('COMMIT');
}

async function fillPostgres(cluster: Cluster, accounts: number): Promise<void> {
  await (await postgresStore({ url: cluster.url() })).close();
  for await (const script of grownStore(accounts, filledAt))
    await cluster.sql(`SET synchronous_commit = off; ${script}`);
  // Autovacuum has long done this in a store that has grown over time.
  await cluster.sql('VACUUM ANALYZE');
}

/** Fills a store, or copies the one that an earlier run has filled.
 *  @param keep the folder of the filled stores; their names change with the schema and the population */
export async function filledStore(
  database: Database,
  accounts: number,
  folders: { readonly data: string; readonly keep: string },
): Promise<FilledStore> {
  const { data, keep } = folders;
  const population = readFileSync(join(import.meta.dirname, '../population.ts'), 'utf8');
  const version = hash('sha256', [filledAt, population, sqliteMigrations, postgresMigrations].join()).slice(0, 8);
  const kept = join(keep, `${database}-${accounts}-${version}`);
  for (const folder of [keep, data]) mkdirSync(folder, { recursive: true });
  if (database === 'sqlite') {
    if (existsSync(kept)) copy(kept, data);
    else await fillSqlite(data, accounts).then(() => copy(data, kept));
    return {
      accounts,
      data,
      async number(query) {
        using opened = new DatabaseSync(databaseFile(data), { timeout: defaultPatienceMs });
        return Number(Object.values(opened.prepare(query).get() ?? {})[0]);
      },
    };
  }
  // With the settings that PostgreSQL comes with.
  const cluster = new Cluster([]);
  await cluster.create();
  const isKept = existsSync(kept);
  if (!isKept) await fillPostgres(cluster, accounts);
  await cluster.stop();
  if (isKept) copy(kept, join(cluster.directory, 'data'));
  else copy(join(cluster.directory, 'data'), kept);
  await cluster.start();
  return {
    accounts,
    data,
    cluster,
    number: async (query) => Number(Object.values((await cluster.sql(query))[0] ?? {})[0]),
  };
}
