/** `waystate/guarantees` in a project that has only what the guide installs: the test files of the guide, and the
 *  first of them with a wrong extension. Not here: stores and options (test/properties/guarantees). @module */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { folderOf, installedBy } from '../docs/installs.ts';
import { codeBlocks } from '../docs/pages.ts';
import { Project } from './installed.ts';

const [ofGuarantees = '', ofProperty = ''] = codeBlocks
  .filter(({ page, code }) => page.endsWith('write-a-property.md') && code.includes("from 'vitest'"))
  .map(({ code }) => code.replace('{ extensions, store }', '{ extensions, store, runs: 4 }'));

let project: Project;
beforeAll(() => {
  project = new Project([], { isHoisted: false });
  for (const name of installedBy('docs/guides/write-a-property.md')) project.alias(folderOf(name), name);
});
afterAll(() => project.remove());

const vitest = (...args: string[]) =>
  project.run(process.execPath, 'node_modules/vitest/vitest.mjs', 'run', '--no-color', '--testTimeout=0', ...args);

test('the test files of the guide pass, and that of the guarantees has at most ten lines', async () => {
  project.write('guide.test.ts', ofProperty + ofGuarantees.replace("import { test } from 'vitest';", ''));
  const { code, stdout } = await vitest('guide', '--reporter=default');
  expect([code, stdout]).toEqual([0, expect.stringContaining('4 passed')]);
  expect(stdout).toMatch(/Holds for seed 1, a sweep of [^]*\d {2}arrivals[^]*4 random histories[^]*\d {2}closing tags/);
  expect(ofGuarantees.trim().split('\n').length).toBeLessThanOrEqual(10);
});

test('an extension that drops the messages to users without presence fails with a story', async () => {
  const dropping = `(seen = new Set()) => [{
    name: 'dropping',
    passed: (_, { from }) => void seen.add(from.bare),
    stanza: (_, { stanza, to }) => (stanza.name === 'message' && !seen.has(to?.bare) ? null : undefined),
  }]`;
  project.write('wrong.test.ts', ofGuarantees.replace("[{ name: 'mine' }]", dropping));
  const { code, stderr } = await vitest('wrong', '-t', 'Presence');
  expect(stderr).toMatch(/1 {2}Juliet writes m1 to Romeo[^]*✗ {2}Romeo was owed message m1, and it never came\./);
  const [, trace = 'none'] = /see it: npx waystate inspect (\S+)/.exec(stderr) ?? [];
  expect([code, existsSync(join(project.folder, trace))]).toEqual([1, true]);
});
