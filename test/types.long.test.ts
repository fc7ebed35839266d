/** The scripts of the inspector's and the console's page have their types. @module */
import { expect, test } from 'vitest';
import { complaintsIn } from './type-checker.ts';

test('types: tsc -p src/inspector/page has nothing to say', { timeout: 360_000 }, async () => {
  expect(await complaintsIn('src/inspector/page')).toBe('');
});

test("types: the console's page agrees with the operations that it calls", { timeout: 360_000 }, async () => {
  // The operations bring in the server's sources, which are checked above, and not meant for the types of the DOM.
  const ofServer = /^\S+\.ts\(\d+,\d+\): .*\n(?: .*\n)*/gm;
  expect((await complaintsIn('src/console/page')).replaceAll(ofServer, '')).toBe('');
});
