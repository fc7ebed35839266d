/** The two guarantees as tests, with the seed and the number of histories that a command has chosen (vitest.ts).
 *  `npm test` has a fixed seed. @module */
import { test } from 'vitest';
import { guarantees } from '../guarantees.property.ts';

const { WAYSTATE_SEED = '1', WAYSTATE_RUNS = '6', WAYSTATE_PATH: path, WAYSTATE_OPENFIRE } = process.env;

const again = (seed: number, at: string): string =>
  `npm run guarantees -- ${WAYSTATE_OPENFIRE ? '--openfire ' : ''}--seed ${seed} --path ${at}`;

for (const { statement, checkWith } of guarantees)
  test(statement, () =>
    checkWith({ again }, { seed: Number(WAYSTATE_SEED), runs: Number(WAYSTATE_RUNS), ...(path && { path }) }),
  );
