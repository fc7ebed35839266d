/** The two ways to run fast-check that it doesn't offer itself. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { draw, runProperty } from '../../../properties/support/fast-check.ts';

test.for([1, -7, 2 ** 40 + 3])('draw gives the values of fc.sample for the seed %i', async (seed) => {
  const [lists, options] = [fc.array(fc.integer()), { seed, numRuns: 50 }];
  expect(draw(lists, options)).toEqual(await fc.sample(lists, options));
  const unbiased = await fc.sample(lists, { ...options, plugins: [fc.unbiased()] });
  expect(draw(lists, { ...options, unbiased: true })).toEqual(unbiased);
});

test('runProperty answers with the shrunk counterexample', async () => {
  const isSmall = fc.property(fc.nat(), (number) => number < 5);
  expect(await runProperty(isSmall, { seed: 1 })).toMatchObject({ failed: true, counterexample: [5] });
  await expect(runProperty(isSmall, { seed: 1, path: 'x' })).rejects.toThrow('invalid path');
});
