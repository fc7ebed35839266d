/** What release 0.2.0 has stored, in SQLite and in PostgreSQL, opens whole: today's server gives through the protocol
 *  what that release gave. How it was made: data-schema-6/fill.ts. @module */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { withPostgres } from '../stores/postgres/suite.ts';
import { inventory, serveSchema6 } from './data-schema-6/inventory.ts';

type Kind = 'sqlite' | 'postgres';

const released = join(import.meta.dirname, 'data-schema-6');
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

/** A copy of the data directory, since a server writes to what it opens. */
function copyOf(kind: Kind): string {
  const copy = mkdtempSync(join(tmpdir(), 'waystate-released-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  cpSync(join(released, kind, 'data'), copy, { recursive: true });
  return copy;
}

async function expectWhole(kind: Kind, store?: string): Promise<void> {
  const server = await serveSchema6(copyOf(kind), { store });
  const found = await inventory(server).finally(() => server.stop());
  expect(server.complaints).toEqual([]);
  const expected = JSON.parse(readFileSync(join(released, kind, 'inventory.json'), 'utf8')) as object;
  expect(JSON.parse(JSON.stringify(found))).toMatchObject(expected);
}

test('data: the directory of 0.2.0 has something in every table of schema 6', () => {
  using database = new DatabaseSync(join(copyOf('sqlite'), 'waystate.db'));
  expect(database.prepare('PRAGMA user_version').get()?.['user_version']).toBe(6);
  expect(tables.filter((table) => database.prepare(`SELECT 1 FROM ${table}`).get() === undefined)).toEqual([]);
});

test('data: accounts, rooms, archives, nodes and files of 0.2.0 are all there', () => expectWhole('sqlite'));

withPostgres('data: the PostgreSQL dump of 0.2.0', (cluster) => {
  test('has something in every table, and all of it is there', async () => {
    const url = await cluster.database('released');
    await cluster.tool('psql', '--set=ON_ERROR_STOP=1', `--file=${join(released, 'postgres/dump.sql')}`, 'released');
    for (const table of tables) expect(await cluster.sql(`SELECT 1 FROM ${table}`, 'released'), table).not.toEqual([]);
    await expectWhole('postgres', url);
  });
});
