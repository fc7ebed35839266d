/** T14: nobody waits for a flood. Not here: the same over sockets (npm run bench -- --only flood). @module */
import { expect, test } from 'vitest';
import { checkNobodyWaits, wrongShares } from './nobody-waits.ts';

test('a question is answered within a bound, whatever others send (THEOREMS T14)', async () => {
  expect(await checkNobodyWaits({ runs: 300, seed: 14 })).toBeUndefined();
});

test.each(Object.keys(wrongShares))('a server that shares its time so refutes it: %s', async (name) => {
  const found = await checkNobodyWaits({
    runs: 300,
    seed: 14,
    ...(wrongShares[name] && { makeShares: wrongShares[name].make }),
  });
  expect(found?.fault).toMatch(/waited/);
});
