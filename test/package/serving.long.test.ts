/** `waystate serve` of the built package, which runs from the few files of `dist/serve/`: what it reads besides is
 *  found where it was. @module */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Project } from './installed.ts';

let project: Project;
let server: ChildProcess;
let ask: (path: string) => Promise<Response>;
beforeAll(async () => {
  project = new Project();
  const installed = join(project.folder, 'node_modules/waystate');
  cpSync(join(import.meta.dirname, '../../machines'), join(installed, 'machines'), { recursive: true });
  const ports = ['--c2s-port', '0', '--c2s-tls-port', 'off', '--http-port', 'off', '--https-port', 'off'];
  // The bundle sets up the tables for such a name only when it meets one.
  const config = project.write('waystate.json', JSON.stringify({ rooms: { domain: 'säle.localhost' } }));
  server = spawn(
    process.execPath,
    [
      join(installed, 'dist/src/cli/main.js'),
      'serve',
      '--config',
      config,
      '--data',
      join(project.folder, 'data'),
      ...ports,
    ],
    { stdio: ['ignore', 'pipe', 'ignore'] },
  );
  if (server.stdout === null) throw new Error('it has none');
  for await (const line of createInterface(server.stdout)) {
    const address = /Inspector +(\S+)/.exec(line)?.[1];
    if (address === undefined) continue;
    const { headers } = await fetch(address, { redirect: 'manual' });
    const cookie = headers.get('set-cookie')?.split(';')[0] ?? '';
    ask = (path) => fetch(new URL(path, address), { headers: { cookie } });
    return;
  }
  throw new Error('it has not started');
});
afterAll(() => {
  server.kill();
  project.remove();
});

test.runIf(process.platform === 'linux')('the process has begun anew with the bundle', () => {
  expect(readFileSync(`/proc/${server.pid}/cmdline`, 'utf8')).toContain('/dist/serve/main.js\0serve\0');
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

test.each(['requirements.json', 'theorems.json', 'sections/rfc6121.json'])('its inspector unpacks %s', async (name) => {
  const source = readFileSync(join(import.meta.dirname, '../../src/inspector/page', name), 'utf8');
  expect(await (await ask(`/${name}`)).text()).toBe(source);
});
