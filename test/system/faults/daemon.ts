/** A server's process that is started, signalled and started again. All its lives write to one log. @module */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { until } from './until.ts';

export interface DaemonOptions {
  readonly name: string;
  readonly command: readonly string[];
  /** Where it runs, and has its log. */
  readonly directory: string;
  /** What it logs when it serves. */
  readonly ready: string;
}

export class Daemon {
  readonly name: string;
  /** Broken invariants, and ends that nobody has asked for. */
  readonly complaints: string[] = [];
  readonly #options: DaemonOptions;
  #child: ChildProcess | undefined;
  #isEnding = false;
  #isDisposed = false;

  constructor(options: DaemonOptions) {
    this.name = options.name;
    this.#options = options;
  }

  async start(): Promise<void> {
    if (this.#isDisposed) return;
    const {
      name,
      command: [program = '', ...args],
      directory,
      ready,
    } = this.#options;
    const child = (this.#child = spawn(program, args, { cwd: directory, stdio: ['ignore', 'ignore', 'pipe'] }));
    const abort = (): void => void child.kill('SIGKILL');
    process.on('exit', abort);
    this.#isEnding = false;
    let isReady = false;
    let last = '';
    createInterface(child.stderr).on('line', (line) => {
      appendFileSync(join(directory, `${name}.log`), `${(last = line)}\n`);
      isReady ||= line.includes(ready);
      if (line.includes('invariant is broken')) this.complaints.push(`${name} has logged: ${line}`);
    });
    child.on('close', (code, signal) => {
      process.off('exit', abort);
      this.#child = undefined;
      if (isReady && !this.#isEnding) this.complaints.push(`${name} has ended by itself (${code ?? signal}): ${last}`);
    });
    await until(() => (isReady || this.#child !== child ? [] : [`${name} does not start: ${last}`]));
    if (!isReady) throw new Error(`${name} has not started: ${last}`);
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child?.kill(signal);
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.#isEnding = true;
    this.#child?.kill(signal);
    await until(() => (this.#child === undefined ? [] : [`${this.name} does not end at ${signal}`]));
  }

  async dispose(): Promise<void> {
    this.#isDisposed = this.#isEnding = true;
    if (this.#child?.kill('SIGKILL')) await once(this.#child, 'close');
  }
}
