/** Steps of two traces are laid side by side by the shortest way from one to the other. @module */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { align } from '../../../../src/inspector/page/views/traces/align.js';

const laid = (left: string, right: string): readonly string[] =>
  align([...left], [...right]).map(
    ({ isSame, left: a, right: b }) => `${left[a - 1] ?? '-'}${isSame ? '=' : '|'}${right[b - 1] ?? '-'}`,
  );

describe('two traces side by side', () => {
  test.each([
    ['equal', 'abc', 'abc', ['a=a', 'b=b', 'c=c']],
    ['one step changed', 'abc', 'axc', ['a=a', 'b|x', 'c=c']],
    ['a step more in the middle', 'abc', 'abxc', ['a=a', 'b=b', '-|x', 'c=c']],
    ['a step fewer at the beginning', 'abc', 'bc', ['a|-', 'b=b', 'c=c']],
    ['nothing in common', 'ab', 'x', ['a|x', 'b|-']],
    ['one is empty', '', 'x', ['-|x']],
    ['both are empty', '', '', []],
  ])('%s', (_what, left, right, pairs) => {
    expect(laid(left, right)).toEqual(pairs);
  });

  test('every step of both is there once, in order, and as many are equal as can be', async () => {
    const letters = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 12 });
    await fc.assert(
      fc.property(letters, letters, (left, right) => {
        const pairs = align([...left], [...right]);
        expect(pairs.map((pair) => pair.left).filter((step) => step > 0)).toEqual(
          [...left].map((_, index) => index + 1),
        );
        expect(pairs.map((pair) => pair.right).filter((step) => step > 0)).toEqual(
          [...right].map((_, index) => index + 1),
        );
        const same = pairs.filter(({ isSame }) => isSame);
        for (const pair of same) expect(left[pair.left - 1]).toBe(right[pair.right - 1]);
        expect(same).toHaveLength(longestCommon(left, right));
      }),
      { seed: 1986, numRuns: 500 },
    );
  });

  test('of two long traces that have nothing in common, steps are laid side by side by their numbers', () => {
    const [left, right] = ['a', 'b'].map((name) => Array.from({ length: 5000 }, (_, index) => `${name}${index}`)) as [
      string[],
      string[],
    ];
    expect(align(left, right).at(-1)).toEqual({ isSame: false, left: 5000, right: 5000 });
  });
});

/** By the table that everybody knows. */
function longestCommon(left: string, right: string): number {
  let row = Array.from({ length: right.length + 1 }, () => 0);
  for (const a of left) {
    const next = [0];
    for (const [index, b] of [...right].entries())
      next.push(a === b ? (row[index] ?? 0) + 1 : Math.max(row[index + 1] ?? 0, next[index] ?? 0));
    row = next;
  }
  return row.at(-1) ?? 0;
}
