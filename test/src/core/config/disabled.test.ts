/** `false` switches an optional feature off, as JavaScript programs expect. @module */
import { expect, test } from 'vitest';
import { createCore, defaultConfig, standardFeatures } from '../../../../src/core/index.ts';
import type { CoreConfig, Host } from '../../../../src/core/index.ts';

function madeWith(keys: object): { readonly features: readonly string[]; readonly config: CoreConfig | undefined } {
  let host: Host | undefined;
  const spy = { name: 'spy', service: (given: Host) => ((host = given), { domain: 'spy.localhost', receive() {} }) };
  createCore({ domain: 'localhost', ...defaultConfig, secret: 's'.repeat(32), ...keys }, [...standardFeatures, spy]);
  return { features: host?.features.map(({ name }) => name) ?? [], config: host?.config };
}

test.each(['archive', 'pubsub', 'files', 'rooms', 'federation', 'calls'])('%s: false is as if left out', (key) => {
  expect(madeWith({ [key]: false })).toEqual(madeWith({}));
  expect(madeWith({ [key]: null })).toEqual(madeWith({}));
});

test('an empty object switches a feature on', () => {
  expect(madeWith({ archive: {} }).features).toContain('archive');
  expect(madeWith({}).features).not.toContain('archive');
});
