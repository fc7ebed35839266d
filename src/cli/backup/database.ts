/** The database of a backup: one SQLite file, whichever store it comes from, so that it can be restored into either.
 *  @module */
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { DatabaseSync } from 'node:sqlite';
import { Worker } from 'node:worker_threads';
import { accountDomainsSql } from '../../stores/sqlite/peek.ts';
import { applicationId, migrate, migrations } from '../../stores/sqlite/schema.ts';
import { createPrivately, defaultPatienceMs } from '../../stores/sqlite/sqlite-database.ts';
import { copyAside, tablesOf } from '../../stores/sqlite/sqlite-tables.ts';
import { copyTables, type Snapshot } from '../../stores/tables.ts';
import type { Progress } from '../terminal/progress.ts';

/** A statement of `node:sqlite` blocks its thread, and the main one has progress to show. */
const threadScript = `
  const { parentPort, workerData: { file, sql, values } } = require('node:worker_threads');
  const database = new (require('node:sqlite').DatabaseSync)(file, { readOnly: true });
  database.exec('PRAGMA busy_timeout = ${defaultPatienceMs}');
  const rows = database.prepare(sql).all(...values);
  database.close();
  parentPort.postMessage(rows);`;

/** Runs one statement on a file that is opened read-only. */
async function query<Row>(file: string, sql: string, ...values: readonly string[]): Promise<readonly Row[]> {
  // The flags of this process may be meant for its main script alone.
  const thread = new Worker(threadScript, { eval: true, execArgv: [], workerData: { file, sql, values } });
  const [rows] = (await once(thread, 'message')) as [readonly Row[]];
  return rows;
}

/** The domains of which the database of a backup has accounts; none if it is damaged, which its check reports. */
export const domainsInDatabase = async (file: string): Promise<readonly string[]> =>
  (await query<{ domain: string }>(file, accountDomainsSql).catch(() => [])).map(({ domain }) => domain);

const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;

/** Writes a consistent copy of an SQLite store, with the changes in its write-ahead log, and with its schema unchanged.
 *  `VACUUM INTO` reads one snapshot, so other writers neither wait for it nor make it start again. */
export async function snapshotSqlite(from: string, to: string, progress: Progress): Promise<void> {
  const used =
    'SELECT (page_count - freelist_count) * page_size AS total '
    + 'FROM pragma_page_count, pragma_freelist_count, pragma_page_size';
  createPrivately(to);
  try {
    const [size] = await query<{ total: number }>(from, used);
    await progress.step('Copying the database', () => query(from, 'VACUUM INTO ?', to), {
      ...size,
      done: () => sizeOf(to),
    });
  } catch (error) {
    throw new Error(`${from} can't be copied to ${to}: ${(error as Error).message}.`, { cause: error });
  }
  const copy = await open(to, 'r+');
  await copy.sync().finally(() => copy.close());
}

/** Writes the tables of another store into a new SQLite file. */
export async function snapshotTables(from: Snapshot, to: string, progress: Progress): Promise<void> {
  createPrivately(to);
  const database = new DatabaseSync(to, { enableForeignKeyConstraints: false });
  try {
    migrate(database);
    await progress.step('Copying the database', () => copyTables(from, tablesOf(database)), { done: () => sizeOf(to) });
    if (from.aside !== undefined) await copyAside(from.aside, database);
  } finally {
    database.close();
  }
}

interface Facts {
  readonly application: number;
  readonly version: number;
}

/** Checks that a file is an undamaged store which this release can open.
 *  @param name what the file is called in a message
 *  @returns how many accounts it has
 *  @throws (rejects) Error of one sentence */
export async function checkDatabase(file: string, name: string, progress: Progress): Promise<number> {
  const ask = <Row>(sql: string): Promise<readonly Row[]> =>
    query<Row>(file, sql).catch(({ message }: Error) => {
      throw new Error(`${name} is damaged: ${message}.`);
    });
  const [facts] = await ask<Facts>(
    'SELECT application_id AS application, user_version AS version FROM pragma_application_id, pragma_user_version',
  );
  if (facts?.application !== applicationId) throw new Error(`${name} is not a store of Waystate.`);
  if (facts.version > migrations.length) {
    throw new Error(
      `${name} was written by a newer release of Waystate (schema ${facts.version}; `
        + `this release supports up to ${migrations.length}).`,
    );
  }
  const [found] = await progress.step('Checking the database', () =>
    ask<{ verdict: string; accounts: number }>(
      'SELECT integrity_check AS verdict, (SELECT count(*) FROM account) AS accounts FROM pragma_integrity_check',
    ),
  );
  if (found?.verdict !== 'ok') throw new Error(`${name} is damaged: ${found?.verdict.split('\n', 2).join(' ')}.`);
  return found.accounts;
}
