/** The commands of docs/guides/backup.md, run as they are written on the data of a server that crashes. @module */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { serving } from '../clients/server.ts';
import { main } from '../cluster/workers/serving.ts';
import { Connection } from '../world/connection.ts';

const guide = readFileSync(new URL('../../docs/guides/backup.md', import.meta.url), 'utf8');
const [, backUp = '', restore = ''] = [...guide.matchAll(/```sh\n(.*?)```/gs)].map(([, commands]) => commands);
const hasSqlite = spawnSync('sqlite3', ['-version']).status === 0;

async function serve(data: string) {
  const ports = ['c2s', 'c2s-tls', 'http', 'https'].flatMap((kind) => [`--${kind}-port`, '0']);
  const options = ['--data', data, '--host', '127.0.0.1', '--open-registration', '--insecure-plain', ...ports];
  const child = spawn(process.execPath, [main, 'serve', ...options], { stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(child, 'exit');
  const crash = async () => void (child.kill('SIGKILL'), await ended);
  onTestFinished(crash);
  const { c2s } = await serving(createInterface(child.stderr), []);
  /** Whether the name was still free. */
  const register = async (name: string) => {
    const client = await Connection.open(c2s, 'plain');
    const { attrs } = await client.register(name, 'secret');
    client.drop();
    return attrs['type'] === 'result';
  };
  return { register, crash };
}

test.skipIf(!hasSqlite)('a backup is private, and a restore after a crash gives exactly its data', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-backup-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const data = join(folder, 'data');
  const run = (commands: string, backup: string) =>
    spawnSync('sh', ['-c', `umask 022\n${commands}`], { env: { ...process.env, data, backup: join(folder, backup) } });
  const done = (commands: string, backup: string) => {
    const { status, stderr } = run(commands, backup);
    expect([status, String(stderr)]).toEqual([0, '']);
  };

  let server = await serve(data);
  const secret = readFileSync(join(data, 'secret'));
  expect(await server.register('juliet')).toBe(true);
  done(backUp, 'running');
  expect(await server.register('romeo')).toBe(true);
  await server.crash();
  done(backUp, 'crashed');
  expect(statSync(join(data, 'waystate.db-wal')).size).toBeGreaterThan(0);
  for (const path of ['running', 'running/waystate.db']) expect(statSync(join(folder, path)).mode & 0o077).toBe(0);

  done(restore, 'running');
  const aside = readdirSync(data).filter((name) => name.startsWith('replaced-'));
  expect(aside.map((name) => existsSync(join(data, name, 'waystate.db-wal')))).toEqual([true]);
  server = await serve(data);
  expect([await server.register('juliet'), await server.register('romeo')]).toEqual([false, true]);
  await server.crash();

  writeFileSync(join(folder, 'running/waystate.db'), 'damaged');
  const before = readdirSync(data);
  for (const backup of ['running', 'missing']) expect(run(restore, backup).status).not.toBe(0);
  expect(readdirSync(data)).toEqual(before);

  rmSync(data, { recursive: true });
  done(restore, 'crashed');
  server = await serve(data);
  expect([await server.register('juliet'), await server.register('romeo')]).toEqual([false, false]);
  expect(readFileSync(join(data, 'secret'))).toEqual(secret);
});
