/** A reader who runs a page's install commands gets the packages that its code needs, in the versions with which that
 *  code is tested, whatever is newest that day. @module */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandsIn } from './commands.ts';
import { folderOf, installedBy, installs, installsIn } from './installs.ts';
import { codeBlocks, root } from './pages.ts';

const read = (...path: string[]): string => readFileSync(join(root, ...path), 'utf8');

/** The part of this checkout's version of a package whose change may break a program. */
function testedVersionOf(name: string): string | undefined {
  const folder = folderOf(name);
  const { version } = JSON.parse(read('node_modules', folder, 'package.json')) as { version: string };
  return /^(0\.)?\d+/.exec(version)?.[0];
}

const ofMachines = installsIn(read('machines/README.md').replaceAll(/^(?! {4}).*$/gm, ''), 'machines/README.md');

test.for([...installs, ...ofMachines])('$page installs the tested version of $name', ({ name, version }) => {
  expect(version).toBe(testedVersionOf(name));
});

const withInstalls = [...new Set(installs.map(({ page }) => page))];

test.for(withInstalls)('%s installs what its own code and its copied examples import', (path) => {
  const blocks = codeBlocks.filter(({ page }) => page === path);
  const copied = blocks
    .flatMap(({ code }) => commandsIn(code))
    .flatMap(([program, from = '']) => (program === 'cp' ? from.replace('waystate-machines/', 'waystate/docs/') : []))
    .filter((from) => from.startsWith('node_modules/waystate/'))
    .flatMap((from) => globSync(from.replace('node_modules/waystate/', ''), { cwd: root }));
  const imported = [...blocks.map(({ code }) => code), ...copied.map((file) => read(file))]
    .flatMap((code) => [...code.matchAll(/^import (?!type ).* from '((?:@[\w-]+\/)?\w[\w.-]*)[/']/gm)])
    .flatMap(([, name = '']) => (name === 'waystate' ? [] : name));
  expect(imported.filter((name) => !installedBy(path).includes(name))).toEqual([]);
});
