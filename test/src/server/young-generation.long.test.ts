/** How a server begins anew with another heap, and is the same process to everybody else. @module */
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';

const begun = new URL('../../../src/server/young-generation.ts', import.meta.url).href;

let directory: string;
let program: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'waystate-heap-'));
  program = join(directory, 'program.mjs');
  writeFileSync(
    program,
    `
    import os from 'node:os';
    import { text } from 'node:stream/consumers';
    import { boundYoungGeneration } from ${JSON.stringify(begun)};
    os.availableParallelism = () => Number(process.env.CORES ?? 2);
    boundYoungGeneration(() => process.argv[1]);
    const told = { pid: process.pid, flags: process.execArgv, args: process.argv.slice(2), heard: await text(process.stdin) };
    if (process.send === undefined) console.log(JSON.stringify(told));
    else process.send(told);
  `,
  );
});
afterAll(() => rmSync(directory, { recursive: true }));

const given = '--max-semi-space-size=32';
test.skipIf(process.platform === 'win32').each([
  [
    'without a size it gets one, and keeps its other flags',
    ['--no-deprecation'],
    {},
    ['--no-deprecation', '--max-semi-space-size=16', '--expose-gc'],
  ],
  ['with a size on the command line it keeps that', [given], {}, [given]],
  ['with a size in NODE_OPTIONS it keeps that', [], { NODE_OPTIONS: given }, []],
  [
    'on one core V8 marks the heap without other threads',
    [],
    { CORES: '1' },
    ['--max-semi-space-size=16', '--expose-gc', '--no-concurrent-marking'],
  ],
  [
    'on one core it keeps the threads that were asked for',
    ['--concurrent-marking'],
    { CORES: '1' },
    ['--concurrent-marking', '--max-semi-space-size=16', '--expose-gc'],
  ],
])('heap: %s', async (_, flags, env, expected) => {
  const child = spawn(process.execPath, [...flags, program, 'serve', '--data', 'a b'], {
    env: { ...process.env, ...env },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  child.stdin.end('wherefore');
  expect(JSON.parse(await text(child.stdout))).toEqual({
    pid: child.pid,
    flags: expected,
    args: ['serve', '--data', 'a b'],
    heard: 'wherefore',
  });
});

test('heap: whoever has a channel to its parent keeps it', async () => {
  const child = fork(program, { execArgv: [], stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const [told] = (await once(child, 'message')) as [object];
  expect(told).toEqual({ pid: child.pid, flags: [], args: [], heard: '' });
  child.disconnect();
});

test.skipIf(process.platform === 'win32')('heap: the environment stays', async () => {
  const withEnvironment = join(directory, 'with-environment.mjs');
  writeFileSync(
    withEnvironment,
    `
    import os from 'node:os';
    import { boundYoungGeneration } from ${JSON.stringify(begun)};
    os.availableParallelism = () => 2;
    boundYoungGeneration(() => process.argv[1]);
    console.log(process.execArgv.length, process.env.PGPASSWORD);
  `,
  );
  const child = spawn(process.execPath, [withEnvironment], { env: { PGPASSWORD: 'a=b ü' } });
  expect(await text(child.stdout)).toBe('2 a=b ü\n');
});
