/** The names of deleted models, which `npm run properties -- --only` still takes. @module */
import { expect, test } from 'vitest';
import aliases from '../../../properties/models/aliases.json' with { type: 'json' };
import { models } from '../../../properties/models/all.ts';
import { statements } from '../../../properties/simulator/check.ts';

const names = [...models, ...statements].map(({ name }) => name);

test.each(Object.entries(aliases))('"%s" leads to a check, and hides none', (alias, name) => {
  expect(names).toContain(name);
  expect(names).not.toContain(alias);
});
