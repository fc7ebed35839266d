/** Which releases run side by side. Not here: the other terms (membership.long.test.ts). @module */
import { expect, test } from 'vitest';
import { objectionTo, termsOf } from '../../src/nodes/terms.ts';
import type { Terms } from '../../src/nodes/terms.ts';

const terms = termsOf({ domain: 'capulet.example', shards: 12, secret: 'secret' });
const release = (written: number): Terms => ({ ...terms, frames: { written, oldestRead: written - 1 } });

test('terms: a release runs beside the one before and the one after, and no other', () => {
  expect([3, 4, 5, 6, 7].filter((other) => objectionTo('a', release(other), release(5)) === undefined)).toEqual([4, 5, 6]);
});

test('terms: tables are migrated under running nodes only where these can go on', () => {
  const { written } = terms.schema;
  expect(objectionTo('a', terms, { ...terms, schema: { written: written + 1, oldestBeside: written } })).toBeUndefined();
  expect(objectionTo('a', terms, { ...terms, schema: { written: written + 1, oldestBeside: written + 1 } })).toContain('stop all nodes');
});
