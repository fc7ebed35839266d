/** Counts what a server does beside using the processor. The kernel's counts need `perf` and root. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { traffic } from './client.ts';
import type { Counts } from './job.ts';
import { withDescendants } from './process.ts';
import type { Processes } from './process.ts';

/** The events of `perf`, and what each adds to a count. A thread that goes to sleep starts a timer in the kernel, and
 *  cancels it if something else wakes it. */
const events: ReadonlyMap<string, readonly [count: keyof Counts, sign: number]> = new Map([
  ['raw_syscalls:sys_enter', ['systemCalls', 1]],
  ['context-switches', ['switches', 1]],
  ['syscalls:sys_enter_fsync', ['syncs', 1]],
  ['syscalls:sys_enter_fdatasync', ['syncs', 1]],
  ['timer:hrtimer_start', ['timers', 1]],
  ['timer:hrtimer_cancel', ['timers', -1]],
]);
const PERF_START_MS = 500;

/** Begins to count.
 *  @returns what ends it, and gives those counts that the machine allows */
export async function startCounters(server: Processes): Promise<() => Promise<Partial<Counts>>> {
  const args = ['stat', '-x,', `--event=${[...events.keys()].join(',')}`, `--pid=${withDescendants(server).join(',')}`];
  const perf = spawn('perf', args, { stdio: ['ignore', 'ignore', 'pipe'] });
  const output = Promise.all([text(perf.stderr), once(perf, 'close')]).then(
    ([lines]) => lines,
    () => '',
  );
  await sleep(PERF_START_MS);
  const records = traffic.records;
  return async () => {
    const counts: Record<string, number> = { records: traffic.records - records };
    perf.kill('SIGINT');
    for (const [value = '', , event = ''] of (await output).split('\n').map((line) => line.split(','))) {
      const [count, sign = 0] = events.get(event) ?? [];
      // A process that has not run at all is "<not counted>".
      if (count !== undefined) counts[count] = (counts[count] ?? 0) + sign * (Number(value) || 0);
    }
    return counts;
  };
}
