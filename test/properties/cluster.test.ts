/** T11 over real nodes in a simulated world, and that its checks notice wrong clusters. Not here: more seeds
 *  (cluster.long.test.ts). @module */
import { describe, expect, test } from 'vitest';
import { homesApart } from '../../properties/world/homes-apart.ts';
import { simulateCluster } from '../../properties/cluster/commands.ts';
import { controls, refute } from '../../properties/cluster/controls.ts';
import { randomPlan } from '../../properties/cluster/random-plan.ts';
import { play } from '../../properties/cluster/play.ts';
import { both, dies, planOf, writing } from '../../properties/cluster/programmes.ts';
import { search } from '../../properties/cluster/search.ts';
import { clusterTheorems } from '../../properties/cluster/theorems/all.ts';
import { KeepsSessions, KeyGoesWithRow } from '../../properties/cluster/wrong-parts.ts';
import { check } from '../../properties/theorem.ts';
import { allTheorems } from '../../properties/theorems.ts';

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

  test.each(controls)('$refutedBy refutes one that $name, and not the real one', async (control) => {
    expect((await refute(control)).failure?.theorem.name).toBe(control.refutedBy);
    expect((await play(control.plan)).failure?.fault).toBeUndefined();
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

  test.each(allTheorems)('C9, with homes apart: $name', (theorem) => {
    expect(check(theorem, { runs: 1, seed: 1, makeCore: homesApart }).failure).toBeUndefined();
  });
});
