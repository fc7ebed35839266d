/** Every dependency has a line that says what it is for, and no line is about one that is gone. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import packageFile from '../../../package.json' with { type: 'json' };
import { pages, root } from './pages.ts';

const page = pages.find(({ path }) => path === 'docs/reference/dependencies.md')?.text ?? '';
/** A package, its purpose and its license; what a user installs also has a size. */
const row = /^\| `([^`]+)` \|.*\| ([\w.-]+(?: OR [\w.-]+)*) \|(?: [\d.]+ MB \|)?$/gm;
const rows = new Map([...page.matchAll(row)].map(([, name = '', license = '']) => [name, license]));

test('docs: every dependency of package.json has its line, and no other has', () => {
  expect([...rows.keys()].sort()).toEqual(Object.keys({ ...packageFile.dependencies, ...packageFile.devDependencies }).sort());
});

test.each([...rows])('docs: the license of %s is %s', (name, license) => {
  // Older packages have a list.
  const { license: actual, licenses } = JSON.parse(readFileSync(join(root, 'node_modules', name, 'package.json'), 'utf8')) as { license?: string; licenses?: readonly { readonly type: string }[] };
  expect(actual ?? licenses?.map(({ type }) => type).join()).toBe(license);
});

test('docs: every package that a user installs has a range of versions', () => {
  expect(Object.entries(packageFile.dependencies).filter(([, range]) => !/^[~^]/.test(range))).toEqual([]);
});
