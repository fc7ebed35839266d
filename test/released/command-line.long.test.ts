/** The command line of the installed package takes every command and option of the release (docs/reference/cli.md of
 *  then), and its server runs with a configuration file that has every key. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { selfSignedCertificate } from '../../src/server.ts';
import type { Project } from '../system/package/installed.ts';
import { withHistory } from './history.ts';
import { projectOfThen } from './project.ts';
import { serve } from './serving.ts';
import { Visitor } from './visitor.ts';

const command = 'node_modules/waystate/dist/src/cli/main.js';
let project: Project;
beforeAll(async () => {
  project = projectOfThen();
  cpSync(join(import.meta.dirname, 'configuration'), project.folder, { recursive: true });
  await selfSignedCertificate({ directory: join(project.folder, 'tls'), domain: 'localhost' });
  project.write('two.secret', 'of two\n');
}, 300_000);
afterAll(() => project.remove());

/** Runs a command to its end. */
async function waystate(
  args: readonly string[],
  { input = '', env = {} as Readonly<Record<string, string>> } = {},
): Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }> {
  const child = spawn(process.execPath, [command, ...args], {
    cwd: project.folder,
    env: { ...process.env, ...env },
    stdio: 'pipe',
  });
  child.stdin.end(input);
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit') as Promise<[number | null]>,
  ]);
  return { code, stdout, stderr };
}

withHistory('command line of the release', () => {
  test('a server runs with every key in its file: people have accounts, log in and write, and it is recorded', async () => {
    const configured = ['--config', 'everything.jsonc'];
    const env = { WAYSTATE_PASSWORD: 'secret' };
    expect(await waystate(['account', 'add', 'juliet@localhost', ...configured], { env })).toMatchObject({ code: 0 });
    expect(
      await waystate(['account', 'add', 'romeo@localhost', '--data', 'data', '--password-stdin'], {
        input: 'secret\n',
      }),
    ).toMatchObject({ code: 0 });
    const server = await serve(configured, { main: command, cwd: project.folder });
    expect(Object.keys(server.addresses)).toEqual(
      expect.arrayContaining(['c2s', 'c2sTls', 'http', 'https', 's2s', 's2sTls', 'component']),
    );

    const port = server.addresses['c2s']?.split(':')[1];
    const hello = spawn(
      process.execPath,
      [
        `--import=${new URL('../system/clients/programs/native-scram.ts', import.meta.url).href}`,
        `--import=${new URL('../system/clients/programs/read-after-write.ts', import.meta.url).href}`,
        'programs/guides/hello.ts',
        'juliet@localhost',
        `xmpp://localhost:${port}`,
        'romeo@localhost',
        `xmpp://localhost:${port}`,
      ],
      {
        cwd: project.folder,
        env: { ...process.env, ...env, NODE_EXTRA_CA_CERTS: 'tls/self-signed.crt' },
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    const [said, [code]] = await Promise.all([text(hello.stdout), once(hello, 'exit') as Promise<[number | null]>]);
    expect([code, said]).toEqual([
      0,
      'romeo@localhost has got: Hello, romeo@localhost!\njuliet@localhost has got: Hello, juliet@localhost!\n',
    ]);

    expect(await waystate(['account', 'passwd', 'romeo@localhost', ...configured, '--generate'])).toMatchObject({
      code: 0,
    });
    expect(await waystate(['account', 'remove', 'romeo@localhost', ...configured, '--yes'])).toMatchObject({ code: 0 });
    expect(await waystate(['account', 'list', '--domain', 'localhost', '--data', 'data'])).toEqual({
      code: 0,
      stdout: 'juliet@localhost\n',
      stderr: '',
    });
    expect(await server.stop()).toBe(0);
    const [record = ''] = readdirSync(join(project.folder, 'records'));
    expect(await waystate(['replay', '--json', join('records', record)])).toMatchObject({ code: 0 });
  });

  test('a server runs with every option', async () => {
    const options = [
      '--domain',
      'localhost',
      '--host',
      '127.0.0.1',
      '--host',
      '127.0.0.2',
      '--c2s-port',
      '0',
      '--c2s-tls-port',
      '0',
      '--http-port',
      '0',
      '--https-port',
      'off',
      '--s2s-port',
      '0',
      '--s2s-tls-port',
      'off',
      '--component-port',
      'off',
      '--muc',
      'off',
      '--memory',
      '--open-registration',
      '--insecure-plain',
      '--record',
      'sessions',
      '--record-bodies',
      '--inspector-port',
      '0',
      '--log-level',
      'info',
    ];
    const server = await serve(options, { main: command, cwd: project.folder });
    await Visitor.register(server.addresses['c2sTls'] ?? '', 'juliet', 'secret');
    expect([await server.stop(), server.complaints]).toEqual([0, []]);
    expect(existsSync(join(project.folder, 'sessions'))).toBe(true);
  });

  test('machines are exported, and a trace that the release has recorded is read', async () => {
    const formats = ['json', 'table', 'scxml', 'mermaid', 'dot', 'golden'].flatMap((format) => ['--format', format]);
    expect(
      await waystate(['export', ...formats, '--machine', 'route', '--machine', 'session', '--out', 'exported']),
    ).toMatchObject({ code: 0 });
    expect(await waystate(['export', '--format', 'promela', '--out', 'exported'])).toMatchObject({ code: 0 });
    const names = ['json', 'table.json', 'scxml', 'mmd', 'dot', 'golden.jsonl'].flatMap((suffix) => [
      `route.${suffix}`,
      `session.${suffix}`,
    ]);
    expect(readdirSync(join(project.folder, 'exported'))).toEqual(expect.arrayContaining([...names, 'composed.pml']));
    expect(await waystate(['inspect', 'session.jsonl', '--port', '0', '--html', 'session.html'])).toMatchObject({
      code: 0,
    });
    expect(readFileSync(join(project.folder, 'session.html'), 'utf8')).toContain('<title>');
  });
});
