/** What the server is said to speak is what its sources are about: waystate.doap, the page of the compliance suites,
 *  and the table of the standards. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'ltx';
import { expect, test } from 'vitest';
import { answerOf, files, spokenXeps } from '../../../docs/tools/extensions.ts';
import { knownXeps, notSpoken } from '../../../docs/tools/extensions/known.ts';
import { spoken } from '../../../docs/tools/extensions/spoken.ts';
import { mainFiles, suites } from '../../../docs/tools/extensions/suites.ts';
import { root } from './pages.ts';

const textOf = (path: string): string => readFileSync(join(root, path), 'utf8');

test.each([...files()])('%s follows from the sources; if not, run node docs/tools/extensions.ts', (path, text) => {
  expect(textOf(path) === text).toBe(true);
});

test('each XEP that a header names has its title and version in docs/tools/extensions/known.ts', () => {
  const known = new Set(knownXeps.map(([number]) => `XEP-${number}`));
  expect(
    [...spoken().keys()].filter((name) => name.startsWith('XEP-') && !known.has(name) && !notSpoken.has(name)),
  ).toEqual([]);
  expect(knownXeps.map(([number]) => number)).toEqual([...known].map((name) => name.slice('XEP-'.length)).sort());
});

test('the file to begin with is about its specification', () => {
  expect([...mainFiles].filter(([specification, file]) => !spoken().get(specification)?.includes(file))).toEqual([]);
});

test('waystate.doap is XML, with a XEP, a status and a version in each entry (XEP-0453 §4.2)', () => {
  const entries =
    parse(textOf('waystate.doap'))
      .getChild('Project')
      ?.getChildren('implements')
      .flatMap((each) => each.getChildren('SupportedXep')) ?? [];
  expect(entries).toHaveLength(spokenXeps.length);
  for (const entry of entries) {
    expect(entry.getChild('xep')?.attrs['rdf:resource']).toMatch(/^https:\/\/xmpp\.org\/extensions\/xep-\d{4}\.html$/);
    expect([entry.getChildText('status'), entry.getChildText('version')]).toEqual([
      expect.stringMatching(/^(complete|partial)$/),
      expect.stringMatching(/^\d+(\.\d+)+$/),
    ]);
  }
});

test('the table of docs/reference/standards.md has the same XEPs', () => {
  const [, table = ''] = /\| Subject \| XEPs \|\n([\s\S]*?)\n\n/.exec(textOf('docs/reference/standards.md')) ?? [];
  expect([...new Set(table.match(/\b\d{4}\b/g))].sort()).toEqual(spokenXeps.map(([number]) => number));
});

test.each([
  ['Direct TLS', 'yes'],
  ['Web connection mechanisms', 'yes'],
  ['Chat states', 'for clients'],
])('a row of the suites is answered by what is there: %s, %s', (feature, answer) => {
  expect(suites.filter((row) => row.feature === feature).map(answerOf)).toEqual([answer]);
});
