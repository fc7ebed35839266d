/** The lint rule that holds lines to 120 columns, and what it exempts. @module */
import { Linter } from 'eslint';
import { expect, test } from 'vitest';
import { lineLength } from '../../../src/build/line-length.js';

const config: Linter.Config = {
  plugins: { house: { rules: { 'line-length': lineLength } } },
  rules: { 'house/line-length': 'error' },
};
const long = 'x'.repeat(120);

test.each<[string, string, readonly number[]]>([
  ['120 columns', long, []],
  ['121 columns', `${long};`, [1]],
  ['a comment', `1;\n// ${long}`, [2]],
  ['a string', `say('${long}');`, [1]],
  ['a template on one line', `say(\`${long}\`);`, [1]],
  ['a template with line breaks', `say(\`\n${long}x\n\`);`, []],
  ['a regular expression', `say(/${long}/);`, []],
  ['the title of a test, but not its body', `test.each([])('${long}', () => {\n${long};\n});`, [2]],
  ['the result of an example', `/** @example\n *  say(); // '${long}' */`, []],
])('line length: %s', (_what, code, reported) => {
  const found = new Linter().verify(code, config).map(({ messageId, line }) => [messageId, line]);
  expect(found).toEqual(reported.map((line) => ['tooLong', line]));
});
