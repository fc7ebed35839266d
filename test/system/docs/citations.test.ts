/** Each citation of the project's own rules leads to a page. Not here: RFCs and XEPs (sections.test.ts), and the links
 *  of pages (links.test.ts). @module */
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { pathsBelow, sourceFiles } from '../../../docs/tools/layers.ts';
import { pages, root } from './pages.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const matches = (text: string, pattern: RegExp): string[] => text.match(pattern) ?? [];

const chapter = /\b(?:DESIGN|THEOREMS|XSTATE) §\d+/g;
const labelList = /\b(?:DESIGN|THEOREMS)(?:(?:[\s*/,-]|and|to)+[ADTU]\d+(?:\.\w+)?)+/g;
const decisionList = /\b[Dd]ecisions?(?:(?:[\s*/,]|and)+0\d{3}\b)+/g;
const pagePath = /\bdocs\/(?:decisions|explanation)\/[\w-]+\.md/g;

const index = read('docs/decisions/README.md');
const design = read('docs/explanation/design.md');
const tables = [design, read('docs/reference/theorems.md')].join('\n');
const defined = new Set([
  ...matches(design, chapter),
  ...matches(design, /(?<=^- \*\*)A\d+/gm),
  ...matches(tables, /(?<=^\| )[DTU]\d+(?= \|)/gm),
  ...matches(index, /(?<=^- )[\d, ]+(?=: \[)/gm).flatMap((numbers) => numbers.split(', ')),
]);

function unresolvedIn(text: string): string[] {
  const cited = [
    ...matches(text, chapter),
    ...matches(text, labelList).flatMap((list) => matches(list, /[ADTU]\d+/g)),
    ...matches(text, decisionList).flatMap((list) => matches(list, /\d{4}/g)),
  ];
  const missingPages = matches(text, pagePath).filter((path) => !existsSync(join(root, path)));
  return [...cited.filter((label) => !defined.has(label)), ...missingPages];
}

test('every citation in the code, the tests and the docs resolves', () => {
  const others = ['src', 'machines', 'properties', 'test/scenarios', 'docs/reference/traced']
    .flatMap(pathsBelow).filter((path) => /\.(?:js|json|md|txt)$/.test(path));
  const paths = [...sourceFiles, ...others, ...pages.map(({ path }) => path)]
    .filter((path) => join(root, path) !== import.meta.filename);
  expect(paths.flatMap((path) => unresolvedIn(read(path)).map((label) => `${path}: ${label}`))).toEqual([]);
});

test.each([
  ['THEOREMS §0, DESIGN §9', ['DESIGN §9']],
  ['DESIGN D1,\n *  D99', ['D99']],
  ['THEOREMS T2.a, U7, A4 and T99', ['T99']],
  ['decisions 0001, 0045 and 0004', ['0004']],
  ['docs/explanation/design.md, docs/explanation/none.md', ['docs/explanation/none.md']],
])('in %j only %j leads nowhere', (text, unresolved) => {
  expect(unresolvedIn(text)).toEqual(unresolved);
});

test('the index of decisions has every record', () => {
  const records = readdirSync(join(root, 'docs/decisions')).filter((name) => name !== 'README.md');
  expect(records.filter((name) => !index.includes(`](${name})`))).toEqual([]);
});
