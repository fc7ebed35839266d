/** Copies files privately and durably, and computes their checksums on the way. @module */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { giveToOwnerOfParent, syncDirectory } from '../../stores/directory.ts';
import { unlessMissing, type Checksums } from './contents.ts';
import type { Progress } from '../terminal/progress.ts';

/** How many files are in work at once. Each waits for the disk, and Node has four threads for that. */
const lanes = 4;
const pieceBytes = 2 ** 20;

/** Some files of a directory, and what to do with them. */
export interface Transfer {
  /** The title of the step. */
  readonly title: string;
  readonly from: string;
  readonly paths: readonly string[];
  /** Where the copy of a path goes; without it the files are only read. */
  readonly to?: (path: string) => string;
}

/** Reads or copies files. Those that are missing are left out of the checksums. */
export async function transfer(
  { title, from, paths, to }: Transfer,
  progress: Progress,
): Promise<{ readonly checksums: Checksums; readonly bytes: number }> {
  let [total, bytes] = [0, 0];
  for (const path of paths) total += (await stat(join(from, path)).catch(unlessMissing))?.size ?? 0;
  const checksums = new Map<string, string>();
  const changed = new Set<string>();
  const waiting = paths.toReversed();
  const lane = async (): Promise<void> => {
    const piece = Buffer.allocUnsafe(pieceBytes);
    for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) {
      const source = await open(join(from, path)).catch(unlessMissing);
      if (source === undefined) continue;
      let target: FileHandle | undefined;
      try {
        if (to !== undefined) target = await create(to(path), changed);
        checksums.set(path, await pour(source, target, piece, (count) => (bytes += count)));
      } finally {
        await Promise.all([source.close(), target?.close()]);
      }
    }
  };
  const work = async (): Promise<void> => {
    // All lanes have ended before a failure is reported, so that the caller can clean up.
    const outcomes = await Promise.allSettled(
      Array.from({ length: lanes }, () => lane().finally(() => waiting.splice(0))),
    );
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    for (const folder of changed) syncDirectory(folder);
  };
  await progress.step(title, work, { done: () => bytes, total });
  return { checksums, bytes };
}

/** Reads or copies the files of a backup.
 *  @returns their size in bytes
 *  @throws (rejects) Error of one sentence when a file is missing or differs from its checksum */
export async function transferChecked(
  job: Omit<Transfer, 'paths'>,
  expected: Checksums,
  progress: Progress,
): Promise<number> {
  const { checksums, bytes } = await transfer({ ...job, paths: [...expected.keys()] }, progress);
  for (const [path, sum] of expected) {
    if (checksums.get(path) === sum) continue;
    const fault = checksums.has(path) ? 'does not match its checksum' : 'is missing';
    throw new Error(`The backup is damaged: ${join(job.from, path)} ${fault}.`);
  }
  return bytes;
}

/** Makes a folder and those above it, for their owner only.
 *  @param changed gets the folders that have a new entry */
export function makePrivateFolder(folder: string, changed = new Set<string>()): void {
  if (existsSync(folder)) return;
  makePrivateFolder(dirname(folder), changed);
  mkdirSync(folder, { mode: 0o700 });
  giveToOwnerOfParent(folder);
  changed.add(dirname(folder));
}

async function create(file: string, changed: Set<string>): Promise<FileHandle> {
  makePrivateFolder(dirname(file), changed);
  changed.add(dirname(file));
  const handle = await open(file, 'wx', 0o600);
  giveToOwnerOfParent(file);
  return handle;
}

/** @returns the checksum of what was read */
async function pour(
  source: FileHandle,
  target: FileHandle | undefined,
  piece: Buffer,
  count: (bytes: number) => void,
): Promise<string> {
  const hash = createHash('sha256');
  for (;;) {
    const { bytesRead } = await source.read(piece);
    if (bytesRead === 0) break;
    hash.update(piece.subarray(0, bytesRead));
    await target?.writeFile(piece.subarray(0, bytesRead));
    count(bytesRead);
  }
  await target?.sync();
  return hash.digest('hex');
}
