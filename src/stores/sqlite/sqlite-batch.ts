/** Carries out a batch of requests in one transaction: one wait for the disk, however many requests
 *  there are (group commit). A request that fails is undone alone. @module */
import type { DatabaseSync } from 'node:sqlite';
import type { StoreRequest } from '../../core/store/store.ts';
import { carryOut, isWrite } from '../operations.ts';
import type { Outcome } from '../packed.ts';
import type { SqliteOperations } from './sqlite-operations.ts';
import { undo } from './transaction.ts';

/** Carries out a batch; the outcomes are in the order of the requests, and durable.
 *  @internal */
export type BatchRunner = (batch: readonly StoreRequest[]) => Outcome[];

/** Prepares to carry out batches on an open database.
 *  @internal */
export function batchRunner(database: DatabaseSync, operations: SqliteOperations): BatchRunner {
  const begin = database.prepare('BEGIN');
  // A transaction that reads first and writes later is refused at once, without waiting, when
  // another process has written in between; so one that will write says so when it begins.
  const beginToWrite = database.prepare('BEGIN IMMEDIATE');
  const commit = database.prepare('COMMIT');
  const readVersion = database.prepare('PRAGMA data_version');
  const attempt = attemptOn(database, operations);
  let version: unknown;
  const start = (batch: readonly StoreRequest[]): void => {
    (batch.some(({ op }) => isWrite[op]) ? beginToWrite : begin).run();
    const before = version;
    version = readVersion.get()?.['data_version'];
    if (version !== before) operations.forget();
  };
  const undoAll = (): void => {
    undo(database);
    operations.forget();
  };
  return (batch) => {
    try {
      start(batch);
      let outcomes: Outcome[];
      try {
        outcomes = batch.map((request) => ({ reply: carryOut(operations, request) }));
        operations.flush();
      } catch {
        // That is rare; so only then each pays for being undone alone.
        undoAll();
        start(batch);
        outcomes = batch.map(attempt);
      }
      commit.run();
      return outcomes;
    } catch (error) {
      undoAll();
      return batch.map(() => ({ error }));
    }
  };
}

/** One request within the transaction. Throws only when SQLite has given the transaction up, as it
 *  does when the disk is full: then nothing of the batch is kept. */
function attemptOn(database: DatabaseSync, operations: SqliteOperations): (request: StoreRequest) => Outcome {
  const savepoint = database.prepare('SAVEPOINT request');
  const release = database.prepare('RELEASE request');
  return (request) => {
    savepoint.run();
    try {
      const reply = carryOut(operations, request);
      operations.flush();
      release.run();
      return { reply };
    } catch (error) {
      if (!undo(database, 'request')) throw error;
      operations.forget();
      release.run();
      return { error };
    }
  };
}
