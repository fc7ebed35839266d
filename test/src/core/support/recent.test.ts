/** The map that forgets the oldest of what it keeps. @module */
import { expect, test } from 'vitest';
import { Recent } from '../../../../src/core/support/recent.ts';

test('recent: the oldest gives way, and what is set again is new', () => {
  const recent = new Recent<number>(2);
  recent.set('a', 1);
  recent.set('b', 2);
  recent.set('a', 3);
  recent.set('c', 4);
  expect([recent.get('a'), recent.get('b'), recent.get('c')]).toEqual([3, undefined, 4]);
  expect([recent.take('a'), recent.has('a')]).toEqual([3, false]);
});

test('recent: a key of any length is told from others, and takes no more than its hash', () => {
  const recent = new Recent<number>(2);
  const long = 'x'.repeat(100_000);
  recent.set(`${long}1`, 1);
  recent.set(`${long}2`, 2);
  expect([recent.get(`${long}1`), recent.has(`${long}2`), recent.has(`${long}3`), recent.take(`${long}2`)]).toEqual([
    1,
    true,
    false,
    2,
  ]);
});
