/** Each cited section has its title and its link, and no text of a specification is kept. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { citedSections, numbersCited } from '../../../docs/tools/sections/cited.ts';
import statements from '../../../docs/reference/requirements.json' with { type: 'json' };
import { designFile, directory, sectionAt } from '../../../docs/tools/sections/files.ts';
import { citationsOf, publishedAt } from '../../../src/inspector/page/shared/citation.js';
import type { SectionFile } from '../../../src/inspector/data/section.ts';

const read = (name: string): SectionFile => JSON.parse(readFileSync(join(directory, name), 'utf8')) as SectionFile;
const names = readdirSync(directory).filter((name) => name.endsWith('.json'));
const files = new Map(names.map((name) => [name, read(name)]));

test('every citation that can come to a page has its title; if not, add it in src/inspector/page/sections', () => {
  const missing = citedSections().filter((citation) => !sectionAt(citation)?.title);
  expect(missing.map(({ document, number, file }) => `${document} ${number} of ${file}`)).toEqual([]);
  expect(citedSections().length).toBeGreaterThan(500);
});

test('no section is listed that is not cited and has no requirement', () => {
  const cited = numbersCited();
  const required = new Set(statements.map(({ id }) => id.replace(/ #\d+$/, '')));
  const strays = [...files.values()].flatMap(({ document, sections }) => Object.keys(sections)
    .filter((number) => cited.get(document)?.has(number) !== true && !required.has(`${document} §${number}`))
    .map((number) => `${document} ${number}`));
  expect(strays).toEqual([]);
});

test('of a specification only titles and anchors are kept', () => {
  const others = [...files.values()].filter(({ document }) => document !== 'DESIGN');
  const sections = others.flatMap((file) => Object.values(file.sections));
  expect(new Set(others.flatMap(Object.keys))).toEqual(new Set(['document', 'title', 'sections']));
  expect(new Set(sections.flatMap(Object.keys))).toEqual(new Set(['title', 'anchor']));
});

test.each([
  ['RFC 6121', '8.5.3.1', 'https://www.rfc-editor.org/rfc/rfc6121#section-8.5.3.1'],
  ['RFC 6121', 'A.1', 'https://www.rfc-editor.org/rfc/rfc6121#appendix-A.1'],
  ['RFC 7622', '', 'https://www.rfc-editor.org/rfc/rfc7622'],
  ['XEP-0045', '7.14', 'https://xmpp.org/extensions/xep-0045.html#exit'],
  ['XEP-0045', '99', 'https://xmpp.org/extensions/xep-0045.html'],
])('%s %s is published at %s', (document, number, address) => {
  expect(publishedAt({ document, number }, sectionAt({ document, number })?.anchor)).toBe(address);
});

test('this project\'s decisions are as they are written down; if not, run npm run build', () => {
  expect(readFileSync(join(directory, 'design.json'), 'utf8')).toBe(designFile());
});

describe('citations', () => {
  const places = (text: string): readonly string[] => citationsOf(text).map((part) => (typeof part === 'string' ? part : `${part.document}|${part.number}`));
  test('a document is named once for all its sections', () => {
    expect(places('RFC 6120 §4-§6, §10.4, XEP-0178, XEP-0220')).toEqual(['RFC 6120|4', '-', 'RFC 6120|6', ', ', 'RFC 6120|10.4', ', ', 'XEP-0178|', ', ', 'XEP-0220|']);
    expect(places('RFC 6121 §3, §A')).toEqual(['RFC 6121|3', ', ', 'RFC 6121|A']);
  });
  test('a decision is a decision wherever it stands', () => {
    expect(places('RFC 6120 §4.4, DESIGN D1, D5')).toEqual(['RFC 6120|4.4', ', ', 'DESIGN|D1', ', ', 'DESIGN|D5']);
  });
  test('what is no citation stays as it is, to the letter', () => {
    for (const text of ['', 'nothing', '§4 of nothing', 'RFC 6121 §8.5.4, table 1', '<b>XEP-0045 §7.14.</b>']) {
      expect(citationsOf(text).map((part) => (typeof part === 'string' ? part : part.text)).join('')).toBe(text);
    }
  });
});
