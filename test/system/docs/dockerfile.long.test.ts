/** What the Dockerfile says of a running container, carried out without an engine: its user, variables, command, health
 *  check and stop signal. Not here: its base image, COPY and RUN; the command is that of this checkout. @module */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { dist, isBuilt } from '../../../src/server/processes/built.ts';
import { main as source, readLog } from '../../src/cli/server-process.ts';
import { site } from '../../src/cli/site.ts';
import { until } from '../../src/cluster/workers/serving.ts';
import { freePort } from '../../support/free-port.ts';
import { Connection } from '../../support/world/connection.ts';
import { root } from './pages.ts';

const main = isBuilt() ? join(dist, 'src/cli/main.js') : source;
const lastStage =
  readFileSync(join(root, 'Dockerfile'), 'utf8')
    .replaceAll('\\\n', '')
    .split(/^FROM /m)
    .at(-1) ?? '';
const all = (instruction: string): string[] => lastStage.match(new RegExp(`(?<=^${instruction} ).*`, 'gm')) ?? [];
const wordsOf = (instruction: string) => JSON.parse(/\[.*/.exec(all(instruction).join())?.[0] ?? '') as string[];

test('the command of the image serves from its volume, turns healthy, and stops in order', async () => {
  const [volume, ...otherVolumes] = all('VOLUME');
  const [uid = 0, gid = 0] = all('USER').join().split(':').map(Number);
  expect([uid > 0, gid > 0, otherVolumes, all('WORKDIR')]).toEqual([true, true, [], [volume]]);
  // Only root can change the user, and that user may be unable to enter this checkout.
  const canSwitch = spawnSync(process.execPath, ['-e', `fs.accessSync('${main}')`], { uid, gid }).status === 0;
  if (!canSwitch) console.warn(`Not tested as the user ${uid}, who can't be used here`);

  const { folder, data } = site();
  chmodSync(folder, 0o755);
  mkdirSync(data, 0o700);
  if (canSwitch) chownSync(data, uid, gid);
  writeFileSync(join(folder, 'waystate'), `#!/bin/sh\nexec node '${main}' "$@"\n`, { mode: 0o755 });
  const ofImage = all('ENV').map((pair) => pair.replace(String(volume), data).split('='));
  const env = {
    ...(Object.fromEntries(ofImage) as Record<string, string>),
    PATH: `${folder}:${dirname(process.execPath)}`,
    WAYSTATE__DOMAIN: 'capulet.test',
    WAYSTATE__HOST: '127.0.0.1',
    WAYSTATE__PORTS__C2S_TLS: '0',
    WAYSTATE__HEALTH__PORT: String(await freePort()),
    ...Object.fromEntries(['C2S', 'HTTP', 'HTTPS', 'S2S', 'S2S_TLS'].map((key) => [`WAYSTATE__PORTS__${key}`, 'off'])),
    WAYSTATE_PASSWORD: 'secret',
  };
  expect(ofImage.map(([name]) => name)).toEqual(['WAYSTATE__DATA', 'WAYSTATE__HEALTH__PORT']);
  const start = ([program = '', ...args]: readonly string[]) => {
    const child = spawn(program, args, { cwd: data, env, ...(canSwitch && { uid, gid }) });
    const ended = once(child, 'exit').then(([code]) => code as number | null);
    onTestFinished(async () => void (child.kill('SIGKILL'), await ended));
    return { child, ended };
  };
  const run = (words: readonly string[], { child, ended } = start(words)) => Promise.all([ended, text(child.stdout)]);

  const server = start([...wordsOf('ENTRYPOINT'), ...wordsOf('CMD')]);
  const { c2sTls } = await readLog(server.child.stderr).addresses;
  await expect.poll(() => run(wordsOf('HEALTHCHECK'))).toEqual([0, 'serving\n']);
  expect((await run(['waystate', 'account', 'add', 'juliet@capulet.test']))[0]).toBe(0);
  const juliet = await Connection.open(c2sTls, 'tls', 'capulet.test');
  await juliet.logIn('juliet', 'secret');

  server.child.kill(all('STOPSIGNAL').join() as NodeJS.Signals);
  await until(juliet, 'system-shutdown');
  juliet.drop();
  expect(await server.ended).toBe(0);
  expect((await run(wordsOf('HEALTHCHECK')))[0]).toBe(1);
});
