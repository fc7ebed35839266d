/** The package `waystate-machines`, and its example as a process under Node. @module */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { client, xml } from '@xmpp/client';
import { publint } from 'publint';
import { expect, onTestFinished, test } from 'vitest';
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
  cpSync(join(root, 'node_modules/@types/ltx'), join(project, 'node_modules/@types/ltx'), { recursive: true });
  run(process.execPath, tsc, '--strict', '--noEmit', '--module', 'nodenext', '--skipLibCheck', 'use.ts');
  expect(run(process.execPath, 'use.ts')).toMatch(/<body>Are you there\?.*system-shutdown.*function function/s);
});

test('the example with features compiles under strict, and keeps archive and push through a kill', async () => {
  cpSync(join(installed, 'examples/host-features'), join(project, 'host-features'), { recursive: true });
  for (const name of ['@types/ltx', '@types/node', '@types/ws', 'undici-types'])
    cpSync(join(root, 'node_modules', name), join(project, 'node_modules', name), { recursive: true });
  const options = '--strict --noEmit --skipLibCheck --allowImportingTsExtensions --module nodenext --types node';
  run(
    process.execPath,
    join(root, 'node_modules/typescript-native/bin/tsc'),
    ...options.split(' '),
    'host-features/server.ts',
  );
  async function start(username: string) {
    const server = spawn(process.execPath, ['host-features/server.ts', '0', 'chat.sqlite'], { cwd: project });
    onTestFinished(() => void server.kill('SIGKILL'));
    const [service] = await once(createInterface(server.stdout), 'line');
    const xmpp = client({ service, domain: 'localhost', resource: 'phone', username, password: 'secret' });
    const read: string[] = [];
    xmpp.reconnect.stop();
    xmpp.on('error', () => {}).on('stanza', (stanza) => read.push(String(stanza)));
    await xmpp.start();
    const kill = () => (server.kill('SIGKILL'), once(server, 'exit'));
    const set = (child: ReturnType<typeof xml>) => xmpp.iqCaller.request(xml('iq', { type: 'set' }, child));
    return { xmpp, read, kill, set };
  }
  const first = await start('juliet');
  await first.set(xml('enable', { xmlns: 'urn:xmpp:push:0', jid: 'romeo@localhost/phone', node: 'n' }));
  await first.kill();
  const second = await start('romeo');
  await second.xmpp.send(xml('message', { to: 'juliet@localhost', type: 'chat' }, xml('body', {}, 'Good night')));
  await expect.poll(() => second.read.join()).toContain('<notification');
  await second.kill();
  const third = await start('juliet');
  await third.xmpp.send(xml('presence'));
  await third.set(xml('query', { xmlns: 'urn:xmpp:mam:2' }));
  const ids = () =>
    third.read.flatMap((each) => /<(?:stanza-id|result) [^>]*\bid="([^"]+)".*Good night/.exec(each)?.[1] ?? []);
  await expect.poll(ids).toEqual([expect.any(String), ids()[0]]);
});

test('the folder of its entry point works alone, as when a program serves it to browsers', () => {
  cpSync(join(installed, 'dist/machines'), join(project, 'public/served'), { recursive: true });
  const program = "console.log(typeof (await import('./public/served/index.js')).createAccounts)";
  expect(run(process.execPath, '--input-type=module', '--eval', program)).toBe('function\n');
});

test('the example says what is wrong with its port', () => {
  const start = () => execFileSync(process.execPath, ['xmpp-server.ts', 'http'], { cwd: project, stdio: 'pipe' });
  expect(start).toThrow('The port must be a whole number');
});

testExample(project, 'node', process.execPath, []);
