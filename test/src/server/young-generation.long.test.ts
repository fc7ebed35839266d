/** How a server begins anew with another heap, and is the same process to everybody else. @module */
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { programNamed } from '../../system/package/installed.ts';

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
    Object.defineProperty(process.versions, 'v8', { value: process.env.V8 ?? process.versions.v8 });
    boundYoungGeneration(() => process.argv[1]);
    const told = { pid: process.pid, flags: process.execArgv, args: process.argv.slice(2), heard: await text(process.stdin) };
    if (process.send === undefined) console.log(JSON.stringify(told));
    else process.send(told);
  `,
  );
});
afterAll(() => rmSync(directory, { recursive: true }));

const flagsOfServer = ['--max-semi-space-size=16', '--expose-gc'];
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
  ['V8 13.6 begins on one core as on two', [], { CORES: '1', V8: '13.6.1' }, flagsOfServer],
  [
    'on one core any other V8 marks the heap without other threads',
    [],
    { CORES: '1', V8: '12.4.1' },
    ['--max-semi-space-size=16', '--expose-gc', '--no-concurrent-marking'],
  ],
  [
    'on one core it keeps the threads that were asked for',
    ['--concurrent-marking'],
    { CORES: '1', V8: '12.4.1' },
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

test.skipIf(process.platform === 'win32')('heap: the environment stays, also where Node would empty it', async () => {
  const withoutDefault = join(directory, 'without-default.mjs');
  writeFileSync(
    withoutDefault,
    `
    import os from 'node:os';
    import { boundYoungGeneration } from ${JSON.stringify(begun)};
    os.availableParallelism = () => 2;
    const { execve } = process;
    process.execve = (file, args, env = {}) => execve(file, args, env);
    boundYoungGeneration(() => process.argv[1]);
    console.log(process.execArgv.length, process.env.PGPASSWORD);
  `,
  );
  const child = spawn(process.execPath, [withoutDefault], { env: { PGPASSWORD: 'a=b ü' } });
  expect(await text(child.stdout)).toBe('2 a=b ü\n');
});

/** Only its V8 has these flags. `.ci/run full` installs it. */
const node24 = programNamed('node24');

test.skipIf(node24 === undefined).each([
  { cores: 1, expected: ['--no-concurrent-marking', '--no-separate-gc-phases'] },
  { cores: 2, expected: [] },
])('heap: on $cores cores Node 24 takes $expected once the heap is large', async ({ cores, expected }) => {
  const started = join(directory, `started-${cores}.mjs`);
  writeFileSync(
    started,
    `
    import os from 'node:os';
    import v8 from 'node:v8';
    import { mock } from 'node:test';
    import { setImmediate } from 'node:timers/promises';
    import { boundYoungGeneration, collectAfterStart } from ${JSON.stringify(begun)};
    os.availableParallelism = () => ${cores};
    boundYoungGeneration(() => process.argv[1]);
    mock.timers.enable({ apis: ['setTimeout'] });
    collectAfterStart(() => true);
    const spy = mock.method(v8, 'setFlagsFromString');
    const taken = [];
    for (const megabytes of [0, 120]) {
      globalThis.kept = Array.from({ length: megabytes }, () => new Array(131_072).fill(0.5));
      for (let round = 0; round < 4; round += 1) {
        mock.timers.runAll();
        gc();
        await setImmediate();
      }
      taken.push(spy.mock.calls.flatMap((call) => call.arguments));
    }
    console.log(JSON.stringify(taken));
  `,
  );
  const child = spawn(node24!, ['--no-warnings', started]);
  const [output, complaints] = await Promise.all([text(child.stdout), text(child.stderr)]);
  expect({ flags: JSON.parse(output) as unknown, complaints }).toEqual({ flags: [[], expected], complaints: '' });
});
