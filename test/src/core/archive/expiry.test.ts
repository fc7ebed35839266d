/** A long expiry leaves the store to users, ends with a stop, and goes on in the next core. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { StoreRequest } from '../../../../src/core/store/store.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { InProcess } from '../../../support/world/in-process.ts';

const owner = 'juliet@localhost' as BareJid;
const config = { archive: { accounts: true, rooms: true, time: 86_400_000 } };

/** A core whose store has 1,000 old messages, and needs 30 ms for a batch. */
async function expiring(onBatch: (world: InProcess) => void = () => {}) {
  const kept = memoryStore();
  const perform = (request: StoreRequest): Promise<unknown> => {
    const reply = (kept.perform as typeof perform)(request);
    return request.op === 'archive.expire' ? reply.finally(() => ((world.now += 30), onBatch(world))) : reply;
  };
  const world = new InProcess({ config, store: { ...kept, perform } as typeof kept });
  await world.account('juliet');
  const entries = Array.from({ length: 1_000 }, (_, at) => ({ owner, peer: owner, at, xml: '<message/>' }));
  await kept.perform({ op: 'archive.append', entries });
  const query = { op: 'archive.read', owner, isLast: false, limit: 0, maxLength: 1, countTo: 2_000 } as const;
  async function left(core = world): Promise<number | undefined> {
    await core.settle();
    return (await kept.perform(query))?.count;
  }
  return { world, kept, left };
}

test('after each batch, users have the store four times as long', async () => {
  const { world, left } = await expiring();
  await world.connect('juliet', 'balcony');
  for (const count of [750, 500, 250, 0]) {
    expect([await left(), world.timers.get('expiry')]).toEqual([count, 120]);
    world.fire('expiry');
  }
  expect([await left(), world.timers.has('expiry')]).toEqual([0, false]);
});

test('the next expiry replaces one that has not ended', async () => {
  const { world, left } = await expiring();
  const juliet = await world.connect('juliet', 'balcony');
  world.now += 600_000;
  juliet.send('<presence/>');
  expect(await left()).toBe(500);
  world.fire('expiry');
  expect(await left()).toBe(250);
});

test.each(['pause', 'batch'])('a stop during a %s ends the expiry, and the next core goes on', async (moment) => {
  let stopsInBatch = false;
  const { world, kept, left } = await expiring((own) => stopsInBatch && own.feed({ type: 'server.stopping' }));
  await world.connect('juliet', 'balcony');
  stopsInBatch = moment === 'batch';
  if (!stopsInBatch) world.feed({ type: 'server.stopping' });
  world.fire('expiry');
  expect([await left(), world.timers.has('expiry')]).toEqual([stopsInBatch ? 500 : 750, false]);
  const next = new InProcess({ config, store: kept });
  await next.connect('juliet', 'balcony');
  expect(await left(next)).toBe(0);
});
