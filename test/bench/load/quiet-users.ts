/** Two users who chat in a thread of their own. In the generator's thread their messages would wait behind the
 *  handshakes of its other clients, and that time would count against the server. @module */
import { once } from 'node:events';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import type { Client } from './client.ts';
import { localparts } from './job.ts';
import type { Job, Measure } from './job.ts';
import { chatUntil } from './ping.ts';
import { online } from './sessions.ts';

/** Starts the thread, which takes a moment that must not be measured. */
export function quietUsers(): { begin(job: Job): Promise<void>; end(): Promise<Measure> } {
  const thread = new Worker(new URL(import.meta.url), { workerData: import.meta.url });
  const ask = async <Answer>(request: unknown): Promise<Answer> => {
    thread.postMessage(request);
    return (await once(thread, 'message'))[0] as Answer;
  };
  return { begin: ask, end: () => ask('end') };
}

if (parentPort !== null && workerData === import.meta.url) {
  const [job] = (await once(parentPort, 'message')) as [Job];
  const [writing, reading] = (await online(job, localparts('user', 0, 2))) as [Client, Client];
  parentPort.postMessage('online');
  parentPort.postMessage(await chatUntil(writing, reading, once(parentPort, 'message')));
}
