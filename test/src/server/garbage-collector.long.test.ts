/** Which of V8's flags a server sets in the process of a program. @module */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const entry = JSON.stringify(new URL('../../../src/index.ts', import.meta.url).href);
const program = (cores: number) => `
  const [os, v8, { syncBuiltinESMExports }] = ['os', 'v8', 'module'].map(process.getBuiltinModule);
  const [flags, { setFlagsFromString }] = [[], v8];
  os.availableParallelism = () => ${cores};
  v8.setFlagsFromString = (flag) => (flags.push(flag), setFlagsFromString(flag));
  syncBuiltinESMExports();
  const { createServer } = await import(${entry});
  const server = await createServer({ memory: true, ports: { c2s: 0, c2sTls: false, http: false, https: false } });
  await server.stop();
  console.log(flags.join(' '));`;

const [growing, pretenuring] = ['--heap-growing-percent=100', '--no-allocation-site-pretenuring'];

test.for([
  ['on two cores', 2, [], [growing, pretenuring]],
  ['on one core', 1, [], [growing, pretenuring, '--no-concurrent-marking']],
  ['beside flags of the user', 1, ['--heap_growing_percent=50', '--concurrent-marking'], [pretenuring]],
] as const)('createServer tunes the garbage collector %s', async ([, cores, given, expected]) => {
  const args = [...given, '--input-type=module', '--eval', program(cores)];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(stdout.trim().split(' ')).toEqual(expected);
});
