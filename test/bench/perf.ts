/** Samples all threads of a server with Linux's `perf`, the kernel included. Not here: what the samples say (parts.ts).
 *  @module */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { withDescendants } from './load/process.ts';
import type { Processes } from './load/process.ts';
import { samplesIn } from './parts.ts';
import type { Sample } from './parts.ts';
import { spawnChild } from './server.ts';

/** With these, Node tells `perf` the names of its functions. */
export const perfFlags = [
  '--perf-basic-prof',
  '--interpreted-frames-native-stack',
  '--logfile=/dev/null',
  '--no-logfile-per-isolate',
];

/** Begins to sample a server.
 *  @returns what ends it, and gives the samples */
export function sample(server: Processes, file: string): () => Promise<Sample[]> {
  const pids = withDescendants(server);
  const perf = spawnChild(
    ['perf', 'record', '-qgNB', '--clockid=mono', '--freq=900', `--output=${file}`, `--pid=${pids.join(',')}`],
    { stdio: 'inherit' },
  );
  const ended = once(perf, 'exit');
  // Where Node writes the names; the place is fixed.
  process.once('exit', () => pids.forEach((pid) => rmSync(`/tmp/perf-${pid}.map`, { force: true })));
  return async () => {
    perf.kill('SIGINT');
    await ended;
    return samplesIn(
      renamed(
        execFileSync('perf', ['script', '--no-inline', '--fields=comm,time,ip,sym,dso', `--input=${file}`], {
          encoding: 'latin1',
          maxBuffer: Infinity,
          stdio: 'pipe',
        }),
      ),
    );
  };
}

/** V8 puts new code where code has been collected, and `perf` takes any name that an address has had. This takes the
 *  last. */
function renamed(script: string): string {
  const codeIn = cached((file) =>
    [...readFileSync(file, 'latin1').matchAll(/^(\w+) (\w+) (.*)$/gm)].map(([, start = '', size = '', name]) => ({
      start: parseInt(start, 16),
      size: parseInt(size, 16),
      name,
    })),
  );
  return script.replaceAll(
    /^\t.*\.map\)$/gm,
    cached((line) => {
      const address = parseInt(line, 16);
      const code = codeIn(line.slice(line.lastIndexOf('(') + 1, -1)).findLast(
        ({ start, size }) => address >= start && address < start + size,
      );
      return `\t${address.toString(16)} ${code?.name}`;
    }),
  );
}

function cached<T>(make: (key: string) => T): (key: string) => T {
  const made = new Map<string, T>();
  return (key) => made.get(key) ?? (made.set(key, make(key)).get(key) as T);
}
