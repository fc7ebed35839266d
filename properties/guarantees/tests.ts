/** The two guarantees as tests, for `npm test` and for the inspector, which chooses the seed and the number of
 *  histories. @module */
import { test } from 'vitest';
import { guarantees } from '../guarantees.property.ts';
import { ORDINALS } from './path.ts';

const { WAYSTATE_SEED = '1', WAYSTATE_RUNS = '6', WAYSTATE_PROGRESS } = process.env;

for (const [index, { statement, checkWith }] of guarantees.entries()) {
  const again = (seed: number, at: string): string =>
    `npm run guarantees -- --seed ${seed} --path ${ORDINALS[index]}:${at}`;
  test(statement, ({ annotate }) => {
    const runs = Number(WAYSTATE_RUNS);
    let played = 0;
    // For the inspector's reporter. The plays of a shrinking go beyond the runs.
    const note = () => JSON.stringify({ done: index * runs + (played += 1), all: guarantees.length * runs });
    const print = (text: string) => void (text === '.' && played < runs && annotate(note(), 'progress'));
    const output = WAYSTATE_PROGRESS ? { print } : { report: console.log };
    return checkWith({ again, ...output }, { seed: Number(WAYSTATE_SEED), runs });
  });
}
