/** The ordered queue under random arrivals and completions. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { OrderedQueue, hasRoomForWrite } from '../../../../src/core/support/ordered-queue.ts';
import type { Limited, QueueState } from '../../../../src/core/support/ordered-queue.ts';

/** `write`: may overlap with other writes. `read`: runs alone. `instant`: ends inside `begin`. */
interface Item {
  readonly id: number;
  readonly kind: 'write' | 'read' | 'instant';
}

function queueOf(backlogLimit: number) {
  const core = { config: { backlogLimit } };
  const state: QueueState<Item> = { queue: [], tasks: 0, isStoring: false, isProceeding: false, isPaused: false };
  const begun: number[] = [];
  const running: Item[] = [];
  const signals: { isPaused: boolean; waiting: number }[] = [];
  const queue = new OrderedQueue<Limited, QueueState<Item>, Item>({
    mayBegin: (_, { tasks }, { kind }) => tasks === 0 || (hasRoomForWrite(core, state) && kind === 'write'),
    begin(_, __, item) {
      if (item.id < 0) throw new Error('a broken item');
      begun.push(item.id);
      if (item.kind === 'instant') return queue.drain(core, state);
      state.tasks = running.push(item);
      state.isStoring = item.kind === 'write';
    },
    setPaused: (_, __, isPaused) => void signals.push({ isPaused, waiting: state.queue.length }),
  });
  const finish = (index: number): void => {
    running.splice(index % Math.max(1, running.length), 1);
    state.tasks = running.length;
    queue.drain(core, state);
  };
  return { state, begun, running, signals, finish, add: (item: Item) => queue.add(core, state, item) };
}

test('every item begins once and in order, within the limit, and a paused source is resumed', async () => {
  const kinds = fc.constantFrom<Item['kind']>('write', 'write', 'write', 'read', 'instant');
  const steps = fc.array(fc.oneof({ weight: 3, arbitrary: kinds }, fc.nat(7)), { maxLength: 80, size: 'max' });
  const reached = { pauses: 0, fullOverlaps: 0 };
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 6 }), steps, (limit, script) => {
      const { state, begun, running, signals, add, finish } = queueOf(limit);
      const added: number[] = [];
      const check = (): void => {
        expect([...begun, ...state.queue.map(({ id }) => id)]).toEqual(added);
        expect(running.length).toBeLessThanOrEqual(running.every(({ kind }) => kind === 'write') ? limit : 1);
        if (running.length === 0) expect(state.queue).toEqual([]);
        if (state.queue.length >= limit) expect(state.isPaused).toBe(true);
        if (state.queue.length < limit / 2) expect(state.isPaused).toBe(false);
        if (limit > 1 && running.length === limit) reached.fullOverlaps += 1;
      };
      for (const step of script) {
        if (typeof step === 'number') finish(step);
        else {
          const id = added.push(added.length) - 1;
          expect(add({ id, kind: step })).toBe(!begun.includes(id));
        }
        check();
      }
      while (running.length > 0) {
        finish(0);
        check();
      }
      expect(signals.length % 2).toBe(0);
      for (const [index, { isPaused, waiting }] of signals.entries()) {
        expect(isPaused).toBe(index % 2 === 0);
        expect(isPaused ? waiting === limit : waiting < limit / 2).toBe(true);
      }
      reached.pauses += signals.length / 2;
    }),
    { seed: 6120, numRuns: 200 },
  );
  expect(Math.min(reached.pauses, reached.fullOverlaps)).toBeGreaterThan(50);
});

test('a long backlog of items that end at once does not grow the stack', () => {
  const { begun, add, finish } = queueOf(4);
  for (let id = 0; id < 15_000; id += 1) add({ id, kind: id === 0 ? 'read' : 'instant' });
  finish(0);
  expect(begun.length).toBe(15_000);
});

test('the items behind one that throws begin at the next drain', () => {
  const { begun, add, finish } = queueOf(4);
  for (const id of [0, -1, 2]) add({ id, kind: 'read' });
  expect(() => finish(0)).toThrow('a broken item');
  finish(0);
  expect(begun).toEqual([0, 2]);
});
