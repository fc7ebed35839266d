/** Conversations and histories, after what clients send. Not here: random archives (summary.long.test.ts). @module */
import { expect, test } from 'vitest';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { drain, joining, until } from '../../src/embedded/embedded.ts';
import { jid } from '../../src/stores/fixtures.ts';
import { display, marker, publish, retraction, say, withBackend } from './backend.ts';

const [toJuliet, toRomeo, hall] = ['juliet@localhost', 'romeo@localhost', 'hall@rooms.localhost'];
const omemo = (rest: string): string =>
  `<encrypted xmlns="eu.siacs.conversations.axolotl"><header sid="1"/>${rest}</encrypted>`;

test('only her markers mark a chat as read, and only messages count', async () => {
  const { online, lines, call } = await withBackend();
  const [juliet, romeo] = [await online('juliet'), await online('romeo')];
  for (const [client, children, id, expected] of [
    [romeo, '<body>one</body>', '1', '1 one'],
    [romeo, '<body>two</body><origin-id xmlns="urn:xmpp:sid:0" id="origin"/>', '2', '2 two'],
    [juliet, '<body>hers</body>', '1', '2 hers'],
    [romeo, marker('2'), '1', '2 hers'],
    [juliet, marker('2', 'received'), 'a', '2 hers'],
    [juliet, marker('unknown'), 'b', '2 hers'],
    [juliet, marker('1'), 'c', '1 hers'],
    [romeo, '<body>tree</body>', '3', '2 tree'],
    [romeo, '<body>three</body><replace xmlns="urn:xmpp:message-correct:0" id="3"/>', '4', '2 three'],
    [romeo, '<reactions xmlns="urn:xmpp:reactions:0" id="1"/><body>+1</body>', '5', '2 three'],
    [romeo, omemo(''), '6', '2 three'],
    [juliet, retraction('3'), 'd', '2 three'],
    [romeo, retraction('3'), '7', '1 hers'],
    [juliet, marker('origin', 'acknowledged'), 'e', '0 hers'],
    [juliet, marker('1'), 'f', '0 hers'],
    [romeo, omemo('<payload>AA==</payload>'), '8', '1 undefined'],
  ] as const) {
    await say(client, client === romeo ? toJuliet : toRomeo, children, id);
    expect(await lines('juliet'), children).toEqual([`romeo ${expected}`]);
  }
  // A marker without a type, for a session that has ended.
  juliet.send(`<message to="${toRomeo}/gone">${marker('8')}</message>`);
  await drain(juliet);
  expect(await lines('juliet')).toEqual(['romeo 0 undefined']);

  const page = (after?: unknown) => call('messages.history', { account: 'juliet', with: 'romeo', limit: 4, after });
  const { items, next } = await page();
  expect(items).toMatchObject([{ id: '8' }, { retracts: '3' }, { replaces: '3', body: 'three' }, { id: '3' }]);
  const older = await page(next);
  expect([older.items.map(({ body }) => body), older['next']]).toEqual([['hers', 'two', 'one'], undefined]);
  await expect(page('1-0')).rejects.toThrow(/^400/);
});

test('a room is listed for who belongs to it or has bookmarked it, while she may read it', async () => {
  const { server, online, lines, list, send, bodies } = await withBackend();
  await server.rooms.create('hall', { name: 'The hall' });
  await server.rooms.setMembers('hall', { shop: 'member' });
  const first = await send({ from: 'shop', to: hall, body: 'open' });
  const [juliet, romeo] = [await online('juliet'), await online('romeo')];
  expect([await lines('shop'), await lines('juliet')]).toEqual([['hall 0 open'], []]);
  await publish(juliet, 'urn:xmpp:bookmarks:1', hall, '<conference xmlns="urn:xmpp:bookmarks:1"/>');
  romeo.send(joining('hall', 'R'));
  await until(romeo, '<subject');
  await say(romeo, hall, '<body>imitation</body>', first.archiveId);
  await display(juliet, hall, first.archiveId);
  const [listed] = (await list({ account: 'juliet' })).items;
  expect(listed).toMatchObject({ type: 'room', name: 'The hall', unread: 1, last: { from: toRomeo, nick: 'R' } });
  await say(romeo, hall, retraction(listed?.last.archiveId));
  expect([await lines('juliet'), await lines('romeo')]).toEqual([['hall 0 open'], ['hall 1 open']]);
  await server.rooms.configure('hall', { membersOnly: true });
  await server.rooms.setMembers('hall', { shop: 'outcast' });
  expect([await lines('shop'), await lines('juliet')]).toEqual([[], []]);
  await expect(bodies({ account: 'juliet', with: hall })).rejects.toThrow(/^403/);
  await expect(lines('nobody')).rejects.toThrow(/^404/);
});

test('an existing archive is counted up to the limit and read once, and what expires leaves the list', async () => {
  const inner = memoryStore();
  let read = 0;
  const perform: typeof inner.perform = async (request) => {
    const reply = await inner.perform(request);
    if (request.op === 'archive.read') read += (reply as { messages: readonly unknown[] }).messages.length;
    return reply;
  };
  const { lines, list, send } = await withBackend({ store: wrapStore(inner, (request) => perform(request)) });
  const start = Date.now() - 60_000;
  const entries = ['romeo', ...Array<string>(1_200).fill('shop')].map((name, n) => {
    const peer = `${name}@localhost`;
    return { owner: jid(toJuliet), peer, at: start + n, xml: `<message from="${peer}"><body>${n}</body></message>` };
  });
  await inner.perform({ op: 'archive.append', entries });
  const { items, total, next } = await list({ account: 'juliet', limit: 1 });
  expect([items, total]).toMatchObject([[{ unread: 1_000, isCapped: true }], 2]);
  expect((await list({ account: 'juliet', after: next })).items).toMatchObject([{ with: toRomeo, isCapped: false }]);
  await send({ from: 'shop', to: 'juliet', body: 'new' });
  read = 0;
  expect(await lines('juliet')).toEqual(['shop 1000 new', 'romeo 1 0']);
  expect(read).toBeLessThan(20);
  await inner.perform({ op: 'archive.expire', before: start + 1_199, limit: 2_000 });
  expect(await lines('juliet')).toEqual(['shop 3 new']);
});
