/** The stored messages of each release are the same in a log, also if the migration was killed before. @module */
import { once } from 'node:events';
import { cpSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { carryOut } from '../../src/stores/operations.ts';
import { asideInLedgers as inPostgres } from '../../src/stores/postgres/schema-offline.ts';
import { asideInLedgers } from '../../src/stores/sqlite/schema-offline.ts';
import { databaseFile, openDatabase } from '../../src/stores/sqlite/sqlite-database.ts';
import { sqliteOperations } from '../../src/stores/sqlite/sqlite-operations.ts';
import { temporaryFolder } from '../src/embedded/embedded.ts';
import { withPostgres } from '../src/stores/postgres/suite.ts';
import { killed, start } from '../src/stores/sqlite/kill.ts';
import { isWhole } from '../support/effort.ts';
import { expectStored, storedIn } from './stored-messages.ts';

const found = (pattern: string): string[] => globSync(pattern, { cwd: import.meta.dirname }).sort();

/** The store of 0.10.0 is migrated only after a kill behind each statement. */
const killsIn = (file: string, script: string): number[] =>
  file.startsWith('data-38a344e1') ? [...script.split(';').keys()].slice(1) : [];

test.each(found('data-*/**/data/waystate.db'))('ledgers: %s has the same messages in its logs', async (file) => {
  const directory = temporaryFolder();
  cpSync(join(import.meta.dirname, file), databaseFile(directory));
  const inTables = async () => {
    using earlier = new DatabaseSync(databaseFile(directory));
    return await storedIn(async (query) => earlier.prepare(query).all());
  };
  const stored = await inTables();
  for (const step of killsIn(file, asideInLedgers)) {
    expect(await killed(start('step', directory, step), 1, 0)).toEqual(['half']);
    expect(await inTables()).toEqual(stored);
  }
  using database = openDatabase({ directory, synchronous: 'normal' });
  const operations = sqliteOperations(database);
  await expectStored({ perform: async (request) => carryOut(operations, request) }, stored);
});

const hasMessages = (dump: string): boolean =>
  /^COPY waystate\.offline .*\n\d/m.test(readFileSync(join(import.meta.dirname, dump), 'utf8'));

/** To restore a dump takes long, so CI has only the oldest and that of 0.10.0. */
const dumps = found(`data-${isWhole ? '*' : '{schema-6,38a344e1}'}/postgres/*.sql`);

withPostgres('ledgers', (cluster, open) => {
  test.each(dumps.filter(hasMessages))('%s has the same messages in its logs', { timeout: 120_000 }, async (dump) => {
    const name = dump.replaceAll(/\W/g, '_');
    const url = await cluster.database(name);
    await cluster.tool('psql', '--set=ON_ERROR_STOP=1', `--file=${join(import.meta.dirname, dump)}`, name);
    const sql = (text: string) => cluster.sql(text, name);
    const stored = await storedIn(sql);
    for (const step of killsIn(dump, inPostgres)) {
      const victim = start('step', url, step);
      onTestFinished(() => void victim.kill('SIGKILL'));
      const sleeping = () => sql("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
      await expect.poll(sleeping, { timeout: 50_000 }).toHaveLength(1);
      await Promise.all([once(victim, 'close'), victim.kill('SIGKILL')]);
      await expect.poll(sleeping, { timeout: 50_000 }).toHaveLength(0);
    }
    await expectStored(await open({ url }), stored);
  });
});
