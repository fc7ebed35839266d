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

test("the program's rooms have no limit unless one is set, and a limit that is nearly reached is shown", async () => {
  const create = async (options: Parameters<typeof embedded>[0], count: number) => {
    const { server } = await embedded(options);
    await server.rooms.create('first');
    await Promise.all(Array.from({ length: count - 1 }, (_, index) => server.rooms.create(`order-${index}`)));
    const { problems, limits } = await server.admin.server.health();
    return { server, problems, rooms: limits?.find(({ key }) => key === 'rooms.limits.rooms') };
  };
  expect(await create({}, 1_001)).toMatchObject({ problems: [], rooms: { used: 0, limit: 1_000 } });
  expect(await create({ rooms: { limits: { rooms: 2 }, countServerRooms: false } }, 3)).toMatchObject({ problems: [] });
  expect(await create({ rooms: { limits: { rooms: 1_000 } } }, 1)).toMatchObject({ problems: [], rooms: { used: 1 } });
  const { server, problems } = await create({ rooms: { limits: { rooms: 10 } }, metrics: true }, 9);
  expect(problems).toEqual([expect.stringContaining('rooms.limits.rooms is nearly reached, with 9 of 10 rooms')]);
  expect(await server.metrics()).toContain('waystate_limit_used{key="rooms.limits.rooms"} 9\n');
});
