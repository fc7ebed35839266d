/** Files on a disk: a folder for each day, in it each file as it was sent, and a list of whose they are. A file is
 *  written beside, and gets its name when it is whole. Not here: when files are removed (handler.ts). @module */
import type { StatsFs } from 'node:fs';
import { appendFile, mkdir, open, opendir, readdir, readFile, rename, rm, rmdir, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { Removals, unlessMissing } from './removals.ts';
import type { FileStorage, KeptFile, NewFile } from './storage.ts';

/** Where files are kept, and how much of the disk they leave to others. */
export interface DiskFilesOptions {
  /** The directory, which is made if it is missing; only its user can read it. */
  readonly directory: string;
  /** Bytes that stay free. A twentieth of the disk unless given, and no more than 1 GiB: the store may be on it,
   *  too. */
  readonly reserveBytes?: number;
  /** Where several processes of one server share the directory: the name of this one, in letters, digits, `-` and `_`,
   *  the same from start to start. */
  readonly writer?: string;
}

const mostReserved = 1_073_741_824;
/** The size of one read, in bytes. */
const pieceBytes = 262_144;
/** The name of a day's list of owners: a name and an account on each line. No file has this name. */
const ownersFile = 'owners';
/** The folder of unfinished uploads. No day has this name. */
const unfinished = 'unfinished';

const isMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ENOENT';

/** Keeps files in a directory, which is nobody else's.
 *  @example
 *  const storage = diskFiles({ directory: 'data/files', reserveBytes: 10_000_000_000 });
 *  await storage.find('none of this name', 0); // undefined
 *  @public */
export function diskFiles(options: DiskFilesOptions): FileStorage {
  return new DiskFiles(options);
}

class DiskFiles implements FileStorage {
  readonly #directory: string;
  readonly #reserveBytes: number | undefined;
  readonly #unfinished: string;
  readonly #removals: Removals;
  #ready: Promise<void> | undefined;
  #attempts = 0;

  constructor({ directory, reserveBytes, writer = '' }: DiskFilesOptions) {
    this.#unfinished = join(directory, unfinished, writer);
    this.#directory = directory;
    this.#removals = new Removals(directory);
    this.#reserveBytes = reserveBytes;
  }

  async write({ id, day, account }: NewFile, content: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#prepare();
    this.#attempts += 1;
    const beside = join(this.#unfinished, `${id}-${this.#attempts}`);
    const folder = this.#folderOf(day);
    try {
      await fill(beside, content);
      const made = await mkdir(folder, { recursive: true, mode: 0o700 });
      // The owner is written first, so that no file is without one.
      await appendFile(join(folder, ownersFile), `${id} ${account}\n`, { mode: 0o600, flush: true });
      await rename(beside, join(folder, id));
      await syncDirectory(folder);
      if (made !== undefined) await syncDirectory(this.#directory);
    } catch (error) {
      await rm(beside, { force: true });
      throw error;
    }
  }

  async find(id: string, day: number): Promise<KeptFile | undefined> {
    if (await this.#removals.has(`${day}/${id}`)) return undefined;
    const path = join(this.#folderOf(day), id);
    try {
      const { size } = await stat(path);
      return { size, read: (first, last) => partOf(path, first, last) };
    } catch (error) {
      if (isMissing(error)) return undefined;
      throw error;
    }
  }

  async ownerOf(id: string, day: number): Promise<BareJid | undefined> {
    const owners = await this.#ownersOf(day);
    // Only an id is followed by a space.
    const at = owners.lastIndexOf(`${id} `);
    return at < 0 ? undefined : (owners.slice(at + id.length + 1, owners.indexOf('\n', at)) as BareJid);
  }

  async remove(id: string, day: number): Promise<void> {
    await rm(join(this.#folderOf(day), id), { force: true });
    await unlessMissing(syncDirectory(this.#folderOf(day)), undefined);
  }

  async forget(account: BareJid, stop?: AbortSignal): Promise<void> {
    const paths: string[] = [];
    const ending = ` ${account}\n`;
    for (const day of await this.#days()) {
      const owners = await this.#ownersOf(day);
      for (let at = owners.indexOf(ending); at >= 0; at = owners.indexOf(ending, at + 1))
        paths.push(`${day}/${owners.slice(owners.lastIndexOf('\n', at) + 1, at)}`);
    }
    await this.#removals.remove(paths, stop);
  }

  /** Removes files one at a time: the removal of a large file keeps a thread busy, and the store needs some, too. */
  async tidy(day: number, stop?: AbortSignal): Promise<void> {
    await this.#removals.resume(stop);
    for (const old of (await this.#days()).filter((each) => each <= day)) {
      const folder = this.#folderOf(old);
      try {
        for await (const { name } of await opendir(folder)) {
          if (stop?.aborted === true) return;
          // The list goes last: an account that is removed meanwhile needs it.
          if (name !== ownersFile) await rm(join(folder, name), { force: true });
        }
        await rm(join(folder, ownersFile), { force: true });
        await rmdir(folder);
      } catch (error) {
        // Another process that shares the directory was quicker.
        if (!isMissing(error)) throw error;
      }
    }
  }

  async room(): Promise<number> {
    await this.#prepare();
    const { bavail, blocks, bsize, frsize }: StatsFs & { readonly frsize?: number } = await statfs(this.#directory);
    // Blocks are counted in `frsize`, which older versions of Node lack. On virtiofs `bsize` is far larger.
    const blockBytes = frsize || bsize;
    return bavail * blockBytes - (this.#reserveBytes ?? Math.min(mostReserved, (blocks * blockBytes) / 20));
  }

  /** Makes the folders, and removes the unfinished uploads of a killed process. */
  #prepare(): Promise<void> {
    this.#ready ??= (async () => {
      const folder = this.#unfinished;
      await rm(folder, { recursive: true, force: true });
      await mkdir(folder, { recursive: true, mode: 0o700 });
    })();
    // The disk may be back later.
    this.#ready.catch(() => (this.#ready = undefined));
    return this.#ready;
  }

  async #days(): Promise<readonly number[]> {
    const names = await unlessMissing(readdir(this.#directory), []);
    return names
      .filter((name) => /^\d+$/.test(name))
      .map(Number)
      .sort((one, other) => one - other);
  }

  #ownersOf(day: number): Promise<string> {
    return unlessMissing(readFile(join(this.#folderOf(day), ownersFile), 'utf8'), '');
  }

  #folderOf(day: number): string {
    return join(this.#directory, String(day));
  }
}

/** Writes a file, and waits until the disk has all of it: after a power failure, none is there in part. Each write
 *  takes a trip to another thread, and takes many pieces along. */
async function fill(path: string, content: AsyncIterable<Uint8Array>): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  let pieces: Uint8Array[] = [];
  let bytes = 0;
  const flush = async (): Promise<void> => {
    const { bytesWritten } = await file.writev(pieces);
    // A disk that is full takes a part, and says so at the next attempt.
    if (bytesWritten < bytes) await file.writeFile(Buffer.concat(pieces).subarray(bytesWritten));
    pieces.forEach(release);
    pieces = [];
    bytes = 0;
  };
  try {
    for await (const piece of content) {
      pieces.push(piece);
      bytes += piece.length;
      if (bytes >= pieceBytes) await flush();
    }
    if (bytes > 0) await flush();
    await file.datasync();
  } finally {
    await file.close();
  }
}

/** Waits until the disk has the names in a folder, too: an upload that is answered outlasts a power failure. Windows
 *  opens no folders, and keeps names by itself. */
async function syncDirectory(folder: string): Promise<void> {
  if (process.platform === 'win32') return;
  const names = await open(folder);
  try {
    await names.sync();
  } finally {
    await names.close();
  }
}

/** Frees a buffer's memory at once. Otherwise each gigabyte has the garbage collector go through the whole heap some
 *  eighty times, and everybody waits for it. */
function release({ buffer, byteLength }: Uint8Array): void {
  if (byteLength > 0 && buffer instanceof ArrayBuffer && buffer.byteLength === byteLength) buffer.transfer?.(0);
}

/** Reads a part of a file, always into the same memory. */
async function* partOf(path: string, first: number, last: number): AsyncGenerator<Uint8Array> {
  const piece = Buffer.allocUnsafeSlow(Math.min(pieceBytes, Math.max(0, last - first + 1)));
  const file = await open(path);
  try {
    for (let at = first; at <= last;) {
      const { bytesRead } = await file.read(piece, 0, Math.min(piece.length, last - at + 1), at);
      if (bytesRead === 0) throw new Error('a file is shorter than it was');
      at += bytesRead;
      yield piece.subarray(0, bytesRead);
    }
  } finally {
    await file.close();
  }
}
