/** The defaults of a hub. @module */
import { Network } from '../src/hub/network.ts';
import type { previous } from './hub.ts';

/** A hub exports no defaults, so this observes them. */
export async function defaultsOfHub(release: Pick<typeof previous, 'createHub' | 'createMemoryHubStore'>) {
  const store = release.createMemoryHubStore();
  const net = new Network({ store, persistent: () => true }, { createHub: release.createHub });
  await net.hub.join('nurse', 'ball');
  await net.hub.send({ room: 'ball' }, 'music');
  const roomLogs = (await store.load('nurse')).messages.length === 0;
  const sends = await Promise.allSettled(Array.from({ length: 1_100 }, () => net.hub.send({ user: 'paris' }, 'news')));
  await net.cut((await net.connect('romeo'))[0]);
  let resumptionSeconds = 0;
  for (; net.hub.connectionsOf('romeo').length > 0; resumptionSeconds += 1) await net.advance(1_000);
  await net.hub.stop();
  return { roomLogs, resumptionSeconds, queueLimit: sends.filter(({ status }) => status === 'fulfilled').length };
}
