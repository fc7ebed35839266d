/** One thread of a pool (pool.ts): it answers each job with its result. @module */
import { on } from 'node:events';
import { parentPort, workerData } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import { FunctionCoverage } from '../../simulator/coverage/functions.ts';
import type { Job } from './jobs.ts';
import type { ThreadOptions } from './pool.ts';

const port = parentPort as MessagePort;
// V8 counts the functions of only those modules that are loaded after this.
const functions = (workerData as ThreadOptions).countsFunctions ? await FunctionCoverage.start() : undefined;
const { perform } = await import('./jobs.ts');

/** How many jobs of each kind are done. */
const done = new Map<Job['kind'], number>();
for await (const [job] of on(port, 'message') as AsyncIterable<[Job | 'functions']>) {
  port.postMessage(job === 'functions' ? await functions?.take() : await perform(job));
  if (job === 'functions') continue;
  const count = (done.get(job.kind) ?? 0) + 1;
  done.set(job.kind, count);
  // V8 inlines no function before its coverage was taken, so taking it early saves time.
  if (count <= 2) await functions?.take();
}
