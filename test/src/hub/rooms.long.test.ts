/** The rooms of a hub: who is a member after a crash or a removal, and what a burst or a failing store does. @module */
import { describe, expect, test } from 'vitest';
import { createHub, createMemoryHubStore } from '../../../src/hub/index.ts';
import type { HubStore } from '../../../src/hub/index.ts';
import { codeOf, Network } from './network.ts';

function fourMethods(): HubStore {
  const { add, remove, save, load } = createMemoryHubStore();
  return { add, remove, save, load };
}

async function ball(net: Network) {
  const tabs = await net.connect('juliet', 'romeo');
  for (const { client } of tabs) void client.join('ball');
  await net.settle();
  for (const tab of tabs) tab.heard();
  return tabs;
}

describe('a persistent room', () => {
  const persistent = (room: string) => room === 'ball';

  test.each(['deploy', 'crash'] as const)('keeps a member who has logged out over a %s', async (how) => {
    const net = new Network({ persistent, ...(how === 'crash' && { store: createMemoryHubStore() }) });
    const [juliet, romeo] = await ball(net);
    void romeo.client.close();
    await net.settle();
    expect(juliet.heard()).toEqual(['romeo is null', 'romeo left ball']);
    await net.restart(how);
    await net.hub.send({ room: 'ball' }, 'meanwhile');
    await net.advance(3_600_000);
    const back = net.open('romeo');
    await net.settle();
    expect([back.messages, [...back.client.rooms.keys()]]).toEqual([['meanwhile'], ['ball']]);
    expect(net.hub.membersOf('ball').sort()).toEqual(['juliet', 'romeo']);
  });

  test('takes a user who is away, and lets her go for good', async () => {
    const net = new Network({ persistent, store: createMemoryHubStore() });
    expect(await Promise.all(['ball', 'inn'].map((room) => codeOf(net.hub.join('nurse', room))))).toEqual([
      'done',
      'closed',
    ]);
    await net.hub.leave('nurse', 'ball');
    await net.restart('crash');
    await net.settle();
    expect(net.hub.membersOf('ball')).toEqual([]);
  });

  test('leaves space for direct messages, and tells a member once that she has missed some', async () => {
    const net = new Network({ persistent, queueLimit: 4, store: createMemoryHubStore() });
    await net.hub.join('romeo', 'ball');
    for (const text of '1234') await net.hub.send({ room: 'ball' }, text);
    await net.hub.send({ user: 'romeo' }, 'direct');
    await net.restart('crash');
    const first = net.open('romeo');
    await net.settle();
    expect(first.heard()).toEqual([
      'connected',
      'romeo has missed some of ball',
      '1',
      '2',
      'direct',
      'romeo is online',
    ]);
    const second = net.open('romeo');
    await net.settle();
    expect(second.heard()).toEqual(['connected', 'romeo is online', 'romeo joined ball']);
  });

  test('needs a store that keeps members, and a join fails with it', async () => {
    expect(() => createHub({ persistent, store: fourMethods() })).toThrow('members and setMember');
    const memory = createMemoryHubStore();
    const setMember: HubStore['setMember'] = (user, room, is) =>
      memory.setMember!(user, room, is).then(() => (is ? Promise.reject(new Error('no answer')) : undefined));
    const net = new Network({ persistent, store: { ...memory, setMember } });
    expect(await codeOf(net.hub.join('romeo', 'ball'))).toBe('failed');
    await net.settle();
    expect([net.hub.membersOf('ball'), memory.contents()]).toEqual([[], []]);
  });
});

describe('after a crash', () => {
  test('members get what is said before they are back, and leave if they are not back in time', async () => {
    const store = createMemoryHubStore();
    const net = new Network({ store, allow: () => true });
    const [juliet, romeo] = await ball(net);
    await net.connect('nurse').then(() => net.hub.join('nurse', 'ball'));
    await net.restart('crash');
    void juliet.client.send({ room: 'ball' }, 'early');
    juliet.client.reconnect();
    await net.settle();
    await net.advance(29_000);
    romeo.client.reconnect();
    await net.settle();
    await net.advance(1_000);
    expect([romeo.messages, net.hub.membersOf('ball').sort()]).toEqual([['early'], ['juliet', 'romeo']]);
    expect([...(await store.members!())]).toHaveLength(2);
  });

  test('an older snapshot does not undo a leave that was confirmed to a client', async () => {
    const net = new Network({ store: createMemoryHubStore() });
    const [, romeo] = await ball(net);
    const older = net.hub.snapshot();
    await Promise.all([romeo.client.leave('ball'), net.settle()]);
    await net.restart('crash', older);
    await net.settle();
    expect(net.hub.membersOf('ball')).toEqual(['juliet']);
  });

  test('a start whose store fails is made up for by the next request', async () => {
    const memory = createMemoryHubStore([['romeo', { messages: [], rooms: ['ball'] }]]);
    let isDown = true;
    const members = () => (isDown ? Promise.reject(new Error('down')) : memory.members!());
    const net = new Network({ store: { ...memory, members } });
    expect(await codeOf(net.hub.send({ room: 'ball' }, 'refused'))).toBe('failed');
    isDown = false;
    await net.hub.send({ room: 'ball' }, 'taken');
    const [romeo] = await net.connect('romeo');
    expect(romeo.messages).toEqual(['taken']);
  });

  test.each([
    ['a store with members', createMemoryHubStore, true],
    ['a store of four methods', fourMethods, true],
    ['the default store, where `allow` says no by now', () => undefined, false],
  ])('an older snapshot readmits nobody: %s', async (_, create, isStillAllowed) => {
    let isRemoved = false;
    const net = new Network({
      store: create(),
      allow: (_, { user }) => isStillAllowed || !isRemoved || user !== 'romeo',
    });
    const [juliet, romeo] = await ball(net);
    const older = net.hub.snapshot();
    isRemoved = true;
    await net.hub.leave('romeo', 'ball');
    await net.restart('crash', older);
    void net.hub.send({ room: 'ball' }, 'secret');
    for (const { client } of [juliet, romeo]) client.reconnect();
    await net.settle();
    expect([juliet.messages, romeo.messages, net.hub.membersOf('ball')]).toEqual([['secret'], [], ['juliet']]);
  });
});

describe('a message that was typed without a connection', () => {
  test.each([
    ['arrives after the window has expired', false, 'done', ['late']],
    ['does not bring back somebody whom the program has removed', true, 'forbidden', []],
  ])('%s', async (_, isRemoved, code, messages) => {
    const net = new Network();
    const [juliet, romeo] = await ball(net);
    await net.cut(romeo);
    const sent = codeOf(romeo.client.send({ room: 'ball' }, 'late'));
    await net.advance(30_000);
    if (isRemoved) await net.hub.leave('romeo', 'ball');
    romeo.client.reconnect();
    await net.settle();
    expect([await sent, juliet.messages]).toEqual([code, messages]);
  });

  test('arrives from the next page, and not behind a leave', async () => {
    const net = new Network();
    const [juliet, romeo] = await ball(net);
    await net.cut(romeo);
    void romeo.client.send({ room: 'ball' }, 'before');
    void romeo.client.leave('ball');
    void romeo.client.send({ room: 'ball' }, 'after');
    await net.advance(30_000);
    romeo.reload();
    await net.settle();
    expect([juliet.messages, net.hub.membersOf('ball')]).toEqual([['before'], ['juliet']]);
  });
});

test('a leave of the program wins against a join that waits for `allow`', async () => {
  const answer = Promise.withResolvers<boolean>();
  const net = new Network({ allow: () => answer.promise });
  const [romeo] = await net.connect('romeo');
  const joins = ['ball', 'inn'].map((room) => codeOf(romeo.client.join(room)));
  await net.flow();
  await net.hub.leave('romeo', 'ball');
  answer.resolve(true);
  await net.settle();
  expect([await Promise.all(joins), [...romeo.client.rooms.keys()]]).toEqual([['forbidden', 'done'], ['inn']]);
});

test('a burst throws out only a member who is still behind five seconds later', async () => {
  const net = new Network({ queueLimit: 10 });
  const [juliet, romeo] = await ball(net);
  romeo.wire.isDead = true;
  const texts = Array.from({ length: 100 }, (_, number) => String(number));
  await Promise.all(texts.map((text) => net.hub.send({ room: 'ball' }, text)));
  await net.settle();
  expect([juliet.messages, net.hub.membersOf('ball')]).toEqual([texts, ['juliet', 'romeo']]);
  await net.advance(5_000);
  await net.hub.send({ room: 'ball' }, 'later');
  expect(net.hub.membersOf('ball')).toEqual(['juliet']);
});

describe('when the store fails', () => {
  function failing() {
    const memory = createMemoryHubStore();
    const down = new Set<string>();
    const guard = <Result>(what: string, call: () => Promise<Result>) =>
      down.has(what) ? Promise.reject(new Error(what)) : call();
    const store: HubStore = {
      ...memory,
      add: (user, ...rest) => guard(user, () => memory.add(user, ...rest)),
      remove: (...given) => guard('remove', () => memory.remove(...given)),
    };
    return { memory, down, net: new Network({ store, persistent: () => true }) };
  }

  test('for one member or for all, the message is refused, and nobody gets it', async () => {
    const { down, net } = failing();
    const [juliet] = await net.connect('juliet');
    for (const user of ['juliet', 'romeo']) await net.hub.join(user, 'ball');
    const codes = [];
    for (const [text, ...users] of [['one', 'romeo'], ['none', 'romeo', 'juliet'], ['two']]) {
      for (const user of users) down.add(user);
      codes.push(await codeOf(net.hub.send({ room: 'ball' }, text!)));
      await net.settle();
      down.clear();
    }
    await net.restart('crash');
    const [romeo] = await net.connect('romeo');
    expect([codes, juliet.messages, romeo.messages]).toEqual([['failed', 'failed', 'done'], ['two'], ['two']]);
  });

  test('a removal is tried again, and its message is not delivered meanwhile', async () => {
    const { memory, down, net } = failing();
    await net.connect('romeo');
    down.add('remove');
    await net.hub.send({ user: 'romeo' }, 'once');
    await net.settle();
    await net.advance(100);
    const [second] = await net.connect('romeo');
    expect([second.messages, memory.contents().length, net.errors.length]).toEqual([[], 1, 2]);
    down.clear();
    await net.advance(200);
    expect(memory.contents()).toEqual([]);
  });
});
