/** Making a directory. @module */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { makeDirectory } from '../../../src/stores/directory.ts';

test('directory: one that appears while those above it are made is no error', () => {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // `new/.` is there as soon as `new` is, as if another thread had made it.
  makeDirectory(`${join(folder, 'new')}/.`, 0o700);
  expect(existsSync(join(folder, 'new'))).toBe(true);
});
