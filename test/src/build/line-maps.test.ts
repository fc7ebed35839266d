/** A reduced source map, as Node reads it. @module */
import { SourceMap, type SourceMapping } from 'node:module';
import { minifySync } from 'vite';
import { expect, test } from 'vitest';
import { onlyLines } from '../../../src/build/line-maps.ts';

test('line maps: every position leads to the line that it did, in a third of the space', () => {
  const calls = Array.from(
    { length: 40 },
    (_, n) => `use(a + b * ${n}, [a, b, c].map(String),\n\n  a ?? c[b], a.b.c);`,
  );
  const source = `export function run(a, b, c) {\n${calls.join('\n')}\n}`;
  const { code, map } = minifySync('run.js', source, { sourcemap: true, codegen: { removeWhitespace: false } });
  const whole = map?.mappings ?? '';
  const [before, after] = [whole, onlyLines(whole)].map((mappings) => {
    const read = new SourceMap({ ...map, mappings } as never);
    const lineAt = (line: number, column: number) => (read.findEntry(line, column) as SourceMapping).originalLine;
    return code.split('\n').flatMap((text, line) => [...text].map((_, column) => lineAt(line, column)));
  });
  expect(new Set(before).size).toBeGreaterThan(80);
  expect(after).toEqual(before);
  expect(onlyLines(whole).length).toBeLessThan(whole.length / 3);
});
