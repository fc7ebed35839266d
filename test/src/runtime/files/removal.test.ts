/** The removal of files ends at a stop, and goes on after the next start. @module */
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { diskFiles } from '../../../../src/runtime/files/disk.ts';
import type { FileStorage } from '../../../../src/runtime/files/storage.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';

const juliet = 'juliet@localhost' as BareJid;
const upload = (storage: FileStorage, id: string, day: number, account = juliet): Promise<void> =>
  storage.write({ id, day, account, size: 1 } as never, Readable.from([Buffer.from('x')]));
const filesIn = (cwd: string): string[] =>
  globSync('*/file-*', { cwd })
    .map((path) => basename(path))
    .sort();

test("a removed account's files can't be found after a stop, and the next start removes only those", async () => {
  const directory = temporaryFolder();
  const first = diskFiles({ directory });
  await upload(first, 'file-a', 7);
  await upload(first, 'file-b', 8);
  await upload(first, 'file-other', 8, `not.${juliet}` as BareJid);
  await first.forget(juliet, AbortSignal.abort());
  expect(filesIn(directory)).toHaveLength(3);
  const next = diskFiles({ directory });
  for (const storage of [first, next]) expect(await storage.find('file-b', 8)).toBeUndefined();
  await upload(next, 'file-of-new-account', 8);
  await next.tidy(0);
  expect(filesIn(directory)).toEqual(['file-of-new-account', 'file-other']);
  expect(globSync('removals/*', { cwd: directory })).toEqual([]);
});

test('a stop leaves expired files to the next start', async () => {
  const directory = temporaryFolder();
  const storage = diskFiles({ directory });
  await upload(storage, 'file-a', 7);
  await storage.tidy(7, AbortSignal.abort());
  expect(filesIn(directory)).toEqual(['file-a']);
  await diskFiles({ directory }).tidy(7);
  expect(globSync('7', { cwd: directory })).toEqual([]);
});
