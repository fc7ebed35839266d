/** The theorems about what people publish, over as many histories as it takes to meet what is rare: a store that is
 *  slow while somebody is approved, blocked or removed. In short they are in theorems.long.test.ts. @module */
import { expect, test } from 'vitest';
import { check } from '../../../properties/random/theorem.ts';
import { nodeTheorems } from '../../../properties/random/theorems.ts';
import { runs, sampleOf } from '../../support/effort.ts';

test.each(sampleOf(nodeTheorems))('$name ($spec)', { timeout: 300_000 }, async (theorem) => {
  const { failure, premises } = await check(theorem, { runs: runs(500), seed: 163 });
  expect(failure).toBeUndefined();
  expect(premises).toBeGreaterThan(0);
});
