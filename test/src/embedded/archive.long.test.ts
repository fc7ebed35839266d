/** Backend code lists rooms and reads archives. @module */
import { expect, test } from 'vitest';
import type { HistoryPage } from '../../../src/embedded/archive.ts';
import { chat, drain, embedded, joining, temporaryFolder, until } from './embedded.ts';

const bodiesOf = ({ messages, more }: HistoryPage) => [messages.map(({ body }) => body).join(''), more];

test('the list has stored, hidden and temporary rooms, and no destroyed ones', async () => {
  const data = temporaryFolder();
  const { server: first } = await embedded({ data });
  await first.rooms.create('news', { name: 'News', public: true });
  await first.rooms.create('cellar', { public: false });
  await first.rooms.create('gone');
  await first.rooms.destroy('gone');
  await first.stop();
  const { server, online } = await embedded({ data });
  await (await online('juliet')).ask(joining('balcony', 'j'));
  expect(await server.rooms.list()).toMatchObject([
    { jid: 'balcony@rooms.localhost' },
    { jid: 'cellar@rooms.localhost', name: '', public: false },
    { jid: 'news@rooms.localhost', name: 'News', public: true },
  ]);
});

test("an account's archive is read page by page, and what waits is still delivered", async () => {
  const { server, online, logged } = await embedded();
  const romeo = await online('romeo');
  for (const name of ['juliet', 'nurse']) await server.accounts.create(name, 'secret');
  romeo.send([...'abcde'].map((body) => chat('juliet', body)).join('') + chat('nurse', 'x'));
  await drain(romeo);
  const last = await server.archive.ofAccount('juliet', { limit: 2 });
  const [d] = last.messages;
  expect(d).toMatchObject({ from: 'romeo@localhost', to: 'juliet@localhost', type: 'chat', at: expect.any(Date) });
  const pages = [
    last,
    await server.archive.ofAccount('juliet', { before: d!.archiveId }),
    await server.archive.ofAccount('juliet', { after: d!.archiveId }),
    await server.archive.ofAccount('juliet', { end: new Date(1) }),
    await server.archive.ofAccount('romeo', { with: 'nurse', start: new Date(1) }),
  ];
  expect(pages.map(bodiesOf)).toEqual([
    ['de', true],
    ['abc', false],
    ['e', false],
    ['', false],
    ['x', false],
  ]);
  expect(String(await until(await online('juliet'), '<body>d'))).toContain(d!.archiveId);
  expect(logged('error')).toEqual([]);
});

test("a private room's archive says who has spoken, under which nick", async () => {
  const { server, online } = await embedded();
  const juliet = await online('juliet');
  await server.rooms.create('garden', { membersOnly: true });
  await server.rooms.setMembers('garden', { juliet: 'member' });
  juliet.send(
    `${joining('garden', 'jules')}<message to="garden@rooms.localhost" type="groupchat"><body>Hist</body></message>`,
  );
  const live = await until(juliet, 'Hist');
  const { messages } = await server.archive.ofRoom('garden');
  expect(messages).toMatchObject([
    { from: 'juliet@localhost', to: 'garden@rooms.localhost', nick: 'jules', body: 'Hist' },
  ]);
  expect(live.getChild('stanza-id')?.attrs['id']).toBe(messages[0]?.archiveId);
});

test('what is unknown or malformed gets a clear error', async () => {
  const { archive, accounts } = (await embedded()).server;
  await accounts.create('juliet');
  for (const call of [archive.ofAccount('nobody'), archive.ofRoom('none'), archive.ofAccount('juliet', { after: '<' })])
    await expect(call).rejects.toMatchObject({ condition: 'item-not-found' });
  for (const options of [{ limit: 0 }, { limit: 251 }, { before: 5 }, { after: '\0' }, { start: 'today' }])
    await expect(archive.ofAccount('juliet', options as never)).rejects.toThrow(TypeError);
});
