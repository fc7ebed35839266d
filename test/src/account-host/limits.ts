/** The limits that each store of `createAccounts` keeps, which its contract leaves open. @module */
import { expect } from 'vitest';
import { SimulatedClock } from 'xstate';
import type { AccountsStore, AccountsStoreOptions } from '../../../machines/index.ts';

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
