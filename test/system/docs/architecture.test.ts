/** The page on the architecture names every layer, folder and machine. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { catalogue } from '../../../machines/catalogue.ts';
import { root } from './pages.ts';

const sections = readFileSync(join(root, 'docs/explanation/architecture.md'), 'utf8').split(/^## /m);

const foldersIn = (path: string): string[] =>
  readdirSync(join(root, path), { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? entry.name : []));

test.each([
  ['The layers', foldersIn('src').map((name) => `src/${name}`)],
  ['State in the core', catalogue.map(({ name }) => name)],
  ['The folders of the core', foldersIn('src/core')],
  ['The folders of the server', foldersIn('src/server')],
])('architecture.md: "%s" leaves nothing out', (heading, names) => {
  const section = sections.find((text) => text.startsWith(heading)) ?? '';
  expect(names.filter((name) => !section.includes(`\`${name}\``))).toEqual([]);
});

test.each(['src', 'properties'])('the README of %s names each of its folders', (folder) => {
  const text = readFileSync(join(root, folder, 'README.md'), 'utf8');
  expect(foldersIn(folder).filter((name) => !text.includes(`\`${name}\``))).toEqual([]);
});
