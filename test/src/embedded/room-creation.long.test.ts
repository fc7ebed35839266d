/** Who may create rooms, and the share of other servers. Spec: XEP-0045 §10.1.1. @module */
import { expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { connect, startOtherServer } from '../server/operations/live-server.ts';
import type { Connection } from '../../support/world/connection.ts';
import { embedded, joining, temporaryFolder, until } from './embedded.ts';

/** Logs a user in at another server, and gives the settings for speaking with that server. */
async function withRemoteUser() {
  const { other, settings } = await startOtherServer();
  await other.accounts.create('romeo', 'secret');
  onTestFinished(() => other.stop());
  const romeo = await connect(other.addresses.c2s, 'plain', 'mantua.test');
  await romeo.logIn('romeo', 'secret');
  return { romeo, settings: { ...settings, limits: { closeTimeoutMs: 20 } } };
}

/** Enters a room, makes it persistent if it is new, and leaves.
 *  @returns `created`, `entered`, or the condition of the error */
async function visit(client: Connection, room: string): Promise<string | undefined> {
  const address = `${room}@rooms.localhost`;
  client.send(joining(room, 'nick'));
  const answer = await until(client, `${address}/nick`);
  if (answer.attrs['type'] === 'error') return answer.getChild('error')?.getChildElements()[0]?.name;
  const isNew = String(answer).includes('code="201"');
  if (isNew) {
    const type = `<field var="FORM_TYPE"><value>${NS.muc}#roomconfig</value></field>`;
    const field = '<field var="muc#roomconfig_persistentroom"><value>1</value></field>';
    const form = `<x xmlns="jabber:x:data" type="submit">${type}${field}</x>`;
    client.send(`<iq type="set" id="form" to="${address}"><query xmlns="${NS.muc}#owner">${form}</query></iq>`);
    expect((await until(client, 'id="form"')).attrs['type']).toBe('result');
  }
  client.send(`<presence type="unavailable" to="${address}/nick"/>`);
  await until(client, 'type="unavailable"');
  return isNew ? 'created' : 'entered';
}

test('rooms.defaults gives the options of new rooms, and of no others', async () => {
  const data = temporaryFolder();
  const before = (await embedded({ data })).server;
  await before.rooms.create('old');
  const usual = (await before.rooms.describe('old'))?.settings;
  await before.stop();
  const defaults = {
    ...{ persistent: true, archived: false, public: false, membersOnly: true, moderated: true, allowInvites: true },
    ...({ whois: 'anyone', changeSubject: true, privateMessages: 'none', language: 'it', maxUsers: 7 } as const),
  };
  const { server, online } = await embedded({ data, rooms: { defaults } });
  const settingsOf = async (room: string) => (await server.rooms.describe(room))?.settings;
  expect(await visit(await online('juliet'), 'hers')).toBe('created');
  expect(await visit(await online('romeo'), 'hers')).toBe('registration-required');
  await server.rooms.create('ours', { public: true });
  const { room } = await server.admin.conversations.create({ id: 'order', members: ['juliet'] });
  expect(await settingsOf('hers')).toEqual({ ...usual, ...defaults });
  expect(await settingsOf('ours')).toEqual({ ...usual, ...defaults, public: true });
  expect(await settingsOf('old')).toEqual(usual);
  expect(await settingsOf(room)).toMatchObject({ archived: true, allowInvites: false, moderated: false });
});

test('with rooms.defaults.archived, a room that nobody configures keeps its first message over a restart', async () => {
  const data = temporaryFolder();
  const rooms = { defaults: { archived: true, maxUsers: 50 }, limits: { occupants: 5 } };
  const first = await embedded({ data, rooms, limits: { closeTimeoutMs: 20 } });
  const juliet = await first.online('juliet');
  juliet.send(joining('hall', 'j'));
  expect(String(await until(juliet, 'hall@'))).toContain('code="170"');
  juliet.send('<message type="groupchat" to="hall@rooms.localhost"><body>First!</body></message>');
  juliet.send('<presence type="unavailable" to="hall@rooms.localhost/j"/>');
  await until(juliet, 'unavailable');
  await first.server.stop();
  const { server } = await embedded({ data });
  expect((await server.archive.ofRoom('hall')).messages).toMatchObject([{ body: 'First!' }]);
  expect((await server.rooms.describe('hall'))?.settings).toMatchObject({ persistent: true, maxUsers: 50 });
});

test('a persistent room that opens while the rooms are listed is stored, and stays in the list', async () => {
  const { server, online } = await embedded({ rooms: { defaults: { persistent: true }, openAfterMs: 0 } });
  const juliet = await online('juliet');
  juliet.send(joining('hall', 'j'));
  await until(juliet, '<subject');
  for (let times = 0; times < 2; times += 1)
    expect(await server.rooms.list()).toMatchObject([{ jid: 'hall@rooms.localhost' }]);
});

test.each([{ rooms: 3 }, { roomsOfRemoteUsers: 1 }])(
  'with %o, other servers get one room, also after a restart',
  async (limits) => {
    const { romeo, settings } = await withRemoteUser();
    const options = { ...settings, data: temporaryFolder(), rooms: { limits } };
    const { server } = await embedded(options);
    expect([await visit(romeo, 'a'), await visit(romeo, 'b')]).toEqual(['created', 'resource-constraint']);
    await server.stop();
    const juliet = await (await embedded(options)).online('juliet');
    expect(await visit(romeo, 'c')).toBe('resource-constraint');
    expect([await visit(juliet, 'd'), await visit(juliet, 'e')]).toEqual(['created', 'created']);
  },
);

test.each([
  ['local', 'created'],
  ['admins', 'not-allowed'],
] as const)('with rooms.creators %s, others create no room, but enter one', async (creators, ofLocalUser) => {
  const { romeo, settings } = await withRemoteUser();
  const { online } = await embedded({ ...settings, admins: ['prince@localhost'], rooms: { creators } });
  expect(await visit(romeo, 'a')).toBe('not-allowed');
  expect(await visit(await online('juliet'), 'b')).toBe(ofLocalUser);
  expect(await visit(await online('prince'), 'c')).toBe('created');
  expect(await visit(romeo, 'c')).toBe('entered');
});

test("the program's rooms count only with countServerRooms, and a limit that is nearly reached is shown", async () => {
  const create = async (options: Parameters<typeof embedded>[0], count: number) => {
    const { server } = await embedded(options);
    await server.rooms.create('first');
    await Promise.all(Array.from({ length: count - 1 }, (_, index) => server.rooms.create(`order-${index}`)));
    const { problems, limits } = await server.admin.server.health();
    return { server, problems, rooms: limits?.find(({ key }) => key === 'rooms.limits.rooms') };
  };
  expect(await create({}, 1_001)).toMatchObject({ problems: [], rooms: { used: 0, limit: 1_000 } });
  expect(await create({ rooms: { limits: { rooms: 2 } } }, 3)).toMatchObject({ problems: [] });
  const rooms = { limits: { rooms: 10 }, countServerRooms: true };
  const { server, problems } = await create({ rooms, metrics: true }, 9);
  expect(problems).toEqual([expect.stringContaining('rooms.limits.rooms is nearly reached, with 9 of 10 rooms')]);
  expect(await server.metrics()).toContain('waystate_limit_used{key="rooms.limits.rooms"} 9\n');
});
