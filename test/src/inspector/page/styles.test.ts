/** The styles of the views are loaded together: what one view calls a part of itself, no other may style by that name
 *  alone. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const folder = join(import.meta.dirname, '../../../../src/inspector/page');
/** Parts that several views have in common, and style together. */
const shared: ReadonlySet<string> = new Set(['diagram', 'menu', 'one-message', 'opened']);

/** The classes with which a sheet's selectors begin, without an element or a part around them. */
function classesIn(sheet: string): ReadonlySet<string> {
  const text = readFileSync(join(folder, sheet), 'utf8').replaceAll(/\/\*[^]*?\*\//g, '');
  const selectors = [...text.matchAll(/([^{};]+)\{/g)].flatMap(([, list = '']) => list.split(/,(?![^(]*\))/));
  return new Set(selectors.flatMap((selector) => /^\s*\.([\w-]+)/.exec(selector)?.[1] ?? []));
}

test('no two views style the same class by its name alone', () => {
  const sheets = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.css') && name !== 'style.css',
  );
  const owners = Map.groupBy(
    sheets.flatMap((sheet) => [...classesIn(sheet)].map((name) => ({ sheet, name }))),
    ({ name }) => name,
  );
  const twice = [...owners]
    .filter(([name, all]) => all.length > 1 && !shared.has(name))
    .map(([name, all]) => `${name}: ${all.map(({ sheet }) => sheet).join(', ')}`);
  expect(twice).toEqual([]);
});
