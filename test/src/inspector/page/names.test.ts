/** Every theorem and every design rule that the page can show by number has a name. @module */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ruleNames, titled } from '../../../../src/inspector/page/shared/names.js';

const read = (path: string) => readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8');

test('a numbered theorem comes with its name, and any other stays as it is', () => {
  const names = JSON.parse(read('src/inspector/page/theorems.json')).groups.flatMap(
    ({ theorems }: { theorems: unknown }) => theorems,
  );
  expect(names.filter(({ name }: { name: string }) => /^T\d/.test(name) && titled(name) === name)).toEqual([]);
  expect(titled('T2.c echo')).toBe('Goodbye before the route closes (T2.c echo)');
  expect(titled('TLS first')).toBe('TLS first');
});

test('each rule of the design has a name', () => {
  const rows = [...read('docs/explanation/design.md').matchAll(/^\| (D\d+) \| (.*?) \|/gm)];
  expect(Object.entries(ruleNames)).toEqual(rows.map(([, number, name]) => [number, name]));
});
