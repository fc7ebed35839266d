/** The store and the files of the primary, as workers reach them. @module */
import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { parseBare } from '../../../../src/core/stanzas/jid.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { memoryFiles } from '../../../../src/runtime/files/memory.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { Channel, type Port } from '../../../../src/cluster/workers/channel.ts';
import {
  remoteFiles,
  SharedFiles,
  type FileCalls,
  type UploadCalls,
} from '../../../../src/cluster/workers/shared-files.ts';
import {
  RemoteStore,
  SharedStore,
  type OutcomeCalls,
  type StoreCalls,
} from '../../../../src/cluster/workers/shared-store.ts';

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
  const served = shared.serve((name, ...args) => primary.tell(name, ...args));
  const primary: Channel<StoreCalls, OutcomeCalls> = new Channel(far, served.calls);
  const worker: Channel<OutcomeCalls, StoreCalls> = new Channel(near, { settle: (...args) => store.settle(...args) });
  const store: RemoteStore = new RemoteStore(worker.call, worker.tell);
  return { store, release: () => served.release() };
}

test('a note is answered behind what was asked before it, even if that fails, and outlives its worker', async () => {
  const slow = Promise.withResolvers<never>();
  const memory = memoryStore();
  // Like every store, this one keeps the order of an account's requests.
  const perform: Store['perform'] = (request) =>
    request.op === 'account.read' ? slow.promise : slow.promise.catch(() => memory.perform(request));
  const shared = new SharedStore({ perform, close: async () => {} }, async () => []);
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

test("a worker gets an outcome without waiting for those of other accounts' earlier requests", async () => {
  const inner = memoryStore();
  const perform: Store['perform'] = (request) =>
    request.op === 'account.read' ? new Promise(() => {}) : inner.perform(request);
  const { store } = workerOf(new SharedStore({ perform, close: async () => {} }, async () => []));
  void store.perform({ op: 'account.read', account });
  expect(await store.perform({ op: 'credentials.read', account: parseBare('romeo@localhost')! })).toBeNull();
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
