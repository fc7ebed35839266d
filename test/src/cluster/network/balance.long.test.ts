/** Shards are shared out evenly, with few moves, whoever acts first. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { balance } from '../../../../src/cluster/network/balance.ts';

const names = ['a', 'b', 'c', 'd', 'e'];
const anyOwners = fc.array(fc.constantFrom(null, ...names), { minLength: 1, maxLength: 30, size: 'max' });
const anyTakers = fc.shuffledSubarray(names, { minLength: 1 });
const runs = { seed: 5222, numRuns: 500 };

test.each([
  ['the first node takes all', '------', 'a', 'aaaaaa'],
  ['the first shard stays', 'bbbbbb', 'ab', 'bbbaaa'],
  ['a third node gets one of each', 'aaabbb', 'abc', 'aacbbc'],
  ['only the shards of who leaves move', 'aacbbc', 'ac', 'aacacc'],
  ['the odd shard stays where it is', 'abb', 'ab', 'abb'],
  ['a node too many gets none', 'bc', 'abc', 'bc'],
  ['without takers nobody gets any', 'a-', '', '--'],
])('balance: %s', (_, owners, takers, wanted) => {
  expect(
    balance(
      [...owners].map((owner) => (owner === '-' ? null : owner)),
      [...takers],
    )
      .map((owner) => owner ?? '-')
      .join(''),
  ).toBe(wanted);
});

test('balance: every shard has a taker, and shares differ by one at most', async () => {
  await fc.assert(
    fc.property(anyOwners, anyTakers, (owners, takers) => {
      const shares = takers.map((taker) => balance(owners, takers).filter((owner) => owner === taker).length);
      return (
        shares.reduce((sum, share) => sum + share) === owners.length && Math.max(...shares) - Math.min(...shares) <= 1
      );
    }),
    runs,
  );
});

test('balance: no step towards it changes it, so no shard moves twice', async () => {
  await fc.assert(
    fc.property(anyOwners, anyTakers, fc.array(fc.nat(), { maxLength: 60, size: 'max' }), (owners, takers, steps) => {
      const [wanted, present] = [balance(owners, takers), [...owners]];
      return steps
        .map((step) => step % owners.length)
        .every((shard) => {
          if (present[shard] !== wanted[shard])
            present[shard] = present[shard] === null ? (wanted[shard] ?? null) : null;
          return balance(present, takers).join() === wanted.join();
        });
    }),
    runs,
  );
});
