/** The details of the theorems, and what a report says of its sources. @module */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { pageData, theoremsData } from '../../../docs/tools/theorems-data.ts';
import { numbered } from '../../../docs/tools/theorems/numbered.ts';
import { theoremsPage } from '../../../docs/tools/theorems/page.ts';
import { intervalOf, isOlder, releaseOf } from '../../../docs/tools/theorems/reports.ts';
import { detailsOf } from '../../../docs/tools/theorems/show.ts';
import packageFile from '../../../package.json' with { type: 'json' };
import { fingerprintOf, measuredAt } from '../../../properties/support/fingerprint.ts';
import { models } from '../../../properties/models/all.ts';
import { proofs } from '../../../properties/prove/proofs.ts';
import { allTheorems } from '../../../properties/random/theorems.ts';

const sheet = theoremsData();
const inOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ');

test('the details have every statement, and the bounds of every scope', () => {
  const all = inOneLine(detailsOf(sheet));
  const statements = [...sheet.groups.flatMap(({ theorems }) => theorems), ...models, ...proofs];
  const scopes = sheet.groups.flatMap((group) => group.scopes);
  const texts = [...statements.map(({ statement }) => statement), ...scopes.map(({ bounds }) => bounds)];
  expect(texts.filter((text) => !all.includes(inOneLine(text)))).toEqual([]);
});

test('the details of a theorem have its parts, and not those of a theorem whose number begins alike', () => {
  const numbers = (topic: string) => new Set(detailsOf(sheet, topic).match(/(?<=^ {2})T\d+[.\w]*/gm));
  expect([...numbers('T1')].toSorted()).toEqual(['T1', 'T1.a', 'T1.b', 'T1.c', 'T1.coming', 'T1.d', 'T1.e', 'T1.f']);
  expect([...numbers('T2.a')]).toEqual(['T2.a']);
  expect(detailsOf(sheet, 'T2.a')).toMatch(/== proofs ==[^]*== composed system ==[^]*Bounds[^]*== wrong servers ==/);
  expect(detailsOf(sheet, 'T99')).toBe('');
});

test('each theorem of the core that the table counts on exists', () => {
  const starts = numbered.flatMap(({ ofCore = [] }) => ofCore);
  expect(starts.filter((start) => !allTheorems.some(({ name }) => name.startsWith(start)))).toEqual([]);
});

test('the fingerprint changes with the code of a machine, and not with its comments or its descriptions', () => {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-fingerprint-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const after = (file: string, text: string): string => {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
    return fingerprintOf(folder);
  };
  const first = after('resource/route.ts', '/** Owed. */\nconst isOwed = (owed) => owed > 0;\n');
  expect(
    after('resource/route.ts', '/** Is\r\n * owed. */\r\n// Why.\r\nconst isOwed = (owed) =>\r\n  owed > 0;'),
  ).toBe(first);
  expect(after('resource/route.ts', '/** Owed. */\nconst isOwed = (owed) => owed >= 0;\n')).not.toBe(first);
  const plain = after('lamp.ts', "setup({ types: { a: 1 } }, { on: { url: 'http://a' } });");
  const described = "setup({ types: { a: 1 } }, { on: { description: 'On, ' + 'lit.', url: 'http://a' } }); // Why.";
  expect(after('lamp.ts', described)).toBe(plain);
  expect(after('lamp.ts', described.replace('//a', '//b'))).not.toBe(plain);
  expect(after('lamp.ts', described.replace('url', "tags: 'lit', url"))).not.toBe(plain);
});

test.each([
  [{ fingerprint: 'now' }, false],
  [{ fingerprint: 'then' }, true],
  [{}, true],
  [[{ fingerprint: 'now' }, { fingerprint: 'now' }], false],
  [[{ fingerprint: 'now' }, { fingerprint: 'then' }], true],
])('the report %j is older than the machines: %s', (report, expected) => {
  expect(isOlder(report, 'now')).toBe(expected);
});

test("a new report names the package's release, and one without a release is refused", () => {
  expect([releaseOf(measuredAt), releaseOf([measuredAt])]).toEqual([packageFile.version, packageFile.version]);
  expect(() => releaseOf({ fingerprint: 'then' })).toThrow('names no release');
});

test('the page and the details name the release of each report', () => {
  const reports = sheet.reports.map((report) => (report.name === 'spin' ? { ...report, release: '0.0.1' } : report));
  const items = theoremsPage({ ...sheet, reports })
    .split('## Reports')[1]!
    .split('\n- ')
    .slice(1)
    .map(inOneLine);
  expect(items.map((item) => /measured at ([\d.]+)\. /.exec(item)?.[1])).toEqual(reports.map(({ release }) => release));
  expect(detailsOf({ ...sheet, reports }, 'composed system')).toContain('from spin.json were measured at 0.0.1.');
  expect(detailsOf({ ...sheet, reports }, 'models')).not.toContain('0.0.1');
});

test('the details have the figures of the mutants, and the inspector has none', () => {
  expect(detailsOf(sheet, 'T2.a')).toMatch(/wrong machines refuted: [1-9]/);
  expect(JSON.stringify(pageData(sheet))).not.toMatch(/"killed"|mutant[^s]|mutants[^"]/);
});

test("Wilson's interval is wider for a smaller sample, and leans away from zero", () => {
  expect([intervalOf(81, 263), intervalOf(15, 148), intervalOf(1, 29)]).toEqual([
    [26, 37],
    [6, 16],
    [1, 17],
  ]);
});
