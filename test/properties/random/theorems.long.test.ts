/** The theorems over random histories of the real core, in short and from a fixed seed. `npm run properties` has as many runs as
 *  one likes. Not here: wrong cores (wrong-cores.full.test.ts). @module */
import { describe, expect, test } from 'vitest';
import { check } from '../../../properties/random/theorem.ts';
import { allTheorems as theorems } from '../../../properties/random/theorems.ts';

const seed = 6121;

describe('theorems', () => {
  test.each(theorems)('$name ($spec)', async (theorem) => {
    const { failure, premises } = await check(theorem, { runs: 40, seed });
    expect(failure).toBeUndefined();
    expect(premises).toBeGreaterThan(0);
  });
});

test('a check that nobody awaits does not pass for one that holds', async () => {
  const pending = check(theorems[0]!, { runs: 1, seed });
  expect(() => Reflect.get(pending, 'failure')).toThrow('Await it');
  await pending;
});
