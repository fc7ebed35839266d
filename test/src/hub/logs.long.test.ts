/** The logs of rooms when members have left or are full. @module */
import { expect, test, vi } from 'vitest';
import { createMemoryHubStore } from '../../../src/hub/index.ts';
import { sqliteHubStore } from '../../../src/stores/hub/sqlite.ts';
import { codeOf, intercepted, Network, withLogs } from './network.ts';

const persistent = () => true;

async function read(net: Network, user: string): Promise<string[]> {
  const [tab] = await net.connect(user);
  await Promise.all([tab.client.close(), net.settle()]);
  return tab.messages;
}

test.each([true, false])('checkpoints do not grow with guests who have left; a host reads: %s', async (hasHost) => {
  const store = withLogs(sqliteHubStore(':memory:'));
  const spies = [vi.spyOn(store, 'checkpointLog'), vi.spyOn(store, 'appendToLog')];
  const net = new Network({ store, persistent });
  await net.connect('host');
  if (hasHost) await net.hub.join('host', 'inn');
  for (let guest = 0; guest < 300; guest++) {
    for (const spy of spies) spy.mockClear();
    await net.hub.join(`guest ${guest}`, 'inn');
    await net.hub.send({ room: 'inn' }, `for ${guest}`);
    await net.hub.leave(`guest ${guest}`, 'inn');
    await net.hub.send({ room: 'inn' }, 'between');
    await net.settle();
  }
  const sizes = spies.flatMap(({ mock }) => mock.calls.map(([, checkpoint]) => JSON.stringify(checkpoint).length));
  expect(sizes.length).toBeGreaterThan(0);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(1_000);
  await net.restart('crash');
  expect([await read(net, 'guest 7'), await read(net, 'guest 7'), net.errors]).toEqual([['for 7'], [], []]);
  store.close();
});

test('2,000 members who leave at once cost one write each, however much they have not read', async () => {
  let writes = 0;
  const store = intercepted(withLogs(createMemoryHubStore()), (name, call) => {
    if (name === 'add' || name === 'checkpointLog') writes++;
    return call();
  });
  const net = new Network({ store, persistent, showsMembers: () => false });
  const names = Array.from({ length: 2_000 }, (_, number) => `user ${number}`);
  await Promise.all([...names, 'host'].map((name) => net.hub.join(name, 'all')));
  for (const text of 'abc') await net.hub.send({ room: 'all' }, text);
  await Promise.all(names.map((name) => net.hub.leave(name, 'all')));
  await net.hub.send({ room: 'all' }, 'd');
  await net.restart('crash');
  expect([writes, await read(net, 'user 1999')]).toEqual([2_001, [...'abc']]);
});

test.each(['none', 'before', 'after'])(
  'a leaver keeps her messages in order through a crash at any call; failure around a write: %s',
  async (failure) => {
    for (let failing = 1; failing <= (failure === 'none' ? 1 : 8); failing++) {
      const memory = createMemoryHubStore();
      const crashes = new Map<string, string>();
      let [due, checkpoints] = ['', 0];
      const store = intercepted(withLogs(memory), async (name, call) => {
        const fails = failure !== 'none' && name === 'checkpointLog' && ++checkpoints === failing;
        const result = fails && failure === 'before' ? undefined : call();
        crashes.set(JSON.stringify(memory.contents()), due);
        if (fails) throw new Error('away');
        return result;
      });
      const net = new Network({ store, persistent });
      await net.connect('host');
      await net.hub.join('host', 'inn');
      for (const texts of ['ab', 'cd']) {
        await net.hub.join('guest', 'inn');
        await net.hub.send({ room: 'inn' }, texts[0]!);
        await net.hub.send({ user: 'guest' }, texts[1]!);
        due += texts;
        await net.hub.leave('guest', 'inn');
        await net.hub.send({ room: 'inn' }, 'secret');
        await net.settle();
      }
      due = '';
      expect(await read(net, 'guest')).toEqual([...'abcd']);
      await net.advance(5_000);
      expect(JSON.stringify(memory.contents())).not.toContain('logs');
      for (const [contents, expected] of crashes) {
        const left = createMemoryHubStore(JSON.parse(contents));
        const next = new Network({ store: left, persistent });
        expect((await read(next, 'guest')).join('')).toMatch(new RegExp(`^(?=${expected})a?b?c?d?$`));
        await read(next, 'host');
        expect(JSON.stringify(left.contents())).not.toContain('logs');
      }
    }
  },
);

test('a send that is repeated while all are full is a gap only for those who lack it', async () => {
  const options = { store: createMemoryHubStore(), persistent, queueLimit: 2 };
  let isDead = false;
  const store = intercepted(withLogs(options.store), (name, call) =>
    isDead && name !== 'appendToLog' ? new Promise(() => {}) : call(),
  );
  const net = new Network({ ...options, store });
  await net.hub.join('nurse', 'ball');
  await net.hub.send({ room: 'ball' }, 'first');
  await net.hub.join('romeo', 'ball');
  const [juliet] = await net.connect('juliet');
  await net.hub.join('juliet', 'ball');
  await net.settle();
  isDead = true;
  const sent = codeOf(juliet.client.send({ room: 'ball' }, 'second'));
  await net.flow();

  // The sender is full too: she acknowledges nothing for longer than a burst may last.
  net.wires.clear();
  const next = new Network({ ...options, store: createMemoryHubStore(options.store.contents()), allow: () => allowed });
  let allow!: (isAllowed: boolean) => void;
  const allowed = new Promise<boolean>((resolve) => (allow = resolve));
  net.hub = next.hub;
  juliet.client.reconnect();
  await net.flow();
  await net.hub.join('juliet', 'inn');
  for (const text of 'abc') await net.hub.send({ room: 'inn' }, text);
  next.clock.advance(5_000);
  allow(true);
  await net.settle();
  const tabs = [net.open('romeo'), net.open('nurse')];
  await net.settle();
  const heard = tabs.map((tab) => tab.heard().filter((line) => /missed|first|second/.test(line)));
  expect([await sent, ...heard]).toEqual(['done', ['second'], ['nurse has missed some of ball', 'first']]);
});
