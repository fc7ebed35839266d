/** A backend corrects, retracts and erases. Not here: with workers and nodes (scenarios.ts). @module */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { expect, test, vi } from 'vitest';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import { addOperations } from '../../../src/cli/syntax/admin.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { drain, joining, temporaryFolder, until } from '../../src/embedded/embedded.ts';
import { jid } from '../../src/stores/fixtures.ts';
import { contentIn, correction, retraction, say, withBackend } from './backend.ts';

const [toJuliet, hall] = ['juliet@localhost', 'hall@rooms.localhost'];

test('an edit is refused unless it names a message of its sender that clients can find', async () => {
  const { online, send, call, bodies } = await withBackend();
  const romeo = await online('romeo');
  const { id, archiveId } = await send({ from: 'shop', to: 'juliet', body: '100' });
  for (const body of ['first', 'second']) await say(romeo, toJuliet, `<body>${body}</body>`, 'reused');
  const first = (await call('messages.history', { account: 'juliet', with: 'romeo' })).items[1]?.['archiveId'];
  for (const [verb, more] of [['correct', { body: '1' }], ['retract'], ['erase']] as const) {
    const edit = (input: object) => call(`messages.${verb}`, { from: 'romeo', to: 'juliet', ...more, ...input });
    for (const wrong of [{ id }, { id: archiveId }, { id, from: 'shop', to: 'romeo' }, { id, from: 'shop', to: hall }])
      await expect(edit(wrong)).rejects.toThrow('404 "id" names no archived message from');
    if (verb !== 'erase') await expect(edit({ id: first })).rejects.toThrow('409 "id" names a message that clients');
    else expect(await edit({ id: first })).toEqual({ erased: 1 });
  }
  await call('messages.retract', { from: 'shop', to: 'juliet', id });
  await expect(call('messages.correct', { from: 'shop', to: 'juliet', id, body: '1' })).rejects.toThrow(/^409 "id"/);
  expect((await bodies({ account: 'juliet' })).filter(Boolean)).toEqual(['second', '100']);
  expect((await bodies({ account: 'romeo' })).filter(Boolean)).toEqual(['second']);
});

test('erased content is in no file of the store, and nobody who comes later gets it', async () => {
  const data = temporaryFolder();
  const { server, online, call, lines } = await withBackend({ data });
  await server.rooms.create('hall');
  await server.rooms.setMembers('hall', { juliet: 'member' });
  const romeo = await online('romeo');
  const enter = (nick: string) => (romeo.send(joining('hall', nick)), drain(romeo));
  const photo = '<x xmlns="jabber:x:oob"><url>https://shop.example/poison.jpg</url></x>';
  for (const to of [toJuliet, hall]) {
    await enter('R');
    await say(romeo, to, '<body>harmless</body>', '0');
    await say(romeo, to, `<body>poison 1</body>${photo}`, '1');
    await enter('Another nick');
    await say(romeo, to, correction('1', 'poison 2'), '2');
    await say(romeo, to, correction('2', 'poison 3'), '3');
    expect((await lines('juliet'))[0]).toMatch(/ 2 poison 3$/);
    const erase = () => call('messages.erase', { from: 'romeo', to, id: '2' });
    expect([await erase(), await erase()]).toEqual([{ erased: 3 }, { erased: 0 }]);
  }
  expect((await drain(romeo)).split('<message').filter((each) => each.includes('<moderated'))).toHaveLength(1);
  expect(await lines('juliet')).toEqual(['hall 1 harmless', 'romeo 1 harmless']);
  const juliet = await online('juliet');
  juliet.send(joining('hall', 'J'));
  const read = (await drain(juliet)) + (await drain(juliet));
  expect([read.match(/harmless/g)?.length, read.includes('poison')]).toEqual([2, false]);
  await server.stop();
  const files = readdirSync(data).filter((name) => name.startsWith('waystate.db'));
  const bytes = files.map((name) => readFileSync(join(data, name), 'latin1')).join();
  expect([bytes.includes('harmless'), bytes.includes('poison')]).toEqual([true, false]);
});

test('a message is erased whose author is blocked, elsewhere, or has retracted it', async () => {
  const store = memoryStore();
  const { online, call, lines } = await withBackend({ store });
  const [juliet, romeo, shop] = [await online('juliet'), await online('romeo'), await online('shop')];
  const peer = 'tybalt@verona.example/sword';
  const xml = `<message from="${peer}" to="${toJuliet}" type="chat" id="1"><body>poison</body></message>`;
  await store.perform({ op: 'archive.append', entries: [{ owner: jid(toJuliet), peer, at: Date.now(), xml }] });
  for (const client of [romeo, shop]) await say(client, toJuliet, '<body>poison</body>', '1');
  await say(shop, toJuliet, retraction('1'), '2');
  juliet.send('<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  await drain(juliet);
  expect(await lines('juliet')).toEqual(['romeo 1 poison', 'tybalt 1 poison']);
  for (const from of ['tybalt@verona.example', 'romeo', 'shop']) {
    expect(await call('messages.erase', { from, to: 'juliet', id: '1' })).toEqual({ erased: 1 });
    expect((await call('messages.history', { account: 'juliet', with: from })).items).toMatchObject([
      { retracts: '1' },
    ]);
  }
  expect(await lines('juliet')).toEqual([]);
  for (const account of ['juliet', 'romeo', 'shop'])
    expect(
      JSON.stringify(await store.perform({ op: 'archive.read', owner: jid(`${account}@localhost`), ...all })),
    ).not.toContain('poison');
});

const all = { isLast: false, limit: 100, maxLength: 1e6 };

test.each([1, 2, 3, 4, 5, 6])(
  'an erasure whose write number %i fails is completed by the next request',
  async (failing) => {
    const inner = memoryStore();
    let writes = -Infinity;
    const perform: typeof inner.perform = (request) =>
      /^archive\.replace|^idempotency/.test(request.op) && (writes += 1) === failing
        ? Promise.reject(new Error('the store is cut off'))
        : inner.perform(request);
    const { send, call } = await withBackend({ store: wrapStore(inner, (request) => perform(request)) });
    const parties = { from: 'shop', to: 'juliet' };
    const { id } = await send({ ...parties, body: 'poison' });
    const { archiveId } = await call('messages.correct', { ...parties, id, body: 'more poison' });
    writes = 0;
    await expect(call('messages.erase', { ...parties, id: archiveId })).rejects.toThrow(/^500/);
    await call('messages.erase', { ...parties, id: archiveId });
    for (const account of ['shop', 'juliet'])
      expect((await call('messages.history', { account })).items).toMatchObject([{ retracts: id }]);
  },
);

test('the command line takes the text as an argument, and the rest of the content as options', async () => {
  const data = temporaryFolder();
  const { online, call } = await withBackend({ data });
  const juliet = await online('juliet');
  const printed = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  async function run(...words: string[]): Promise<void> {
    const program = new Command();
    addOperations(program);
    await program.parseAsync(['messages', ...words, '--data', data], { from: 'user' });
  }
  const content = { attachments: [{ url: 'https://shop.example/a.jpg' }], data: { price: 120 } };
  writeFileSync(join(data, 'list.json'), JSON.stringify(content.attachments));
  await run('send', 'shop', 'juliet', '100');
  const { id = '' } = (await until(juliet, '100</body>')).attrs;
  await run(
    'correct',
    'shop',
    'juliet',
    id,
    '--attachments',
    join(data, 'list.json'),
    '--message-data',
    '{"price":120}',
  );
  const history = async () => (await call('messages.history', { account: 'juliet' })).items;
  expect((await history()).map(contentIn)).toEqual([content, { body: '100' }]);
  await run('erase', 'shop', 'juliet', id, '--yes');
  printed.mockRestore();
  expect(await history()).toMatchObject([{ retracts: id }]);
});
