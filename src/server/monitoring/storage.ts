/** How many bytes a server's store and its uploaded files take. @module */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Config } from '../../config/config.ts';
import { Recent } from '../../core/support/recent.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import { folderIn } from '../data/files.ts';

/** How many files are looked at together. Node's pool also hashes passwords, so it must not be filled. */
const filesAtATime = 16;
/** A folder that was changed this recently may change again without getting another time (FAT has 2 s). */
const settleMs = 2_000;

/** By the folder of a day. Its files never change, so its size holds as long as its time does. */
const knownFolders = new Recent<{ readonly changedAt: number; readonly bytes: number }>(10_000);

function unlessMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  return undefined;
}

async function sizeOf(files: readonly string[]): Promise<number> {
  let bytes = 0;
  for (let first = 0; first < files.length; first += filesAtATime) {
    const found = files.slice(first, first + filesAtATime).map((file) => stat(file).catch(unlessMissing));
    for (const stats of await Promise.all(found)) bytes += stats?.size ?? 0;
  }
  return bytes;
}

/** The SQLite file with its write-ahead log, or the tables in PostgreSQL with their indexes.
 *  @returns undefined where there is no such file, as with a program's own store
 *  @throws (rejects) when the database can't be asked */
export async function storeBytes({ data, store }: Config): Promise<number | undefined> {
  if (store.url === undefined) return (await sizeOf([databaseFile(data), `${databaseFile(data)}-wal`])) || undefined;
  // Loaded only here: these modules bring the PostgreSQL driver with them.
  const [{ databaseOptions }, { postgresBytes }] = await Promise.all([
    import('../data/postgres.ts'),
    import('../../stores/postgres/size.ts'),
  ]);
  return postgresBytes(await databaseOptions(store.url, store));
}

/** The finished uploads in this data directory. Only the days that have changed since the last call are read again. */
export async function filesBytes({ data }: Config): Promise<number> {
  const names = (await readdir(folderIn(data)).catch(unlessMissing)) ?? [];
  let bytes = 0;
  for (const day of names.filter((name) => /^\d+$/.test(name))) bytes += await bytesOfDay(join(folderIn(data), day));
  return bytes;
}

async function bytesOfDay(folder: string): Promise<number> {
  const changedAt = (await stat(folder).catch(unlessMissing))?.mtimeMs ?? 0;
  const known = knownFolders.get(folder);
  if (known?.changedAt === changedAt) return known.bytes;
  const isSettled = Date.now() - changedAt > settleMs;
  const names = (await readdir(folder).catch(unlessMissing)) ?? [];
  const bytes = await sizeOf(names.map((name) => join(folder, name)));
  if (isSettled) knownFolders.set(folder, { changedAt, bytes });
  return bytes;
}
