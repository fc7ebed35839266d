/** Every TypeScript source has its types. It is a test, so that the compiler works while others do. Not here: the
 *  scripts of the pages (types.long.test.ts). @module */
import { expect, test } from 'vitest';
import { compileProject } from '../src/build/compiler.ts';

test('types: tsc -p . has nothing to say', { timeout: 360_000 }, () => {
  expect(compileProject('.')).toBe('');
});
