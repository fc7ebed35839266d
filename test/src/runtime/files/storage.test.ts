/** What every storage of files does, and what the one on a disk does beside. Spec: src/runtime/files/storage.ts.
 *  @module */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { parseBare } from '../../../../src/core/stanzas/jid.ts';
import { diskFiles } from '../../../../src/runtime/files/disk.ts';
import { memoryFiles } from '../../../../src/runtime/files/memory.ts';
import type { FileStorage, KeptFile, NewFile } from '../../../../src/runtime/files/storage.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate-files-'));
afterAll(() => rmSync(directory, { recursive: true }));

const juliet = parseBare('juliet@capulet.lit')!;
const romeo = parseBare('romeo@montague.lit')!;
const fileOf = (id: string, day = 1, account = juliet): NewFile => ({ id, day, account, size: 9, name: 'a', type: '' });

async function* pieces(...texts: readonly (string | Error)[]): AsyncGenerator<Uint8Array> {
  for (const text of texts) {
    if (text instanceof Error) throw text;
    yield new TextEncoder().encode(text);
  }
}
async function textOf(
  file: KeptFile | undefined,
  first = 0,
  last = (file?.size ?? 0) - 1,
): Promise<string | undefined> {
  let text = '';
  for await (const piece of file?.read(first, last) ?? []) text += Buffer.from(piece).toString();
  return file && text;
}

let folder = '';
let made = 0;
describe.each<[string, () => FileStorage]>([
  ['on a disk', () => diskFiles({ directory: folder })],
  ['in memory', () => memoryFiles(1_000)],
])('files %s', (_, make) => {
  let storage: FileStorage;
  beforeEach(() => {
    folder = join(directory, String((made += 1)));
    storage = make();
  });

  test('a file is there when it is whole, and can be read in parts', async () => {
    expect(await storage.find('a', 1)).toBeUndefined();
    await storage.write(fileOf('a'), pieces('wherefore', '', ' art thou'));
    const file = await storage.find('a', 1);
    expect([file?.size, await textOf(file), await textOf(file, 2, 4), await textOf(file, 3, 2)]).toEqual([
      18,
      'wherefore art thou',
      'ere',
      '',
    ]);
  });

  test('an empty file is one', async () => {
    await storage.write(fileOf('a'), pieces());
    const file = await storage.find('a', 1);
    expect([file?.size, await textOf(file)]).toEqual([0, '']);
  });

  test('nothing is left of an upload that breaks off, and it can be made again', async () => {
    await expect(storage.write(fileOf('a'), pieces('where', new Error('gone')))).rejects.toThrow('gone');
    expect(await storage.find('a', 1)).toBeUndefined();
    await storage.write(fileOf('a'), pieces('again'));
    expect(await textOf(await storage.find('a', 1))).toBe('again');
  });

  test("an account takes its files along, and nobody else's", async () => {
    for (const [id, day, account] of [
      ['a', 1, juliet],
      ['b', 2, juliet],
      ['c', 2, romeo],
    ] as const)
      await storage.write(fileOf(id, day, account), pieces(id));
    await storage.forget(juliet);
    expect([await storage.find('a', 1), await storage.find('b', 2), await textOf(await storage.find('c', 2))]).toEqual([
      undefined,
      undefined,
      'c',
    ]);
  });

  test('the files of a day go with those of the days before it', async () => {
    for (const day of [1, 2, 10]) await storage.write(fileOf(`of ${day}`, day), pieces('a'));
    await storage.tidy(2);
    expect([
      await storage.find('of 1', 1),
      await storage.find('of 2', 2),
      (await storage.find('of 10', 10))?.size,
    ]).toEqual([undefined, undefined, 1]);
  });

  test('it says how much room there is', async () => {
    expect(await storage.room?.()).toBeGreaterThan(0);
  });
});

test('files in memory take up room while they come, and none when they break off', async () => {
  const storage = memoryFiles(1_000);
  const rooms: (number | undefined)[] = [];
  async function* content(error?: Error): AsyncGenerator<Uint8Array> {
    yield* pieces('a rose');
    rooms.push(await storage.room?.());
    if (error !== undefined) throw error;
  }
  await expect(storage.write(fileOf('a'), content(new Error('gone')))).rejects.toThrow('gone');
  rooms.push(await storage.room?.());
  await storage.write(fileOf('a'), content());
  expect([...rooms, await storage.room?.()]).toEqual([994, 1_000, 994, 994]);
});

describe('files on a disk', () => {
  test('are for the user of the server alone, and nothing else is in the folder', async () => {
    const place = join(directory, 'private');
    mkdirSync(join(place, 'unfinished'), { recursive: true });
    writeFileSync(join(place, 'unfinished', 'of a server that was killed'), '');
    await diskFiles({ directory: place }).write(fileOf('a'), pieces('a rose'));
    expect(readdirSync(place, { recursive: true, encoding: 'utf8' }).sort()).toEqual([
      '1',
      '1/a',
      '1/owners',
      'unfinished',
    ]);
    expect(readFileSync(join(place, '1', 'a'), 'utf8')).toBe('a rose');
    for (const name of ['1', '1/a', '1/owners', 'unfinished']) expect(statSync(join(place, name)).mode & 0o077).toBe(0);
  });

  test('leave room to others', async () => {
    const all = (await diskFiles({ directory, reserveBytes: 0 }).room?.()) ?? 0;
    expect(await diskFiles({ directory, reserveBytes: all * 2 }).room?.()).toBeLessThan(0);
  });
});
