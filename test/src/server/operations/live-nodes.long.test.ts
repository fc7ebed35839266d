/** Sessions, devices, links and health of two nodes. Clients connect to one, and the other is asked. @module */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { eventually, secret, withNodes } from '../../cluster/network/suite.ts';
import { embedded } from '../../embedded/embedded.ts';
import { performOn, startOtherServer } from './live-server.ts';
import { scenarios } from './live-suite.ts';

withNodes('operations', ({ database, nats }) => {
  test('each operation works at a node that has no client', async () => {
    const { other, settings } = await startOtherServer();
    onTestFinished(() => other.stop());
    const node = (name: string, ports: object = {}) =>
      embedded({
        ...settings,
        ports: { ...settings.ports, ...ports },
        data: join(database.directory, name),
        store: database.url(),
        nodes: { nats: nats.url, name, secret, shards: 2, leaseMs: 120_000 },
        metrics: true,
      });
    const a = await node('a');
    await a.server.admin.links.block({ domain: 'mantua.test' });
    const b = await node('b', { s2s: 0 });
    await eventually(async () => (await a.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    const perform = performOn(b.server);
    expect(await perform('links.test', { domain: 'mantua.test' })).toMatchObject({ step: 'policy' });
    await perform('links.unblock', { domain: 'mantua.test' });

    const { c2s, c2sTls } = a.server.addresses;
    for (const [, scenario] of scenarios) await scenario({ c2s, c2sTls, perform, processes: 2, other });
    expect([a.logged('error'), b.logged('error')]).toEqual([[], []]);
  });
});
