/** The package `waystate-machines`, and its example as a process under Node. @module */
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { publint } from 'publint';
import { expect, test } from 'vitest';
import { machinesProject, testExample } from './machines-project.ts';

const root = join(import.meta.dirname, '../../..');
const { project, installed, run } = machinesProject();

test('waystate-machines has under 1.1 MB unpacked, and depends on XState alone', async () => {
  // Like npm's unpacked size, this counts only files. What a folder takes depends on the file system.
  const files = globSync(join(installed, '**')).filter((path) => statSync(path).isFile());
  const bytes = files.reduce((sum, file) => sum + statSync(file).size, 0);
  expect(bytes).toBeLessThan(1_100_000);
  const { dependencies } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
  expect(Object.keys(dependencies)).toEqual(['xstate']);
  expect((await publint({ pkgDir: installed, pack: false, strict: true })).messages).toEqual([]);
});

test('its README, its hub and its client compile without the types of Node, and run', () => {
  const [, shown] = /```ts\n(.*?)```/s.exec(readFileSync(join(installed, 'README.md'), 'utf8'))!;
  const others = `
    import { createHub } from 'waystate-machines/hub';
    import { createHubClient } from 'waystate-machines/client';
    console.log(typeof createHub, typeof createHubClient);`;
  writeFileSync(join(project, 'use.ts'), shown + others);
  const tsc = join(root, 'node_modules/typescript-native/bin/tsc');
  cpSync(join(root, 'src/ltx.d.ts'), join(project, 'ltx.d.ts'));
  run(process.execPath, tsc, '--strict', '--noEmit', '--module', 'nodenext', 'use.ts', 'ltx.d.ts');
  expect(run(process.execPath, 'use.ts')).toMatch(/<body>Are you there\?.*system-shutdown.*function function/s);
});

test('the folder of its entry point works alone, as when a program serves it to browsers', () => {
  cpSync(join(installed, 'dist/machines'), join(project, 'public/served'), { recursive: true });
  const program = "console.log(typeof (await import('./public/served/index.js')).createHub)";
  expect(run(process.execPath, '--input-type=module', '--eval', program)).toBe('function\n');
});

test('the example says what is wrong with its port', () => {
  const start = () => execFileSync(process.execPath, ['xmpp-server.ts', 'http'], { cwd: project, stdio: 'pipe' });
  expect(start).toThrow('The port must be a whole number');
});

testExample(project, 'node', process.execPath, []);
