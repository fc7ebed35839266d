/** Which files a backup has, and the list of their checksums. A backup is laid out like a data directory. Not here: the
 *  database (database.ts), copying (transfer.ts). @module */
import { existsSync } from 'node:fs';
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

export const databaseEntry = 'waystate.db';
/** The files that SQLite keeps beside a database, and would apply to any other file of its name. */
export const journalEntries = ['-wal', '-shm', '-journal'].map((suffix) => databaseEntry + suffix);
/** The entries of a data directory that belong in a backup, beside the database and the uploads. */
export const otherEntries = ['secret', 'tls', 'unsent'];
export const uploadsEntry = 'files';
/** Is in a backup from its first moment until it is verified. */
export const incompleteEntry = 'INCOMPLETE';
export const checksumsEntry = 'SHA256SUMS';

/** The SHA-256 of each file in hexadecimal, by its path in the backup, with `/` between the names. */
export type Checksums = ReadonlyMap<string, string>;

/** Gives undefined for a file that is missing: a running server deletes uploads that have expired. */
export function unlessMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  return undefined;
}

/** The folders of finished uploads, one for each day. Unfinished uploads and the mark of a cluster are not data. */
export async function daysIn(directory: string): Promise<readonly string[]> {
  const names = await readdir(join(directory, uploadsEntry)).catch(unlessMissing);
  return (names ?? []).filter((name) => /^\d+$/.test(name));
}

/** The paths of all files that belong in a backup, except the database. */
export async function filesIn(directory: string): Promise<readonly string[]> {
  const paths: string[] = [];
  const visit = async (path: string): Promise<void> => {
    const found = await stat(join(directory, path)).catch(unlessMissing);
    if (found?.isFile() && isAllowed(path)) paths.push(path);
    if (!found?.isDirectory()) return;
    const names = await readdir(join(directory, path)).catch(unlessMissing);
    for (const name of names ?? []) await visit(`${path}/${name}`);
  };
  for (const path of [...otherEntries, ...(await daysIn(directory)).map((day) => `${uploadsEntry}/${day}`)])
    await visit(path);
  return paths;
}

/** Whether a backup may have this path. A list of checksums must not make a restore write anywhere else. */
function isAllowed(path: string): boolean {
  const names = path.split('/');
  const [first = '', second = ''] = names;
  if (names.some((name) => /^\.{0,2}$|[\\\r\n]/.test(name))) return false;
  return path === databaseEntry || otherEntries.includes(first) || (first === uploadsEntry && /^\d+$/.test(second));
}

/** Writes the list in the format of `sha256sum`. The database is last, so that a list that was cut short is noticed. */
export async function writeChecksums(backup: string, files: Checksums, database: string): Promise<void> {
  const lines = [...files, [databaseEntry, database]].map(([path, sum]) => `${sum}  ${path}\n`);
  await writeFile(join(backup, checksumsEntry), lines.join(''), { mode: 0o600, flag: 'wx', flush: true });
}

/** Reads the list of a backup; undefined for a directory that has none, such as a copy made by hand.
 *  @throws (rejects) Error of one sentence when the directory is no whole backup */
export async function readChecksums(backup: string): Promise<Checksums | undefined> {
  if (existsSync(join(backup, incompleteEntry))) throw new Error(`The backup in ${backup} was never finished.`);
  if (!existsSync(join(backup, databaseEntry))) throw new Error(`There is no backup in ${backup}.`);
  const file = join(backup, checksumsEntry);
  const text = await readFile(file, 'utf8').catch(unlessMissing);
  if (text === undefined) return undefined;
  const entries = text
    .trim()
    .split(/\r?\n/)
    .map((line, index) => {
      const [, sum, path] = /^([\da-f]{64}) [ *](.+)$/.exec(line) ?? [];
      if (sum === undefined || path === undefined || !isAllowed(path))
        throw new Error(`The backup is damaged: line ${index + 1} of ${file} names no file of a backup.`);
      return [path, sum] as const;
    });
  const checksums = new Map(entries);
  if (!checksums.has(databaseEntry)) throw new Error(`The backup is damaged: ${file} is cut short.`);
  return checksums;
}
