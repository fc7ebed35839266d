/** A script of the checkout that runs in the background, in a process that loads the sources anew. @module */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Progress } from '../../inspector/data/checkout.ts';
import { root } from '../../server/processes/built.ts';

/** Ends a run in which a machine loops. */
const LONGEST_MS = 600_000;
/** Of each of a script's two outputs, so many characters are kept. */
const MOST_OUTPUT = 100_000;
/** Windows has no groups of processes. */
const hasGroups = process.platform !== 'win32';

interface Ending {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface Options {
  readonly env?: Readonly<Record<string, string>>;
  readonly onMessage?: (message: unknown) => void;
}

export class Job {
  /** For the script's files; it is removed with the job. */
  readonly folder: string;
  readonly #signal: AbortSignal;
  readonly #onProgress: (progress: Progress) => void;
  #pid: number | undefined;

  /** @param signal ends the job at once
   *  @param onProgress takes the script's messages that have `done`
   *  @throws the signal's reason if that is aborted already */
  constructor(signal: AbortSignal, onProgress: (progress: Progress) => void) {
    signal.throwIfAborted();
    this.#onProgress = onProgress;
    this.folder = mkdtempSync(join(tmpdir(), 'waystate-check-'));
    this.#signal = signal;
    signal.addEventListener('abort', () => this.stop());
  }

  /** @param script its path within the checkout
   *  @throws (rejects) Error if it can't start, takes too long, or is aborted */
  async run(script: string, args: readonly string[], { env, onMessage }: Options = {}): Promise<Ending> {
    const child = fork(join(root, script), args, {
      cwd: root,
      env: { ...process.env, NO_COLOR: '1', ...env },
      execArgv: [],
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      detached: hasGroups,
    });
    this.#pid = child.pid;
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const) {
      child[name]
        ?.setEncoding('utf8')
        .on('data', (text) => (output[name] = (output[name] + text).slice(0, MOST_OUTPUT)));
    }
    child.on('message', (message: object) => {
      if (this.#pid === undefined) return;
      if ('done' in message) this.#onProgress(message as Progress);
      else onMessage?.(message);
    });
    const late = AbortSignal.timeout(LONGEST_MS);
    const [code] = await once(child, 'close', { signal: AbortSignal.any([this.#signal, late]) }).catch((error) => {
      throw late.aborted ? new Error(`It takes more than ${LONGEST_MS / 60_000} minutes.`) : error;
    });
    return { code, ...output };
  }

  /** Also ends the script's workers, which would otherwise finish their work. */
  stop(): void {
    try {
      if (this.#pid !== undefined) process.kill(hasGroups ? -this.#pid : this.#pid, 'SIGKILL');
    } catch {
      // They have ended by themselves.
    }
    this.#pid = undefined;
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}
