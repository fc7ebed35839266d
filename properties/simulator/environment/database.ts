/** What a disk keeps from one process to the next: the real operations of the memory store or of SQLite, and a commit
 *  that can be made to fail. Not here: delays, and when it fails (disk.ts). @module */
import { DatabaseSync, type StatementSync } from 'node:sqlite';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { memoryOperations } from '../../../src/stores/memory/memory.ts';
import { carryOut } from '../../../src/stores/operations.ts';
import type { Outcome } from '../../../src/stores/packed.ts';
import { hasRemains } from '../../../src/stores/sqlite/batch-handler.ts';
import { migrate } from '../../../src/stores/sqlite/schema.ts';
import { batchRunner } from '../../../src/stores/sqlite/sqlite-batch.ts';
import { sqliteOperations } from '../../../src/stores/sqlite/sqlite-operations.ts';

export interface Database {
  /** Carries out a batch in one transaction.
   *  @param failure the error of its commit: then nothing is kept, and each request has this error */
  commit(batch: readonly StoreRequest[], failure?: Error): Outcome[];
  /** A new process knows nothing by heart.
   *  @returns whether removals have left something to clear */
  reopen(): boolean;
  close(): void;
}

/** The maps have no rollback, so a batch whose commit fails is not carried out. */
export function memoryDatabase(): Database {
  const operations = memoryOperations();
  const attempt = (request: StoreRequest): Outcome => {
    try {
      return { reply: carryOut(operations, request) };
    } catch (error) {
      return { error };
    }
  };
  return {
    commit: (batch, failure) => batch.map(failure === undefined ? attempt : () => ({ error: failure })),
    reopen: () => false,
    close: () => {},
  };
}

/** A failure comes from the statement `COMMIT`, so the store's own code rolls back. */
export function sqliteDatabase(): Database {
  const database = emptyDatabase();
  let commitFailure: Error | undefined;
  const commit = (): void => {
    if (commitFailure !== undefined) throw commitFailure;
    database.exec('COMMIT');
  };
  const connection = {
    exec: (sql: string) => database.exec(sql),
    function: database.function.bind(database),
    get isTransaction() {
      return database.isTransaction;
    },
    prepare: (sql: string) => (sql === 'COMMIT' ? { run: commit } : preparedAtFirstUse(database, sql)),
  } as DatabaseSync;
  const operations = sqliteOperations(connection);
  const run = batchRunner(connection, operations);
  return {
    commit: (batch, failure) => {
      commitFailure = failure;
      return run(batch);
    },
    reopen: () => {
      operations.forget();
      return hasRemains(database);
    },
    close: () => database.close(),
  };
}

/** The bytes of a migrated database. */
let image: Uint8Array | undefined;

function emptyDatabase(): DatabaseSync {
  const database = new DatabaseSync(':memory:');
  if (image === undefined) {
    migrate(database);
    image = database.serialize();
  } else database.deserialize(image);
  return database;
}

/** To prepare all statements takes longer than to migrate, and a history uses few of them. */
function preparedAtFirstUse(database: DatabaseSync, sql: string): StatementSync {
  let statement: StatementSync | undefined;
  return new Proxy({} as StatementSync, {
    get: (_, method: 'run') => (statement ??= database.prepare(sql))[method].bind(statement),
  });
}
