/** Threads that do jobs, by default one for each core. @module */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { FunctionRuns } from '../../simulator/coverage/functions.ts';
import type { Job, Result, ServerJob } from './jobs.ts';

/** A scope is a job for the threads of `npm run check`. */
type AnyJob = Job | { readonly kind: 'scope' };

/** What a thread is told at its start. */
export interface ThreadOptions {
  /** V8 counts which functions run, which costs a twentieth of the time. */
  readonly countsFunctions: boolean;
}

/** How long a slice of histories may take; one or two seconds are usual. */
const MOST_SECONDS = 600;

/** Histories make much that is short-lived: with more room for that, less time goes into collecting it. */
const resourceLimits = { maxYoungGenerationSizeMb: 384, maxOldGenerationSizeMb: 4_096 };

export const startThread = (script: URL, workerData: unknown): Worker =>
  new Worker(script, { workerData, resourceLimits });

export class Pool<R = Result> {
  readonly #workers: Worker[] = [];
  readonly #options: ThreadOptions;
  readonly #size: number;
  readonly #script: URL;

  /** @param script answers each job with one message */
  constructor(options: ThreadOptions, size = availableParallelism(), script = new URL('thread.ts', import.meta.url)) {
    this.#script = script;
    this.#options = options;
    this.#size = size;
  }

  /** Does the jobs, and takes the next only when a thread is free. A thread starts with its first job: to load the
   *  server takes seconds, and a thread that is ended while it loads may take the process with it.
   *  @throws (rejects) what a thread has died of, or that a history does not end */
  async run<J extends AnyJob>(jobs: Iterable<J>, onResult: (result: R, job: J) => void): Promise<void> {
    const queue = jobs[Symbol.iterator]();
    const work = async (index: number): Promise<void> => {
      for (let next = queue.next(); next.done !== true; next = queue.next()) {
        const worker = (this.#workers[index] ??= startThread(this.#script, this.#options));
        onResult(await ask<R>(worker, next.value), next.value);
      }
    };
    await Promise.all(Array.from({ length: this.#size }, (_, index) => work(index)));
  }

  /** Which functions have run on each thread. Ask while no job is under way. */
  functions(): Promise<FunctionRuns[]> {
    return Promise.all(this.#workers.map((worker) => ask<FunctionRuns>(worker, 'functions')));
  }

  /** Ends the threads one after the other, as a precaution: V8 has aborted in a thread at the end of a run. */
  async close(): Promise<void> {
    for (const worker of this.#workers) await worker.terminate();
  }
}

async function ask<Answer>(worker: Worker, question: AnyJob | 'functions'): Promise<Answer> {
  worker.postMessage(question);
  const watchdog = typeof question === 'string' || !isBrief(question) ? undefined : watch(worker, question);
  try {
    const [answer] = (await once(worker, 'message')) as [Answer];
    return answer;
  } finally {
    clearInterval(watchdog);
  }
}

/** Jobs that reduce a failure, and those of the core, take as long as their size demands. */
const isBrief = (job: AnyJob): job is ServerJob => job.kind === 'server' && job.length === undefined;

/** A loop in the server would keep a campaign waiting for ever. Ticks are counted, since the machine may be
 *  suspended. */
function watch(worker: Worker, { seed, runs }: ServerJob): NodeJS.Timeout {
  let ticks = 0;
  return setInterval(() => {
    if ((ticks += 1) < MOST_SECONDS) return;
    const seeds = `the seeds ${seed} to ${seed + runs - 1}`;
    worker.emit('error', new Error(`A history of ${seeds} has not ended in ${MOST_SECONDS} seconds.`));
  }, 1_000);
}
