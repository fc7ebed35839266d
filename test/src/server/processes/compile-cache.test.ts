/** The folder of compiled code is used only if no other user can change it. @module */
import { chmodSync, chownSync, mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { privateFolderIn } from '../../../../src/server/processes/compile-cache.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';

const name = `waystate-code-${process.geteuid?.()}`;

test.each([0o700, 0o1777])('compile cache: its folder is private, and is found again', (mode) => {
  const parent = temporaryFolder();
  chmodSync(parent, mode);
  expect([privateFolderIn(parent), privateFolderIn(parent)]).toEqual([join(parent, name), join(parent, name)]);
  expect(statSync(join(parent, name)).mode & 0o777).toBe(0o700);
});

test.each<[string, (path: string) => void]>([
  ['a file has its name', (path) => writeFileSync(path, '')],
  ['a link has its name', (path) => symlinkSync(temporaryFolder(), path)],
  ['others can write to it', (path) => (mkdirSync(path), chmodSync(path, 0o777))],
  ['others can replace it', (path) => chmodSync(join(path, '..'), 0o777)],
])('compile cache: there is none if %s', (_, prepare) => {
  const parent = temporaryFolder();
  prepare(join(parent, name));
  expect(privateFolderIn(parent)).toBeUndefined();
});

test.runIf(process.geteuid?.() === 0)("compile cache: there is none in another user's folder", () => {
  const parent = temporaryFolder();
  mkdirSync(join(parent, name), 0o700);
  chownSync(join(parent, name), 1234, 1234);
  expect(privateFolderIn(parent)).toBeUndefined();
});
