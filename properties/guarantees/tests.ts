/** The two guarantees as tests, for `npm test` and for the inspector, which chooses the seed and the number of
 *  histories. @module */
import { test } from 'vitest';
import { guarantees } from '../guarantees.property.ts';
import { ORDINALS } from './path.ts';

const { WAYSTATE_SEED = '1', WAYSTATE_RUNS = '6' } = process.env;

for (const [index, { statement, checkWith }] of guarantees.entries()) {
  const again = (seed: number, at: string): string =>
    `npm run guarantees -- --seed ${seed} --path ${ORDINALS[index]}:${at}`;
  test(statement, () => checkWith({ again }, { seed: Number(WAYSTATE_SEED), runs: Number(WAYSTATE_RUNS) }));
}
