/** The model of a removal among siblings holds, and refutes a server that skips any part of it. @module */
import { expect, test } from 'vitest';
import { siblingsForget } from '../../../properties/models/authority/siblings.ts';
import { checkModel } from '../../../properties/models/check.ts';
import { wrongStore } from '../simulator/wrong-servers.ts';

test.each([
  { wrong: wrongStore('item.write', () => null), fault: /occupant id/ },
  { wrong: wrongStore('account.list', () => []), fault: /he is approved: true/ },
  { wrong: wrongStore('note.shards', () => []), fault: /his affiliation|occupant id/ },
])('it refutes a server with $fault', async ({ wrong, fault }) => {
  let failure;
  for (let seed = 1; seed <= 20 && failure === undefined; seed += 1)
    failure = await checkModel(siblingsForget, seed, wrong);
  expect(failure?.fault).toMatch(fault);
});

test('it holds', async () => {
  for (const seed of [1, 2, 3]) expect(await checkModel(siblingsForget, seed)).toBeUndefined();
});
