/** Custom stores, and the pages and hubs of 741f7705 and b6b4fd04, work beside today's hub. Not here: the built-in
 *  stores of each release (programs.long.test.ts). @module */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createMemoryHubStore } from '../../machines/index.ts';
import type { HubStore } from '../../machines/index.ts';
import { sqliteHubStore } from '../../src/stores/hub/sqlite.ts';
import { temporaryFolder } from '../src/embedded/embedded.ts';
import { codeOf, Network } from '../src/hub/network.ts';
import { checkUpgrade } from './hub-upgrade.ts';
import { previous, withOwners } from './hub.ts';

test('a hub of b6b4fd04 starts as after a crash from the handover of a wrapped store', async () => {
  const inner = sqliteHubStore(':memory:');
  const net = new Network({ store: { ...inner, add: (...given) => inner.add(...given) } });
  await net.cut((await net.connect('romeo'))[0]);
  await net.hub.send({ user: 'romeo' }, 'kept');
  await net.hub.stop();
  net.makers.createHub = withOwners.createHub;
  await net.restart('crash');
  expect([(await net.connect('romeo'))[0].messages, net.errors]).toEqual([['kept'], []]);
});

test('a custom store that has every method of then', async () => {
  const { add, remove, save, load, deleteState, setMember, members } = previous.sqliteHubStore(':memory:');
  const store: Required<HubStore> = { add, remove, save, load, deleteState, setMember, members };
  await checkUpgrade(store, () => store);
});

test.each([createMemoryHubStore, () => sqliteHubStore(':memory:')])(
  'a wrapper sees each message (%#)',
  async (create) => {
    const [inner, notified] = [create(), [] as string[]];
    const add: HubStore['add'] = (user, message, limit) => {
      if (user === 'nurse') notified.push(JSON.parse(message.json).message);
      return inner.add(user, message, limit);
    };
    await checkUpgrade({ ...inner, add }, () => ({ ...inner, add }));
    expect(notified).toEqual(['before', 'direct', 'unsent', 'after']);
  },
);

test.each(['createHub', 'createHubClient'] as const)('%s of then works with a slow hello of today', async (name) => {
  const net = new Network({}, { [name]: previous[name] });
  const romeo = net.open('romeo');
  const sent = codeOf(romeo.client.send({ user: 'romeo' }, 'hello'));
  await net.advance(1_000);
  expect([await sent, romeo.heard(), net.errors]).toEqual(['done', ['connected', 'romeo is online', 'hello'], []]);
});

const wrappers: Record<string, (store: HubStore, own: Partial<HubStore>) => HubStore> = {
  assignment: (store, own) => Object.assign(store, own),
  inheritance: (store, own) => Object.assign(Object.create(store), own),
  'a proxy': (store, own) => new Proxy(store, { get: (_, name) => Reflect.get(name in own ? own : store, name) }),
};

test.each(Object.entries(wrappers))('a store that is wrapped by %s encodes each message', async (_, wrap) => {
  const inner = createMemoryHubStore();
  const { add, load } = inner;
  const store = wrap(inner, {
    add: (user, { id, json }, limit) => add(user, { id, json: btoa(json) }, limit),
    async load(user) {
      const { state, messages } = await load(user);
      return { state, messages: messages.map(({ id, json }) => ({ id, json: atob(json) })) };
    },
  });
  await checkUpgrade(store, () => store);
});

test('a user who is removed during a rollback stays out of her room after the next upgrade', async () => {
  const file = join(temporaryFolder(), 'hub.db');
  const options = { store: sqliteHubStore(file), persistent: () => true, roomLogs: false };
  onTestFinished(() => options.store.close());
  const net = new Network(options);
  for (const { user } of await net.connect('juliet', 'tybalt')) await net.hub.join(user, 'staff');
  await net.hub.stop();

  const store = previous.sqliteHubStore(file);
  const old = new Network({ ...options, store }, previous);
  await old.hub.removeUser('tybalt');
  const restore = await old.hub.stop();
  store.close();

  await net.restart('crash', restore);
  await net.hub.send({ room: 'staff' }, 'secret');
  const tabs = await net.connect('juliet', 'tybalt');
  expect(tabs.map(({ messages }) => messages)).toEqual([['secret'], []]);
});
