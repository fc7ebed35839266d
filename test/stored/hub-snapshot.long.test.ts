/** The snapshot that the hub of 0.3.0 has written is restored whole, and the clients that were saved with it resume.
 *  How it was made: hub-snapshot.ts. @module */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { HubSnapshot } from '../../src/hub/index.ts';
import { Network } from '../src/hub/network.ts';

const { snapshot, clients } = JSON.parse(readFileSync(new URL('hub-0.3.0.json', import.meta.url), 'utf8')) as {
  readonly snapshot: HubSnapshot;
  readonly clients: Readonly<Record<'juliet' | 'romeo', string>>;
};

test('hub: connections, statuses, rooms and waiting messages of 0.3.0 are all there', async () => {
  const net = new Network();
  await net.restart('crash', snapshot);
  const juliet = net.open('juliet', { restore: clients.juliet });
  const romeo = net.open('romeo', { restore: clients.romeo });
  await net.settle();
  await net.hub.send({ room: 'ball' }, 'afterwards');
  await net.settle();
  const state = ['juliet is online', 'romeo is away', 'juliet joined ball', 'romeo joined ball'];
  expect(juliet.heard()).toEqual(['resumed', ...state, 'unsent', 'afterwards']);
  expect(romeo.heard()).toEqual(['resumed', 'to Romeo', 'to the ball', ...state, 'afterwards']);
  expect((await net.connect('nurse'))[0].messages).toEqual(['stored']);
  expect(net.errors).toEqual([]);
});
