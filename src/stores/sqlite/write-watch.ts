/** Knows whether the SQLite store can write. After a failed request it tries a write of its own every second, since a
 *  server that is not ready may get no request that would show the recovery. @module */
import { accessSync, constants, existsSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import type { Outcome } from '../packed.ts';
import { busy, codeOf, databaseFile, reasonOf } from './sqlite-database.ts';

const probeMs = 1_000;
const corrupt = 11;
/** SQLite's primary result codes that are about the file and not about a request: also read-only, I/O error, full and
 *  can't open. */
const faults: ReadonlySet<number> = new Set([busy, corrupt, 8, 10, 13, 14]);

/** With a cache of one page the megabyte goes to the disk at once, so a disk that is nearly full fails it. The
 *  transaction is never committed. */
const probe = 'PRAGMA cache_size = 1; BEGIN IMMEDIATE; CREATE TABLE write_probe AS SELECT zeroblob(1000000)';

/** Names the file of a store that this process may not write, in one sentence. SQLite would open it, and fail only at
 *  the first write.
 *  @internal */
export function readOnlyFileIn(directory: string): string | undefined {
  for (const file of ['', '-wal', '-shm'].map((suffix) => databaseFile(directory) + suffix)) {
    try {
      accessSync(file, constants.W_OK);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (existsSync(file)) return `${file} is read-only for this user (${code}): check its owner, mode and disk.`;
    }
  }
  return undefined;
}

/** @internal */
export class WriteWatch {
  readonly #file: string;
  readonly #report: (problem: string | undefined) => void;
  #probing: NodeJS.Timeout | undefined;
  #isDamaged = false;

  /** @param report gets a sentence when the store can't write, and undefined when it can again */
  constructor(directory: string, report: (problem: string | undefined) => void) {
    this.#file = databaseFile(directory);
    this.#report = report;
  }

  /** Looks for a fault among the outcomes of a batch, and returns them. */
  note(outcomes: Outcome[]): Outcome[] {
    for (const outcome of outcomes) if ('error' in outcome && this.#fail(outcome.error)) break;
    return outcomes;
  }

  stop(): void {
    clearInterval(this.#probing);
    this.#probing = undefined;
  }

  #fail(error: unknown): boolean {
    if (this.#isDamaged || !faults.has(codeOf(error))) return false;
    // A write that succeeds says nothing of the damaged pages, so that report stays until a restart.
    this.#isDamaged = codeOf(error) === corrupt;
    if (this.#isDamaged) this.stop();
    else this.#probing ??= setInterval(() => this.#probe(), probeMs);
    this.#report(`The store ${this.#file} can't be written: ${reasonOf(error)}.`);
    return true;
  }

  #probe(): void {
    let database: DatabaseSync | undefined;
    try {
      database = new DatabaseSync(this.#file);
      database.exec(probe);
      this.stop();
      this.#report(undefined);
    } catch (error) {
      this.#fail(error);
    } finally {
      database?.close();
    }
  }
}
