/** Extensions that are asked about every stanza and have nothing against it: all theorems hold as without them, whether they answer at
 *  once or ask the store first (decision 0019). @module */
import { describe, expect, test } from 'vitest';
import { check, theorems } from '../../../properties/index.ts';
import { interceptor } from '../../../properties/random/world/intercepted.ts';
import { createCore, defaultConfig, standardFeatures } from '../../../src/core/index.ts';
import type { Feature } from '../../../src/core/index.ts';
import { runs } from '../../support/effort.ts';

const asked = new Map<string, number>();
const count = (name: string): void => void asked.set(name, (asked.get(name) ?? 0) + 1);

const silent: Feature = {
  name: 'silent',
  stanza: () => count('silent') as undefined,
};

const slow: Feature = {
  name: 'slow',
  stanza(host, entering) {
    count('slow');
    return interceptor.stanza!(host, entering);
  },
};

describe.each([silent, slow])('an extension that lets everything go on, $name', (feature) => {
  const makeCore = () =>
    createCore({ domain: 'localhost', ...defaultConfig }, [...standardFeatures, feature]);

  test.each(theorems)('$name', async (theorem) => {
    const { failure, premises } = await check(theorem, { runs: runs(100), seed: 19, makeCore });
    expect(failure === undefined ? undefined : `${failure.fault}\n${failure.dialogue}`).toBeUndefined();
    expect(premises).toBeGreaterThan(0);
  });

  test('it was asked', () => {
    expect(asked.get(feature.name)).toBeGreaterThan(runs(1_500));
  });
});
