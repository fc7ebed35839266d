/** The limits that each store of `createAccounts` keeps, which its contract leaves open. @module */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { SimulatedClock } from 'xstate';
import { memoryAccountsStore } from '../../../machines/index.ts';
import type { AccountsStore, AccountsStoreOptions } from '../../../machines/index.ts';
import { draw } from '../../../properties/support/fast-check.ts';

export async function expectLimits(open: (options: AccountsStoreOptions) => AccountsStore<string>): Promise<void> {
  const clock = new SimulatedClock();
  const store = open({ limit: 2, asideLimit: 2, asideMs: 1_000, clock });
  const stored = async () => (await store.load('juliet', 0, 9)).map(({ message }) => message).join('');
  await store.restore();
  const messages = [...'abc'].map((message) => ({ message }));
  expect(await store.append('juliet', messages)).toEqual([true, true, false]);
  await store.setAside('juliet', [{ after: 0, upTo: 9 }], 'bot');
  await store.append('juliet', [{ message: 'd', had: ['bot'] }, { message: 'e' }]);
  expect(await stored()).toBe('bde');
  clock.increment(1_000);
  expect(await stored()).toBe('be');
  expect(() => open({ limit: -1 })).toThrow('limit must be');
}

/** A repeated append adds nothing, also when the store is full, or the message is gone. */
export async function expectRepetitions(open: (options: AccountsStoreOptions) => AccountsStore<string>): Promise<void> {
  const store = open({ limit: 2 });
  const stored = async () => (await store.load('juliet', 0, 9)).map(({ message }) => message).join('');
  async function append(texts: string, ids = [...texts]) {
    const messages = [...texts].map((message) => ({ message }));
    return store.append('juliet', messages, { ids });
  }
  await store.restore();
  expect(await Promise.all([append('a'), append('a'), append('a')])).toEqual([[true], [true], [true]]);
  expect([await append('abc'), await stored()]).toEqual([[true, true, false], 'ab']);
  await store.delete('juliet', [{ after: 0, upTo: 99 }]);
  expect([await append('abc'), await stored()]).toEqual([[true, true, true], 'c']);
  // These ids are those of a batch that a wrapper has split.
  expect([await append('d', ['c', 'd']), await stored()]).toEqual([[true], 'cd']);
}

/** Two processes that take turns on one database keep the limits as one store in memory does.
 *  @param open gives another store on the same empty tables each time */
export async function expectSharedLimits(open: (options: AccountsStoreOptions) => AccountsStore<string>, count = 400) {
  const options = { limit: 4, asideLimit: 3 };
  const [model, stores] = [memoryAccountsStore<string>(options), [open(options), open(options)]];
  for (const store of stores) await store.restore();
  const call = fc.record({
    store: fc.constantFrom(...stores),
    method: fc.constantFrom('append', 'append', 'append', 'append', 'delete', 'setAside'),
    areAside: fc.oneof(fc.constant<boolean[]>([true]), fc.array(fc.boolean(), { minLength: 1, maxLength: 6 })),
    ignoresLimit: fc.constantFrom(false, false, false, true),
    place: fc.nat(5),
  });
  let number = 0;
  for (const { store, method, areAside, ignoresLimit, place } of draw(call, { seed: 1, numRuns: count })) {
    const messages = areAside.map((isAside) => ({ message: `m${(number += 1)}`, ...(isAside && { had: ['bot'] }) }));
    async function play(each: AccountsStore<string>) {
      const rows = (await each.load('juliet', 0, 99)).slice(place, place + areAside.length);
      const ranges = rows.map(({ sequence }) => ({ after: sequence - 1, upTo: sequence }));
      const taken = method === 'append' && (await each.append('juliet', messages, { ignoresLimit }));
      if (method !== 'append') await each[method]('juliet', ranges, 'bot');
      return [taken, (await each.load('juliet', 0, 99)).map(({ message, had }) => [message, had])];
    }
    expect(await play(store)).toEqual(await play(model));
  }
}

/** An older release, or the embedder, changes the table behind the store's back.
 *  @param sql runs a statement on the table that it calls `stored` */
export async function expectForeignWrites(
  open: (options: AccountsStoreOptions) => AccountsStore<string>,
  sql: (statement: string) => unknown,
): Promise<void> {
  const store = open({ limit: 2, asideLimit: 2 });
  const stored = async () => (await store.load('juliet', 0, 9)).map(({ message }) => message).join('');
  const setAside = (message: string) => store.append('juliet', [{ message, had: ['bot'] }]);
  await store.restore();
  for (const message of 'abcd') await setAside(message);
  await store.append('juliet', [{ message: '1' }, { message: '2' }]);
  await sql(`DELETE FROM stored WHERE message IN ('"c"', '"1"')`);
  await setAside('e');
  expect(await store.append('juliet', [{ message: '3' }, { message: '4' }])).toEqual([true, false]);
  expect(await stored()).toBe('d2e3');
}
