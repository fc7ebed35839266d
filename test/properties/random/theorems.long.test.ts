/** The theorems over random histories of the real core, in short and from a fixed seed. `npm run properties` has as many runs as
 *  one likes. Not here: wrong cores (wrong-cores.full.test.ts). @module */
import { describe, expect, test } from 'vitest';
import { check } from '../../../properties/random/theorem.ts';
import { allTheorems as theorems } from '../../../properties/random/theorems.ts';

const seed = 6121;

describe('theorems', () => {
  test.each(theorems)('$name ($spec)', (theorem) => {
    const { failure, premises } = check(theorem, { runs: 40, seed });
    expect(failure).toBeUndefined();
    expect(premises).toBeGreaterThan(0);
  });
});
