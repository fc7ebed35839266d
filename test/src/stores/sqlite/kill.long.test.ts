/** A process is killed in the middle of its work, and what it was told is there. A kill shows what the
 *  process had handed to the system; that SQLite also waits for the disk is a setting
 *  (sqlite-database.test.ts). @module */
import { rmSync, statSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { roomIndexes } from '../../../../src/stores/sqlite/schema-rooms.ts';
import { migrate, migrations } from '../../../../src/stores/sqlite/schema.ts';
import { databaseFile } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { expectIndexed } from '../contract-rooms.ts';
import { create, jid, juliet, temporaryDirectory } from '../fixtures.ts';
import { earlierRooms, writeRooms } from '../room-migration.ts';
import { assertKillsLoseNothing, killed, start } from './kill.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => rmSync(directory, { recursive: true }));

function assertIntact(): void {
  const database = new DatabaseSync(databaseFile(directory), { readOnly: true });
  expect(database.prepare('PRAGMA integrity_check').all()).toEqual([{ integrity_check: 'ok' }]);
  expect(database.prepare('PRAGMA foreign_key_check').all()).toEqual([]);
  expect(database.prepare('PRAGMA user_version').get()).toEqual({ user_version: migrations.length });
  database.close();
}

test('kill: every acknowledged write is there, in order, whether its text is archived or not, and the file is whole', async () => {
  const { acknowledged, inArchives, published } = await assertKillsLoseNothing(directory, () => sqliteStore({ directory }), assertIntact);
  expect(acknowledged).toBeGreaterThan(100);
  expect(inArchives).toBeGreaterThan(100);
  expect(published).toBeGreaterThan(100);
});

test('kill: a migration that is cut off leaves the old schema and all that it held', async () => {
  const before = await sqliteStore({ directory });
  await create((request) => before.perform(request));
  await before.perform({ op: 'offline.append', account: juliet, at: 1, xml: '<message/>', limit: 9 });
  await before.close();
  for (const afterMs of [0, 40]) {
    expect(await killed(start('migrate', directory), 1, afterMs)).toEqual(['half']);
    assertIntact();
    const store = await sqliteStore({ directory });
    const { messages: [message] } = await store.perform({ op: 'offline.read', account: jid(juliet), maxBytes: Infinity });
    expect(message?.xml).toBe('<message/>');
    await store.close();
  }
});

test('kill: a migration of rooms that is cut off is done by the next start', async () => {
  const earlier = new DatabaseSync(databaseFile(directory));
  migrate(earlier, migrations.slice(0, migrations.indexOf(roomIndexes)));
  earlier.exec(`${writeRooms(earlierRooms)}; PRAGMA journal_mode = WAL`);
  earlier.close();
  expect(await killed(start('index', directory), 1, 0)).toEqual(['half']);
  expect(statSync(`${databaseFile(directory)}-wal`).size, 'rows that are not committed').toBeGreaterThan(100_000);
  const store = await sqliteStore({ directory });
  await expectIndexed((request) => store.perform(request as never) as never, earlierRooms).finally(() => store.close());
  assertIntact();
});
