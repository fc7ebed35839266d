/** The limits that `createAccounts` keeps with each of its stores, which their contract leaves open. @module */
import { expect } from 'vitest';
import { SimulatedClock } from 'xstate';
import type { AccountsStoreOptions } from '../../../machines/index.ts';
import { startProcess, storedIn } from './process.ts';
import type { Store } from './process.ts';

export async function expectLimits(open: (options: AccountsStoreOptions) => Store): Promise<void> {
  const clock = new SimulatedClock();
  const store = open({ limit: 2, asideLimit: 2, asideMs: 1_000, clock });
  const { accounts, write, wait, safe, returned, errors } = await startProcess(store);
  const expectStored = (texts: string) =>
    expect.poll(async () => (await wait(1), (await storedIn(store)).join(''))).toBe(texts);
  write('a', 'b', 'c');
  await expect.poll(() => [safe.toSorted().join(''), returned]).toEqual(['abc', ['c']]);
  accounts.send('juliet', { type: 'resource.bound', session: 'bot', resource: 'bot' });
  write('d');
  await expectStored('bd');
  accounts.send('juliet', { type: 'stream.ended', session: 'bot' });
  write('e');
  await expectStored('bde');
  // Only the one expires that came while she was online.
  clock.increment(1_000);
  await expectStored('be');
  await accounts.stop();
  expect(errors).toEqual([]);
  expect(() => open({ limit: -1 })).toThrow('limit must be');
}

/** Messages that a release up to 0.10.0 has stored keep their sequences, and later ones of it follow the log's.
 *  @param insert adds a row to that release's table, with the next sequence */
export async function expectMigration(
  open: () => Store,
  insert: (user: string, message: string, had?: string[]) => unknown,
): Promise<void> {
  await insert('juliet', 'a', ['bot', 'script']);
  await insert('romeo', 'other');
  await insert('juliet', 'b');
  await insert('juliet', 'c', ['bot']);
  const [first, third, fourth] = [1, 3, 4].map((upTo) => ({ after: upTo - 1, upTo }));
  const had = [
    ['bot', [first, fourth]],
    ['script', [first]],
  ];
  for (let start = 0; start < 2; start += 1) {
    await open().restore();
    expect(await open().loadLedger('juliet')).toMatchObject({ head: 4, open: [third], aside: [first, fourth], had });
  }
  const running = await startProcess(open());
  running.write('d');
  await running.accounts.stop();
  await insert('juliet', 'e');
  const { logIn, written, accounts } = await startProcess(open());
  logIn('phone');
  await expect.poll(() => written.join('')).toBe('abcde');
  await accounts.stop();
  expect(await storedIn(open(), 'romeo')).toEqual(['other']);
}
