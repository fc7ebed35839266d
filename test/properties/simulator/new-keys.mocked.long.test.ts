/** What a new key of the configuration, or a new size, does to the histories of a seed. @module */
import { expect, test, vi } from 'vitest';
import { draw } from '../../../properties/support/fast-check.ts';

async function sample() {
  vi.resetModules();
  const { histories } = await import('../../../properties/simulator/generator/history.ts');
  return draw(histories(), { seed: 1, numRuns: 300 });
}

test('a new key and a new size are drawn, and change nothing else in any history', async () => {
  const before = await sample();
  vi.doMock('../../../src/config/config-schema.ts', async (load) => {
    const real = await load<typeof import('../../../src/config/config-schema.ts')>();
    return { ...real, configKeys: new Map([['offline.added', { type: 'boolean' } as object], ...real.configKeys]) };
  });
  vi.doMock('../../../src/core/config/sizes.ts', async (load) => {
    const real = await load<typeof import('../../../src/core/config/sizes.ts')>();
    return { ...real, defaultSizes: { addedBatch: 100, ...real.defaultSizes } };
  });
  const after = await sample();
  const added = ['offline.added', 'addedBatch'];
  for (const name of added) expect(JSON.stringify(after).includes(`"${name}"`), name).toBe(true);
  const textOf = (history: object) =>
    JSON.stringify(history, (key, value) => (added.includes(key) ? undefined : value));
  expect(after.map(textOf)).toEqual(before.map(textOf));
});
