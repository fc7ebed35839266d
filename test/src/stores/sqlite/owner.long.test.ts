/** One owner for one data directory, and what is left of the lock when the owner is not. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Store } from '../../../../src/core/store/store.ts';
import { isOwned, ownerOf } from '../../../../src/stores/sqlite/owner.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import type { SqliteStoreOptions } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { create, temporaryDirectory } from '../fixtures.ts';

let root: string;
let directory: string;
let opened: Store[];
beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
  mkdirSync(directory);
  opened = [];
});
afterEach(async () => {
  await Promise.all(opened.map((store) => store.close()));
  rmSync(root, { recursive: true });
});

async function open(options: Partial<SqliteStoreOptions> = { exclusive: true }): Promise<Store> {
  const store = await sqliteStore({ directory, ...options });
  opened.push(store);
  return store;
}

/** What the refusal says; it must be one of an owner. */
async function refusal(options?: Partial<SqliteStoreOptions>): Promise<string> {
  const error: unknown = await open(options).then(
    () => 'it was opened',
    (reason: unknown) => reason,
  );
  expect(isOwned(error), String(error)).toBe(true);
  return (error as Error).message;
}

/** Another process that owns the directory until it is killed. */
async function owning(): Promise<{ readonly pid: number; kill(): Promise<unknown> }> {
  const script = `const { sqliteStore } = await import(${JSON.stringify(new URL('../../../../src/stores/sqlite/sqlite.ts', import.meta.url).href)});
    await sqliteStore({ directory: ${JSON.stringify(directory)}, exclusive: true }); console.log('open'); setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child.stdout, 'data');
  return { pid: child.pid ?? 0, kill: () => (child.kill('SIGKILL'), once(child, 'exit')) };
}

test('owner: a second one is refused in one sentence that names the first, in this process and from another', async () => {
  const first = await open();
  expect(await refusal()).toMatch(
    new RegExp(
      `^The data directory ${directory} is in use by process ${process.pid}, `
        + 'since \\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d UTC\\.$',
    ),
  );
  await first.close();
  const other = await owning();
  expect(await refusal()).toContain(`is in use by process ${other.pid}, since `);
  await other.kill();
});

test('owner: one that is killed owns nothing any more, whatever its files say', async () => {
  const other = await owning();
  await other.kill();
  expect(ownerOf(directory)?.pid).toBe(other.pid);
  await open();
  expect(ownerOf(directory)?.pid).toBe(process.pid);
});

test('owner: a store that does not ask to be alone is opened beside it, before and after', async () => {
  const stores = [await open({}), await open(), await open({})];
  for (const [index, store] of stores.entries())
    expect(await create((request) => store.perform(request))).toBe(index === 0);
});

test('owner: the same directory by another name is the same', async () => {
  await open();
  const data = directory;
  directory = join(root, 'link');
  symlinkSync(data, directory);
  expect(await refusal()).toContain(`The data directory ${directory} is in use`);
});

test('owner: one that is brief is waited for, and not for ever', async () => {
  const first = await open({ exclusive: 'briefly' });
  const second = open();
  await first.close();
  await second;
  await Promise.all(opened.splice(0).map((store) => store.close()));
  await open({ exclusive: 'briefly' });
  expect(await refusal({ exclusive: true, busyTimeoutMs: 30 })).toContain(`is in use by process ${process.pid}`);
});

test('owner: a clean end leaves an empty file, and nothing else beside the store', async () => {
  await (await open()).close();
  expect(readdirSync(directory).sort()).toEqual(['waystate.db', 'waystate.lock']);
});

test('owner: who can not open the store does not keep others from it', async () => {
  writeFileSync(join(directory, 'waystate.db'), 'no database at all'.repeat(100));
  await expect(open()).rejects.toThrow('is not an SQLite database');
  rmSync(join(directory, 'waystate.db'));
  await open();
});

test.skipIf(!existsSync('/proc/self/fdinfo'))(
  'owner: a directory that nothing can be written to is named, with the reason',
  async () => {
    await expect(open({ exclusive: true, directory: '/proc/self/fdinfo' })).rejects.toThrow(
      /^cannot open the store \/proc\/self\/fdinfo\/waystate\.db: /,
    );
  },
);
