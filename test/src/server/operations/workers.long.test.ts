/** Operations on a server with two workers, over the control socket and from a client of either worker. @module */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { performAt } from '../../../../src/server/control/control.ts';
import { ownerOf } from '../../../../src/stores/sqlite/owner.ts';
import { Served, nameAt, until } from '../../cluster/workers/serving.ts';
import { Connection } from '../../../support/world/connection.ts';
import { command } from './administered.ts';

test('operations reach the accounts and rooms of both workers', async () => {
  const names = [nameAt(0, 'juliet'), nameAt(1, 'romeo')];
  const served = new Served({ admins: names.map((name) => `${name}@localhost`), data: 'data' });
  onTestFinished(() => served.remove());
  await served.addresses;
  const control = ownerOf(join(served.folder, 'data'))!.control!;
  for (const account of names) await performAt(control, 'accounts.add', { account, password: 'secret' });
  const clients = await Promise.all(names.map((name) => served.online(name)));
  for (const [shard, client] of clients.entries()) {
    const room = nameAt(1 - shard, 'room', 'rooms.localhost');
    expect((await command(client, 'rooms.create', { room })).status).toBe('completed');
    await expect
      .poll(async () => (await command(client, 'accounts.list', {})).fields['items'])
      .toEqual(names.map((name) => expect.stringMatching(`^account: ${name}@.*last login`)));
  }
  expect((await command(clients[1]!, 'rooms.list', {})).fields['total']).toEqual(['2']);
  await performAt(control, 'server.announce', { text: 'Peace' });
  for (const client of clients) await until(client, 'Peace');
  await expect
    .poll(() =>
      served.log
        .filter(({ msg }) => msg === 'administrative action')
        .map(({ action }) => action)
        .sort(),
    )
    .toEqual(['add-user', 'add-user', 'announce', 'create-room', 'create-room']);

  await performAt(control, 'groups.create', { group: 'House', room: 'house' });
  for (const [shard, client] of clients.entries())
    expect((await command(client, 'groups.addMember', { group: 'House', account: names[shard]! })).status).toBe(
      'completed',
    );
  const { uri } = (await performAt(control, 'invitations.create', { group: 'House' })) as { uri: string };
  const invitee = await Connection.open(String((await served.addresses)['c2s']), 'plain');
  onTestFinished(() => invitee.drop());
  await invitee.openStream();
  await invitee.ask(`<iq type="set" id="a"><preauth xmlns="urn:xmpp:pars:0" token="${uri.slice(-32)}"/></iq>`);
  const fields = '<username>paris</username><password>secret</password>';
  await invitee.ask(`<iq type="set" id="b"><query xmlns="jabber:iq:register">${fields}</query></iq>`);
  for (const client of clients) {
    const colleagues = async () => {
      client.send('<iq type="get" id="colleagues"><query xmlns="jabber:iq:roster"/></iq>');
      return String(await until(client, 'id="colleagues"')).match(/<group>House/g)?.length;
    };
    await expect.poll(colleagues).toBe(2);
  }
  expect(await performAt(control, 'rooms.members', { room: 'house' })).toMatchObject({ total: 3 });
  await expect
    .poll(() => performAt(control, 'server.audit', { search: 'accept-invitation' }))
    .toMatchObject({ total: 1 });
});
