/** The reference lists the operations that there are. @module */
import { expect, test } from 'vitest';
import { isOperationsTableStale } from '../../docs/tools/operations.ts';

test('the table of operations is up to date', () => {
  expect(isOperationsTableStale(), 'Run: node docs/tools/operations.ts').toBe(false);
});
