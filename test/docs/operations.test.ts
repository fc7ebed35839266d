/** The reference and the backend API have the operations that there are. @module */
import { expect, test } from 'vitest';
import { areOperationsStale } from '../../docs/tools/operations.ts';

test('the table of operations and the type of server.admin are up to date', async () => {
  expect(await areOperationsStale(), 'Run: node docs/tools/operations.ts').toBe(false);
});
