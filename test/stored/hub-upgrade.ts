/** An upgrade from a released hub, which itself writes the store and the snapshot. @module */
import { expect } from 'vitest';
import { createHubClient } from '../../src/hub/client.ts';
import { createHub } from '../../machines/index.ts';
import type { HubStore } from '../../machines/index.ts';
import { Network } from '../src/hub/network.ts';
import { previous } from './hub.ts';

/** Juliet keeps her old page, Romeo reloads his, and the nurse is away.
 *  @param reopen gives the store for today's hub, once the old one has stopped */
export async function checkUpgrade(
  store: HubStore | undefined,
  reopen: () => HubStore | undefined | Promise<HubStore>,
  old: Partial<Network['makers']> = previous,
): Promise<void> {
  const options = { store, persistent: () => true };
  const net = new Network(options, old);
  const [juliet, romeo] = await net.connect('juliet', 'romeo');
  for (const user of ['juliet', 'romeo', 'nurse']) await net.hub.join(user, 'ball');
  await net.hub.setStatus('nurse', 'away');
  await net.cut(romeo);
  await net.hub.send({ room: 'ball' }, 'before');
  await net.hub.send({ user: 'nurse' }, 'direct');
  void romeo.client.send({ room: 'ball' }, 'unsent');
  await net.settle();
  juliet.heard();

  await net.hub.stop();
  options.store = await reopen();
  net.makers = { createHub, createHubClient };
  await net.restart('deploy');
  expect([net.hub.statusOf('romeo'), net.hub.connectionsOf('romeo').length]).toEqual(['online', 1]);
  juliet.client.reconnect();
  romeo.reload();
  await net.settle();
  void juliet.client.send({ room: 'ball' }, 'after');
  await net.settle();
  expect(juliet.heard()).toEqual(['disconnected', 'resumed', 'unsent', 'after']);
  expect(romeo.messages).toEqual(['before', 'unsent', 'after']);

  await net.restart('deploy');
  const [nurse] = await net.connect('nurse');
  expect([nurse.messages, net.hub.statusOf('nurse')]).toEqual([['before', 'direct', 'unsent', 'after'], 'away']);
  expect([(await net.hub.stop()).unsaved, net.errors]).toEqual([undefined, []]);
}
