/** A quota is counted for each key, and starts again after an hour. @module */
import { expect, test } from 'vitest';
import { HourlyQuota } from '../../../../src/core/support/quota.ts';

test('a quota of two', () => {
  const quota = new HourlyQuota(2);
  expect([0, 1, 2, 3_599_999, 3_600_000].map((at) => quota.take('a', at))).toEqual([true, true, false, false, true]);
  expect(quota.take('b', 2)).toBe(true);
});
