/** T11 over real nodes in a simulated world. Not here: more seeds and C9 (`npm run properties`), and the wrong clusters
 *  (`npm run explore`), both in ../commands. @module */
import { describe, expect, test } from 'vitest';
import { simulateCluster } from '../../../properties/simulator/cluster/commands.ts';
import { controls } from '../../../properties/simulator/cluster/controls.ts';
import { randomPlan } from '../../../properties/simulator/cluster/random-plan.ts';
import { play } from '../../../properties/simulator/cluster/play.ts';
import { both, dies, planOf, writing } from '../../../properties/simulator/cluster/programmes.ts';
import { search } from '../../../properties/simulator/cluster/search.ts';
import { clusterTheorems } from '../../../properties/simulator/cluster/theorems/all.ts';
import { KeepsSessions, KeyGoesWithRow } from '../../../properties/simulator/cluster/wrong-parts.ts';

const names = clusterTheorems.map(({ name }) => name);

describe('a cluster (THEOREMS T11)', { timeout: 120_000 }, () => {
  test.each([1, 2, 3, 4])('C1 to C8 and C10 are put to the test and hold with seed %i', async (seed) => {
    const { failure, premises } = await play(randomPlan(seed));
    expect(failure?.fault).toBeUndefined();
    expect(Object.keys(premises)).toEqual(expect.arrayContaining(names));
  });

  test('a seed has one story', async () => {
    expect((await play(randomPlan(1))).log()).toEqual((await play(randomPlan(1))).log());
  });

  test.each(controls)('$refutedBy does not refute the real one where it refutes one that $name', async ({ plan }) => {
    expect((await play(plan)).failure?.fault).toBeUndefined();
  });

  test('each theorem refutes a wrong cluster', () => {
    expect(new Set(controls.map(({ refutedBy }) => refutedBy))).toEqual(new Set(names));
  });

  test('the search finds the moment at which a death does harm', async () => {
    const { runs, failed } = await search(planOf(both, [[0, writing]]), [[dies('c')]], { Database: KeyGoesWithRow });
    expect(failed?.failure?.theorem.name).toBe('C5');
    expect(runs).toBeGreaterThan(2);
  });

  test('a failing seed is told as a short story, with the command that repeats it', async () => {
    const said: string[] = [];
    const whole = await simulateCluster(16, (text) => said.push(...text.split('\n')), { Database: KeepsSessions });
    expect(said.join('\n')).toMatch(/FAILED {2}C\d.* logs in.*again: npm run simulate -- --cluster --seed 16 --once/s);
    expect(said.length).toBeLessThan(whole.log().length);
  });
});
