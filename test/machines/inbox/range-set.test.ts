/** A set of ranges behaves like a set of numbers. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import { union } from '../../../machines/inbox/ranges.ts';

const MOST = 24;
const number = fc.integer({ min: 1, max: MOST });
const change = fc.tuple(fc.constantFrom('add', 'delete', 'addRange', 'deleteUpTo'), number, number);
const numbers = Array.from({ length: MOST + 1 }, (_, index) => index + 1);

function build(changes: readonly (readonly [string, number, number])[]) {
  const [set, plain] = [new RangeSet(), new Set<number>()];
  for (const [name, a, b] of changes) {
    set[name as 'addRange'](a, b);
    const isMeant = (n: number) => (name === 'addRange' ? a < n && n <= b : name === 'deleteUpTo' ? n <= a : n === a);
    for (const n of numbers.filter(isMeant)) plain[name.startsWith('add') ? 'add' : 'delete'](n);
  }
  return [set, plain] as const;
}

function expectSame(set: RangeSet, plain: ReadonlySet<number>): void {
  const members = numbers.filter((n) => plain.has(n));
  const ranges = union(members.map((n) => ({ after: n - 1, upTo: n })));
  expect([[...set], set.size, set.last, set.ranges]).toEqual([members, plain.size, members.at(-1) ?? 0, ranges]);
  const endOf = (n: number) => (numbers.find((m) => m > n && plain.has(m) !== plain.has(n)) ?? Infinity) - 1;
  expect(numbers.map((n) => [set.has(n), set.firstAfter(n), set.endOfRun(n)])).toEqual(
    numbers.map((n) => [plain.has(n), members.find((m) => m > n) ?? Infinity, endOf(n)]),
  );
}

test('after any changes, and in each combination of two', () => {
  const property = fc.property(fc.array(change), fc.array(change), (first, second) => {
    const [[a, plainA], [b, plainB]] = [build(first), build(second)];
    for (const name of ['union', 'intersection', 'difference'] as const) expectSame(a[name](b), plainA[name](plainB));
    expectSame(a, plainA);
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});

test('a trillion positions are one range', () => {
  const set = RangeSet.upTo(1e12 + 0.5);
  set.delete(5);
  expect([set.size, set.ranges.length, set.firstAfter(4)]).toEqual([1e12 - 1, 2, 6]);
});
