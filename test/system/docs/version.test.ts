/** Every place that states the version of the package agrees with package.json. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import packageFile from '../../../package.json' with { type: 'json' };
import { defaultConfig } from '../../../src/core/config/config.ts';
import { version } from '../../../src/support/version.ts';
import { pages, root } from './pages.ts';

const textOf = (path: string): string => readFileSync(join(root, path), 'utf8');
const lock = JSON.parse(textOf('package-lock.json'));

test.each([
  ['the command line', version],
  ['an embedded core', defaultConfig.software.version],
  ['the lock file', lock.version],
  ['the root package of the lock file', lock.packages[''].version],
  ['the newest release in the changelog', /^## (\d\S*)/m.exec(textOf('CHANGELOG.md'))?.[1]],
])('docs: %s has the version of package.json', (_place, stated) => {
  expect(stated).toBe(packageFile.version);
});

test('docs: the guides install the archive that npm pack writes', () => {
  const archives = pages.flatMap(({ text }) => text.replaceAll('-machines-', '-').match(/waystate-[\d.]+tgz/g) ?? []);
  expect([...new Set(archives)]).toEqual([`waystate-${packageFile.version}.tgz`]);
});
