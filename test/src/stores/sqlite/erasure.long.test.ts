/** Deleted text is in no file of a SQLite store. @module */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { sqliteHubStore } from '../../../../src/stores/hub/sqlite.ts';
import { logLifeMs } from '../../../../src/stores/sqlite/erasure.ts';
import { migrate, migrations } from '../../../../src/stores/sqlite/schema.ts';
import { databaseFile, openDatabase } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { create } from '../fixtures.ts';

const [juliet, romeo] = ['juliet@localhost', 'romeo@localhost'] as [BareJid, BareJid];

/** The words that the files of a directory have behind `SECRET-`. */
function secretsIn(directory: string): string[] {
  const texts = readdirSync(directory).map((name) => readFileSync(join(directory, name), 'latin1'));
  return [...new Set(texts.join().match(/(?<=SECRET-)[a-z]+(?= )/g))].sort();
}

/** One that fits a page, and one that needs several. */
const textsOf = (word: string): string[] => [1, 2_000].map((count) => `SECRET-${word} `.repeat(count));

test('a running store loses what is removed, retracted, delivered, replaced or expired', async () => {
  const directory = temporaryFolder();
  const store = await sqliteStore({ directory });
  onTestFinished(() => store.close());
  for (const account of [juliet, romeo]) await create((request) => store.perform(request), account);
  const archive = (owner: BareJid, word: string, at: number) =>
    store.perform({ op: 'archive.append', entries: textsOf(word).map((xml) => ({ owner, peer: owner, at, xml })) });
  await archive(romeo, 'expired', 1);
  await archive(juliet, 'removed', 9);
  await archive(romeo, 'kept', 9);
  const retracted = (await archive(romeo, 'retracted', 9)) as readonly { id: number }[];
  await store.perform({ op: 'offline.append', account: romeo, at: 9, xml: 'SECRET-delivered ', limit: 9 });
  const card = { op: 'document.write', account: romeo, space: 'vcard-temp', key: '' } as const;
  await store.perform({ ...card, xml: 'SECRET-replaced ' });
  expect(secretsIn(directory)).toEqual(['delivered', 'expired', 'kept', 'removed', 'replaced', 'retracted']);
  await store.perform({ op: 'archive.expire', before: 5, limit: 9 });
  await store.perform({ op: 'account.remove', account: juliet });
  for (const { id } of retracted) await store.perform({ op: 'archive.replace', owner: romeo, id, xml: '' });
  await store.perform({ op: 'offline.remove', account: romeo, ranges: [{ after: 0, upTo: 9 }] });
  await store.perform({ ...card, xml: '' });
  await expect.poll(() => secretsIn(directory), { timeout: 10 * logLifeMs }).toEqual(['kept']);
}, 40_000);

test("a hub's store loses a message once no other reader holds the log", async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const directory = temporaryFolder();
  const store = sqliteHubStore(join(directory, 'hub.db'));
  onTestFinished(() => store.close());
  for (const id of ['kept', 'removed']) await store.add('romeo', { id, json: textsOf(id).join() }, 9);
  using backup = new DatabaseSync(join(directory, 'hub.db'));
  backup.exec('BEGIN; SELECT * FROM messages');
  await store.remove('romeo', ['removed']);
  vi.advanceTimersByTime(logLifeMs);
  expect(secretsIn(directory)).toEqual(['kept', 'removed']);
  backup.exec('COMMIT');
  vi.advanceTimersByTime(logLifeMs);
  expect(secretsIn(directory)).toEqual(['kept']);
});

test.each([
  {
    name: 'the server',
    prepare: (database: DatabaseSync) => migrate(database, migrations.slice(0, 12)),
    table: 'peer (jid)',
    removal: "DELETE FROM peer WHERE jid LIKE '%removed%'",
    open: (directory: string) => openDatabase({ directory }),
  },
  {
    name: 'a hub',
    prepare: (database: DatabaseSync) => database.exec('CREATE TABLE states (user TEXT PRIMARY KEY, state TEXT)'),
    table: 'states (user)',
    removal: "DELETE FROM states WHERE user LIKE '%removed%'",
    open: (directory: string) => sqliteHubStore(databaseFile(directory)),
  },
])('the first start of $name removes what an earlier release has left', ({ prepare, table, removal, open }) => {
  const directory = temporaryFolder();
  const earlier = new DatabaseSync(databaseFile(directory));
  prepare(earlier);
  for (const text of ['kept', 'removed'].flatMap(textsOf)) earlier.prepare(`INSERT INTO ${table} VALUES (?)`).run(text);
  earlier.exec(removal);
  earlier.close();
  expect(secretsIn(directory)).toEqual(['kept', 'removed']);
  const store = open(directory);
  onTestFinished(() => store.close());
  expect(secretsIn(directory)).toEqual(['kept']);
});
