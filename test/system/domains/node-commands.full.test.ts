/** The commands, and a removal, with three domains on two nodes. @module */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isInstalled as hasNats, Nats } from '../../src/cluster/network/nats.ts';
import { patience } from '../../src/cluster/workers/serving.ts';
import { withPostgres } from '../../src/stores/postgres/suite.ts';
import { club, guests, Hosted, main } from './hosted.ts';
import { command, outputOf } from './operator.ts';
import { bob, bobsRights, grantToBob, juliet, noRights, room, someRights } from './rights.ts';

if (!hasNats) console.warn('Not tested, because it is not installed: nats-server');

withPostgres('domains: on two nodes', (cluster) => {
  test.runIf(hasNats || process.env['WAYSTATE_REQUIRE_ALL'])(
    'each command finds its domain',
    { timeout: 400_000 },
    async () => {
      const nats = new Nats();
      onTestFinished(() => nats.stop());
      await nats.start();
      const store = async (name: string) => ({ store: await cluster.database(name), files: { enabled: false } });
      const shared = {
        ...(await store('first')),
        domains: { [club]: await store('club'), [guests]: await store('guests') },
      };
      const [verona, mantua] = [new Hosted(), new Hosted()];
      for (const node of [verona, mantua]) onTestFinished(() => node.remove());
      const start = (node: Hosted, name: string) =>
        node.start({ ...shared, nodes: { name, nats: nats.url, secret: 's'.repeat(32), shards: 4 } });
      await start(verona, 'verona');
      await start(mantua, 'mantua');
      const ownersOf = async (domain: string): Promise<number> => {
        const status = await outputOf(command(mantua, 'status', '--json', '--domain', domain));
        return new Set((JSON.parse(status) as { shards: { node: string }[] }).shards.map(({ node }) => node)).size;
      };
      for (const domain of [main, club]) await expect.poll(() => ownersOf(domain), patience).toBe(2);
      expect((await outputOf(command(verona, 'status'))).match(/^\S+(?= is served)/gm)).toEqual([main, club, guests]);

      await outputOf(command(verona, 'account', 'add', juliet));
      await outputOf(command(mantua, 'account', 'add', bob));
      expect(await outputOf(command(verona, 'account', 'list', '--domain', club))).toBe(bob);
      expect(await outputOf(command(mantua, 'invite', `zoe@${club}`, '--no-qr'))).toContain(
        `xmpp:zoe@${club}?register`,
      );
      const occupantId = await grantToBob(verona);
      expect(await outputOf(command(mantua, 'admin', 'rooms', 'members', room))).toContain(bob);
      const backup = join(mantua.folder, 'backup');
      expect((await outputOf(command(mantua, 'store', 'backup', backup))).split('\n')).toHaveLength(3);

      await outputOf(command(mantua, 'account', 'remove', bob, '--yes'));
      await outputOf(command(verona, 'account', 'add', bob));
      expect(await bobsRights(mantua, occupantId)).toEqual(noRights);

      for (const node of [verona, mantua]) expect([await node.process.stop(), node.complaints]).toEqual([0, []]);
      await outputOf(command(verona, 'store', 'restore', backup));
      expect(await bobsRights(await start(verona, 'verona'), occupantId)).toEqual(someRights);
      await verona.process.stop();
      await outputOf(command(verona, 'account', 'remove', bob, '--yes'));
      await outputOf(command(verona, 'account', 'add', bob));
      expect(await bobsRights(await start(mantua, 'mantua'), occupantId)).toEqual(noRights);
    },
  );
});
