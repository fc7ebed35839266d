/** Threads that do jobs, by default one for each core. @module */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { FunctionRuns } from '../simulator/coverage/functions.ts';
import type { Job, Result } from './jobs.ts';

/** What a thread is told at its start. */
export interface ThreadOptions {
  /** V8 counts which functions run, which costs a little time. */
  readonly countsFunctions: boolean;
}

/** Histories make much that is short-lived: with more room for that, less time goes into collecting it. */
const resourceLimits = { maxYoungGenerationSizeMb: 192, maxOldGenerationSizeMb: 4_096 };

export const startThread = (script: URL, workerData: unknown): Worker =>
  new Worker(script, { workerData, resourceLimits });

export class Pool {
  readonly #workers: readonly Worker[];

  constructor(workerData: ThreadOptions, size = availableParallelism()) {
    this.#workers = Array.from({ length: size }, () => startThread(new URL('thread.ts', import.meta.url), workerData));
  }

  /** Does the jobs, and takes the next only when a thread is free.
   *  @throws (rejects) what a thread has died of */
  async run<J extends Job>(jobs: Iterable<J>, onResult: (result: Result, job: J) => void): Promise<void> {
    const queue = jobs[Symbol.iterator]();
    const work = async (worker: Worker): Promise<void> => {
      for (let next = queue.next(); next.done !== true; next = queue.next())
        onResult(await ask<Result>(worker, next.value), next.value);
    };
    await Promise.all(this.#workers.map(work));
  }

  /** Which functions have run on each thread. Ask while no job is under way. */
  functions(): Promise<FunctionRuns[]> {
    return Promise.all(this.#workers.map((worker) => ask<FunctionRuns>(worker, 'functions')));
  }

  async close(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
  }
}

async function ask<Answer>(worker: Worker, question: Job | 'functions'): Promise<Answer> {
  worker.postMessage(question);
  const [answer] = (await once(worker, 'message')) as [Answer];
  return answer;
}
