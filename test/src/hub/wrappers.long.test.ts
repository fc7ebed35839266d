/** Nothing reaches a store around a wrapper that encrypts. @module */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { HubStore } from '../../../src/hub/index.ts';
import { sqliteHubStore } from '../../../src/stores/hub/sqlite.ts';
import { temporaryFolder } from '../embedded/embedded.ts';
import { codeOf, Network } from './network.ts';

const persistent = () => true;

function opened(folder = temporaryFolder()) {
  const store = sqliteHubStore(join(folder, 'hub.db'));
  onTestFinished(() => store.close());
  const files = () => readdirSync(folder).map((name) => readFileSync(join(folder, name), 'latin1'));
  return { store, folder, written: () => files().join() };
}

const encrypting = ({ add, save, load }: HubStore): Partial<HubStore> => ({
  add: (user, { id, json }, limit) => add(user, { id, json: btoa(json) }, limit),
  save: (user, state) => save(user, btoa(state)),
  async load(user) {
    const { state, messages } = await load(user);
    return { state: state && atob(state), messages: messages.map(({ id, json }) => ({ id, json: atob(json) })) };
  },
});

type Wrap = (store: ReturnType<typeof sqliteHubStore>, own: Partial<HubStore>) => HubStore;
const wraps: Record<string, Wrap> = {
  'a spread': (store, own) => ({ ...store, ...own }),
  assignment: (store, own) => Object.assign(store, own),
  inheritance: (store, own) => Object.assign(Object.create(store), own),
  'a proxy that binds every method': (store, own) =>
    new Proxy(store, { get: (_, name) => Reflect.get(name in own ? own : store, name)?.bind(store) }),
  'a proxy of another object': (store, own) =>
    new Proxy(own, { get: (_, name) => Reflect.get(name in own ? own : store, name) }) as HubStore,
  'a copy of its entries': (store, own) => ({ ...Object.fromEntries(Object.entries(store)), ...own }) as HubStore,
};

describe.each(Object.entries(wraps))('wrapped by %s', (_, wrap) => {
  test('a stop leaves no clear text, and the next hub resumes all connections', async () => {
    const { store, written } = opened();
    const onMessage = () => 'secret reply';
    const net = new Network({ store: wrap(store, encrypting(store)), onMessage, replies: true });
    const [juliet, phone, desk] = await net.connect('juliet', 'romeo', 'romeo');
    await net.hub.setStatus('juliet', 'secret status');
    for (const user of ['juliet', 'romeo']) await net.hub.join(user, 'ball');
    await net.settle();
    await net.cut(phone);
    // Only the phone's queue has this one, since the desk acknowledges it.
    await net.hub.send({ user: 'romeo' }, 'secret 1');
    await net.settle();
    await net.cut(desk);
    await net.hub.send({ room: 'ball' }, 'secret 2');
    await Promise.all([juliet.client.send('server', 'ask'), net.settle()]);
    for (const tab of [juliet, phone, desk]) tab.heard();

    await net.hub.stop();
    expect(written()).not.toContain('secret');
    await net.restart('crash');
    for (const { client } of [juliet, phone, desk]) client.reconnect();
    await net.settle();
    expect([juliet, phone, desk].map((tab) => tab.heard())).toEqual([
      ['disconnected', 'resumed'],
      ['disconnected', 'resumed', 'secret 1', 'secret 2'],
      ['disconnected', 'resumed', 'secret 2'],
    ]);
    expect([net.hub.statusOf('juliet'), (await store.load('romeo')).messages]).toEqual(['secret status', []]);
    expect(net.errors).toEqual([]);
  });

  test('a log from before the wrapper is read in order with what the wrapper has stored', async () => {
    const { store, written } = opened();
    const options = { store: store as HubStore, persistent };
    const net = new Network(options);
    await net.hub.join('nurse', 'ball');
    await net.hub.send({ room: 'ball' }, 'logged');
    await net.hub.stop();
    Object.assign(options, { store: wrap(store, encrypting(store)) });
    await net.restart('crash');
    await net.hub.setStatus('nurse', 'secret status');
    await net.hub.send({ room: 'ball' }, 'secret');
    expect([(await net.connect('nurse'))[0].messages, net.errors]).toEqual([['logged', 'secret'], []]);
    expect(written()).not.toContain('secret');
  });
});

test('a wrapper that hides names gets no handover, and its hub goes on from `restore`', async () => {
  const { store, written } = opened();
  const names = ['add', 'remove', 'save', 'load', 'deleteState'] as const;
  const hiding = names.map((name) => [
    name,
    (user: string, ...rest: unknown[]) => Reflect.apply(store[name], store, [btoa(user), ...rest]),
  ]);
  const net = new Network({ store: { ...store, ...Object.fromEntries(hiding) } });
  const [juliet] = await net.connect('juliet');
  await net.hub.setStatus('juliet', 'away');
  await net.settle();
  juliet.heard();
  await net.restart('deploy');
  juliet.client.reconnect();
  await net.settle();
  expect([juliet.heard(), net.errors]).toEqual([['disconnected', 'resumed'], []]);
  expect(written()).not.toContain('juliet');
});

test('a write that a wrapper holds while its hub loses the store is fenced out', async () => {
  const { store, folder } = opened();
  const gate = Promise.withResolvers<void>();
  const old = new Network({ store: { ...store, add: (...given) => gate.promise.then(() => store.add(...given)) } });
  await old.settle();
  const late = codeOf(old.hub.send({ user: 'romeo' }, 'late'));
  rmSync(join(folder, 'hub.db-lock'));
  await new Network({ store: opened(folder).store }).settle();
  expect(await codeOf(old.hub.setStatus('juliet', 'away'))).toBe('closed');
  gate.resolve();
  expect([await late, (await store.load('romeo')).messages]).toEqual(['closed', []]);
});
