/** The one shrinker of counterexamples: properties/support/shrink.ts. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { list, shrink, shrinkAsync } from '../../../properties/support/shrink.ts';

type Steps = readonly number[];

test('a shrunk case fails, can spare no step, and is the same when played asynchronously', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(9)), fc.func(fc.boolean()), async (found: Steps, verdictOf) => {
      const fails = (steps: Steps): boolean => steps === found || verdictOf(steps);
      const smallest = shrink(found, list(), fails);
      expect(fails(smallest)).toBe(true);
      expect(smallest.filter((_, index) => fails(smallest.toSpliced(index, 1)))).toEqual([]);
      expect(await shrinkAsync(found, list(), async (steps) => fails(steps))).toEqual(smallest);
    }),
  );
});

test('two steps of a thousand are found in a few dozen tries', () => {
  let tries = 0;
  const smallest = shrink([...Array(1_000).keys()], list<number>(), (steps) => {
    tries += 1;
    return steps.includes(17) && steps.includes(600);
  });
  expect(smallest).toEqual([17, 600]);
  expect(tries).toBeLessThan(60);
});

test('a step that becomes spare by a simplification is left out', () => {
  const simplerThan = (steps: Steps): Steps[] => steps.flatMap((step, at) => (step > 0 ? [steps.with(at, 0)] : []));
  const fails = (steps: Steps): boolean => steps.length === 2 || steps.includes(0);
  expect(shrink([3, 5], { ...list<number>(), simplerThan }, fails)).toEqual([0]);
});
