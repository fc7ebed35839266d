/** The folder of compiled code is used only if no other user can change or replace it. @module */
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { privateFolderIn } from '../../../../src/server/processes/compile-cache.ts';
import { hasPrivateHome, homeFolder } from './home-folder.ts';

const name = `waystate-code-${process.geteuid?.()}`;

describe.runIf(hasPrivateHome)('compile cache', () => {
  test('its folder is private, and is found again', () => {
    const parent = join(homeFolder(), '.cache');
    expect([privateFolderIn(parent), privateFolderIn(parent)]).toEqual([join(parent, name), join(parent, name)]);
    expect(statSync(join(parent, name)).mode & 0o777).toBe(0o700);
  });

  test.each<[string, (path: string) => void]>([
    ['a file has its name', (path) => writeFileSync(path, '')],
    ['a link has its name', (path) => symlinkSync(homeFolder(), path)],
    ['others can write to it', (path) => (mkdirSync(path), chmodSync(path, 0o777))],
    ['others can replace it', (path) => chmodSync(join(path, '..'), 0o777)],
    ['others can take its name once it is gone', (path) => chmodSync(join(path, '..'), 0o1777)],
    ['others can take the name of a folder above it', (path) => chmodSync(join(path, '../..'), 0o1777)],
  ])('there is none if %s', (_, prepare) => {
    const parent = join(homeFolder(), 'cache');
    mkdirSync(parent, 0o700);
    prepare(join(parent, name));
    expect(privateFolderIn(parent)).toBeUndefined();
  });

  test.runIf(process.geteuid?.() === 0)("there is none in another user's folder, and nothing is made there", () => {
    const parent = homeFolder();
    const foreign = join(parent, name);
    mkdirSync(foreign, 0o700);
    chownSync(foreign, 1234, 1234);
    expect([privateFolderIn(parent), privateFolderIn(join(foreign, '.cache'))]).toEqual([undefined, undefined]);
    expect(readdirSync(foreign)).toEqual([]);
  });
});
