/** docs/reference/requirements.md: nothing that the server must do is without a place and a test, or a reason. @module */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { countsOf, isNamed, isStrict } from '../../../docs/tools/requirements/page.ts';
import { keysOf, placeOf, readClaims, traceOf } from '../../../docs/tools/requirements/trace.ts';
import { pages, readStatements, requirements } from '../../../docs/tools/requirements.ts';
import { catalogue } from '../../../machines/catalogue.ts';
import { modelOf } from '../../../src/machine-formats/model.ts';
import { root } from './pages.ts';

const statements = readStatements();
const all = requirements();

test('each strict statement of the server has a place and a test that is named for it, or is excepted with a reason', () => {
  const bare = all.filter((each) => each.who === 'server' && isStrict(each) && each.not === undefined && ((each.where ?? []).length === 0 || !isNamed(each)));
  expect(bare.map(({ id }) => id)).toEqual([]);
});

test('each SHOULD of the server has a test that is named for it, or a reason: a section\'s tests hide what nobody does', () => {
  const isAdvised = ({ keyword }: { readonly keyword: string }): boolean => /^(?:SHOULD|RECOMMENDED)/.test(keyword);
  expect(all.filter((each) => each.who === 'server' && isAdvised(each) && each.not === undefined && !isNamed(each)).map(({ id }) => id)).toEqual([]);
});

test('a MUST that no claim is about is found', () => {
  const [traced] = traceOf([{ id: 'RFC 6120 §4.1 #1', keyword: 'MUST', who: 'server' }], new Map());
  expect(traced).not.toHaveProperty('where');
});

test('what is named is there: files, tests, states of machines', () => {
  const states = new Set(catalogue.flatMap((entry) => modelOf(entry).states.map(({ id }) => `${entry.name}:${id}`)));
  const theorems = readFileSync(join(root, 'src/inspector/page/theorems.json'), 'utf8');
  const isThere = (name: string): boolean => {
    const [file = '', words = ''] = name.split(/: (.*)/s);
    if (file.includes('/')) return existsSync(join(root, file)) && readFileSync(join(root, file), 'utf8').includes(words);
    return states.has(name) || theorems.includes(`"${name.split(': ').at(-1)}"`);
  };
  const names = new Set(all.flatMap(({ where = [], shown = [] }) => [...where, ...shown]));
  expect([...names].filter((name) => !isThere(name))).toEqual([]);
  expect(all.flatMap(({ shown = [] }) => shown).filter((name) => name.includes('/') && !name.startsWith('test/'))).toEqual([]);
});

test('each claim is about a statement that there is', () => {
  const about = new Set(statements.flatMap(({ id }) => keysOf(id)));
  expect([...readClaims().keys()].filter((key) => !about.has(key))).toEqual([]);
});

test('the pages follow from the statements and the claims; if not, run node docs/tools/requirements.ts', () => {
  for (const [path, text] of pages(all)) expect(readFileSync(path, 'utf8') === text, path).toBe(true);
});

test('the statements are numbered from 1, and each has a keyword, a subject and a title, but no text', () => {
  for (const [section, rows] of Map.groupBy(statements, ({ id }) => id.replace(/ #\d+$/, '')))
    expect(rows).toEqual(rows.map((_, index) => ({
      id: `${section} #${index + 1}`,
      keyword: expect.stringMatching(/^((MUST|SHALL|SHOULD)( NOT)?|(NOT )?RECOMMENDED|REQUIRED|MAY|OPTIONAL)$/),
      who: expect.stringMatching(/^(server|client|initiating entity)$/),
    })));
  expect(all.filter(({ title }) => title === '')).toEqual([]);
  expect(new Set(all.map(({ id }) => placeOf(id).document)).size).toBe(8);
});

test('the page links each section to its publisher', () => {
  const [page] = pages(all).values();
  expect(page).toContain('[Read RFC 6120 §4.3.5](https://www.rfc-editor.org/rfc/rfc6120#section-4.3.5)');
  expect(page).toContain('[Read XEP-0045 §7.14](https://xmpp.org/extensions/xep-0045.html#exit)');
});

test('the counts of docs/reference/standards.md are those of the page', () => {
  const [count, own, strict, placed, , excepted] = countsOf(all);
  expect(readFileSync(join(root, 'docs/reference/standards.md'), 'utf8').replaceAll('\n', ' ')).toContain(`Of ${count} normative statements in eight specifications, ${own} apply to the server, ${strict} of them strictly (MUST). ${placed} of these name their implementation and the test that asserts them; ${excepted} are exceptions with a reason.`);
});
