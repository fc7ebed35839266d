/** Wrong cores, which the theorems must refute in random histories. Not here: the real core (theorems.long.test.ts).
 *  @module */
import { describe, expect, test } from 'vitest';
import { check } from '../../../properties/random/theorem.ts';
import { allTheorems as theorems } from '../../../properties/random/theorems.ts';
import { wrongCores } from '../../../properties/random/world/wrong-cores.ts';
import { sampleOf } from '../../support/effort.ts';

const seed = 6121;

describe('wrong cores', () => {
  test.each(sampleOf(wrongCores.flatMap((core) => core.refutes.map((refuted) => ({ ...core, refuted })))))(
    'one that $about is refuted ($refuted), and the dialogue is short',
    { timeout: 120_000 },
    async ({ make, refuted, longest = 6, within = 500 }) => {
      const theorem = theorems.find(({ name }) => name === refuted);
      if (theorem === undefined) throw new Error(`no theorem ${refuted}`);
      const { failure, runs: needed } = await check(theorem, { runs: within, seed, makeCore: make });
      expect(failure).toBeDefined();
      expect(needed).toBeLessThan(within);
      expect(failure?.dialogue.split('\n').length).toBeLessThanOrEqual(longest);
    },
  );
});
