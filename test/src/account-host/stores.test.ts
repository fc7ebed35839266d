/** The stores of `createAccounts` keep their contract, and its check refutes wrong ones. @module */
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { memoryAccountsStore, sqliteAccountsStore } from '../../../machines/index.ts';
import type { AccountsStore, LedgerChange, SequenceRange, SqlAccountsStoreOptions } from '../../../machines/index.ts';
import { checkAccountsStore } from '../../../properties/conformance/store/accounts-contract.ts';
import { expectLimits } from './limits.ts';
import { firstChange, storedIn } from './process.ts';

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
});

/** Changes what `saveLedger` is given. */
const saving =
  (parts: (change: LedgerChange<string>, present: string | undefined) => Partial<LedgerChange<string>>) =>
  (right: Store): Partial<Store> => ({
    async saveLedger(user, change) {
      const present = (await right.loadLedger(user))?.revision;
      return right.saveLedger(user, { ...change, ...parts(change, present) });
    },
  });

test.for<[string, (right: Store) => Partial<Store>, string]>([
  ['takes any revision', saving((_, previous) => ({ previous })), 'any revision but'],
  [
    'checks the revision before its transaction',
    (right) => ({
      async saveLedger(user, change) {
        if ((await right.loadLedger(user))?.revision !== change.previous) return false;
        return right.saveLedger(user, {
          ...change,
          previous: (right.loadLedger(user) as typeof change.ledger)?.revision,
        });
      },
    }),
    'of several changes',
  ],
  ['deletes too much', saving(({ removed }) => ({ removed: fromStart(removed) })), 'exactly the removed'],
  ['deletes one range', saving(({ removed }) => ({ removed: removed.slice(0, 1) })), 'exactly the removed'],
  ['deletes what is to expire', saving(({ expiring }) => ({ removed: expiring })), 'stay for now'],
  ['forgets the names', saving(({ ledger }) => ({ ledger: ledger && { ...ledger, had: [] } })), 'a ledger comes back'],
  ['deletes no ledger', saving(({ ledger = firstChange().ledger }) => ({ ledger })), 'without a ledger'],
  ['answers nothing', (right) => ({ saveLedger: (...all) => void right.saveLedger(...all) as never }), 'answers true'],
  [
    'reads too much',
    (right) => ({ readTexts: (user, all) => right.readTexts(user, fromStart(all)) }),
    'readTexts gives',
  ],
  ['has only the methods of 0.10.0', () => ({ loadLedger: undefined as never }), 'a new store'],
  ['saves nothing', () => ({ save() {} }), 'save adds'],
])('a store that %s is refuted', async ([, change, rule]) => {
  const failures = await checkAccountsStore(() => {
    const right = memoryAccountsStore<string>({ limit: 20 });
    return { ...right, ...change(right) };
  });
  expect(failures.map((each) => each.rule).join()).toContain(rule);
});

test('a failed save leaves nothing in SQLite, and bad options are named', async () => {
  const store = sqlite();
  await expect(store.saveLedger('juliet', firstChange('a', 1n as never))).rejects.toThrow(TypeError);
  expect([store.loadLedger('juliet'), await storedIn(store)]).toEqual([undefined, []]);
  expect(() => sqlite({ tablePrefix: 'a b' })).toThrow('tablePrefix');
  expect(() => sqliteAccountsStore('chat.db' as never)).toThrow('open database');
});
