/** The note that `waystate store backup` leaves in a data directory, by which a server knows of its last backup.
 *  @module */
import { chmod, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const fileIn = (data: string): string => join(data, 'last-backup.json');

export interface LastBackup {
  /** When the backup began, as RFC 3339 writes it: it has what was stored until then. */
  readonly time: string;
  readonly directory: string;
}

/** Replaces the note in one step.
 *  @throws (rejects) when the directory can't be written */
export async function writeLastBackup(data: string, backup: LastBackup): Promise<void> {
  const beside = `${fileIn(data)}.${process.pid}`;
  try {
    await writeFile(beside, `${JSON.stringify(backup)}\n`, { flag: 'wx' });
    // Root may make the backup, and the server's user has to read the note. The directory keeps others out.
    await chmod(beside, 0o644);
    await rename(beside, fileIn(data));
  } finally {
    await rm(beside, { force: true });
  }
}

/** @returns undefined where there is no note, or a damaged one */
export async function readLastBackup(data: string): Promise<LastBackup | undefined> {
  try {
    const { time, directory } = JSON.parse(await readFile(fileIn(data), 'utf8')) as Record<string, unknown>;
    if (typeof time !== 'string' || typeof directory !== 'string') return undefined;
    return { time: new Date(time).toISOString(), directory };
  } catch {
    return undefined;
  }
}
