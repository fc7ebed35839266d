/** The embedded store of one process. Both of its sides are real: batching and fair scheduling, and what the thread
 *  does with a batch. Simulated is the channel between them. Not here: the disk's delay and faults (disk.ts).
 *  @module */
import { EventEmitter } from 'node:events';
import { BatchHandler } from '../../../src/stores/sqlite/batch-handler.ts';
import { BatchedStore } from '../../../src/stores/sqlite/batched-store.ts';
import type { StoreLimits } from '../../../src/stores/sqlite/batched-store.ts';
import type { BatchRunner } from '../../../src/stores/sqlite/sqlite-batch.ts';
import type { ToThread } from '../../../src/stores/sqlite/sqlite-worker.ts';
import type { EventLoop, ProcessClock } from './event-loop.ts';

export interface ThreadParts {
  readonly loop: EventLoop;
  readonly isRunning: () => boolean;
  readonly commit: BatchRunner;
  /** Whether removals have left something to clear. */
  readonly hasRemains: boolean;
  /** How long a message takes until it is committed, and its answer from then on. A crash can come in either time. */
  readonly delays: () => readonly [commitMs: number, answerMs: number];
  /** Undefined for those that people run. */
  readonly limits: StoreLimits | undefined;
}

export function batchedStore({ loop, isRunning, commit, hasRemains, delays, limits }: ThreadParts): BatchedStore {
  const whileRunning = (run: () => void) => (): void => void (isRunning() && run());
  const timers = loop.clock(() => 0);
  const clock: ProcessClock = {
    ...timers,
    afterReading: (run) => timers.afterReading(whileRunning(run)),
    setTimeout: (run, delayMs) => timers.setTimeout(whileRunning(run), delayMs),
  };
  const after = (delayMs: number, run: () => void): void => loop.io(delayMs, whileRunning(run));
  const handler = new BatchHandler(commit, clock);
  const events = new EventEmitter();
  const receive = (message: ToThread, answerMs: number): void => {
    if (message === null) {
      handler.stop();
      return after(answerMs, () => events.emit('exit', 0));
    }
    // An error is not copied: it would lose the class by which the log's reader knows an injected one.
    const outcomes = handler.answer(message).map((each) => ('error' in each ? each : structuredClone(each)));
    after(answerMs, () => events.emit('message', outcomes));
  };
  const postMessage = (message: ToThread): void => {
    const copy = structuredClone(message);
    const [commitMs, answerMs] = delays();
    after(commitMs, () => receive(copy, answerMs));
  };
  const store = new BatchedStore(Object.assign(events, { postMessage }), clock, limits);
  if (hasRemains) handler.clearSoon();
  events.emit('message', null);
  return store;
}
