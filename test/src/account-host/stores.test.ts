/** The stores of `createAccounts` keep their contract, and its check refutes wrong ones. @module */
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { memoryAccountsStore, sqliteAccountsStore } from '../../../machines/index.ts';
import type { AccountsStore, SequenceRange, SqlAccountsStoreOptions } from '../../../machines/index.ts';
import { checkAccountsStore } from '../../../properties/conformance/store/accounts-contract.ts';
import { expectLimits, expectRepetitions } from './limits.ts';

type Store = AccountsStore<string>;
const sqlite = (options?: SqlAccountsStoreOptions): Store => sqliteAccountsStore(new DatabaseSync(':memory:'), options);
const withBigInts = (options?: SqlAccountsStoreOptions): Store =>
  sqliteAccountsStore(new DatabaseSync(':memory:', { readBigInts: true }), options);
const fromStart = (ranges: readonly SequenceRange[]) => ranges.slice(-1).map(({ upTo }) => ({ after: 0, upTo }));

test.for([
  ['memory', memoryAccountsStore<string>],
  ['SQLite', sqlite],
  ['SQLite with readBigInts', withBigInts],
] as const)('the store in %s keeps the contract and its limits', async ([, open]) => {
  expect(await checkAccountsStore(open)).toEqual([]);
  await expectLimits(open);
  await expectRepetitions(open);
});

test.for<[string, (right: Store) => Partial<Store>, string]>([
  ['sets nothing aside', () => ({ setAside() {} }), 'setAside adds'],
  [
    'sets too much aside',
    (right) => ({ setAside: (user, all, name) => right.setAside(user, fromStart(all), name) }),
    'setAside adds',
  ],
  [
    'deletes too much',
    (right) => ({ delete: (user, all) => right.delete(user, fromStart(all)) }),
    'exactly the ranges',
  ],
  [
    'deletes one range',
    (right) => ({ delete: (user, all) => right.delete(user, all.slice(0, 1)) }),
    'exactly the ranges',
  ],
  ['refuses what is safe', (right) => ({ append: (user, messages) => right.append(user, messages) }), 'ignoresLimit'],
  ['answers nothing', (right) => ({ append: (...all) => void right.append(...all) as never }), 'answers true'],
  ['ignores `after`', (right) => ({ load: (user, _, limit) => right.load(user, 0, limit) }), 'load gives'],
  ['saves nothing', () => ({ save() {} }), 'save adds'],
])('a store that %s is refuted', async ([, change, rule]) => {
  const failures = await checkAccountsStore(() => {
    const right = memoryAccountsStore<string>({ limit: 20 });
    return { ...right, ...change(right) };
  });
  expect(failures.map((each) => each.rule).join()).toContain(rule);
});

test('a store that uses sequences again is refuted', async () => {
  const failures = await checkAccountsStore(() => {
    const database = new DatabaseSync(':memory:');
    database.exec('CREATE TABLE waystate_stored (sequence INTEGER PRIMARY KEY, user, message, had, expires)');
    return sqliteAccountsStore(database);
  });
  expect(failures.map(({ rule }) => rule)).toEqual([expect.stringContaining('no sequence comes twice')]);
});

test('a failed append leaves nothing in SQLite, and bad options are named', async () => {
  const store = sqlite();
  await expect(store.append('juliet', [{ message: 'a' }, { message: 1n as never }])).rejects.toThrow(TypeError);
  expect(store.load('juliet', 0, 9)).toEqual([]);
  expect(() => sqlite({ tablePrefix: 'a b' })).toThrow('tablePrefix');
  expect(() => sqliteAccountsStore('chat.db' as never)).toThrow('open database');
});
