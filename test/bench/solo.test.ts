/** `--only` of `npm run bench` tells the benchmarks of Waystate alone from the scenarios of the comparison. @module */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scenarios } from './plan.ts';
import { soloRunOf, soloUsage } from './solo.ts';

test.each([
  [['--only', 'soak', '--minutes', '1'], { names: ['soak'], rest: ['--minutes', '1'] }],
  [['--seconds', '1', '--only=page,growth'], { names: ['page', 'growth'], rest: ['--seconds', '1'] }],
  [['--only', 'chat'], undefined],
  [['--only'], undefined],
  [['micro'], undefined],
])('bench: %j', (args, run) => {
  expect(soloRunOf(args)).toEqual(run);
});

test('bench: the two kinds are not combined', () => {
  expect(() => soloRunOf(['--only', 'chat,micro'])).toThrow('micro measures Waystate alone');
});

test('bench: each name has its file, and hides no scenario', () => {
  const names = [...soloUsage.matchAll(/--only (\S+)/g)].map(([, name]) => name);
  expect(names.length).toBeGreaterThan(9);
  expect(names.filter((name) => !existsSync(join(import.meta.dirname, `${name}.ts`)))).toEqual([]);
  expect(scenarios.filter(({ name }) => names.includes(name))).toEqual([]);
});
