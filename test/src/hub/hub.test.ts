/** The hub with its real client, judged by what clients hear. Spec: DESIGN D1, D4, D5, D6. @module */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { AnyActorRef, AnyMachineSnapshot } from 'xstate';
import { createHub } from '../../../src/hub/hub.ts';
import { createMemoryHubStore } from '../../../src/hub/store.ts';
import type { HubStore } from '../../../src/hub/store.ts';
import { codeOf, Network } from './network.ts';

describe('hub: delivery', () => {
  test('a message reaches all connections of a user, one connection, or a room', async () => {
    const net = new Network();
    const [juliet, phone, laptop, nurse] = await net.connect('juliet', 'romeo', 'romeo', 'nurse');
    await Promise.all([net.hub.join('juliet', 'ball'), net.hub.join('romeo', 'ball')]);
    void juliet.client.send({ user: 'romeo' }, 'to both');
    void juliet.client.send({ user: 'romeo', connection: net.hub.connectionsOf('romeo')[0]! }, 'to the phone');
    void juliet.client.send({ room: 'ball' }, 'to the room');
    const outsider = codeOf(nurse.client.send({ room: 'ball' }, 'from outside'));
    await net.settle();
    expect([phone, laptop, juliet, nurse].map((tab) => tab.messages)).toEqual([
      ['to both', 'to the phone', 'to the room'],
      ['to both', 'to the room'],
      ['to the room'],
      [],
    ]);
    expect(await outsider).toBe('forbidden');
  });

  test('what was for a connection that has ended goes to the user', async () => {
    const net = new Network();
    const [phone, laptop] = await net.connect('romeo', 'romeo');
    await net.cut(phone);
    await net.hub.send({ user: 'romeo', connection: net.hub.connectionsOf('romeo')[0]! }, 'private');
    await net.hub.send({ user: 'romeo' }, 'common');
    await net.advance(30_000);
    expect(laptop.messages).toEqual(['common', 'private']);
  });

  test('a new page gets at once what was written to the socket of the old one, and only once', async () => {
    const net = new Network();
    const [old] = await net.connect('romeo');
    old.wire.isDead = true;
    await net.hub.send({ user: 'romeo' }, 'hello');
    const [fresh] = await net.connect('romeo');
    await net.cut(old);
    await net.advance(30_000);
    const [third] = await net.connect('romeo');
    expect([fresh.messages, third.messages]).toEqual([['hello'], []]);
  });

  test('a request whose answer was lost is not carried out again, even after the connection has expired', async () => {
    const handled: string[] = [];
    const net = new Network({
      onMessage: ({ message }) => handled.push(message),
      allow: ({ type }) => type !== 'join',
    });
    const [juliet] = await net.connect('juliet');
    const answers = [juliet.client.send('server', 'once'), juliet.client.join('ball')].map(codeOf);
    for (const arrive of juliet.wire.up.splice(0)) arrive();
    await net.cut(juliet);
    await net.advance(30_000);
    juliet.client.reconnect();
    await net.settle();
    expect([handled, await Promise.all(answers)]).toEqual([['once'], ['done', 'forbidden']]);
  });

  test('a send resolves, and is delivered, only when the store has the message', async () => {
    const memory = createMemoryHubStore();
    const gate = Promise.withResolvers<void>();
    const net = new Network({ store: { ...memory, add: (...args) => gate.promise.then(() => memory.add(...args)) } });
    const [romeo] = await net.connect('romeo');
    const sent = codeOf(net.hub.send({ user: 'romeo' }, 'hello'));
    const early = await Promise.race([sent, new Promise((resolve) => setImmediate(resolve, 'pending'))]);
    expect([early, romeo.wire.down]).toEqual(['pending', []]);
    gate.resolve();
    await net.settle();
    expect([await sent, romeo.messages, memory.contents()]).toEqual(['done', ['hello'], []]);
  });

  test('a failure of the store reaches the sender, and the next message goes through', async () => {
    const memory = createMemoryHubStore();
    const add: HubStore['add'] = (user, message, limit) =>
      message.json.includes('bad') ? Promise.reject(new Error('disk full')) : memory.add(user, message, limit);
    const net = new Network({ store: { ...memory, add } });
    const [romeo] = await net.connect('romeo');
    const sends = [net.hub, romeo.client].flatMap((from) =>
      ['bad', 'good'].map((text) => from.send({ user: 'romeo' }, text)),
    );
    const codes = Promise.all(sends.map(codeOf));
    await net.settle();
    expect([await codes, romeo.messages]).toEqual([
      ['failed', 'done', 'failed', 'done'],
      ['good', 'good'],
    ]);
    expect(net.errors).toEqual([new Error('disk full')]);
  });

  test('at the limit a send is refused, a member leaves the room, and a connection that lags ends', async () => {
    const net = new Network({ queueLimit: 2 });
    const [romeo, phone, laptop] = await net.connect('romeo', 'juliet', 'juliet');
    await Promise.all([net.hub.join('juliet', 'ball'), net.hub.join('romeo', 'ball')]);
    await net.settle();
    await net.cut(romeo);
    await net.cut(phone);
    for (const text of ['1', '2', '3']) await net.hub.send({ room: 'ball' }, text).then(() => net.settle());
    expect(await codeOf(net.hub.send({ user: 'romeo' }, '4'))).toBe('full');
    expect([laptop.messages, net.hub.connectionsOf('juliet').length]).toEqual([['1', '2', '3'], 1]);
    romeo.heard();
    romeo.client.reconnect();
    await net.settle();
    expect(romeo.heard()).toEqual(['disconnected', 'resumed', '1', '2', 'romeo left ball']);
  });
});

describe('hub: presence', () => {
  test('others see no change when a user reconnects, reloads, or opens and closes a second tab', async () => {
    const net = new Network();
    const [juliet, romeo] = await net.connect('juliet', 'romeo');
    const first = romeo.wire;
    first.isDead = true;
    romeo.client.reconnect();
    await net.settle();
    first.closed();
    romeo.reload();
    const [second] = await net.connect('romeo');
    void second.client.close();
    await net.advance(60_000);
    await net.hub.send({ user: 'romeo' }, 'still there');
    await net.settle();
    expect([juliet.heard(), romeo.messages]).toEqual([[], ['still there']]);
    await net.cut(romeo);
    await net.advance(29_999);
    expect(juliet.heard()).toEqual([]);
    await net.advance(1);
    expect(juliet.heard()).toEqual(['romeo is null']);
  });

  test('a hidden user gets messages, and stays hidden in a new tab, in rooms, and after a deploy or a crash', async () => {
    const net = new Network({ store: createMemoryHubStore() });
    const [juliet, romeo] = await net.connect('juliet', 'romeo');
    await Promise.all([net.hub.join('juliet', 'ball'), net.hub.join('romeo', 'ball')]);
    await net.settle();
    const older = net.hub.snapshot();
    juliet.heard();
    void romeo.client.setStatus(null);
    await net.connect('romeo');
    expect(juliet.heard()).toEqual(['romeo is null', 'romeo left ball']);
    for (const [how, snapshot] of [['deploy'], ['crash', older], ['crash']] as const) {
      await net.restart(how, snapshot);
      for (const tab of [romeo, juliet]) tab.client.reconnect();
      void juliet.client.send({ user: 'romeo' }, how);
      await net.settle();
    }
    expect(juliet.heard().filter((line) => line.includes('romeo'))).toEqual([]);
    expect(romeo.messages).toEqual(['deploy', 'crash', 'crash']);
  });

  test('only contacts see each other', async () => {
    const net = new Network({ contacts: (user) => ({ juliet: ['romeo'], romeo: ['juliet'] })[user] ?? [] });
    const tabs = await net.connect('tybalt', 'juliet', 'romeo');
    const seen = tabs.map(({ client }) => [...client.presence.keys()].sort());
    expect(seen).toEqual([['tybalt'], ['juliet', 'romeo'], ['juliet', 'romeo']]);
  });

  test.each(['client', 'server'])('a leaver hears of its own leave before the %s ends the connection', async (who) => {
    const net = new Network();
    const [juliet, romeo] = await net.connect('juliet', 'romeo');
    await Promise.all([net.hub.join('juliet', 'ball'), net.hub.join('romeo', 'ball')]);
    await net.settle();
    for (const tab of [juliet, romeo]) tab.heard();
    await net.hub.send({ user: 'romeo' }, 'under way');
    if (who === 'client') void romeo.client.close();
    else net.hub.end('romeo');
    await net.settle();
    expect(romeo.heard()).toEqual(['under way', 'romeo is null', 'romeo left ball', 'closed']);
    expect(juliet.heard()).toEqual(['romeo is null', 'romeo left ball']);
    expect([net.hub.connectionsOf('romeo'), (await net.connect('romeo'))[0].messages]).toEqual([[], []]);
  });

  test('a route drains until the client confirms its end, for five seconds at most', async () => {
    const net = new Network();
    const [romeo] = await net.connect('romeo');
    romeo.wire.isDead = true;
    net.hub.end('romeo');
    await net.advance(4_999);
    expect(net.hub.connectionsOf('romeo')).toHaveLength(1);
    await net.advance(1);
    expect(net.hub.connectionsOf('romeo')).toEqual([]);
  });
});

describe('hub: sockets and restarts', () => {
  test('both ends find a half-open socket, and what both wrote to it arrives', async () => {
    const net = new Network({ heartbeat: 1_000 });
    const [juliet, romeo] = [net.open('juliet'), net.open('romeo', { retryDelay: () => 10 })];
    await net.settle();
    romeo.wire.isDead = true;
    void romeo.client.send({ user: 'juliet' }, 'up');
    void juliet.client.send({ user: 'romeo' }, 'down');
    for (let turn = 0; turn < 10; turn += 1) await net.advance(500);
    expect([juliet.messages, romeo.messages]).toEqual([['up'], ['down']]);
    expect(juliet.heard()).not.toContain('disconnected');
  });

  test('a snapshot has the timers and the default store, and a stopped hub has no timer', async () => {
    const net = new Network({ heartbeat: 60_000 });
    const [juliet, romeo] = await net.connect('juliet', 'romeo');
    await net.cut(romeo);
    await net.advance(20_000);
    await net.hub.send({ user: 'nurse' }, 'for later');
    const old = net.hub;
    await net.restart('deploy');
    juliet.client.reconnect();
    await net.advance(0);
    await net.advance(9_999);
    expect(juliet.heard()).toEqual(['disconnected', 'resumed']);
    await net.advance(1);
    expect(juliet.heard()).toEqual(['romeo is null']);
    const [nurse] = await net.connect('nurse');
    expect([nurse.messages, await codeOf(old.send({ user: 'nurse' }, 'late'))]).toEqual([['for later'], 'closed']);
    await net.hub.stop();
    for (const tab of [juliet, romeo, nurse]) tab.client.stop();
    expect(net.clock.pending).toBe(0);
  });

  test('a connection that had no timeout gets that of the hub that restores it', async () => {
    const net = new Network({ resumptionTimeout: Infinity });
    await net.connect('romeo');
    const hub = createHub({ restore: await net.hub.stop(), clock: net.clock, resumptionTimeout: 1_000 });
    expect(hub.connectionsOf('romeo')).toHaveLength(1);
    net.clock.advance(1_000);
    expect(hub.connectionsOf('romeo')).toEqual([]);
  });

  test('a late hello of an old socket does not take the connection', async () => {
    const net = new Network();
    const [romeo] = await net.connect('romeo');
    romeo.client.reconnect();
    const slow = romeo.wire;
    slow.down.shift()!();
    await net.hub.settled();
    slow.isDead = true;
    romeo.client.reconnect();
    await net.settle();
    romeo.heard();
    slow.isDead = false;
    await net.hub.send({ user: 'romeo' }, 'hello');
    await net.settle();
    expect(romeo.heard()).toEqual(['hello']);
  });

  test('nothing follows a message that a socket refused, and it comes on the next socket', async () => {
    const errors: unknown[] = [];
    const hub = createHub<string>({ heartbeat: Infinity, onError: (error) => errors.push(error) });
    const written: string[] = [];
    const hello = (attempt: number) =>
      JSON.stringify({ type: 'hello', client: 'a', attempt, earlier: [], batches: true });
    const send = (failing: string) => (text: string) => {
      const { message } = JSON.parse(text);
      if (message === failing) throw new Error('broken');
      if (message) written.push(message);
    };
    await Promise.all(['a', 'b'].map((text) => hub.send({ user: 'romeo' }, text)));
    for (const [attempt, failing] of ['a', ''].entries()) {
      hub.accept('romeo', { send: send(failing), close() {} }).receive(hello(attempt));
      await hub.settled();
    }
    expect([written, errors]).toEqual([['a', 'b'], [new Error('broken')]]);
    await hub.stop();
  });

  test('no frame of one client disturbs another, or throws', async () => {
    const field = fc.oneof(
      fc.jsonValue(),
      fc.constantFrom('ball', 'server', { user: 'nobody' }, { room: 'x' }, 0, 1, 2),
    );
    const type = fc.constantFrom('hello', 'ack', 'end', 'send', 'status', 'join', 'leave', 'close', 'other');
    const frame = fc.record({
      type,
      seq: fc.nat(9),
      to: field,
      room: field,
      message: field,
      status: field,
      received: field,
    });
    const texts = fc.array(
      fc.oneof(
        { weight: 9, arbitrary: frame.map((each) => JSON.stringify(each)) },
        { weight: 1, arbitrary: fc.json() },
      ),
    );
    const property = fc.property(texts, async (frames) => {
      const net = new Network();
      const [juliet] = await net.connect('juliet');
      const link = net.hub.accept('tybalt', { send() {}, close() {} });
      for (const text of ['{"type":"hello","client":"a","attempt":1,"earlier":[],"batches":true}', ...frames]) {
        link.receive(text);
        await net.hub.settled();
      }
      void juliet.client.send({ user: 'juliet' }, 'fine');
      await net.settle();
      expect([juliet.messages, net.errors]).toEqual([['fine'], []]);
    });
    await fc.assert(property, { seed: 1, numRuns: 100 });
  });

  test('bad options, addresses and messages get a clear error', async () => {
    for (const options of [
      { heartbeat: 0 },
      { queueLimit: 1.5 },
      { resumptionTimeout: NaN },
      { restore: {} as never },
    ]) {
      expect(() => createHub(options)).toThrow(`The option ${Object.keys(options)[0]} of createHub must be`);
    }
    const net = new Network();
    const [{ client }] = await net.connect('romeo');
    const codes = [net.hub, client].flatMap((from) =>
      [from.send({} as never, 'x'), from.send({ user: '' }, 'x'), from.send({ user: 'a' }, 1n as never)].map(codeOf),
    );
    codes.push(codeOf(client.send({ user: 'a' }, 'x'.repeat(100_000))), codeOf(client.setStatus('x'.repeat(1_000))));
    await net.settle();
    expect(await Promise.all(codes)).toEqual(Array(8).fill('invalid'));
  });

  test('inspect is told of actors that follow the machines, also after a restore', async () => {
    const states = new Map<string, unknown>();
    const net = new Network({
      inspect(event) {
        if (event.type !== '@xstate.snapshot') return;
        states.set(
          (event.actorRef as AnyActorRef).id.replace(/ .*\//, ' '),
          (event.snapshot as AnyMachineSnapshot).value,
        );
      },
    });
    await net.connect('romeo');
    await net.restart('deploy');
    const expected = { 'romeo session': 'detached', 'romeo route': 'detached', 'romeo presence': 'available' };
    expect(Object.fromEntries(states)).toEqual(expected);
    await net.advance(30_000);
    expect([...states.values()].sort()).toEqual(['closed', 'ended', 'ended']);
  });
});

test('hub: over any history of faults, each client gets its messages once and in order, and sees the true presence', async () => {
  const users = ['juliet', 'romeo', 'nurse'];
  const kinds = [
    'send',
    'send',
    'send',
    'up',
    'up',
    'down',
    'down',
    'wait',
    'settle',
    'half-open',
    'cut',
    'reconnect',
    'reload',
    'status',
    'expire',
    'deploy',
    'crash',
    'snapshot',
  ] as const;
  const history = fc.array(fc.tuple(fc.constantFrom(...kinds), fc.nat(2), fc.nat(2)), { minLength: 30, maxLength: 80 });
  let delivered = 0;
  const property = fc.property(history, async (acts) => {
    const net = new Network({ store: createMemoryHubStore() });
    const tabs = await net.connect(...users);
    const sent: string[] = [];
    const statuses = new Map<string, string | null>(users.map((user) => [user, 'online']));
    let older: Parameters<Network['restart']>[1];
    for (const [kind, who, other] of acts) {
      const tab = tabs[who]!;
      const { client, wire } = tab;
      if (kind === 'send') {
        sent.push(`${who}>${other} ${sent.length}`);
        void client.send({ user: users[other]! }, sent.at(-1)!);
      } else if (kind === 'status') {
        statuses.set(tab.user, ['online', 'away', null][other] as string | null);
        void client.setStatus(statuses.get(tab.user) ?? null);
      } else if (kind === 'up' || kind === 'down') {
        if (!wire.isDead) for (const arrive of wire[kind].splice(0, other + 1)) arrive();
      } else if (kind === 'wait') await net.hub.settled();
      else if (kind === 'settle') await net.settle();
      else if (kind === 'half-open') wire.isDead = true;
      else if (kind === 'cut') await net.cut(tab);
      else if (kind === 'reconnect') client.reconnect();
      else if (kind === 'reload') tab.reload();
      else if (kind === 'expire') net.clock.advance(15_000 * (other + 1));
      else if (kind === 'snapshot') older = net.hub.snapshot();
      else await net.restart(kind, other === 0 ? older : undefined);
      if (other > 0) await net.hub.settled();
    }
    for (const { client } of tabs) client.reconnect();
    await net.settle();
    for (const [to, { messages, client }] of tabs.entries()) {
      for (const from of users.keys()) {
        const isPair = (text: string) => text.startsWith(`${from}>${to}`);
        expect(messages.filter(isPair)).toEqual(sent.filter(isPair));
      }
      expect(new Map(client.presence)).toEqual(new Map([...statuses].filter(([, status]) => status !== null)));
    }
    expect(net.errors).toEqual([]);
    delivered += sent.length;
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
  expect(delivered).toBeGreaterThan(1_000);
});
