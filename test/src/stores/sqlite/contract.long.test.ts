/** The contract on the embedded store, with both of its sides in one thread: to start a thread takes longer than most
 *  of these tests. Not here: the real thread (sqlite.long.test.ts, ../model.long.test.ts). @module */
import { EventEmitter } from 'node:events';
import { rmSync } from 'node:fs';
import { BatchHandler } from '../../../../src/stores/sqlite/batch-handler.ts';
import { BatchedStore } from '../../../../src/stores/sqlite/batched-store.ts';
import { batchRunner } from '../../../../src/stores/sqlite/sqlite-batch.ts';
import { openDatabase } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { sqliteOperations } from '../../../../src/stores/sqlite/sqlite-operations.ts';
import type { ToThread } from '../../../../src/stores/sqlite/sqlite-worker.ts';
import { storeContract } from '../contract.ts';
import { temporaryDirectory } from '../fixtures.ts';

storeContract('sqlite, without its thread', async () => {
  const directory = temporaryDirectory();
  const database = openDatabase({ directory });
  const handler = new BatchHandler(batchRunner(database, sqliteOperations(database)), { setTimeout, clearTimeout });
  const events = new EventEmitter();
  const receive = (batch: ToThread): boolean =>
    batch === null ? events.emit('exit', 0) : events.emit('message', handler.answer(batch));
  const postMessage = (batch: ToThread): void => void setImmediate(receive, structuredClone(batch));
  const store = new BatchedStore(Object.assign(events, { postMessage }));
  events.emit('message', null);
  return {
    store,
    async dispose() {
      await store.close();
      handler.stop();
      database.close();
      rmSync(directory, { recursive: true });
    },
  };
});
