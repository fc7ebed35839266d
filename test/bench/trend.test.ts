/** The judgement of the benchmark's long runs and of its growing sizes. @module */
import { expect, test } from 'vitest';
import { exponentOf, trendOf } from './trend.ts';

test.each([
  [
    'a line has its slope and no error',
    [
      [0, 1],
      [1, 3],
      [2, 5],
      [3, 7],
    ],
    2,
    0,
  ],
  [
    'what only scatters has a slope within its error',
    [
      [0, 1],
      [1, 2],
      [2, 2],
      [3, 1],
    ],
    0,
    0.32,
  ],
  [
    'two points say nothing of the error',
    [
      [0, 0],
      [1, 1],
    ],
    1,
    Infinity,
  ],
] as const)('bench: %s', (_, points, slope, error) => {
  const trend = trendOf(points);
  expect(trend.slope).toBeCloseTo(slope);
  if (error === Infinity) expect(trend.error).toBe(Infinity);
  else expect(trend.error).toBeCloseTo(error, 2);
});

test.each([
  ['flat', 0],
  ['linear', 1],
  ['quadratic', 2],
] as const)('bench: a cost that is %s has the exponent %i', (_, exponent) => {
  expect(exponentOf([10, 100, 1000].map((size) => [size, 7 * size ** exponent])).slope).toBeCloseTo(exponent);
});
