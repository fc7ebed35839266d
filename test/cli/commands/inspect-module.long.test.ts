/** `waystate inspect FILE.ts` with modules as people write them.
 *  Not here: the page (test/package/diagrams.long.test.ts). @module */
import { EventEmitter } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { inspect } from '../../../src/cli/commands/inspect.ts';
import { ModuleFile } from '../../../src/cli/modules/module-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate module '));
mkdirSync(join(directory, 'node_modules'));
symlinkSync(join(import.meta.dirname, '../../../node_modules/xstate'), join(directory, 'node_modules/xstate'));
writeFileSync(join(directory, 'package.json'), '{ "type": "commonjs" }');
afterAll(() => rmSync(directory, { recursive: true }));

function written(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}
const head = "import { createActor, createMachine } from 'xstate';\n";
written('name.ts', "export enum Name { Idle = 'idle' }");

test.each([
  [
    'an enum behind a .js import',
    'a.ts',
    `${head}import { Name } from './name.js';
    export const m = createMachine({ id: Name.Idle });`,
    ['m'],
  ],
  [
    'a byte order mark and CRLF',
    'b.ts',
    `\ufeff${head}export const m = createMachine({});\r\n`.replace('\n', '\r\n'),
    ['m'],
  ],
  ['CommonJS', 'c.cjs', "module.exports = { one: require('xstate').createMachine({}) };", ['one']],
  [
    'an actor of the same machine, a default export and a timer',
    'd.mjs',
    `${head}setInterval(() => {}, 100);
    export const m = createMachine({}); export const actor = createActor(m);
    export default createMachine({ id: 'door' });`,
    ['m', 'door'],
  ],
])('a module with %s is read', async (_, name, text, names) => {
  const module = new ModuleFile(written(name, text));
  await module.read();
  expect([module.error, [...module.machines().keys()]]).toEqual([undefined, names]);
});

test.each([
  ['no machine', 'e.ts', 'export const one = 1;', 'exports no XState 5 machine'],
  ['a syntax error', 'f.ts', '\nexport const = ;', /SyntaxError.*f\.ts:2/],
  [
    'a type that is imported as a value',
    'g.ts',
    "import { ActorRefFrom } from 'xstate';",
    'import it with `import type`',
  ],
  ['JSX', 'h.tsx', 'export const a = <a />;', 'Node runs no JSX'],
  ['an exit', 'i.mjs', 'process.exit(3);', 'exit code 3'],
])('a module with %s ends with 2 and the cause', async (_, name, text, cause) => {
  const outcome = await inspect(written(name, text), { port: 0, print: () => {}, signals: new EventEmitter() });
  expect(outcome).toEqual({ exitCode: 2, complaint: expect.stringMatching(cause) });
});
