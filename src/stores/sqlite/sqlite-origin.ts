/** The origin of an SQLite store. Not here: what it means (core/store/origin.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import { unrecordedOrigin, type StoreOrigin } from '../../core/store/origin.ts';
import { originQuery } from '../tables.ts';

/** Reads the origin of a store, which need not be migrated.
 *  @internal */
export function originIn(database: DatabaseSync): StoreOrigin {
  const hasTable = database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'origin'").get() !== undefined;
  return hasTable ? { defaults: Number(database.prepare(originQuery()).get()?.['defaults']) } : unrecordedOrigin;
}
