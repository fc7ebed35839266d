/** How long a login may take. RFC 6120 §13.12. @module */
import { expect, onTestFinished, test } from 'vitest';
import { defaultConfig } from '../../../../src/core/config/config.ts';
import { MOST_SLOW_LOGINS } from '../../../../src/core/streams/login-time.ts';
import { InProcess } from '../../../support/world/in-process.ts';

const plain = { secure: false, startTls: true, tlsRequired: true, mechanisms: [], channelBindings: [] };

function begin(delays: { slowLoginTimeout?: number } = { slowLoginTimeout: 120_000 }) {
  const world = new InProcess({ config: { delays: { ...defaultConfig.delays, ...delays } } });
  onTestFinished(() => world.dispose());
  const timerOf = (stream: string) =>
    [...world.timers].find(([name]) => name.startsWith(`stream ${stream} xstate.after.unau`));
  /** Lets a stream's time run out, as often as it gets more; answers how long it had. */
  const timeOf = (stream: string) => {
    let total = 0;
    for (let timer = timerOf(stream); timer !== undefined; timer = timerOf(stream)) {
      total += timer[1];
      world.fire(timer[0]);
    }
    expect(world.effects).toContainEqual({ type: 'send', stream, xml: expect.stringContaining('<connection-timeout') });
    return total;
  };
  const slow = () => {
    const stream = world.open();
    world.fire(timerOf(stream)?.[0] ?? '');
    return stream;
  };
  return { world, timeOf, slow };
}

test.each([
  ['under TLS', { slowLoginTimeout: 120_000 }, undefined, 120_000],
  ['without TLS, where there is no fingerprint', { slowLoginTimeout: 120_000 }, plain, 30_000],
  ['in a core without the delay', {}, undefined, 30_000],
  ['where the delay is the shorter one', { slowLoginTimeout: 1_000 }, undefined, 30_000],
])('login time: %s', (_where, delays, channel, ms) => {
  const { world, timeOf } = begin(delays);
  expect(timeOf(world.open(channel))).toBe(ms);
});

test('login time: a slow client logs in, and no timer is left', async () => {
  const { world } = begin();
  await world.account('juliet');
  const juliet = await world.logIn('juliet');
  for (const timer of [...world.timers.keys()]) world.fire(timer);
  juliet.send('<iq id="b" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq>');
  expect(String(await juliet.next())).toContain('<jid>juliet@localhost/');
  await world.pass(30_000);
  expect([...world.timers]).toEqual([]);
});

test('login time: under pressure it is short, and long again when a place is free', () => {
  const { world, timeOf, slow } = begin();
  const [first = ''] = Array.from({ length: MOST_SLOW_LOGINS }, slow);
  expect(timeOf(world.open())).toBe(30_000);
  world.lose(first);
  expect([timeOf(world.open()), timeOf(world.open())]).toEqual([120_000, 120_000]);
});
