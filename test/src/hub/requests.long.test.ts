/** Requests to a hub: replies, time limits, rates, volatile messages, and what a slow callback holds up. @module */
import { describe, expect, test } from 'vitest';
import { createHub, createMemoryHubStore, HubError } from '../../../src/hub/index.ts';
import type { HubServerEvent } from '../../../src/hub/index.ts';
import { codeOf, Network } from './network.ts';

const outcomeOf = (promise: Promise<unknown>) =>
  promise.catch(({ code, data, uncertain }) => ({ code, data, uncertain }));

describe('replies', () => {
  function onMessage({ message }: { message: string }) {
    if (message === 'no') throw new HubError('forbidden', 'private', { data: { reason: 'too young' } });
    if (message === 'bug') throw new Error('private');
    return message === 'map' ? new Map() : { echo: message };
  }

  test('a value and a typed error reach the sender once, also when the answer is lost and the hub replaced', async () => {
    const handled: string[] = [];
    const net = new Network({ replies: true, onMessage: (each) => handled.push(each.message) && onMessage(each) });
    const [juliet] = await net.connect('juliet');
    const answers = ['yes', 'no', 'bug', 'map'].map((text) => outcomeOf(juliet.client.send('server', text)));
    for (const arrive of juliet.wire.up.splice(0)) arrive();
    await net.cut(juliet);
    await net.advance(30_000);
    await net.restart('deploy');
    juliet.client.reconnect();
    await net.settle();
    expect(await Promise.all(answers)).toEqual([
      { echo: 'yes' },
      { code: 'forbidden', data: { reason: 'too young' }, uncertain: false },
      ...Array(2).fill({ code: 'failed', uncertain: false }),
    ]);
    expect([handled, net.errors.length]).toEqual([['yes', 'no', 'bug', 'map'], 2]);
    expect(JSON.stringify(net.hub.snapshot().users)).not.toContain('echo');
  });

  test('without the option no value leaves the server', async () => {
    const net = new Network({ onMessage });
    const [{ client }] = await net.connect('juliet');
    const answers = Promise.all(['yes', 'map'].map((text) => client.send('server', text)));
    await net.settle();
    expect(await answers).toEqual([undefined, undefined]);
  });

  test('the replies that wait are bounded, and one that was dropped is an error', async () => {
    const net = new Network({ replies: true, onMessage: () => 'x'.repeat(90_000) });
    const [juliet] = await net.connect('juliet');
    const answers = Array.from({ length: 20 }, () => codeOf(juliet.client.send('server', 'more')));
    for (const arrive of juliet.wire.up.splice(0)) arrive();
    await net.cut(juliet);
    juliet.client.reconnect();
    await net.settle();
    expect(await Promise.all(answers)).toEqual([...Array(9).fill('failed'), ...Array(11).fill('done')]);
  });
});

test('a send ends at its timeout or signal, says whether it may have arrived, and is not sent again', async () => {
  const net = new Network();
  const [juliet, romeo] = await net.connect('juliet', 'romeo');
  const controller = new AbortController();
  const send = (text: string, options: object) => outcomeOf(juliet.client.send({ user: 'romeo' }, text, options));
  const answered = send('in time', { timeout: 1_000, signal: controller.signal });
  await net.settle();
  juliet.wire.isDead = true;
  const written = send('written', { timeout: 1_000 });
  juliet.client.reconnect();
  juliet.wire.isDead = true;
  const waiting = [send('waiting', { signal: controller.signal }), send('kept', {})];
  await net.advance(1_000);
  controller.abort();
  const late = send('late', { signal: controller.signal });
  juliet.client.reconnect();
  await net.settle();
  const aborted = { code: 'aborted', uncertain: false };
  expect(await Promise.all([answered, written, ...waiting, late])).toEqual([
    undefined,
    { code: 'timeout', uncertain: true },
    aborted,
    undefined,
    aborted,
  ]);
  expect(romeo.messages).toEqual(['in time', 'kept']);
});

describe('a slow onMessage', () => {
  async function busy() {
    const [ids, work] = [[] as string[], Promise.withResolvers<void>()];
    const net = new Network({ onMessage: ({ id }) => ids.push(id) > 1 || work.promise });
    const [one, romeo] = await net.connect('juliet', 'romeo');
    const slow = outcomeOf(one.client.send('server', 'report'));
    const next = outcomeOf(one.client.send({ user: 'romeo' }, 'next'));
    await net.flow();
    return { net, one, romeo, ids, work, answers: Promise.all([slow, next]) };
  }

  test('holds up only its own client, however often that reconnects', async () => {
    const { net, one, romeo, ids, work, answers } = await busy();
    void net.open('juliet').client.send({ user: 'romeo' }, 'other tab');
    for (let times = 0; times < 20; times += 1) await net.flow().then(one.client.reconnect);
    await net.flow();
    expect(romeo.messages).toEqual(['other tab']);
    work.resolve();
    await net.settle();
    expect([await answers, romeo.messages, ids.length]).toEqual([[undefined, undefined], ['other tab', 'next'], 1]);
  });

  test('holds up a stop for five seconds; the next hub carries it out again under the same id', async () => {
    const { net, one, romeo, ids, answers } = await busy();
    const restarted = net.restart('deploy');
    net.clock.advance(5_000);
    await restarted;
    for (const { client } of [one, romeo]) client.reconnect();
    await net.settle();
    expect([await answers, romeo.messages, ids]).toEqual([[undefined, undefined], ['next'], [ids[0], ids[0]]]);
  });

  test('is uncertain when its connection is ended; what waits behind it is not carried out', async () => {
    const { net, romeo, work, answers } = await busy();
    net.hub.end('juliet');
    await net.flow();
    await net.flow(5_000);
    work.resolve();
    await net.settle();
    expect([(await answers)[0], romeo.messages]).toEqual([{ code: 'closed', uncertain: true }, []]);
  });
});

test('the rate limit delays the requests of one connection, and loses none, also at a stop', async () => {
  const net = new Network({ rateLimit: { perSecond: 2, burst: 3 } });
  const [flooder, other, romeo] = await net.connect('juliet', 'juliet', 'romeo');
  for (const text of 'abcdefg') void flooder.client.send({ user: 'romeo' }, text);
  await net.flow();
  void flooder.client.send({ user: 'romeo' }, '!', { volatile: true });
  void other.client.send({ user: 'romeo' }, '+');
  const read = [];
  for (const ms of [0, 499, 1]) read.push(await net.flow(ms).then(() => romeo.messages.join('')));
  await net.restart('deploy');
  for (const { client } of [flooder, romeo]) client.reconnect();
  await net.flow();
  expect([...read, romeo.messages.join('')]).toEqual(['abc+', 'abc+', 'abc+d', 'abc+defg']);
  expect(() => createHub({ rateLimit: 5 as never })).toThrow('such as { perSecond');
});

test('a volatile message is judged like any other, reaches only sockets, and is kept nowhere', async () => {
  const store = createMemoryHubStore();
  const add = () => Promise.reject(new Error('nothing is to be stored'));
  const net = new Network({
    store: { ...store, add },
    allow: (request) => !('volatile' in request && request.message === 'no'),
  });
  const [juliet, romeo, away, nurse] = await net.connect('juliet', 'romeo', 'romeo', 'nurse');
  await Promise.all(['juliet', 'romeo'].map((user) => net.hub.join(user, 'ball')));
  await net.cut(away);
  const volatile = { volatile: true };
  for (const [tab, text] of [
    [juliet, 'typing'],
    [juliet, 'no'],
    [nurse, 'outside'],
    [away, 'lost'],
  ] as const)
    await tab.client.send({ room: 'ball' }, text, volatile);
  await net.settle();
  await net.hub.send({ user: 'romeo' }, 'tick', volatile);
  away.client.reconnect();
  await net.settle();
  expect([romeo.messages, away.messages, net.errors]).toEqual([['typing', 'tick'], [], []]);
  expect(romeo.events.at(-1)).toMatchObject({ type: 'message', volatile: true, to: { user: 'romeo' } });
});

test.each([new ArrayBuffer(1), new Uint8Array(1), new Map(), new Set(), new Error('x'), NaN, Infinity, 1n])(
  'the hub and the client refuse %o, also inside a message',
  async (value) => {
    const net = new Network();
    const [{ client }] = await net.connect('romeo');
    const calls = [value, { list: [value] }].flatMap((message) => [
      ...[net.hub, client].map((from) => from.send({ user: 'romeo' }, message as never)),
      client.send({ user: 'romeo' }, message as never, { volatile: true }),
      net.hub.setStatus('romeo', message as never),
    ]);
    expect(await Promise.all(calls.map(codeOf))).toEqual(Array(8).fill('invalid'));
  },
);

test('dates, instances and missing fields travel as JSON has them', async () => {
  const net = new Network();
  const [romeo] = await net.connect('romeo');
  const message = {
    at: new Date(0),
    none: undefined,
    empty: null,
    point: new (class {
      x = 1;
    })(),
  };
  for (const from of [net.hub, romeo.client]) void from.send({ user: 'romeo' }, message as never);
  await net.settle();
  expect(romeo.messages).toEqual(Array(2).fill(JSON.parse(JSON.stringify(message))));
});

test('the program hears of connections, rooms and accepted messages, and not of resumptions', async () => {
  const events: HubServerEvent<string>[] = [];
  const net = new Network({ onEvent: (event) => events.push(event) === 1 && Promise.reject(new Error('mine')) });
  const [romeo] = await net.connect('romeo');
  const [connection] = net.hub.connectionsOf('romeo');
  void codeOf(romeo.client.send({ room: 'ball' }, 'refused'));
  void romeo.client.join('ball');
  romeo.client.reconnect();
  void romeo.client.send({ room: 'ball' }, 'accepted');
  await net.settle();
  void romeo.client.close();
  await net.settle();
  const user = 'romeo';
  expect(events).toEqual([
    { type: 'connected', user, connection },
    { type: 'joined', user, room: 'ball' },
    romeo.events.find(({ type }) => type === 'message'),
    { type: 'left', user, room: 'ball' },
    { type: 'disconnected', user, connection },
  ]);
  expect(net.errors).toEqual([new Error('mine')]);
});
