/** Pages, snapshots and saved clients of release 0.3.0 beside today's hub and client. @module */
import { expect, test } from 'vitest';
import { createHubClient } from '../../../src/hub/client.ts';
import { createHub } from '../../../machines/index.ts';
import { released } from '../../stored/hub.ts';
import { codeOf, Network } from './network.ts';

test('an upgrade: old pages resume at the new hub, and are reloaded with the new client', async () => {
  const net = new Network({ heartbeat: 10_000 }, released);
  const [juliet, romeo] = await net.connect('juliet', 'romeo');
  for (const { client } of [juliet, romeo]) void client.join('ball');
  void romeo.client.setStatus('away');
  await net.settle();
  juliet.heard();
  await net.hub.send({ user: 'nurse' }, 'stored');
  void juliet.client.send({ room: 'ball' }, 'unanswered');
  for (const arrive of juliet.wire.up.splice(0)) arrive();
  net.makers = { createHub, createHubClient };
  await net.restart('deploy');
  juliet.client.reconnect();
  void romeo.client.send({ room: 'ball' }, 'saved');
  romeo.reload();
  await net.settle();
  await net.hub.send({ room: 'ball' }, 'typing', { volatile: true });
  for (let beat = 0; beat < 5; beat += 1) await net.advance(10_000);
  expect(juliet.heard()).toEqual(['disconnected', 'resumed', 'unanswered', 'saved']);
  expect([romeo.messages, net.hub.statusOf('romeo')]).toEqual([['unanswered', 'saved', 'typing'], 'away']);
  expect((await net.connect('nurse'))[0].messages).toEqual(['stored']);
  expect(net.errors).toEqual([]);
});

test('the new client works with the old hub, as during a rollback', async () => {
  const net = new Network({}, { createHub: released.createHub });
  const [juliet, romeo] = await net.connect('juliet', 'romeo');
  const sent = codeOf(juliet.client.send({ user: 'romeo' }, 'hello'));
  romeo.client.reconnect();
  void juliet.client.close();
  await net.settle();
  expect([await sent, romeo.messages, juliet.heard().at(-1)]).toEqual(['done', ['hello'], 'closed']);
});
