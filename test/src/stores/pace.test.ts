/** When the requests that wait for a store get their commit. @module */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { CommitDemand, longestLagMs } from '../../../src/stores/pace.ts';

let demand: CommitDemand;
let demanded: number[];

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  demanded = [];
  demand = new CommitDemand({ now: Date.now, setTimeout }, 4, () => demanded.push(Date.now()));
});
afterEach(() => void vi.useRealTimers());

test('pace: requests that may lag wait until the first has waited its time', () => {
  demand.added(true);
  vi.advanceTimersByTime(longestLagMs - 1);
  demand.added(true);
  expect(demand.isDue).toBe(false);
  vi.runAllTimers();
  expect([demand.isDue, demanded]).toEqual([true, [longestLagMs]]);
});

test('pace: they go with any other request, and the next one has its own time', () => {
  demand.added(true);
  vi.advanceTimersByTime(30);
  demand.added(false);
  demand.taken(false);
  demand.added(true);
  vi.runAllTimers();
  expect(demanded).toEqual([30, 30 + longestLagMs]);
});

test('pace: a full batch of them is due at once, and so is what it leaves behind', () => {
  for (let count = 0; count < 4; count += 1) demand.added(true);
  demand.taken(true);
  expect(demand.isDue).toBe(true);
  demand.taken(false);
  vi.runAllTimers();
  expect([demand.isDue, demanded]).toEqual([false, [0]]);
});
