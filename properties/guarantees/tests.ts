/** The two guarantees as tests, with the seed and the number of histories that a command has chosen (vitest.ts).
 *  `npm test` has a fixed seed. @module */
import { test } from 'vitest';
import { guarantees } from '../guarantees.property.ts';

const { WAYSTATE_SEED = '1', WAYSTATE_RUNS = '6' } = process.env;

for (const { statement, check } of guarantees)
  test(statement, () => check({ seed: Number(WAYSTATE_SEED), runs: Number(WAYSTATE_RUNS) }));
