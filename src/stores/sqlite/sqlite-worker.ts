/** The thread of the SQLite store: takes batches, carries them out, answers when they are durable.
 *  Started by sqlite.ts only; the other end of its port is batched-store.ts. @module */
import { parentPort, workerData } from 'node:worker_threads';
import { isWrite } from '../operations.ts';
import type { PackedRequest } from '../packed.ts';
import { BatchHandler, hasRemains } from './batch-handler.ts';
import { LogEraser } from './erasure.ts';
import { batchRunner, type BatchRunner } from './sqlite-batch.ts';
import { own } from './owner.ts';
import { openDatabase } from './sqlite-database.ts';
import type { SqliteStoreOptions } from './sqlite-database.ts';
import { sqliteOperations } from './sqlite-operations.ts';
import { WriteWatch } from './write-watch.ts';

/** What the thread is told: a batch, which it answers with the outcomes, or null, to close.
 *  @internal */
export type ToThread = readonly PackedRequest[] | null;

/** What the thread says by itself: why it can't write, or that it can again.
 *  @internal */
export interface WriteReport {
  readonly problem: string | undefined;
}

if (parentPort === null) throw new Error('sqlite-worker must run in a worker thread');
const port = parentPort;

// An error here ends the thread, and reaches the other side as the worker's `error` event.
const options = workerData as SqliteStoreOptions;
// Before the file is opened, which may bring it up to date.
const letGo = options.exclusive ? own(options) : () => {};
const database = openDatabase(options);
const commit = batchRunner(database, sqliteOperations(database));
const eraser = new LogEraser(database);
const run: BatchRunner = (batch) => {
  if (batch.some(({ op }) => isWrite[op])) eraser.noteWrite();
  return commit(batch);
};
const watch = new WriteWatch(options.directory, (problem) => port.postMessage({ problem } satisfies WriteReport));
const handler = new BatchHandler(run, { setTimeout, clearTimeout }, (outcomes) => watch.note(outcomes));
port.on('message', (message: ToThread) => (message === null ? close() : port.postMessage(handler.answer(message))));
if (hasRemains(database)) handler.clearSoon();
port.postMessage(null);

/** The last connection to a database writes its log back and removes it; one that isn't the last
 *  writes back what it can. */
function close(): void {
  handler.stop();
  watch.stop();
  eraser.stop();
  database.exec('PRAGMA busy_timeout = 0; PRAGMA wal_checkpoint(TRUNCATE)');
  database.close();
  letGo();
  port.close();
}
