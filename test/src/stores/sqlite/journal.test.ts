/** A file is kept whole where SQLite grants no write-ahead log. SQLite's own way of locking by files (`unix-dotfile`) has no memory that
 *  processes share, as network drives haven't. @module */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { reach, synchronousFor } from '../../../../src/stores/sqlite/journal.ts';
import { migrate } from '../../../../src/stores/sqlite/schema.ts';
import { databaseFile, openDatabase, useWriteAheadLog } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { temporaryDirectory } from '../fixtures.ts';

let directory: string;
beforeEach(() => void (directory = temporaryDirectory()));
afterEach(() => rmSync(directory, { recursive: true }));

const onNetworkDrive = (): DatabaseSync => new DatabaseSync(`file:${databaseFile(directory)}?vfs=unix-dotfile`);
const modeOf = (database: DatabaseSync): unknown => database.prepare('PRAGMA journal_mode').get();

test.runIf(process.platform !== 'win32').each([['full', 'extra'], ['normal', 'full']] as const)('journal: where there is no log, %s takes %s, and nothing is lost with the power', (asked, taken) => {
  const database = onNetworkDrive();
  migrate(database);
  useWriteAheadLog(database, 0);
  expect(modeOf(database)).toEqual({ journal_mode: 'delete' });
  expect(synchronousFor(database, asked)).toBe(taken);
  database.close();
  const granted = openDatabase({ directory });
  expect(synchronousFor(granted, asked)).toBe(asked);
  granted.close();
});

test.runIf(process.platform !== 'win32')('journal: a file that has come from a drive with a log is opened, with what is in it', () => {
  const before = openDatabase({ directory });
  before.exec("INSERT INTO account (jid, roster_version, offline_sequence) VALUES ('juliet@capulet.lit', 1, 1)");
  before.close();
  const database = onNetworkDrive();
  expect(() => database.exec('SELECT count(*) FROM account')).toThrow('unable to open');
  reach(database);
  expect([modeOf(database), database.prepare('SELECT jid FROM account').get()]).toEqual([{ journal_mode: 'delete' }, { jid: 'juliet@capulet.lit' }]);
  // Others may open it again.
  const other = onNetworkDrive();
  other.exec('BEGIN IMMEDIATE; COMMIT');
  for (const one of [database, other]) one.close();
});

test('journal: what can\'t be read for another reason says so', () => {
  const database = new DatabaseSync(join(directory, 'none'), { open: false });
  expect(() => reach(database)).toThrow('database is not open');
});
