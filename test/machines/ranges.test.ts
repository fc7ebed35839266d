/** Ranges of sequence numbers agree with plain sets, for all pairs of sets of five numbers. @module */
import { expect, test } from 'vitest';
import { includes, intersection, union } from '../../machines/inbox/ranges.ts';

const numbers = [1, 2, 3, 4, 5];
const sets = Array.from({ length: 32 }, (_, bits) => numbers.filter((number) => bits & (1 << (number - 1))));
const rangesOf = (set: readonly number[]) => union(set.map((upTo) => ({ after: upTo - 1, upTo })));

test('ranges have exactly their numbers, and neighbours are joined', () => {
  for (const set of sets) {
    expect([0, ...numbers, 6].filter((number) => includes(rangesOf(set), number))).toEqual(set);
    expect(rangesOf(set)).toHaveLength(set.filter((number) => !set.includes(number - 1)).length);
  }
});

test('union and intersection are those of sets', () => {
  for (const a of sets) {
    for (const b of sets) {
      expect(union([...rangesOf(a), ...rangesOf(b)])).toEqual(rangesOf([...a, ...b]));
      expect(intersection(rangesOf(a), rangesOf(b))).toEqual(rangesOf(a.filter((each) => b.includes(each))));
    }
  }
});
