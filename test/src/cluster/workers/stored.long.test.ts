/** Stored messages need no presence, whichever worker or node has the connection. Spec: DESIGN D17, XEP-0013.
 *  @module */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { nodesIn, retrieval } from '../../../../properties/simulator/client/retrieval.ts';
import { withBackend } from '../../../system/backend/backend.ts';
import type { Connection } from '../../../support/world/connection.ts';
import { eventually, secret, withNodes } from '../network/suite.ts';
import { nameAt, Served, until } from './serving.ts';

const devices = [nameAt(0, 'pump'), nameAt(1, 'valve')];
const settings = { offline: { waitMs: 200 } };

async function writeOrders(sender: Connection): Promise<void> {
  for (const name of devices) sender.send(`<message to="${name}@localhost" type="chat"><body>Shut</body></message>`);
  sender.send('<iq type="get" id="done"><ping xmlns="urn:xmpp:ping"/></iq>');
  await until(sender, 'id="done"');
}

async function expectOrders(server: { connect(): Promise<Connection> }): Promise<void> {
  for (const name of devices) {
    const device = await server.connect();
    await device.logIn(name, 'secret', 'controller');
    expect((await until(device, 'Shut')).at(-1)?.getChild('delay')).toBeDefined();
    device.send('</stream:stream>');
  }
}

/** Devices that have opted out fetch several pages, remove the second message, and purge the others. */
async function expectFetched(server: { connect(): Promise<Connection> }, sender: Connection): Promise<void> {
  for (const name of devices) {
    const device = await server.connect();
    const ask = async ([type, payload]: typeof retrieval.fetch): Promise<string[]> => {
      device.send(`<iq type="${type}" id="asked">${payload}</iq>`);
      const stanzas = await until(device, 'id="asked"');
      expect(stanzas.at(-1)?.toString()).toContain('type="result"');
      return stanzas.flatMap(nodesIn);
    };
    await device.logIn(name, 'secret', 'controller');
    device.send('<presence><priority>-1</priority></presence>');
    await ask(retrieval.purge);
    sender.send(`<message to="${name}@localhost" type="chat"><body>${'x'.repeat(100_000)}</body></message>`.repeat(4));
    sender.send('<iq type="get" id="done"><ping xmlns="urn:xmpp:ping"/></iq>');
    await until(sender, 'id="done"');
    const nodes = await ask(retrieval.fetch);
    expect(nodes).toHaveLength(4);
    await ask(retrieval.remove(nodes.slice(1, 2)));
    expect(await ask(retrieval.headers)).toEqual(nodes.toSpliced(1, 1));
    await ask(retrieval.purge);
    expect(await ask(retrieval.fetch)).toEqual([]);
  }
}

test('devices of both workers get their orders', async () => {
  const served = new Served(settings);
  onTestFinished(() => served.remove());
  await served.register('romeo', ...devices);
  const romeo = await served.online('romeo');
  await writeOrders(romeo);
  await expectOrders(served);
  await expectFetched(served, romeo);
});

withNodes('stored messages', ({ database, nats }) => {
  test('devices of both nodes get their orders at one of them', async () => {
    const node = (name: string) => {
      const nodes = { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 };
      const data = join(database.directory, name);
      return withBackend({ ...settings, data, store: database.url(), nodes, metrics: true }, name);
    };
    const [a, b] = [await node('a'), await node('b')];
    await eventually(async () => (await b.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    for (const name of devices) await a.server.accounts.create(name, 'secret');
    const romeo = await a.online('romeo');
    await writeOrders(romeo);
    await expectOrders(b);
    await expectFetched(b, romeo);
  });
});
