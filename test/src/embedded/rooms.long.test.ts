/** Rooms that backend code creates and manages, judged by what their users read. @module */
import { expect, test } from 'vitest';
import { drain, embedded, joining, temporaryFolder, until } from './embedded.ts';

test('a room stays without anybody, has its posts after a restart, and its first user is no owner', async () => {
  const data = temporaryFolder();
  const { server: first } = await embedded({ data });
  expect(await first.rooms.create('news', { name: 'News', whois: 'anyone' })).toBe(true);
  await first.rooms.post('news', { body: 'Extra!', nick: 'Herald' });
  await first.stop();
  const { server, online, logged } = await embedded({ data });
  expect(await server.rooms.create('News@rooms.localhost', { name: 'Another' })).toBe(false);
  const juliet = await online('juliet');
  expect(String(await juliet.ask(joining('news', 'jules')))).toMatch(/affiliation="none"/);
  expect((await until(juliet, 'Extra!')).attrs['from']).toBe('news@rooms.localhost/Herald');
  await server.rooms.post('news', { body: 'More' });
  expect((await until(juliet, 'More')).attrs).toMatchObject({ from: 'news@rooms.localhost', type: 'groupchat' });
  expect(await server.rooms.describe('news')).toEqual({
    jid: 'news@rooms.localhost',
    settings: expect.objectContaining({ name: 'News', whois: 'anyone', persistent: true, membersOnly: false }),
    members: {},
  });
  expect(logged('error')).toEqual([]);
});

test('members are invited and admitted, and removed with their membership', async () => {
  const { server, online } = await embedded({ rooms: { limits: { items: 2 } } });
  const [juliet, tybalt] = [await online('juliet'), await online('tybalt')];
  await server.rooms.create('garden', { membersOnly: true });
  await server.rooms.setMembers('garden', { nurse: 'admin', 'romeo@mantua.test': 'member', juliet: 'member' });
  expect(String(await juliet.element())).toContain('<invite');
  expect(String(await tybalt.ask(joining('garden', 't')))).toContain('registration-required');
  expect(String(await juliet.ask(joining('garden', 'j')))).toContain('affiliation="member"');
  await server.rooms.setMembers('garden', { juliet: 'none', tybalt: 'outcast' });
  expect(await drain(juliet)).toContain('code="321"');
  expect((await server.rooms.describe('garden'))?.members).toEqual({
    'nurse@localhost': 'admin',
    'romeo@mantua.test': 'member',
    'tybalt@localhost': 'outcast',
  });
});

test("a user's room can be configured and destroyed, and only the program may create it again", async () => {
  const { server, online } = await embedded();
  const [juliet, tybalt] = [await online('juliet'), await online('tybalt')];
  await juliet.ask(joining('garden', 'j'));
  await expect(server.rooms.create('garden', { membersOnly: true })).rejects.toMatchObject({
    condition: 'conflict',
    message: 'juliet@localhost has created the room garden@rooms.localhost.',
  });
  await server.rooms.configure('garden', { persistent: true, password: 'rose', maxUsers: 10 });
  expect(String(await tybalt.ask(joining('garden', 't')))).toContain('not-authorized');
  await server.rooms.configure('garden', { password: '' });
  expect((await server.rooms.describe('garden'))?.settings).toMatchObject({ password: '', maxUsers: 10 });
  await expect(server.rooms.setMembers('garden', { juliet: 'none' })).rejects.toMatchObject({ condition: 'conflict' });
  expect(await server.rooms.destroy('garden', { reason: 'Closed.' })).toBe(true);
  expect(await drain(juliet)).toContain('<reason>Closed.</reason>');
  expect([await server.rooms.destroy('garden'), await server.rooms.describe('garden')]).toEqual([false, undefined]);
  expect(String(await tybalt.ask(joining('garden', 't')))).toContain('<gone');
  expect(await server.rooms.create('garden')).toBe(true);
});

test('its room outlives the account of its only owner', async () => {
  const { server } = await embedded();
  await Promise.all([server.accounts.create('juliet'), server.rooms.create('garden')]);
  await server.rooms.setMembers('garden', { juliet: 'owner', nurse: 'member' });
  await server.accounts.remove('juliet');
  expect((await server.rooms.describe('garden'))?.members).toEqual({ 'nurse@localhost': 'member' });
});

test('posts keep their order', async () => {
  const { server, online } = await embedded();
  const juliet = await online('juliet');
  await server.rooms.create('news');
  juliet.send(joining('news', 'j'));
  await until(juliet, '<subject');
  const bodies = Array.from({ length: 100 }, (_, n) => `${n}`);
  await Promise.all(bodies.map((body) => server.rooms.post('news', { body })));
  expect([...(await drain(juliet)).matchAll(/<body>(\d+)/g)].map(([, body]) => body)).toEqual(bodies);
});

test('users cannot use its requests, not even administrators', async () => {
  const { server, online } = await embedded({ admins: ['juliet@localhost'] });
  const juliet = await online('juliet');
  await server.rooms.create('news');
  const ask = async (room: string, payload: string): Promise<string> =>
    String(await juliet.ask(`<iq id="x" type="set" to="${room}@rooms.localhost">${payload}</iq>`));
  expect(await ask('news', '<post xmlns="urn:waystate:rooms"><message/></post>')).toContain('service-unavailable');
  expect(await ask('other', '<create xmlns="urn:waystate:rooms"/>')).toContain('item-not-found');
});

test('mistakes and limits are reported, and leave no room behind', async () => {
  const { server } = await embedded({ rooms: { limits: { rooms: 2, roomsOfCreator: 1 }, countServerRooms: true } });
  const { rooms } = server;
  await expect(rooms.create('a', { memberOnly: true } as object)).rejects.toThrow('memberOnly is not a setting');
  await expect(rooms.create('a', { membersOnly: 'no' } as object)).rejects.toThrow('is a boolean');
  await expect(rooms.create('a', { maxUsers: 0 })).rejects.toMatchObject({ condition: 'not-acceptable' });
  await expect(rooms.create('a@localhost')).rejects.toThrow('not an address of rooms.localhost');
  await expect(rooms.post('a', { body: 'x' })).rejects.toThrow('There is no room a@rooms.localhost.');
  await expect(rooms.setMembers('a', { juliet: 'king' as 'owner' })).rejects.toThrow('not an affiliation');
  expect(await Promise.all([rooms.create('a'), rooms.create('a'), rooms.create('b')])).toEqual([true, false, true]);
  await expect(rooms.create('c')).rejects.toMatchObject({ condition: 'resource-constraint' });
  expect(() => server.send(joining('c', 'bot'))).toThrow('use rooms.create');
  const without = await embedded({ rooms: { domain: false } });
  await expect(without.server.rooms.create('a')).rejects.toThrow('Rooms are off');
});
