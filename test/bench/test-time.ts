/** Compares the time of `npm test` here with that in another checkout: `node test/bench/test-time.ts ../old`. Both
 *  need `npm ci` first. Each runs as in a fresh clone: its caches are removed, and its temporary folder is new.
 *  Arguments after the folder go to vitest. Linux only (`/proc`). @module */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

/** Compiled sources, and the times by which vitest orders its files. */
const caches = ['node_modules/.cache/waystate/compiled', 'node_modules/.vite/vitest'];

/** The processor seconds of all descendants that have ended: `cutime` and `cstime` of proc(5). */
function secondsOfChildren(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

/** Runs the tests of a checkout, and prints what they took. If one fails, so does this process at its end. */
function measure(cwd: string, args: readonly string[]): { elapsed: number; processor: number } {
  for (const cache of caches) rmSync(join(cwd, cache), { recursive: true, force: true });
  // The name is short, because the paths of sockets below it are limited.
  const temporary = mkdtempSync(join(tmpdir(), 't'));
  // Some tests act as another user.
  chmodSync(temporary, 0o755);
  const env = { ...process.env, TMPDIR: temporary };
  const [startedAt, before] = [performance.now(), secondsOfChildren()];
  const { status } = spawnSync('npm', ['test', '--silent', '--', ...args], { cwd, env, stdio: 'inherit' });
  const [elapsed, processor] = [(performance.now() - startedAt) / 1_000, secondsOfChildren() - before];
  rmSync(temporary, { recursive: true, force: true });
  const verdict = status === 0 ? 'passed' : 'FAILED';
  console.log(`${cwd}: ${verdict} in ${elapsed.toFixed(1)} s, with ${processor.toFixed(1)} s of processor time`);
  if (status !== 0) process.exitCode = 1;
  return { elapsed, processor };
}

const [other, ...args] = process.argv.slice(2);
if (other === undefined || !existsSync(join(other, 'node_modules/vitest'))) {
  console.error('Name another checkout in which "npm ci" has run: node test/bench/test-time.ts FOLDER');
  process.exit(2);
}
const there = measure(resolve(other), args);
const here = measure(join(import.meta.dirname, '..', '..'), args);
const ratioOf = (kind: keyof typeof here): string => (here[kind] / there[kind]).toFixed(2);
console.log(
  `This checkout takes ${ratioOf('elapsed')} of the time, and ${ratioOf('processor')} of the processor time.`,
);
