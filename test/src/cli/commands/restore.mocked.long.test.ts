/** What `store backup` and `store restore` refuse, and a restore that stops at each of its steps. Not here: real
 *  servers and PostgreSQL (backup.long.test.ts). @module */
import {
  appendFileSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { beforeAll, expect, test, vi } from 'vitest';
import { Progress } from '../../../../src/cli/terminal/progress.ts';
import { backUp } from '../../../../src/cli/commands/backup.ts';
import { restore } from '../../../../src/cli/commands/restore.ts';
import { loadConfig } from '../../../../src/config/config.ts';
import { own } from '../../../../src/stores/sqlite/owner.ts';
import { openDatabase } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { temporaryDirectory } from '../../stores/fixtures.ts';
import { site } from '../site.ts';

/** After so many more changes of a directory, all of them fail, as if the process had died. A folder `shared` stands
 *  for another file system. */
const life = vi.hoisted(() => ({ changes: Infinity }));
vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>();
  const mortal = (name: 'renameSync' | 'rmSync') => (path: string, second: never) => {
    if (!path.endsWith('waystate.owner') && (life.changes -= 1) < 0) throw new Error('dead');
    const isLeaving = name === 'renameSync' && fs.realpathSync(path).includes('/shared/replaced-');
    if (isLeaving) throw Object.assign(new Error('another file system'), { code: 'EXDEV' });
    fs[name](path, second);
  };
  return { ...fs, renameSync: mortal('renameSync'), rmSync: mortal('rmSync') };
});

const configOf = (data: string) => loadConfig({ options: { data }, flags: new Map() });

/** Makes a data directory in which everything has one mark. */
function fill(data: string, mark: string, day: number): void {
  using database = openDatabase({ directory: data });
  database.prepare("INSERT INTO room VALUES (?, '{}', '{}')").run(mark);
  for (const path of ['tls', `files/${day}`, 'files/3', 'files/unfinished'])
    mkdirSync(join(data, path), { recursive: true });
  for (const path of ['secret', 'tls/key', `files/${day}/photo`, 'files/3/photo'])
    writeFileSync(join(data, path), mark);
}

function marksIn(data: string): readonly unknown[] {
  using database = new DatabaseSync(join(data, 'waystate.db'));
  const days = readdirSync(join(data, 'files')).filter((name) => /^\d+$/.test(name));
  const paths = ['secret', 'tls/key', ...days.map((day) => `files/${day}/photo`)];
  return [
    database.prepare('SELECT jid FROM room').get()?.['jid'],
    ...paths.map((path) => readFileSync(join(data, path), 'utf8')),
  ];
}

const all = (mark: string) => Array(5).fill(mark);
const replacedIn = (data: string) => readdirSync(data).filter((name) => name.startsWith('replaced-'));

/** Each test gets a copy of this backup, because making one starts several threads. */
let goodBackup: string;
beforeAll(async () => {
  const folder = temporaryDirectory();
  goodBackup = join(folder, 'backup');
  fill(join(folder, 'former'), 'new', 1);
  expect(await backUp(configOf(join(folder, 'former')), goodBackup)).toMatchObject({ exitCode: 0 });
  return () => rmSync(folder, { recursive: true });
});

function prepared() {
  const { folder, data } = site();
  const backup = join(folder, 'backup');
  cpSync(goodBackup, backup, { recursive: true });
  fill(data, 'old', 2);
  return { folder, data, backup };
}

test('restore: wherever it stops, the next owner finds all of the old data or all of the new', async () => {
  const { folder, data: original, backup } = prepared();
  const found = new Set();
  for (let changes = 0, isDone = false; !isDone; changes += 1) {
    const data = join(folder, `data-${changes}`);
    cpSync(original, data, { recursive: true });
    life.changes = changes;
    isDone = (await restore(configOf(data), backup, {}).finally(() => (life.changes = Infinity))).exitCode === 0;
    own({ directory: data })();
    const [mark] = marksIn(data);
    found.add(mark);
    expect(marksIn(data), `after ${changes} changes`).toEqual(all(String(mark)));
    expect(replacedIn(data).map((name) => marksIn(join(data, name)))).toEqual(mark === 'new' ? [all('old')] : []);
    expect(readdirSync(data, { recursive: true }).join()).not.toContain('restore.partial');
  }
  expect([...found]).toEqual(['old', 'new']);
}, 60_000);

const sql = (backup: string, statement: string) => {
  using database = new DatabaseSync(join(backup, 'waystate.db'));
  database.exec(statement);
  rmSync(join(backup, 'SHA256SUMS'));
};

test.each<[string, (backup: string) => void]>([
  ['secret does not match its checksum', (backup) => appendFileSync(join(backup, 'secret'), '!')],
  ['waystate.db does not match its checksum', (backup) => writeFileSync(join(backup, 'waystate.db'), 'damaged')],
  ['photo is missing', (backup) => rmSync(join(backup, 'files/1/photo'))],
  ['is cut short', (backup) => writeFileSync(join(backup, 'SHA256SUMS'), `${'0'.repeat(64)}  secret\n`)],
  [
    'names no file of a backup',
    (backup) => appendFileSync(join(backup, 'SHA256SUMS'), `${'0'.repeat(64)}  tls/../../x\n`),
  ],
  ['There is no backup in', (backup) => rmSync(backup, { recursive: true })],
  ['a newer release', (backup) => sql(backup, 'PRAGMA user_version = 999')],
  ['is not a store of Waystate', (backup) => sql(backup, 'PRAGMA application_id = 1')],
])('restore: says "%s", and changes nothing', async (words, damage) => {
  const { data, backup } = prepared();
  damage(backup);
  for (const dryRun of [true, false]) {
    const { exitCode, complaint } = await restore(configOf(data), backup, { dryRun });
    expect([exitCode, complaint]).toEqual([1, expect.stringMatching(`${words}.* Nothing was changed\\.$`)]);
  }
  expect(marksIn(data)).toEqual(all('old'));
  expect(readdirSync(data, { recursive: true }).join()).not.toMatch(/restore|replaced/);
});

test('restore: is refused while a program has the store open without its lock, but a dry run is not', async () => {
  const { data, backup } = prepared();
  using embedded = openDatabase({ directory: data });
  embedded.exec('SELECT * FROM room');
  expect((await restore(configOf(data), backup, {})).complaint).toContain('Another program has');
  expect((await restore(configOf(data), backup, { dryRun: true })).output).toContain(
    'is a good backup of 0 accounts and 2',
  );
});

test('restore: replaces a damaged store, and leaves a linked folder of files and foreign files in place', async () => {
  const { folder, data, backup } = prepared();
  renameSync(join(data, 'files'), join(folder, 'shared'));
  symlinkSync(join(folder, 'shared'), join(data, 'files'));
  for (const name of ['waystate.db', 'notes.txt']) writeFileSync(join(data, name), 'text');
  expect(await restore(configOf(data), backup, {})).toMatchObject({ exitCode: 0 });
  expect(marksIn(data)).toEqual(all('new'));
  expect([lstatSync(join(data, 'files')).isSymbolicLink(), existsSync(join(data, 'notes.txt'))]).toEqual([true, true]);
});

test('restore: can be undone when the files are on another file system', async () => {
  const { folder, data, backup } = prepared();
  renameSync(join(data, 'files'), join(folder, 'shared'));
  symlinkSync(join(folder, 'shared'), join(data, 'files'));
  expect((await restore(configOf(data), backup, {})).output).toContain(`and ${join(data, 'files/replaced-')}`);
  await restore(configOf(data), join(data, replacedIn(data).join()), {});
  expect(marksIn(data)).toEqual(all('old'));
});

test('backup: overwrites nothing, and leaves nothing behind when the store is damaged or missing', async () => {
  const { folder, data, backup } = prepared();
  expect((await backUp(configOf(data), backup)).complaint).toContain('exists already');
  expect(marksIn(backup)).toEqual(all('new'));
  const target = join(folder, 'second');
  expect((await backUp(configOf(join(folder, 'none')), target)).complaint).toContain('There is no store in');
  const file = join(data, 'waystate.db');
  writeFileSync(file, readFileSync(file).fill(255, 4096));
  expect((await backUp(configOf(data), target)).complaint).toMatch(/malformed\. No backup was made\.$/);
  expect(existsSync(target)).toBe(false);
});

test.each([
  [false, 5_000, 'Copying\nCopying: 1.5 MB of 312 MB\n'],
  [true, 200, '\rCopying\x1b[K\rCopying: 1.5 MB of 312 MB\x1b[K\r\x1b[K'],
])('progress: with isTTY %s it is shown every %i ms', async (isTTY, ms, expected) => {
  vi.useFakeTimers();
  let shown = '';
  const progress = new Progress({ isTTY, write: (text) => (shown += text) });
  await progress.step('Copying', async () => vi.advanceTimersByTime(ms), { done: () => 1_500_000, total: 312e6 });
  vi.useRealTimers();
  expect(shown).toBe(expected);
});
