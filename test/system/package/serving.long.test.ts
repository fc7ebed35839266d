/** `waystate serve` of the built package, which runs from the few files of `dist/serve/`: what it reads besides is
 *  found where it was. @module */
import { cpSync, globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { spawnServer, type ServerProcess } from '../../src/cli/server-process.ts';
import { hasPrivateHome, newHomeFolder } from '../../src/server/processes/home-folder.ts';
import { Project } from './installed.ts';

let project: Project;
let home = '';
let server: ServerProcess;
let ask: (path: string) => Promise<Response>;
beforeAll(async () => {
  project = new Project();
  const installed = join(project.folder, 'node_modules/waystate');
  cpSync(join(import.meta.dirname, '../../../machines'), join(installed, 'machines'), { recursive: true });
  const ports = ['--c2s-port', '0', '--c2s-tls-port', 'off', '--http-port', 'off', '--https-port', 'off'];
  // The bundle sets up the tables for such a name only when it meets one.
  const config = project.write('waystate.json', JSON.stringify({ rooms: { domain: 'säle.localhost' } }));
  const program = join(installed, 'dist/src/cli/main.js');
  if (hasPrivateHome) home = newHomeFolder();
  const hook = project.write(
    'hook.cjs',
    `require('node:module').registerHooks({ resolve(specifier, context, next) {
      const found = next(specifier, context);
      process.getBuiltinModule('fs').appendFileSync(__dirname + '/loaded.txt', found.url + '\\n');
      return found;
    } });`,
  );
  const env = { TMPDIR: project.folder, CACHE_DIRECTORY: home, NODE_COMPILE_CACHE: '', NODE_OPTIONS: `-r ${hook}` };
  server = spawnServer(['--config', config, '--data', join(project.folder, 'data'), ...ports], { program, env });
  await server.addresses;
  // Only the banner has the inspector's address, and it comes through another pipe than the log.
  const address = await vi.waitUntil(() => /Inspector +(\S+)\s/.exec(server.output())?.[1], { timeout: 25_000 });
  const { headers } = await fetch(address, { redirect: 'manual' });
  const cookie = headers.get('set-cookie')?.split(';')[0] ?? '';
  ask = (path) => fetch(new URL(path, address), { headers: { cookie } });
});
afterAll(async () => {
  await server.stop();
  project.remove();
  if (hasPrivateHome) rmSync(home, { recursive: true });
});

test('the command serves from that bundle, and not from the one of the entry points', () => {
  const folders = readFileSync(join(project.folder, 'loaded.txt'), 'utf8').match(/(?<=\/dist\/)(serve|bundle)(?=\/)/g);
  expect(new Set(folders)).toEqual(new Set(['serve']));
});

test('it loads under 10 KB before it uses the cache of compiled code, and the server only behind the commands', () => {
  const folder = join(project.folder, 'node_modules/waystate/dist/serve');
  const codeOf = (file: string): string => {
    const code = readFileSync(join(folder, file), 'utf8');
    return [
      code,
      ...[...code.matchAll(/^(?:im|ex)port [^(\n]*?"(\.\/.*)";$/gm)].map(([, next = '']) => codeOf(next)),
    ].join('');
  };
  const beginning = codeOf('main.js');
  expect(beginning).toContain('function useCompileCache(');
  expect(beginning.length).toBeLessThan(10_000);
  const commands = codeOf(/import\("(\.\/program.*)"\)/.exec(beginning)?.[1] ?? '');
  expect([commands.includes('function serveConfig('), commands.includes('function createCore(')]).toEqual([
    true,
    false,
  ]);
});

test.runIf(hasPrivateHome)('its compiled code is saved while it runs', async () => {
  const saved = () => globSync('waystate-code-*/*/*', { cwd: home }).length;
  await expect.poll(saved, { timeout: 25_000 }).toBeGreaterThan(2);
});

test.each([
  ['the page', '/'],
  ['the source of a machine', '/machines/route.ts'],
  ['its drawing', '/machines/route.svg'],
  ['a drawing with a collapsed state, from a thread of its own', '/diagram.svg?machine=stream&collapse=negotiating'],
  ['an example', '/traces/example:article'],
  ['a counterexample, from a thread of its own', '/traces/control:no-drain'],
  ['that of a mutant', `/traces/${encodeURIComponent('mutant:route: open on drain.begun #2: double closeRoute')}`],
  ['the code to play with', '/code/src/inspector/play/machines.js'],
])('its inspector has %s', async (_, path) => {
  const response = await ask(path);
  expect([response.status, (await response.text()).length > 100]).toEqual([200, true]);
});

test.each(['requirements.json', 'theorems.json', 'sections/rfc6121.json'])('its inspector serves %s', async (name) => {
  const source = readFileSync(join(import.meta.dirname, '../../../src/inspector/page', name), 'utf8');
  expect(await (await ask(`/${name}`)).text()).toBe(source);
});
