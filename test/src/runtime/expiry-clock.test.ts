/** The time by which data expires, when the machine's clock jumps. @module */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Store } from '../../../src/core/store/store.ts';
import { ExpiryClock } from '../../../src/runtime/expiry-clock.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { KeptLog } from './running.ts';

const [HOUR, DAY] = [3_600_000, 86_400_000];
let store: Store;
let clock: ExpiryClock | undefined;
let aheadMs: number;
let limit: number;

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(process, 'uptime').mockImplementation(() => performance.now() / 1_000);
  [store, clock, aheadMs] = [memoryStore(), undefined, 0];
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

async function restart(): Promise<void> {
  clock?.stop();
  clock = await ExpiryClock.open({ store, domain: 'localhost', log: new KeptLog(), clock: () => Date.now() + aheadMs });
  clock.start((told) => (limit = told));
}

/** By how many whole days data expires ahead of the true time, after so long. */
async function daysAheadAfter(ms: number): Promise<number> {
  await vi.advanceTimersByTimeAsync(ms);
  expect(clock!.now()).toBe(Math.min(Date.now() + aheadMs, limit));
  return Math.round((clock!.now() - Date.now()) / DAY) + 0;
}

test('a clock that runs, also across a short stop, is believed to the millisecond', async () => {
  await restart();
  await vi.advanceTimersByTimeAsync(3 * DAY + 5);
  aheadMs = HOUR / 2;
  await restart();
  expect(clock!.now()).toBe(Date.now() + aheadMs);
});

test('a jump counts only after a day, and one that is undone earlier never does', async () => {
  await restart();
  aheadMs = 400 * DAY;
  expect([await daysAheadAfter(0), await daysAheadAfter(23 * HOUR)]).toEqual([0, 0]);
  aheadMs = 0;
  expect(await daysAheadAfter(HOUR)).toBe(0);
  aheadMs = 400 * DAY;
  expect([await daysAheadAfter(23 * HOUR), await daysAheadAfter(2 * HOUR)]).toEqual([0, 400]);
});

test('restarts neither make the server believe a jump, nor begin the day anew', async () => {
  await restart();
  aheadMs = 400 * DAY;
  const seen: number[] = [];
  for (let run = 0; run < 5; run += 1) {
    await restart();
    seen.push(await daysAheadAfter(5 * HOUR));
  }
  expect(seen).toEqual([0, 0, 0, 0, 400]);
});

test('a second jump waits a day of its own', async () => {
  await restart();
  aheadMs = 10 * DAY;
  await daysAheadAfter(23 * HOUR);
  aheadMs = 400 * DAY;
  expect(await daysAheadAfter(2 * HOUR)).toBe(10);
});

test('a server that has started in 1970 expires data a day after its clock is set', async () => {
  aheadMs = -Date.now();
  await restart();
  aheadMs = 0;
  expect(await daysAheadAfter(25 * HOUR)).toBe(0);
});

test('the clock is doubted when the store cannot say what it was', async () => {
  store = { ...store, perform: () => Promise.reject(new Error('away')) };
  await restart();
  expect(clock!.now()).toBeLessThan(DAY);
  expect(await daysAheadAfter(25 * HOUR)).toBe(0);
});
