/** A group wakes the absent members of both workers or nodes, also in their next homes. Spec: THEOREMS T16. @module */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { withBackend } from '../../../system/backend/backend.ts';
import { affiliate, configure, enter, groupchat, privateGroup } from '../../core/modules/rooms/venue.ts';
import type { Connection } from '../../../support/world/connection.ts';
import { eventually, secret, withNodes } from '../network/suite.ts';
import { nameAt, Served, until } from './serving.ts';

type Server = { online(name: string): Promise<Connection> };

const members = [nameAt(0, 'romeo'), nameAt(1, 'nurse')];

/** Capulet founds a group. Each member enables push, enters, and logs out. */
async function foundGroup(server: Server): Promise<void> {
  const owner = await server.online('capulet');
  owner.send(enter('capulet'));
  for (const request of [configure(privateGroup), ...['juliet', ...members].map((name) => affiliate(name, 'member'))]) {
    owner.send(request);
    await until(owner, 'type="result"');
  }
  for (const name of members) {
    const phone = await server.online(name);
    phone.send(`<iq type="set" id="e"><enable xmlns="${NS.push}" jid="service@localhost/here" node="${name}"/></iq>`);
    await until(phone, 'type="result"');
    phone.send(enter(name));
    await until(phone, '<subject');
    phone.send('</stream:stream>');
    await until(owner, 'type="unavailable"');
  }
}

async function expectWoken(server: Server): Promise<void> {
  const service = await server.online('service');
  (await server.online('juliet')).send(enter('juliet') + groupchat('<body>Dinner</body>'));
  const woken = new Set<string | undefined>();
  while (woken.size < 2)
    woken.add((await until(service, 'New message')).at(-1)?.getChild('pubsub')?.getChild('publish')?.attrs.node);
  expect(woken).toEqual(new Set(members));
}

test('members who have logged out are woken by workers that have never seen them', async () => {
  const served = new Served();
  onTestFinished(() => served.remove());
  await served.register('capulet', 'juliet', 'service', ...members);
  await foundGroup(served);
  for (const shard of [0, 1]) await served.replace(shard, 'SIGKILL');
  await expectWoken(served);
});

withNodes('a group', ({ database, nats }) => {
  test('wakes the members of both nodes, after one has taken over a shard', async () => {
    const node = (name: string) => {
      const nodes = { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 };
      return withBackend({ data: join(database.directory, name), store: database.url(), nodes, metrics: true }, name);
    };
    const a = await node('a');
    await foundGroup(a);
    const b = await node('b');
    await eventually(async () => (await b.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    await expectWoken(b);
  });
});
