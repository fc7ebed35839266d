/** The bundle from which Node takes the entry points. Not here: plugins (plugins.long.test.ts), the bundle of
 *  `waystate serve` (serving.long.test.ts). @module */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { nodeEntries } from '../../../src/build/node-entries.ts';
import { Project } from './installed.ts';

let project: Project;
beforeAll(() => void (project = new Project()));
afterAll(() => project.remove());

async function printedBy(code: string, ...flags: readonly string[]): Promise<string> {
  const { stdout, stderr } = await project.run(process.execPath, ...flags, project.write('program.js', code));
  expect(stderr).toBe('');
  return stdout.trim();
}

test('the entry points export what their modules do, and share the same values', async () => {
  const exportsOf = (key: 'node' | 'portable') => `
    const [places, numbers] = [{}, new Map()];
    for (const entry of ${JSON.stringify(nodeEntries)})
      for (const [name, value] of Object.entries(await import('./node_modules/waystate/dist/' + entry.${key}))) {
        if (!numbers.has(value)) numbers.set(value, numbers.size);
        places[entry.name + ' ' + name] = numbers.get(value);
      }
    console.log(JSON.stringify(places));`;
  const bundled = JSON.parse(await printedBy(exportsOf('node'), '--no-warnings'));
  expect(bundled).toEqual(JSON.parse(await printedBy(exportsOf('portable'), '--no-warnings')));
  expect(bundled['index StanzaError']).toBe(bundled['core StanzaError']);
  expect(bundled['core StanzaError']).toBeTypeOf('number');
});

test("its machines are of the program's XState, and its server throws the classes that it exports", async () => {
  const code = `
    import { StateMachine } from 'xstate';
    import { ConfigError } from 'waystate';
    import { routeMachine } from 'waystate/machines';
    import { createServer } from 'waystate/server';
    const error = await createServer({ domain: 7 }).catch((error) => error);
    console.log(routeMachine instanceof StateMachine, error instanceof ConfigError);`;
  expect(await printedBy(code)).toBe('true true');
});

test.each([
  ['waystate/accounts', ['xstate']],
  ['waystate/core', ['@noble', 'ltx', 'punycode', 'tr46', 'xstate']],
])('%s loads a few files, and no package of the server', async (name, packages) => {
  const code = `
    import { registerHooks } from 'node:module';
    const urls = [];
    registerHooks({ load: (url, context, next) => (urls.push(url), next(url, context)) });
    await import('${name}');
    console.log(JSON.stringify(urls.flatMap((url) => /.*node_modules\\/([^/]+)/.exec(url)?.[1] ?? [])));`;
  const loaded: string[] = JSON.parse(await printedBy(code));
  expect([...new Set(loaded)].sort()).toEqual([...packages, 'waystate'].sort());
  expect(loaded.filter((each) => each === 'waystate').length).toBeLessThan(40);
});

test('with source maps, a stack trace names the line of the module that has thrown', async () => {
  const code = `
    import { createServer } from 'waystate/server';
    await createServer({ domain: 7 }).catch((error) => console.log(error.stack));`;
  const stack = await printedBy(code, '--enable-source-maps');
  expect(stack).not.toContain('/dist/bundle/');
  const [, file = '', line] = /((?:file:)?\/[^( ]*\/dist\/src\/config\/.*?):(\d+):\d+/.exec(stack) ?? [];
  const lines = readFileSync(file.startsWith('file:') ? fileURLToPath(file) : file, 'utf8').split('\n');
  expect(lines[Number(line) - 1]).toContain('new ConfigError(');
});
