/** The store and the files of the primary, as workers reach them. @module */
import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { parseBare } from '../../../src/core/stanzas/jid.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { memoryFiles } from '../../../src/runtime/files/memory.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { Channel, type Port } from '../../../src/cluster/workers/channel.ts';
import {
  remoteFiles,
  SharedFiles,
  type FileCalls,
  type UploadCalls,
} from '../../../src/cluster/workers/shared-files.ts';
import { RemoteStore, SharedStore, type StoreCalls } from '../../../src/cluster/workers/shared-store.ts';

const account = parseBare('juliet@localhost')!;

function ports(): readonly [Port, Port] {
  const line = new EventEmitter();
  const end = (here: string, there: string): Port => ({
    send: (message) => Promise.resolve(structuredClone(message)).then((copy) => line.emit(there, copy)),
    on: (_, hear) => line.on(here, hear),
  });
  return [end('a', 'b'), end('b', 'a')];
}

function workerOf(shared: SharedStore) {
  const [near, far] = ports();
  const served = shared.serve();
  new Channel(far, served.calls);
  return { store: new RemoteStore(new Channel<object, StoreCalls>(near, {}).call), release: () => served.release() };
}

test('a note is answered behind what was asked before it, even if that fails, and outlives its worker', async () => {
  const slow = Promise.withResolvers<never>();
  const inner = memoryStore();
  const perform: Store['perform'] = (request) =>
    request.op === 'account.read' ? slow.promise : inner.perform(request);
  const shared = new SharedStore({ ...inner, perform }, async () => []);
  const { store, release } = workerOf(shared);
  const note = { owner: account, key: 'k', text: '{}' };
  const heard: string[] = [];
  store.perform({ op: 'account.read', account }).catch(({ message }: Error) => heard.push(message));
  await setImmediate();
  const noted = store.perform({ op: 'note.write', shard: 1, ...note } as never).then(() => heard.push('noted'));
  await setImmediate();
  const released = vi.fn();
  void release().then(released);
  await setImmediate();
  expect([heard, released.mock.calls]).toEqual([[], []]);
  slow.reject(new Error('full'));
  await noted;
  expect(await workerOf(shared).store.perform({ op: 'note.list', shard: 1 } as never)).toEqual([note]);
  expect([heard, released.mock.calls.length]).toEqual([['full', 'noted'], 1]);
});

test('a worker has an account to itself until it is done, or dead', async () => {
  const shared = new SharedStore(memoryStore(), async () => []);
  const [holder, waiter, last] = [workerOf(shared), workerOf(shared), workerOf(shared)];
  for (const { store } of [holder, waiter]) void store.withLock(account, () => new Promise(() => {}));
  const change = vi.fn(async () => 'changed');
  const changed = last.store.withLock(account, change);
  await setImmediate();
  await waiter.release();
  expect(change).not.toHaveBeenCalled();
  await holder.release();
  expect([await changed, await last.store.withLock(account, change)]).toEqual(['changed', 'changed']);
});

test('an upload fails with the reason of the storage or of its content, and leaves nothing', async () => {
  const [near, far] = ports();
  const files: ReturnType<typeof remoteFiles> = remoteFiles(
    new Channel<UploadCalls, FileCalls>(near, { nextPiece: (upload) => files.nextPiece(upload) }).call,
  );
  const primary: Channel<FileCalls, UploadCalls> = new Channel(
    far,
    new SharedFiles(memoryFiles(10)).serve((name, ...args) => primary.call(name, ...args)),
  );
  const broken = new RangeError('too short');
  async function* content(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('rose');
    throw broken;
  }
  const file = { id: 'f', day: 1, account, name: 'f', type: '' };
  await expect(files.write({ ...file, size: 11 }, content())).rejects.toMatchObject({ code: 'ENOSPC' });
  await expect(files.write({ ...file, size: 5 }, content())).rejects.toBe(broken);
  expect([await files.find('f', 1), await files.room?.()]).toEqual([undefined, 10]);
});
