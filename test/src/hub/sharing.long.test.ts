/** A store that its hub doesn't have to itself: the program reads it, or gives it to a second hub. @module */
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createHub, createMemoryHubStore } from '../../../src/hub/index.ts';
import type { HubStore } from '../../../src/hub/index.ts';
import { sqliteHubStore } from '../../../src/stores/hub/sqlite.ts';
import { temporaryFolder } from '../embedded/embedded.ts';
import { codeOf, intercepted, Network } from './network.ts';

const persistent = () => true;
const textsOf = async (store: HubStore, user: string) =>
  (await store.load(user)).messages.map(({ json }) => JSON.parse(json).message);

describe.each<[string, () => HubStore]>([
  ['memory', createMemoryHubStore],
  ['SQLite', () => sqliteHubStore(':memory:')],
  ['a proxy around every method', () => intercepted(sqliteHubStore(':memory:'), (_, call) => call())],
])('%s', (_, create) => {
  test("in a copy, `load` lists a room's messages, and `remove` takes them back", async () => {
    const store = { ...create() };
    const net = new Network({ store, persistent });
    await net.hub.join('nurse', 'ball');
    for (const text of ['one', 'two']) await net.hub.send({ room: 'ball' }, text);
    expect(await textsOf(store, 'nurse')).toEqual(['one', 'two']);
    await store.remove('nurse', [(await store.load('nurse')).messages[0]!.id]);
    expect((await net.connect('nurse'))[0].messages).toEqual(['two']);
  });

  test('two hubs both run, and lose nothing', async () => {
    const options = { store: create(), persistent };
    const first = new Network(options);
    const [juliet] = await first.connect('juliet');
    for (const user of ['juliet', 'romeo', 'nurse']) await first.hub.join(user, 'ball');
    await first.hub.send({ room: 'ball' }, 'a');
    const overlapping = ['b', 'c'].map((text) => first.hub.send({ room: 'ball' }, text));
    const second = new Network(options);
    await Promise.all([...overlapping, second.hub.settled()]);
    await first.hub.send({ room: 'ball' }, 'd');
    await second.hub.send({ room: 'ball' }, 'e');
    await first.settle();
    expect((await second.connect('romeo'))[0].messages).toEqual([...'abcde']);
    expect([first.hub.role(), second.hub.role(), juliet.messages]).toEqual(['active', 'active', [...'abcd']]);
    await second.hub.stop();
    await first.hub.send({ room: 'ball' }, 'f');
    await first.hub.stop();
    const third = new Network(options);
    expect((await third.connect('nurse'))[0].messages).toEqual([...'abcdef']);
    expect([...first.errors, ...second.errors, ...third.errors]).toEqual([]);
  });

  test('two hubs each go on from their own snapshot', async () => {
    const store = create();
    const nets = [new Network({ store }), new Network({ store })] as const;
    await Promise.all([nets[0].connect('juliet'), nets[1].connect('romeo')]);
    for (const { hub } of nets) await hub.stop();
    for (const net of nets) await net.restart('deploy').then(() => net.settle());
    expect(nets.map(({ hub }) => ['juliet', 'romeo'].filter((user) => hub.statusOf(user)))).toEqual([
      ['juliet'],
      ['romeo'],
    ]);
  });
});

test('another process gets the file when the last hub of a store object has stopped', async () => {
  const file = join(temporaryFolder(), 'hub.db');
  const [shared, other] = [sqliteHubStore(file), sqliteHubStore(file)];
  onTestFinished(() => [shared, other].forEach((store) => store.close()));
  const hubs = [createHub({ store: shared }), createHub({ store: shared })];
  for (const hub of hubs) await hub.settled();
  const [next, roles] = [new Network({ store: other }), [] as string[]];
  for (const hub of hubs) {
    await hub.stop();
    await next.advance(200);
    roles.push(next.hub.role());
  }
  expect(roles).toEqual(['standby', 'active']);
});

test('a stop waits beyond its time for a store that keeps answering, and takes no further request then', async () => {
  const memory = createMemoryHubStore();
  const pause = () => new Promise<void>((resolve) => net.clock.setTimeout(resolve, 400));
  const store: HubStore = { ...memory, add: (...given) => pause().then(() => memory.add(...given)) };
  const net = new Network({ store });
  const sent = [...'abcde'].map((text) => codeOf(net.hub.send({ user: 'nurse' }, text)));
  const stopped = net.hub.stop({ timeout: 0 });
  for (let step = 0; step < 25; step++) {
    if (step === 10) sent.push(codeOf(net.hub.send({ user: 'nurse' }, 'late')));
    await net.flow(100);
  }
  expect([await Promise.all(sent), (await stopped).unsaved]).toEqual([[...Array(5).fill('done'), 'closed'], undefined]);
  expect(await textsOf(memory, 'nurse')).toEqual([...'abcde']);
});
