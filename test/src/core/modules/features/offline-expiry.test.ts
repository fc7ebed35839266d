/** The deletion of old stored messages. Not here: real stores and nodes (test/src/embedded/expiry.long.test.ts).
 *  @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import type { Store } from '../../../../../src/core/store/store.ts';
import { wrapStore } from '../../../../../src/core/store/wrap.ts';
import { memoryStore } from '../../../../../src/stores/memory/memory.ts';
import { InProcess } from '../../../../support/world/in-process.ts';

const [DAY, HOUR, TIMER] = [86_400_000, 3_600_000, 'offline expiry'];

/** @param queues by name, the ages of an account's messages in days */
async function worldWith(
  queues: Record<string, number[]>,
  config: Partial<CoreConfig> = {},
  store: Store = memoryStore(),
) {
  const world = new InProcess({ config: { offlineTime: 7 * DAY, sizes: { sweepBatch: 2 }, ...config }, store });
  const jidOf = (name: string) => `${name}@${world.domain}` as BareJid;
  for (const [name, ages] of Object.entries(queues)) {
    await world.account(name);
    for (const age of ages)
      await store.perform({
        op: 'offline.append',
        account: jidOf(name),
        at: world.now - age * DAY,
        xml: `<message id="${age}"/>`,
        limit: 99,
      });
  }
  let count = 0;
  world.core.observe({ onExpiry: (expired) => void (count += expired.count) });
  world.feed({ type: 'server.starting' });
  return {
    world,
    /** @returns how many messages were reported */
    async sweep() {
      count = 0;
      do {
        world.fire(TIMER);
        await world.settle();
      } while ((world.timers.get(TIMER) ?? HOUR) < HOUR);
      return count;
    },
    async ages(name: string) {
      const { messages } = await store.perform({ op: 'offline.read', account: jidOf(name), after: 0, maxBytes: 1e6 });
      return messages.map(({ at }) => (world.now - at) / DAY);
    },
  };
}

test('only older messages go, and the sweep repeats on an idle server', async () => {
  const { world, sweep, ages } = await worldWith({ a: [12, 11, 10, 9, 8, 7, 1], b: [], c: [6] });
  expect([await sweep(), await ages('a'), await ages('c')]).toEqual([5, [7, 1], [6]]);
  world.now += 2 * DAY;
  expect([await sweep(), await ages('a'), await ages('c')]).toEqual([2, [3], []]);
});

test('without the setting, nothing is deleted', async () => {
  const { sweep, ages } = await worldWith({ a: [9_000] }, { offlineTime: undefined as never });
  expect([await sweep(), await ages('a')]).toEqual([0, [9_000]]);
});

test('messages from a clock that was ahead stay', async () => {
  const { sweep, ages } = await worldWith({ a: [11, 10, 9, -5, -4, -3, 8, 1] });
  expect([await sweep(), await ages('a')]).toEqual([4, [-5, -4, -3, 1]]);
});

test('every account is reached', async () => {
  const queues = Object.fromEntries(Array.from({ length: 1_010 }, (_, index) => [`u${index}`, [8]]));
  expect(await (await worldWith(queues)).sweep()).toBe(1_010);
});

test.each([
  ['account.page', 0],
  ['offline.read', 1],
  ['offline.remove', 1],
])('after a failure of %s, the next sweep does the rest', async (op, first) => {
  const failing = new Set([op]);
  const store = wrapStore(memoryStore(), (request, next) =>
    failing.delete(request.op) ? Promise.reject(new Error('full')) : next(request),
  );
  const { sweep } = await worldWith({ a: [8], b: [8] }, {}, store);
  expect([await sweep(), await sweep()]).toEqual([first, 2 - first]);
});

test('a slow store gets pauses, and a stop ends the sweep', async () => {
  const { world, sweep } = await worldWith({ a: [8] });
  world.fire(TIMER);
  world.now += 50;
  await world.settle();
  expect(world.timers.get(TIMER)).toBe(200);
  world.feed({ type: 'server.stopping' });
  expect([await sweep(), world.timers.has(TIMER), world.core.census().requests]).toEqual([0, false, 0]);
});

test('a time beyond the limit of the checked clock deletes nothing more', async () => {
  const { world, sweep } = await worldWith({ juliet: [8, 1] });
  world.feed({ type: 'clock.checked', limit: world.now });
  world.now += 400 * DAY;
  expect(await sweep()).toBe(1);
  world.feed({ type: 'clock.checked', limit: world.now });
  expect(await sweep()).toBe(1);
});
