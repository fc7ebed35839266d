/** CPU time and resident size of a server, from Linux's /proc. @module */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

/** The length of a tick in /proc/stat: USER_HZ is 100 on Linux. */
const TICK_US = 10_000;

/** What a stopwatch reads: CPU time of the server, and how busy everyone was, in cores. */
export interface Reading {
  readonly seconds: number;
  /** Its beginning and end, in seconds of the monotonic clock. */
  readonly span: readonly [from: number, to: number];
  readonly cpuUs: number;
  readonly serverBusy: number;
  /** Of the server's first process alone: with workers, that is the primary. */
  readonly primaryBusy: number;
  readonly generatorBusy: number;
  readonly othersBusy: number;
}

/** The process of a server, or several. Their descendants count with them. */
export type Processes = number | readonly number[];

/** A process or thread that ended since its folder was listed is no failure. */
function unlessEnded<T>(read: () => T[]): T[] {
  try {
    return read();
  } catch (error) {
    if (!['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    return [];
  }
}

const wordsIn = (file: string): string[] => unlessEnded(() => readFileSync(file, 'utf8').split(/\s+/));

/** The parent of each process of the machine. Not every kernel lists the children of a process. */
function parents(): (readonly [pid: number, parent: number])[] {
  return readdirSync('/proc').filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => unlessEnded(() => [[Number(pid), Number(/^.*\) \S (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1])] as const]));
}

/** The processes that one has started. */
export const childrenOf = (pid: number, all = parents()): number[] => all.filter(([, parent]) => parent === pid).map(([child]) => child);

/** Looked up once: that takes too long to be done amid a measurement again and again. */
const families = new Map<number, readonly number[]>();

/** Needed after a server's restart: its database keeps its first process, but has a new one for each connection. */
export const clearDescendantCache = (): void => families.clear();

/** @throws when one of the processes themselves has ended */
export function withDescendants(processes: Processes): number[] {
  return [processes].flat().flatMap((pid) => {
    if (!existsSync(`/proc/${pid}`)) throw new Error(`process ${pid} has ended`);
    if (!families.has(pid)) families.set(pid, familyOf(pid, parents()));
    return families.get(pid) ?? [];
  });
}

const familyOf = (pid: number, all: ReturnType<typeof parents>): number[] => [pid, ...childrenOf(pid, all).flatMap((child) => familyOf(child, all))];

/** CPU time of all living threads so far. Read from the scheduler, which counts in
 *  nanoseconds, because /proc/PID/stat counts in ticks of 10 ms. */
export function cpuMicros(processes: Processes): number {
  return microsOf(withDescendants(processes));
}

/** As `cpuMicros`, of just these processes. */
export function microsOf(pids: readonly number[]): number {
  const threads = pids
    .flatMap((pid) => unlessEnded(() => readdirSync(`/proc/${pid}/task`)).map((id) => `/proc/${pid}/task/${id}`));
  return threads.reduce((nanoseconds, thread) => nanoseconds + Number(wordsIn(`${thread}/schedstat`)[0] ?? 0), 0) / 1000;
}

/** Resident size in KiB, without shared memory: PostgreSQL's cache would count once for each of its processes, and
 *  SQLite has the kernel's, which doesn't count either. */
export function residentKiB(processes: Processes): number {
  const sizes = withDescendants(processes).flatMap((pid) =>
    [...wordsIn(`/proc/${pid}/status`).join(' ').matchAll(/Rss(?:Anon|File): (\d+)/g)].map(([, size]) => Number(size)));
  return sizes.reduce((sum, size) => sum + size, 0);
}

/** Busy time of the whole machine. */
function machineMicros(): number {
  const [line = ''] = readFileSync('/proc/stat', 'utf8').split('\n', 1);
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = line.trim().split(/\s+/).slice(1).map(Number);
  return (user + nice + system + irq + softirq + steal) * TICK_US;
}

/** Starts a stopwatch over wall time, the server's CPU and the generator's own; reading it does not
 *  stop it. */
export function startWatch(pid: Processes): () => Reading {
  const cpu = cpuMicros(pid);
  const primary = [pid].flat().slice(0, 1);
  const primaryUs = microsOf(primary);
  const machine = machineMicros();
  const own = process.cpuUsage();
  const start = performance.now();
  return () => {
    const seconds = (performance.now() - start) / 1000;
    const end = Number(process.hrtime.bigint()) / 1e9;
    const cpuUs = cpuMicros(pid) - cpu;
    const { user, system } = process.cpuUsage(own);
    const generatorUs = user + system;
    const busy = (micros: number): number => Math.max(0, micros) / 1e6 / seconds;
    return {
      seconds,
      span: [end - seconds, end],
      cpuUs,
      serverBusy: busy(cpuUs),
      primaryBusy: busy(microsOf(primary) - primaryUs),
      generatorBusy: busy(generatorUs),
      othersBusy: busy(machineMicros() - machine - cpuUs - generatorUs),
    };
  };
}

/** Waits until the server has used less than a tenth of its core for 300 ms: whatever it still had to
 *  write or to collect is done. */
export async function atRest(pid: Processes): Promise<void> {
  for (let calm = 0; calm < 3; ) {
    const before = cpuMicros(pid);
    await sleep(100);
    calm = cpuMicros(pid) - before < TICK_US ? calm + 1 : 0;
  }
}
