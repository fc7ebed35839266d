/** Only src/core/host/ joins the machines of a resource, and the linter says so (DESIGN D18). @module */
import { join } from 'node:path';
import { ESLint } from 'eslint';
import { expect, test } from 'vitest';

const eslint = new ESLint({ cwd: join(import.meta.dirname, '../../../..') });

async function rulesBrokenBy(code: string, filePath: string): Promise<(string | null)[]> {
  const results = await eslint.lintText(code, { filePath });
  return results.flatMap(({ messages }) => messages.map(({ ruleId }) => ruleId));
}

test.for([
  ['stepRoute', 'route'],
  ['stepVisit', 'resource/visit'],
  ['wires', 'wires'],
  ['dispatch', 'resource/composition'],
])('only the host may import %s', { timeout: 60_000 }, async ([name, file]) => {
  const code = `import { ${name} } from '../../../machines/${file}.ts';\nexport const used = ${name};\n`;
  expect(await rulesBrokenBy(code, 'src/core/presence/new.ts')).toEqual(['no-restricted-imports']);
  expect(await rulesBrokenBy(code, 'src/core/host/new.ts')).toEqual([]);
});
