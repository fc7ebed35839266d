/** The counts that `createAccounts` keeps of ended sessions, for the `h` of `<failed/>`. @module */
import { expect, test } from 'vitest';
import { SimulatedClock } from 'xstate';
import { createStreamManagement, memoryAccountsStore } from '../../../machines/index.ts';
import type { AccountsRecord } from '../../../machines/index.ts';
import { startProcess } from './process.ts';

const DAY_MS = 86_400_000;

async function started() {
  const [store, clock] = [memoryAccountsStore<string>(), new SimulatedClock()];
  const start = async () => (await startProcess(store, { clock })).accounts;
  return {
    store,
    clock,
    start,
    accounts: await start(),
    users: () => [...(store.restore() as AccountsRecord[])].map(({ user }) => user),
  };
}

test('the count of a session that a stop has ended is there after the restart, for its user alone', async () => {
  const inner = memoryAccountsStore<string>();
  const store: typeof inner = { ...inner, save: (...all) => Promise.resolve().then(() => inner.save(...all)) };
  const { accounts, logIn } = await startProcess(store, {
    perform: (_, { type }) => type === 'closeRoute' && stream.close(),
  });
  const stream = createStreamManagement({
    session: 'phone',
    send: (event) => accounts.send('juliet', event),
    keepCount: (h) => accounts.keepCount('juliet', 'phone', h),
    write() {},
    onOverflow() {},
  });
  logIn('phone');
  stream.receive('enable', { resume: 'true' });
  for (let line = 0; line < 3; line += 1) stream.accept()();
  await accounts.stop();
  const next = await startProcess(store);
  expect(['juliet', 'romeo'].map((user) => next.accounts.countOf(user, 'phone'))).toEqual([3, undefined]);
  expect([next.errors, next.types]).toEqual([[], []]);
});

test('a user has the counts of her last ten sessions, each as it was given last', async () => {
  const { accounts, start, users } = await started();
  for (let session = 0; session <= 10; session += 1) accounts.keepCount('juliet', `s${session}`, 0);
  accounts.keepCount('juliet', 's10', 5);
  for (const each of [accounts, await start()])
    expect(['s0', 's1', 's10'].map((session) => each.countOf('juliet', session))).toEqual([undefined, 0, 5]);
  expect(users()).toHaveLength(10);
});

test('a count ends after two days, and its record with the next count or start', async () => {
  const { accounts, clock, start, users } = await started();
  accounts.keepCount('juliet', 's', 1);
  clock.increment(2 * DAY_MS);
  expect(accounts.countOf('juliet', 's')).toBeUndefined();
  accounts.keepCount('romeo', 's', 1);
  expect(users()).toEqual(['romeo']);
  clock.increment(2 * DAY_MS);
  await start();
  expect(users()).toEqual([]);
});

test('removeUser deletes her counts', async () => {
  const { accounts, users } = await started();
  accounts.keepCount('juliet', 's', 1);
  await accounts.removeUser('juliet');
  expect([accounts.countOf('juliet', 's'), users()]).toEqual([undefined, []]);
});

test.for([-1, 1.5, 2 ** 32, NaN, '1', undefined])('%s is no count', async (h) => {
  const { accounts } = await started();
  expect(() => accounts.keepCount('juliet', 's', h as number)).toThrow(TypeError);
});
