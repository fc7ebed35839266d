/** Large rooms: one log with cursors, and changes in batches. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createMemoryHubStore } from '../../../src/hub/index.ts';
import { codeOf, intercepted, Network, withLogs } from './network.ts';
import type { Tab } from './network.ts';

const names = Array.from({ length: 120 }, (_, number) => `user ${number}`);

test('a message and its acknowledgements take one call of the store each, and leave nothing behind', async () => {
  const [memory, calls] = [createMemoryHubStore(), [] as string[]];
  const net = new Network({ store: intercepted(withLogs(memory), (name, call) => calls.push(name) && call()) });
  const tabs = await net.connect(...names);
  await Promise.all(names.map((name) => net.hub.join(name, 'all')));
  await net.settle();
  calls.length = 0;
  await net.hub.send({ room: 'all' }, 'news');
  for (const ms of [0, 1_000]) await net.flow(ms);
  expect([calls, tabs.flatMap(({ messages }) => messages).length]).toEqual([['appendToLog', 'checkpointLog'], 120]);
  expect(JSON.stringify(memory.contents())).not.toContain('news');
});

test.each(['logs in', 'joins'])(
  'a crowd that %s gets few frames, and old and new clients see the truth',
  async (how) => {
    const net = new Network({ persistent: () => true });
    const frames = new Map<string, number>();
    const { accept } = net.hub;
    net.hub.accept = (user, { send, close }) =>
      accept(user, { close, send: (text) => frames.set(user, (frames.get(user) ?? 0) + 1) && send(text) });
    if (how === 'logs in') await Promise.all(names.map((name) => net.hub.join(name, 'all')));
    const tabs: Tab[] = [];
    for (const [index, name] of names.entries()) {
      tabs.push(net.open(name));
      if (how === 'joins') void tabs[index]!.client.join('all');
      await net.flow(2);
    }
    void tabs.pop()!.client.setStatus(null);
    void tabs.shift()!.client.close();
    await net.flow();
    tabs.push(net.open('user 5'));
    for (const ms of [0, 1_000]) await net.flow(ms);
    const present = names.slice(1, -1).sort();
    for (const { client, heard } of tabs) {
      expect([[...client.rooms.get('all')!].sort(), [...client.presence.keys()].sort()]).toEqual([present, present]);
      expect(heard().filter((line) => line === 'user 90 joined all')).toHaveLength(1);
    }
    expect(frames.get('user 60')).toBeLessThan(15);
  },
);

test('in a room of hundreds a client acknowledges within a second, and at once when its queue fills', async () => {
  const store = createMemoryHubStore();
  const net = new Network({ store, persistent: () => true, queueLimit: 30 });
  await Promise.all(Array.from({ length: 201 }, (_, number) => net.hub.join(`user ${number}`, 'all')));
  const [tab] = await net.connect('user 0');
  const isUnread: boolean[] = [];
  for (const step of ['a', 1_000, 'b', 'c', 'd']) {
    await (typeof step === 'string' ? net.hub.send({ room: 'all' }, step) : net.advance(step));
    await net.settle();
    isUnread.push(JSON.stringify(net.hub.snapshot()).includes('"json"'));
  }
  expect(isUnread).toEqual([true, false, true, true, false]);
  expect(tab.events.at(-2)).toEqual({ type: 'message', id: expect.any(String), to: { room: 'all' }, message: 'c' });
});

test('a room that shows no members tells each only of herself', async () => {
  const net = new Network({ showsMembers: () => false, contacts: () => [] });
  const [juliet, romeo] = await net.connect('juliet', 'romeo');
  for (const { client } of [juliet, romeo]) void client.join('news');
  await net.settle();
  void romeo.client.send({ room: 'news' }, 'hello');
  await net.settle();
  juliet.client.reconnect();
  await net.settle();
  for (const user of ['romeo', 'juliet']) await net.hub.leave(user, 'news');
  await net.settle();
  expect(juliet.heard()).toEqual(['juliet joined news', 'hello', 'disconnected', 'resumed', 'juliet left news']);
});

test('over any history, logs give each member what a copy for each would, and end empty', async () => {
  const users = ['juliet', 'romeo', 'nurse'];
  const kinds = ['join', 'join', 'leave', 'say', 'say', 'say', 'say', 'tell', 'read', 'remove', 'restart'] as const;
  const act = fc.tuple(fc.constantFrom(...kinds), fc.constantFrom(...users), fc.constantFrom('ball', 'inn'));
  const cases = fc.tuple(fc.array(act, { minLength: 30, maxLength: 60 }), fc.boolean(), fc.boolean());
  let read = 0;
  const property = fc.property(cases, async ([acts, isTight, hasCrashes]) => {
    async function play(hasLogs: boolean): Promise<string[]> {
      const chosen = (store: ReturnType<typeof createMemoryHubStore>) => (hasLogs ? store : { ...store });
      const store = hasCrashes || !hasLogs ? chosen(createMemoryHubStore()) : undefined;
      const options = { store, persistent: () => true, queueLimit: isTight ? 6 : 1_000 };
      const net = new Network(options);
      const lines: string[] = [];
      const last = users.map((user) => ['read', user, ''] as const);
      for (const [index, [kind, user, room]] of [...acts, ...last].entries()) {
        if (kind === 'join' || kind === 'leave') await net.hub[kind](user, room);
        if (kind === 'say') await net.hub.send({ room }, `#${index}`);
        // With logs, direct messages take no space from those of rooms.
        if (kind === 'tell' && !isTight) lines.push(await codeOf(net.hub.send({ user }, `#${index}`)));
        if (kind === 'remove') await net.hub.removeUser(user);
        if (kind === 'restart' && hasCrashes) {
          // On the same object, the next hub would take the crashed one for alive, and use no logs.
          await net.hub.settled();
          options.store = chosen(createMemoryHubStore(options.store!.contents()));
        }
        if (kind === 'restart') await net.restart(hasCrashes ? 'crash' : 'deploy');
        if (kind !== 'read') continue;
        const tab = net.open(user);
        await net.settle();
        await Promise.all([tab.client.close(), net.settle()]);
        lines.push(...tab.heard());
        read += tab.messages.length;
      }
      expect(JSON.stringify([options.store?.contents(), await net.hub.stop()])).not.toMatch(/#|logs/);
      return lines;
    }
    expect(await play(true)).toEqual(await play(false));
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
  expect(read).toBeGreaterThan(500);
});

test('a member without space hears of her gap, although the hub has crashed right after the append', async () => {
  const options = { store: createMemoryHubStore(), persistent: () => true, queueLimit: 2 };
  let isDead = false;
  const store = intercepted(withLogs(options.store), (name, call) =>
    isDead && name !== 'appendToLog' ? new Promise(() => {}) : call(),
  );
  const net = new Network({ ...options, store });
  await net.hub.join('nurse', 'ball');
  await net.hub.send({ room: 'ball' }, 'first');
  for (const user of ['juliet', 'romeo']) await net.hub.join(user, 'ball');
  const [juliet] = await net.connect('juliet');
  isDead = true;
  const sent = codeOf(juliet.client.send({ room: 'ball' }, 'second'));
  await net.flow();
  expect(juliet.messages).toEqual(['second']);

  net.wires.clear();
  net.hub = new Network({ ...options, store: createMemoryHubStore(options.store.contents()) }).hub;
  juliet.client.reconnect();
  await net.settle();
  const tabs = [juliet, net.open('romeo'), net.open('nurse')];
  await net.settle();
  const heard = tabs.map((tab) => tab.heard().filter((line) => /missed|first|second/.test(line)));
  expect([await sent, ...heard]).toEqual(['done', ['second'], ['second'], ['nurse has missed some of ball', 'first']]);
});
