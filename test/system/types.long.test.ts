/** Every source has its types, also the scripts of the inspector's and the console's page. @module */
import { expect, test } from 'vitest';
import { compileProject } from '../../src/build/compiler.ts';

test('types: tsc -p . has nothing to say', { timeout: 360_000 }, () => {
  expect(compileProject('.')).toBe('');
});

test('types: tsc -p src/inspector/page has nothing to say', { timeout: 360_000 }, () => {
  expect(compileProject('src/inspector/page')).toBe('');
});

test("types: the console's page agrees with the operations that it calls", { timeout: 360_000 }, () => {
  // The operations bring in the server's sources, which are checked above, and not meant for the types of the DOM.
  const ofServer = /^\S+\.ts\(\d+,\d+\): .*\n(?: .*\n)*/gm;
  expect(compileProject('src/console/page').replaceAll(ofServer, '')).toBe('');
});
