/** Two processes that overlap on one database. `open` gives another store on the same tables each time. @module */
import { expect, vi } from 'vitest';
import { startProcess, storedIn } from './process.ts';
import type { Store } from './process.ts';

/** Both run, and each saves messages for a client of its own. Each finds the other's at its next save. */
export async function expectOverlap(open: () => Store): Promise<void> {
  const older = await startProcess(open());
  older.logIn('phone');
  older.write('before');
  await expect.poll(() => older.safe).toEqual(['before']);
  const newer = await startProcess(open());
  newer.logIn('desk');
  older.write('old 1', 'old 2');
  await expect.poll(() => older.safe).toHaveLength(3);
  await expect.poll(() => newer.written).toContain('before');
  newer.write('new 1', 'new 2');
  await expect.poll(() => newer.written.toSorted()).toEqual(['before', 'new 1', 'new 2', 'old 1', 'old 2']);
  newer.acknowledge('desk');
  older.write('old 3');
  await expect.poll(() => older.safe).toHaveLength(4);
  await Promise.all([older.accounts.close(), newer.accounts.stop()]);
  const last = await startProcess(open());
  await last.accounts.stop();
  expect(await storedIn(open())).toEqual(['old 3']);
  expect([older.errors, newer.errors, last.errors, await open().restore()]).toEqual([[], [], [], []]);
}

/** With `onReplaced`, the newer one has all that is safe at once, and the older one stores nothing more. */
export async function expectTakeover(open: () => Store): Promise<void> {
  const onReplaced = vi.fn();
  const older = await startProcess(open(), { onReplaced });
  older.logIn('phone');
  // A tool that only reads the records takes nothing over.
  await open().restore();
  older.write('before');
  await expect.poll(() => older.safe).toEqual(['before']);
  const newer = await startProcess(open(), { onReplaced });
  newer.logIn('desk');
  older.write('not saved');
  older.accounts.send('nurse', { type: 'message.accepted', message: 'not stored', from: 'romeo' });
  // A process that already knows of its successor doesn't try the nurse's save, so the number of errors varies.
  const refusal = 'Error: Another process has taken the store of these accounts.';
  const outcome = () => [...new Set(older.errors.map(String)), older.returned];
  await expect.poll(outcome).toEqual([refusal, ['not stored']]);
  await older.wait(0);
  expect([onReplaced.mock.calls.length, older.safe]).toEqual([1, ['before']]);
  await older.accounts.stop();
  expect(older.types.join()).toMatch(/echoUnavailable.*closeRoute/);
  expect(older.returned).not.toContain('before');

  newer.write('after');
  await expect.poll(() => [newer.safe, newer.written]).toEqual([['after'], ['before', 'after']]);
  // The newer one crashes, and its successor waits for nothing.
  const last = await startProcess(open(), { onReplaced });
  await last.accounts.stop();
  expect([await storedIn(open()), await storedIn(open(), 'nurse')]).toEqual([['before', 'after'], []]);
  expect([newer.errors, last.errors, await open().restore()]).toEqual([[], [], []]);
}
