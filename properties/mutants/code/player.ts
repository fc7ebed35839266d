/** Plays units on a thread (thread.ts), and starts another thread when a mutant has ended or blocked it. @module */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Worker } from 'node:worker_threads';
import { startThread } from '../../commands/campaign/pool.ts';
import { root } from './fault.ts';
import { withSchemata } from './schemata.ts';
import type { CodeMutant } from './schemata.ts';
import type { Played, Trial } from './search.ts';

/** The sources that have schemata, and the number of mutants in them. */
export interface Sources {
  readonly byUrl: ReadonlyMap<string, string>;
  readonly mutants: number;
}

export function sourcesOf(mutants: readonly CodeMutant[]): Sources {
  const entries = [...new Set(mutants.map(({ file }) => file))].map((file) => {
    const path = join(root, file);
    return [pathToFileURL(path).href, withSchemata(file, readFileSync(path, 'utf8'), mutants)] as const;
  });
  return { byUrl: new Map(entries), mutants: mutants.length };
}

export class Player {
  readonly #sources: Sources;
  readonly #timeoutMs: number;
  #worker: Worker | undefined;

  /** @param timeoutMs for one unit */
  constructor(sources: Sources, timeoutMs: number) {
    this.#sources = sources;
    this.#timeoutMs = timeoutMs;
  }

  /** @returns the mutants whose place is passed while the modules load
   *  @throws (rejects) what the thread dies of while it loads them */
  async start(): Promise<readonly number[]> {
    const worker = (this.#worker = startThread(new URL('thread.ts', import.meta.url), this.#sources));
    worker.on('error', () => {
      if (this.#worker === worker) this.#worker = undefined;
    });
    return ((await once(worker, 'message')) as [number[]])[0];
  }

  async play(trial: Trial): Promise<Played> {
    if (this.#worker === undefined) await this.start();
    const worker = this.#worker as Worker;
    const signal = AbortSignal.timeout(this.#timeoutMs);
    worker.postMessage(trial);
    try {
      const [played] = (await once(worker, 'message', { signal })) as [Played];
      if (played.failure?.result === 'endless') await this.stop();
      return played;
    } catch (error) {
      const result = signal.aborted ? 'timed out' : 'crashed';
      await this.stop();
      return { failure: { result, ...(result === 'crashed' && { line: String(error) }) }, reached: [], passes: 0 };
    }
  }

  /** Ends the thread. The next unit gets a new one. */
  async stop(): Promise<void> {
    const worker = this.#worker;
    this.#worker = undefined;
    await worker?.terminate();
  }
}
