/** Who enters the rooms of a hub without `allow`. @module */
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createMemoryHubStore, type HubStore } from '../../../src/hub/index.ts';
import { postgresHubStore } from '../../../src/stores/hub/postgres.ts';
import { sqliteHubStore } from '../../../src/stores/hub/sqlite.ts';
import { temporaryFolder } from '../embedded/embedded.ts';
import { withPostgres } from '../stores/postgres/suite.ts';
import { codeOf, Network, type Tab } from './network.ts';

async function tryJoin(net: Network, { client }: Tab, room: string): Promise<string> {
  const outcome = codeOf(client.join(room));
  await net.settle();
  return outcome;
}

/** Fills one room and lets clients join another, and tries both after each restart. */
async function expectAcrossRestarts(store: HubStore | undefined, isPersistent: boolean, hows: ('deploy' | 'crash')[]) {
  const net = new Network({ store, persistent: isPersistent ? () => true : undefined });
  const [juliet, romeo] = await net.connect('juliet', 'romeo');
  for (const tab of [juliet, romeo]) {
    await net.hub.join(tab.user, 'balcony');
    expect([await tryJoin(net, tab, 'balcony'), await tryJoin(net, tab, 'lobby')]).toEqual(['done', 'done']);
  }
  for (const [round, how] of [undefined, ...hows].entries()) {
    if (how !== undefined) await net.restart(how);
    const [guest] = await net.connect(`guest${round}`);
    expect([await tryJoin(net, guest, 'balcony'), await tryJoin(net, guest, 'lobby')]).toEqual(['forbidden', 'done']);
    await net.hub.send({ room: 'balcony' }, 'in private');
    await net.hub.send({ room: 'lobby' }, 'to all');
    await net.settle();
    expect(guest.messages).toEqual(['to all']);
  }
  await net.hub.stop();
}

/** A simulated crash ends no process, so the lock of the store would stay. */
function withoutOwners({ add, remove, save, load, deleteState, setMember, members }: Required<HubStore>): HubStore {
  return { add, remove, save, load, deleteState, setMember, members };
}

describe.each([true, false])('a room that the program has filled stays closed; persistent: %s', (isPersistent) => {
  test('in the default store', () => expectAcrossRestarts(undefined, isPersistent, ['deploy', 'deploy']));

  test('in SQLite', async () => {
    const store = sqliteHubStore(join(temporaryFolder(), 'hub.db'));
    onTestFinished(() => store.close());
    await expectAcrossRestarts(withoutOwners(store), isPersistent, ['crash', 'deploy', 'crash']);
  });
});

test('a room that the program has filled stays closed in a store that keeps no members', () => {
  const { add, remove, save, load } = createMemoryHubStore();
  return expectAcrossRestarts({ add, remove, save, load }, false, ['deploy', 'deploy']);
});

withPostgres('the rooms of a hub', (cluster) => {
  test.each([true, false])('stay closed or open; persistent: %s', async (isPersistent) => {
    await cluster.sql('DROP TABLE IF EXISTS hub_states, hub_messages, hub_members');
    const store = await postgresHubStore(cluster.url());
    onTestFinished(() => store.close());
    await expectAcrossRestarts(withoutOwners(store), isPersistent, ['crash', 'deploy', 'crash']);
  });
});

test.each([undefined, 'crash'] as const)('whoever has waited in a room leaves when it is filled: %s', async (how) => {
  const net = new Network({ store: createMemoryHubStore(), persistent: () => true });
  for (const tab of await net.connect('tybalt', 'juliet')) await tryJoin(net, tab, 'balcony');
  if (how !== undefined) await net.restart(how);
  await net.hub.join('juliet', 'balcony');
  await net.restart('crash');
  const [tybalt, juliet] = await net.connect('tybalt', 'juliet');
  expect(await tryJoin(net, tybalt, 'balcony')).toBe('forbidden');
  await net.hub.send({ room: 'balcony' }, 'in private');
  await net.settle();
  expect([tybalt.messages, juliet.messages]).toEqual([[], ['in private']]);
});

test('a room whose stored members say nothing of their origin is closed', async () => {
  const store = createMemoryHubStore([['juliet', { messages: [], rooms: ['balcony'] }]]);
  const net = new Network({ store, persistent: () => true });
  expect(await tryJoin(net, (await net.connect('tybalt'))[0], 'balcony')).toBe('forbidden');
});

test('with allow, a room has members of both kinds', async () => {
  const net = new Network({ allow: () => true });
  const [juliet, romeo] = await net.connect('juliet', 'romeo', 'bot');
  await tryJoin(net, juliet, 'lobby');
  await net.hub.join('bot', 'lobby');
  await tryJoin(net, romeo, 'lobby');
  expect(net.hub.membersOf('lobby')).toEqual(['juliet', 'bot', 'romeo']);
});

test('however joins and leaves overlap, all settle, and no room has a guest beside an invited user', async () => {
  const step = fc.record({
    who: fc.nat(3),
    room: fc.constantFrom('a', 'b'),
    act: fc.constantFrom('join', 'join', 'leave'),
    /** Turns of the microtask queue before the next step. */
    pause: fc.nat(30),
  });
  const property = fc.property(fc.array(step, { minLength: 4, maxLength: 20 }), async (steps) => {
    const mixed: string[][] = [];
    const net: Network = new Network({
      store: createMemoryHubStore(),
      onEvent(event) {
        const members = event.type === 'joined' ? net.hub.membersOf(event.room) : [];
        if (new Set(members.map((name) => name.slice(0, -1))).size > 1) mixed.push(members);
      },
    });
    const tabs = await net.connect('guest0', 'guest1', 'invited0', 'invited1');
    const outcomes = [];
    for (const { who, room, act, pause } of steps) {
      const { user, client, wire } = tabs[who]!;
      outcomes.push(codeOf(who < 2 ? client[act](room) : net.hub[act](user, room)));
      for (let turn = 0; turn < pause; turn += 1) await wire.up.shift()?.();
    }
    await net.settle();
    expect((await Promise.all(outcomes)).filter((code) => code !== 'done' && code !== 'forbidden')).toEqual([]);
    expect([mixed, net.errors]).toEqual([[], []]);
  });
  await fc.assert(property, { seed: 7, numRuns: 300 });
});
