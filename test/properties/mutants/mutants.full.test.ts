/** `npm run mutants` with all machines. @module */
import { expect, test } from 'vitest';
import { failureOf } from '../commands/check-process.ts';

test('mutants: a theorem notices every mutant, but for those that are listed', { timeout: 3_600_000 }, async () => {
  expect(await failureOf('mutants', ['--scope', 'pull-request'])).toBeUndefined();
});
