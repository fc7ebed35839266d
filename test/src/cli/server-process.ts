/** `waystate serve` as a child process. Scripts use it too, so it does not import vitest. Not here: a server that ends
 *  with its test (site.ts). @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { servingFor } from '../../../src/server/processes/built.ts';

/** The command's file in this checkout. */
export const main = join(import.meta.dirname, '../../../src/cli/main.ts');

let serving: string | undefined;

/** The command of a server: the built one if that is of the sources. To find that out takes a quarter of a start, so
 *  this process does it once for all its servers.
 *  @param program the command's file; any other than {@link main} is started as it is */
export function serveCommand(program = main): readonly string[] {
  return [process.execPath, program === main ? (serving ??= servingFor(main)) : program, 'serve'];
}

/** A line of the log. */
export type Facts = Readonly<Record<string, string>>;

export interface SpawnOptions {
  /** The command's file; {@link main} unless given. */
  readonly program?: string;
  /** A command that executes the server in its own process. */
  readonly wrapper?: readonly string[];
  readonly cwd?: string;
  /** Variables beside those of this process. */
  readonly env?: Readonly<Record<string, string>>;
  /** Gives the server a process group of its own. */
  readonly detached?: boolean;
  readonly onLog?: (facts: Facts) => void;
}

export interface ServerProcess {
  readonly pid: number;
  readonly log: readonly Facts[];
  /** `host:port` by the kind of the port. Rejects with the log when the server does not start. */
  readonly addresses: Promise<Facts>;
  /** The exit code, once no process is left: workers have the primary's standard error. */
  readonly ended: Promise<number | null>;
  /** The standard output so far. */
  readonly output: () => string;
  /** Sends a signal, SIGTERM unless given, and waits for the end. */
  readonly stop: (signal?: NodeJS.Signals) => Promise<number | null>;
}

/** Starts a server, and doesn't wait for it.
 *  @param args what follows `serve` */
export function spawnServer(args: readonly string[], options: SpawnOptions = {}): ServerProcess {
  const { program, wrapper = [], cwd, env, detached = false, onLog } = options;
  const [file = '', ...words] = [...wrapper, ...serveCommand(program), ...args];
  const child = spawn(file, words, {
    cwd,
    detached,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  if (child.pid === undefined) throw new Error(`${file} could not be started`);
  const ended = once(child, 'close').then(([code]) => code as number | null);
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  return {
    ...readLog(child.stderr, onLog),
    pid: child.pid,
    ended,
    output: () => output,
    stop(signal = 'SIGTERM') {
      child.kill(signal);
      return ended;
    },
  };
}

/** Keeps a server's log, and finds in it the addresses that the server writes once it listens. */
export function readLog(stderr: Readable, onLog?: (facts: Facts) => void): Pick<ServerProcess, 'log' | 'addresses'> {
  const log: Facts[] = [];
  const { promise: addresses, resolve, reject } = Promise.withResolvers<Facts>();
  createInterface(stderr)
    .on('line', (line) => {
      // A process that dies of an error says so in its own words.
      const facts: Facts = line.startsWith('{') ? (JSON.parse(line) as Facts) : { level: 'fatal', line };
      log.push(facts);
      onLog?.(facts);
      if (facts['msg'] === 'serving') resolve(facts);
    })
    .once('close', () => reject(new Error(`The server did not start: ${JSON.stringify(log)}`)));
  // A test of a failing start never asks for the addresses.
  addresses.catch(() => {});
  return { log, addresses };
}
