/** When workers are started, killed and let go on, with a clock of the test's and no processes. @module */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { MemberCalls, WorkerSlot } from '../../../../src/cluster/workers/membership.ts';
import { Supervisor } from '../../../../src/cluster/workers/supervisor.ts';

function workerOf(slot: WorkerSlot, calls: MemberCalls) {
  const { promise: ended, resolve: end } = Promise.withResolvers<string>();
  const started = Promise.resolve().then(() => (canStart ? calls.join() : Promise.reject(new Error('No port.'))));
  const answering = () => vi.fn<(told?: unknown) => Promise<void>>(async () => {});
  return {
    slot,
    calls,
    pid: 0,
    started,
    ended,
    kill: () => end('SIGKILL'),
    release: answering(),
    setMembers: answering(),
    ping: answering(),
    stop: answering(),
  };
}

let canStart: boolean;
let workers: ReturnType<typeof workerOf>[];
let supervisor: Supervisor<ReturnType<typeof workerOf>>;
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

beforeEach(async () => {
  vi.useFakeTimers();
  [canStart, workers] = [true, []];
  const log = { debug() {}, info() {}, warn() {}, error() {} };
  supervisor = new Supervisor({
    shards: 2,
    directory: '',
    log,
    start: (slot, calls) => (workers[workers.length] = workerOf(slot, calls)),
  });
  await supervisor.start();
});
afterEach(() => void vi.useRealTimers());

test('a dead worker is replaced under a new name and epoch, and only when its requests are through', async () => {
  const [first, second] = [workers[0]!, workers[1]!];
  const through = Promise.withResolvers<void>();
  second.release.mockReturnValue(through.promise);
  second.kill();
  await pass(60_000);
  expect([workers.length, first.setMembers.mock.lastCall]).toEqual([2, [[first.slot.name]]]);
  through.resolve();
  await pass(0);
  const { shard, name, epoch } = workers[2]!.slot;
  expect([shard, name !== second.slot.name, epoch > second.slot.epoch]).toEqual([1, true, true]);
  expect(first.setMembers).toHaveBeenLastCalledWith([first.slot.name, name]);
});

test('a worker that has not answered for twenty seconds is killed, and no other', async () => {
  workers[0]!.ping.mockReturnValue(new Promise(() => {}));
  await pass(20_000);
  expect(workers).toHaveLength(2);
  await pass(1_000);
  expect(supervisor.workers).toEqual([workers[1], workers[2]]);
});

test("a replacement that can't start is tried ever more slowly, until it can", async () => {
  canStart = false;
  workers[0]!.kill();
  await pass(60_000);
  expect(workers).toHaveLength(2 + 11);
  canStart = true;
  await pass(10_000);
  expect(supervisor.workers).toHaveLength(2);
});

test('in a stop each worker waits for the others but not for a dead one, and is killed at the deadline', async () => {
  const stopped = supervisor.stop(5_000);
  await pass(0);
  const goesOn = vi.fn();
  void workers[0]!.calls.awaitOthers().then(goesOn);
  await pass(1_000);
  expect(goesOn).not.toHaveBeenCalled();
  workers[1]!.kill();
  await pass(0);
  expect(goesOn).toHaveBeenCalled();
  await pass(4_000);
  await stopped;
  expect([workers.length, supervisor.workers]).toEqual([2, []]);
});
