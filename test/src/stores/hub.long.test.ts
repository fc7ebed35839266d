/** The stores of a hub keep its contract, and the contract refutes stores that don't. @module */
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { createMemoryHubStore } from '../../../src/hub/index.ts';
import type { HubOwnership, HubRoomLogs, HubStore } from '../../../src/hub/index.ts';
import { checkHubStore } from '../../../properties/index.ts';
import { sqliteHubStore } from '../../../src/stores/hub/sqlite.ts';
import { temporaryFolder } from '../embedded/embedded.ts';
import { checkOddNames } from './hub-names.ts';

test.each<[string, () => HubStore]>([
  ['memory', createMemoryHubStore],
  ['SQLite', () => sqliteHubStore(':memory:')],
])('%s keeps the contract', async (_, create) => {
  expect(await checkHubStore(create)).toEqual([]);
});

test.each<[string, (store: HubStore) => Partial<HubStore & HubRoomLogs & HubOwnership>]>([
  ['remove takes only', (store) => ({ remove: (user) => store.remove(user, ['a', 'b', 'c', 'd']) })],
  ['the limit counts', (store) => ({ add: (user, message) => store.add(user, message, Infinity) })],
  ['names and ids that differ', (store) => ({ save: (user, state) => store.save(user.toLowerCase(), state) })],
  ['long texts', (store) => ({ save: (user, state) => store.save(user, state.slice(0, 65_535)) })],
  ['a log', () => ({ appendToLog: async ({ number }) => number })],
  ['the next owner', () => ({ acquireOwnership: async () => ({ isOwner: true }), releaseOwnership: async () => {} })],
  ['setMember and members', () => ({ members: () => Promise.reject(new Error('no table')) })],
  [
    'messages keep the order',
    (store) => ({
      load: (user) =>
        store
          .load(user)
          .then((all) => ({ ...all, messages: all.messages.toSorted((a, b) => a.id.localeCompare(b.id)) })),
    }),
  ],
])('the contract finds a store that breaks "%s"', async (rule, wrong) => {
  const failures = await checkHubStore(() => {
    const store = createMemoryHubStore();
    return { ...store, ...wrong(store) };
  });
  expect(failures.map((each) => each.rule)).toContainEqual(expect.stringContaining(rule));
});

test('SQLite keeps names that are no valid text', () => checkOddNames(sqliteHubStore(':memory:')));

test('a new file is private, keeps what is open at its close, and another kind of file gets a clear error', async () => {
  const file = join(temporaryFolder(), 'hub.db');
  const first = sqliteHubStore(file);
  const written = first.setMember('romeo', 'ball', true);
  first.close();
  await written;
  await expect(first.load('romeo')).rejects.toThrow('not open');
  const second = sqliteHubStore(file);
  expect([await second.members(), statSync(file).mode & 0o077]).toEqual([[['romeo', 'ball']], 0]);
  second.close();
  writeFileSync(file, 'These are notes, and no database. '.repeat(10));
  expect(() => sqliteHubStore(file)).toThrow(`${file} can't be the store of a hub: file is not a database`);
});

test('a file of a newer schema is refused', () => {
  const file = join(temporaryFolder(), 'hub.db');
  sqliteHubStore(file).close();
  const database = new DatabaseSync(file);
  database.exec("UPDATE states SET state = '3'");
  database.close();
  expect(() => sqliteHubStore(file)).toThrow('newer release of Waystate (schema 3; this one has 2)');
});
