/** The exclusive lock on a data directory, held by one server or, briefly, one command. SQLite holds the lock, on a
 *  file that stays empty: it needs no hard link, works between containers that share a volume, and ends with the
 *  process. Another file describes the owner, and is trusted only while the lock is held. Not here: the locks on the
 *  store itself, which several processes may have open (sqlite-database.ts). @module */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { makeDirectory } from '../directory.ts';
import { tryLock } from './lock.ts';
import type { Lock } from './lock.ts';
import { settleReplacement } from './replacement.ts';
import { defaultPatienceMs, failureOf, pause } from './sqlite-database.ts';
import type { SqliteStoreOptions } from './sqlite-database.ts';

/** The process that has a directory to itself.
 *  @internal */
export interface Owner {
  readonly pid: number;
  readonly host: string;
  /** A time of ISO 8601. */
  readonly since: string;
  /** Whether the owner will finish in a moment, so that others wait for it. */
  readonly isBrief: boolean;
  /** The domain that the owner serves and its client address, once it listens. */
  readonly domain?: string;
  readonly address?: string;
  /** The owner's control socket (src/server/control/control.ts). */
  readonly control?: string;
  /** The origin of the owner's public pages, if browsers can reach them. */
  readonly pages?: string;
  /** What the owner's store is called, where that is not in the directory. */
  readonly database?: string;
}

/** @internal */
export type OwnerOptions = SqliteStoreOptions & Pick<Owner, 'database'>;

/** The `code` of the error for a second owner; an error class would not survive the transfer between threads. */
const ownedCode = 'WAYSTATE_OWNED';

/** Whether a store can't be opened because its directory is somebody else's.
 *  @internal */
export const isOwned = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === ownedCode;

const ownerFile = (directory: string): string => join(directory, 'waystate.owner');

/** Makes this process the owner of a directory, and finishes or discards a restore that was interrupted.
 *  @returns lets go of it
 *  @throws Error as {@link lockDirectory} does, or when that restore must be run again
 *  @internal */
export function own(options: OwnerOptions): () => void {
  const unlock = lockDirectory(options);
  try {
    if (settleReplacement(options.directory)) return unlock;
    throw new Error(
      `A restore of ${options.directory} was interrupted while PostgreSQL committed it, so the database may not match `
        + 'the directory: run waystate store restore again.',
    );
  } catch (error) {
    unlock();
    throw error;
  }
}

/** Takes the lock of a directory, which is made where it is missing.
 *  @returns lets go of it
 *  @throws Error for which {@link isOwned} is true, of one sentence that names the owner; or one that says why the
 *  store can't be opened.
 *  @internal */
export function lockDirectory(options: OwnerOptions): () => void {
  const { directory, exclusive, database, busyTimeoutMs = defaultPatienceMs } = options;
  const file = join(directory, 'waystate.lock');
  let lock: Lock | undefined;
  try {
    makeDirectory(directory, 0o700);
    lock = take(file, directory, busyTimeoutMs);
    describe(directory, {
      pid: process.pid,
      host: hostname(),
      since: new Date().toISOString(),
      isBrief: exclusive === 'briefly',
      ...(database !== undefined && { database }),
    });
  } catch (error) {
    lock?.close();
    throw isOwned(error) ? error : failureOf(directory, error);
  }
  const held = lock;
  return () => {
    rmSync(ownerFile(directory), { force: true });
    held.close();
  };
}

function take(file: string, directory: string, patienceMs: number): Lock {
  const stepMs = 10;
  for (let waitedMs = 0; ; waitedMs += stepMs) {
    const lock = tryLock(file);
    if (lock !== undefined) return lock;
    // An owner describes itself as soon as it is one.
    pause(stepMs);
    const owner = ownerOf(directory);
    if (owner?.isBrief === false || waitedMs >= patienceMs)
      throw Object.assign(new Error(refusalOf(directory, owner)), { code: ownedCode });
  }
}

function refusalOf(directory: string, owner: Owner | undefined): string {
  if (owner === undefined)
    return `The data directory ${directory} is in use by another process, or on a file system without locks.`;
  const { pid, host, since, address } = owner;
  const place = [
    ...(address === undefined ? [] : [`at ${address}`]),
    ...(host === hostname() ? [] : [`on ${host}`]),
  ].join(' ');
  return (
    `The data directory ${directory} is in use by process ${pid}${place && ` ${place}`}, `
    + `since ${since.slice(0, 16).replace('T', ' ')} UTC.`
  );
}

/** The described owner of a directory, if any; after a crash it is a process that is gone.
 *  @internal */
export function ownerOf(directory: string): Owner | undefined {
  try {
    return JSON.parse(readFileSync(ownerFile(directory), 'utf8')) as Owner;
  } catch {
    return undefined;
  }
}

/** Writes the description of a directory's owner. Only the owner may call this.
 *  @internal */
export function describe(directory: string, owner: Owner): void {
  // A file that another user has left can be removed, but not overwritten.
  rmSync(ownerFile(directory), { force: true });
  writeFileSync(ownerFile(directory), JSON.stringify(owner), { mode: 0o600, flag: 'wx' });
}
