/** A stanza host gives what the whole server gives, and the same whatever its callbacks do. @module */
import { expect, test } from 'vitest';
import { failuresOf, properties } from './survey.ts';

const seed = Number(process.env['WAYSTATE_SEED'] ?? 1);

test('clients and another domain read the same of both hosts', { timeout: 60_000 }, async () => {
  expect(await failuresOf(properties.hosts, 200, seed)).toEqual([]);
});

test('at rest everybody sees the same with failing callbacks, or is told', { timeout: 60_000 }, async () => {
  expect(await failuresOf(properties.callbacks, 100, seed)).toEqual([]);
});
