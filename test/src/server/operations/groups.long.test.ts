/** Groups, display names and invitations to groups, judged by what users read. @module */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { addAccount, removeAccount } from '../../../../src/cli/commands/account.ts';
import { invite } from '../../../../src/cli/commands/invite.ts';
import { replay } from '../../../../src/cli/commands/replay.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { joining, temporaryFolder } from '../../embedded/embedded.ts';
import { colleague } from '../logins/office.ts';
import { stranger } from '../logins/served.ts';
import { gists, serve, submit } from '../pages/visiting.ts';
import { contextOf } from './adapters.ts';
import { administered, refusalOf } from './administered.ts';

const [group, room] = ['R&D', 'lab@rooms.localhost'];

/** A server on which Juliet and Jane Doe are in the group. */
async function withGroup(more: object = {}) {
  const served = await serve(more);
  const { admin, server } = served;
  const address = server.addresses.c2sTls!;
  const juliet = await colleague(address, 'juliet');
  await server.accounts.create('j.doe', 'secret');
  await admin.accounts.setName({ account: 'j.doe', name: ' Jane\nDoé ' });
  await admin.groups.create({ group, room });
  for (const account of ['juliet', 'j.doe']) await admin.groups.addMember({ group, account });
  return { ...served, address, juliet };
}

test('members see each other by name at once, and one who is removed leaves the room', async () => {
  const { admin, address, juliet } = await withGroup();
  await expect.poll(juliet.roster).toEqual(['j.doe | Jane Doé | R&D']);
  const jane = await colleague(address, 'j.doe');
  await jane.send(joining('lab', 'Jane'));
  await expect.poll(jane.received).toContain('code="110"');
  expect((await admin.rooms.occupants({ room })).items).toEqual([
    { nick: 'Jane', account: 'j.doe@localhost', role: 'participant', affiliation: 'member' },
  ]);
  expect(await admin.rooms.describe({ room })).toMatchObject({ membersOnly: true, public: false, whois: 'anyone' });
  const found = async (search: string) => (await admin.accounts.list({ search })).total;
  expect(await Promise.all(['JANE', 'doe jane', 'j', 'john'].map(found))).toEqual([1, 1, 2, 0]);
  await admin.accounts.setName({ account: 'j.doe' });
  await expect.poll(juliet.roster).toEqual(['j.doe | R&D']);
  await admin.groups.removeMember({ group, account: 'j.doe' });
  await expect.poll(juliet.roster).toEqual([]);
  await expect.poll(jane.received).toContain('code="321"');
});

test('a group changes no owner, no ban, and nothing of the configuration', async () => {
  const { groups, rooms, invitations } = (await withGroup({ groups: { Staff: ['@all'] } })).admin;
  await rooms.setMember({ room, account: 'juliet', affiliation: 'owner' });
  await rooms.setMember({ room, account: 'j.doe', affiliation: 'outcast' });
  expect((await groups.setRoom({ group, room })).warning).toContain('has banned j.doe@localhost');
  expect((await groups.removeMember({ group, account: 'juliet' })).warning).toContain('as owner');
  expect((await rooms.members({ room })).items.map(({ affiliation }) => affiliation)).toEqual(['outcast', 'owner']);
  expect((await groups.list({ account: 'juliet' })).items).toMatchObject([
    { group: 'Staff', sources: ['configuration'] },
  ]);
  const refused = [
    groups.addMember({ group: 'Staff', account: 'juliet' }),
    groups.create({ group: 'staff' }),
    groups.create({ group: ' ' }),
    groups.addMember({ group, account: 'julie' }),
    invitations.create({ group: 'Staff' }),
  ];
  expect(await Promise.all(refused.map(refusalOf))).toEqual([
    'not-allowed: The group Staff comes from the configuration. Change it there.',
    'conflict: The group Staff already exists.',
    'bad-request: A group needs a name.',
    'item-not-found: There is no account julie@localhost.',
    'item-not-found: There is no group Staff that an administrator has created.',
  ]);
  await rooms.destroy({ room });
  expect((await groups.addMember({ group, account: 'juliet' })).warning).toContain('no longer exists');
  await invitations.create({ group });
  await groups.remove({ group });
  await groups.create({ group });
  expect([(await groups.members({ group })).total, (await invitations.list()).total]).toEqual([0, 0]);
});

test("groups and names outlast a restart, and a removed account's name inherits neither", async () => {
  const data = temporaryFolder();
  await (await withGroup({ data })).server.stop();
  await removeAccount(contextOf(data), 'juliet@localhost', { yes: true });
  await addAccount(contextOf(data, 'secret'), 'juliet@localhost', { passwordStdin: true });
  const { admin, server } = await serve({ data });
  const members = async () => (await admin.groups.members({ group })).items;
  expect(await members()).toEqual([{ account: 'j.doe@localhost', name: 'Jane Doé', source: 'administrator' }]);
  await server.accounts.remove('j.doe');
  await server.accounts.create('j.doe');
  await expect.poll(members).toEqual([]);
  expect(await admin.accounts.describe({ account: 'j.doe' })).not.toHaveProperty('name');
});

test('an invitee joins the group and its room, from the page and from a client', async () => {
  const [data, directory, password] = [temporaryFolder(), temporaryFolder(), 'a long secret'];
  const { admin, server, address, juliet, logIn } = await withGroup({ data, record: { directory } });
  const { id, url = '' } = await admin.invitations.create({ group });
  expect(await submit(url, 'paris', password)).toBe(gists.created);
  const options = { group, qr: false, colours: false, hasDomain: false };
  const { output = '' } = await invite(contextOf(data).config, undefined, options);
  const client = await stranger(address);
  expect([await client.preauth(output), await client.register('romeo', password)]).toEqual(['result', 'result']);
  await expect.poll(juliet.roster).toEqual(['j.doe | Jane Doé | R&D', 'paris | R&D', 'romeo | R&D']);
  for (const name of ['paris', 'romeo']) {
    const query = `<pubsub xmlns="${NS.pubsub}"><items node="${NS.bookmarks}"/></pubsub>`;
    expect(String(await (await logIn(name, password)).must('get', query))).toMatch(/id="lab@rooms.*autojoin="true"/);
    const invitee = await colleague(address, name, password);
    await invitee.send(joining('lab', name));
    await expect.poll(invitee.received).toContain('code="110"');
  }
  const records = async (search: string) =>
    (await admin.server.audit({ search })).items.map(({ by, action }) => `${by} ${action}`);
  expect(await records(id)).toEqual(['paris@localhost accept-invitation', 'program create-invitation']);
  expect(await records('romeo')).toContain('romeo@localhost accept-invitation');
  await server.stop();
  const file = join(directory, readdirSync(directory)[0] ?? '');
  expect(await replay(file, { print: () => {}, colours: false, json: false })).toMatchObject({ exitCode: 0 });
});

test('who takes the address of a room that has ended gets no members, until he is in the group', async () => {
  const { admin, server, online } = await administered();
  await admin.groups.create({ group, room });
  await admin.rooms.configure({ room, persistent: false, confirm: true });
  const tybalt = await online('tybalt');
  tybalt.send(joining('lab', 'tybalt'));
  const form = `<query xmlns="${NS.mucOwner}"><x xmlns="${NS.dataForms}" type="submit"/></query>`;
  tybalt.send(`<iq id="open" type="set" to="${room}">${form}</iq>`);
  const members = async () => Object.keys((await server.rooms.describe(room))?.members ?? {});
  await expect.poll(members).toEqual(['tybalt@localhost']);
  expect((await admin.groups.addMember({ group, account: 'prince' })).warning).toContain('no longer exists');
  expect(await members()).toEqual(['tybalt@localhost']);
  await admin.rooms.configure({ room, persistent: true });
  const refusal = `tybalt@localhost has created the room ${room}, and is not in the group.`;
  await expect(admin.groups.setRoom({ group, room })).rejects.toThrow(refusal);
  await expect(admin.groups.create({ group: 'Board', room })).rejects.toThrow(refusal);
  expect([await members(), (await admin.groups.list({})).total]).toEqual([['tybalt@localhost'], 1]);
  await admin.groups.addMember({ group, account: 'tybalt' });
  await admin.groups.setRoom({ group, room });
  await admin.accounts.add({ account: 'paris' });
  await admin.groups.addMember({ group, account: 'paris' });
  expect(await members()).toEqual(['tybalt@localhost', 'prince@localhost', 'paris@localhost']);
});

test("a room whose creator has left it to a self-appointed member is not the server's own", async () => {
  const { admin, server, online } = await administered();
  const [tybalt, paris] = [await online('tybalt'), await online('paris')];
  await tybalt.ask(joining('lab', 'tybalt'));
  await admin.rooms.configure({ room, persistent: true });
  const fields = `<field var="FORM_TYPE"><value>http://jabber.org/protocol/muc#register</value></field>
    <field var="muc#register_roomnick"><value>paris</value></field>`;
  const form = `<query xmlns="${NS.register}"><x xmlns="${NS.dataForms}" type="submit">${fields}</x></query>`;
  await paris.ask(`<iq id="nick" type="set" to="${room}">${form}</iq>`);
  await server.accounts.remove('tybalt');
  const refusal = `A former user has created the room ${room}.`;
  await expect(server.rooms.create(room)).rejects.toThrow(refusal);
  await expect(admin.groups.create({ group, room })).rejects.toThrow(refusal);
  expect((await server.rooms.describe(room))?.members).toEqual({ 'paris@localhost': 'member' });
});

test('who leaves a group leaves its room, also after that has passed to an heir', async () => {
  const { admin, server, online } = await administered();
  for (const account of ['paris', 'heir']) await admin.accounts.add({ account });
  const tybalt = await online('tybalt');
  tybalt.send(joining('lab', 'tybalt'));
  const members = async () => Object.keys((await server.rooms.describe(room))?.members ?? {}).sort();
  await expect.poll(members).toEqual(['tybalt@localhost']);
  await admin.rooms.configure({ room, persistent: true });
  await admin.rooms.setMember({ room, account: 'heir', affiliation: 'admin' });
  await admin.groups.create({ group });
  for (const account of ['tybalt', 'paris']) await admin.groups.addMember({ group, account });
  await admin.groups.setRoom({ group, room });
  await admin.accounts.remove({ account: 'tybalt' });
  expect(await members()).toEqual(['heir@localhost', 'paris@localhost']);
  await admin.groups.removeMember({ group, account: 'paris' });
  expect(await members()).toEqual(['heir@localhost']);
});
