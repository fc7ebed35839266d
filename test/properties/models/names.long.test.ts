/** The model of who can take a name holds, and refutes a server that skips any of its searches. @module */
import { expect, test } from 'vitest';
import { namesAreKept } from '../../../properties/models/authority/names.ts';
import { checkModel } from '../../../properties/models/check.ts';
import { wrongStore } from '../simulator/wrong-servers.ts';

test.each([
  { lacks: 'rosters and lists', wrong: wrongStore('account.list', () => []) },
  { lacks: 'privacy lists', wrong: wrongStore('privacy.read', () => null) },
  { lacks: 'removals', wrong: wrongStore('item.read', () => null) },
])('it refutes a server that overlooks $lacks', async ({ wrong }) => {
  let failure;
  for (let seed = 1; seed <= 20 && failure === undefined; seed += 1)
    failure = await checkModel(namesAreKept, seed, wrong);
  expect(failure?.fault).toMatch(/the registration of .*result/);
});

test('it holds', async () => {
  for (let seed = 1; seed <= 10; seed += 1) expect(await checkModel(namesAreKept, seed)).toBeUndefined();
});
