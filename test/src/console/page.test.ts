/** What holds for all sources of the console's page. Not here: the page in a browser
 *  (test/system/package/console.long.test.ts). @module */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { operationsByName } from '../../../src/server/operations/all.ts';
import { hasForm } from '../../../src/server/operations/members.ts';

const files = globSync(join(import.meta.dirname, '../../../src/console/page/**/*.js'));
const code = files.map((file) => readFileSync(file, 'utf8')).join('\n');

test('the page calls every operation that has a form, and no other', () => {
  const called = [...code.matchAll(/\b(?:call|actionButton)\('([\w.]+)'/g)].map(([, name]) => name);
  const offered = [...operationsByName].flatMap(([name, operation]) => (hasForm(operation) ? name : []));
  expect(new Set(called)).toEqual(new Set(offered));
});

test('the page never makes markup of a text', () => {
  expect(code).not.toMatch(/innerHTML|outerHTML|insertAdjacentHTML|setHTML|DOMParser|document\.write|srcdoc/);
});
