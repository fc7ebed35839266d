/** The variations of a model's history. @module */
import { expect, test } from 'vitest';
import { ModelRun } from '../../../properties/models/run.ts';

const seeds = Array.from({ length: 200 }, (_, seed) => seed);

test('two fixtures are drawn in every combination', () => {
  const drawn = seeds.map((seed) => new ModelRun(seed)).map((run) => `${run.has('room')} ${run.has('desk')}`);
  expect(new Set(drawn).size).toBe(4);
});

test('a variation changes no other draw', () => {
  for (const seed of seeds) {
    const [run, other] = [new ModelRun(seed), new ModelRun(seed)];
    run.has('room');
    expect([run.has('desk'), run.random.next()]).toEqual([other.has('desk'), other.random.next()]);
  }
});

test('a pinned history has the variations that it names, and no others', () => {
  for (const seed of seeds) {
    const run = new ModelRun(seed, { variations: { room: false } });
    expect([run.has('room'), run.vary('page', 100, 1), run.variations]).toEqual([false, 100, { room: false }]);
  }
});
