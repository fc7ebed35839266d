/** Wrong cores, which a theorem must refute in some schedule of a small programme. Not here: the real core, which
 *  `npm run explore` checks (../commands). @module */
import { describe, expect, test } from 'vitest';
import { checkSchedules } from '../../../properties/checker/schedules/check.ts';
import { programmeNamed, programmes } from '../../../properties/checker/schedules/programmes/all.ts';
import { localTheorems } from '../../../properties/checker/schedules/theorems/all.ts';
import { wrongCores } from '../../../properties/checker/schedules/wrong-cores.ts';

const names = localTheorems.map(({ name }) => name);

test('no two programmes have one name', () => {
  const all = programmes.map(({ name }) => name);
  expect(new Set(all).size).toBe(all.length);
});

describe('wrong cores', () => {
  test.each(wrongCores)('one that $name is refuted by $refutes, and the dialogue is short', ({ programme, refutes, makeCore }) => {
    const { broken } = checkSchedules(programmeNamed(programme), { makeCore, until: refutes });
    for (const name of refutes) expect(broken.get(name)?.dialogue.length, name).toBeLessThanOrEqual(5);
  });

  test('refute every theorem', () => {
    const refuted = new Set(wrongCores.flatMap(({ refutes }) => refutes));
    expect(names.filter((name) => !refuted.has(name))).toEqual([]);
  });
});
