/** A backend sees and erases the entries of an archive that are no plain messages. @module */
import { describe, expect, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { drain, joining, until } from '../../src/embedded/embedded.ts';
import { marker, say, withBackend } from './backend.ts';

const hall = 'hall@rooms.localhost';
const text = '<body>poison</body>';
const offer = '<offer xmlns="urn:example:shop" item="poison"/>';
const retract = (id: unknown): string => `<retract xmlns="${NS.retraction}" id="${String(id)}"/>`;

/** Romeo writes to Juliet, or to a room with her. */
async function talk(to: string) {
  const backend = await withBackend();
  const { server, online, call } = backend;
  await server.rooms.create('hall');
  await server.rooms.setMembers('hall', { romeo: 'owner' });
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  romeo.send(joining('hall', 'R'));
  juliet.send(joining('hall', 'J'));
  await Promise.all([drain(romeo), drain(juliet)]);
  const history = async (more = {}) =>
    (await call('messages.history', { account: 'juliet', ...(to === hall && { with: hall }), ...more })).items;
  const everything = async () =>
    JSON.stringify([await history({ all: true }), await history({ all: true, account: 'romeo' })]);
  const erase = (id: unknown) => call('messages.erase', { from: 'romeo', to, id });
  return { ...backend, romeo, juliet, history, everything, erase };
}

describe.each(['juliet@localhost', hall])('to %s', (to) => {
  test('"all" shows every entry, and each is erased once, by either of its ids', async () => {
    const { romeo, juliet, history, everything, erase, call, lines } = await talk(to);
    await say(romeo, to, '<body>harmless</body>', 'first');
    const entries = [
      text + retract('nothing'),
      `${text}<apply-to xmlns="${NS.fastening}" id="nothing"><retract xmlns="${NS.retraction0}"/></apply-to>`,
      `${text}<reactions xmlns="${NS.reactions}" id="first"/>`,
      `<reactions xmlns="${NS.reactions}" id="first"><reaction>poison</reaction></reactions>`,
      '<subject>poison</subject>',
      offer + marker('first'),
      `${offer}<received xmlns="urn:xmpp:receipts" id="first"/>`,
      ...(to === hall ? [] : [`<retracted xmlns="${NS.retraction}">poison</retracted>`]),
    ];
    for (const [index, children] of [...entries, ...entries].entries()) {
      await say(romeo, to, children, `m${index}`);
      await until(juliet, 'poison');
      const [item] = await history({ all: true });
      expect([item?.['isAuxiliary'], item?.['body']]).toEqual([true, children.includes(text) ? 'poison' : undefined]);
      expect(JSON.stringify(await history())).not.toContain('poison');
      const id = item?.[index < entries.length ? 'archiveId' : 'id'];
      await expect(call('messages.correct', { from: 'romeo', to, id, body: 'new' })).rejects.toThrow(/^40[49]/);
      await expect(call('messages.erase', { from: 'shop', to, id })).rejects.toThrow(/^404/);
      expect(await erase(id)).toEqual({ erased: 1 });
      const notice = (await until(juliet, '<retract')).getChild('retract');
      expect(notice?.attrs.id, children).toBe(item?.[to === hall ? 'archiveId' : 'id']);
      const left = await everything();
      expect(left).not.toContain('poison');
      expect([await erase(id), await everything()]).toEqual([{ erased: 0 }, left]);
    }
    expect(await lines('juliet')).toEqual([expect.stringMatching(/ 1 harmless$/)]);
  });

  test('a retraction and a marker still count when they are erased', async () => {
    const { romeo, juliet, history, everything, erase, lines } = await talk(to);
    await say(juliet, to === hall ? hall : 'romeo@localhost', '<body>question</body>', 'question');
    await say(romeo, to, '<body>mistake</body>', 'mistake');
    const [mistake, question] = (await history()).map((each) => each[to === hall ? 'archiveId' : 'id'] as string);
    await say(romeo, to, offer + marker(question), 'marker');
    await say(romeo, to, text + retract(mistake), 'retraction');
    expect((await history({ all: true }))[0]).toMatchObject({ retracts: mistake, body: 'poison' });
    for (const id of ['marker', 'retraction']) await erase(id);
    expect(await everything()).not.toContain('poison');
    expect((await history())[0]).toMatchObject({ id: 'retraction', retracts: mistake });
    expect(await lines('romeo')).toEqual([expect.stringMatching(/ 0 question$/)]);
  });

  test("an application's own element is in the history with its edits, and is never unread", async () => {
    const { romeo, history, everything, erase, lines } = await talk(to);
    await say(romeo, to, '<body>harmless</body>', 'first');
    await say(romeo, to, offer, 'offer');
    await say(romeo, to, `<s:poison xmlns:s="urn:example:shop"/><replace xmlns="${NS.correction}" id="offer"/>`);
    const items = await history();
    expect(items).toMatchObject([{ replaces: 'offer' }, { id: 'offer' }, { id: 'first' }]);
    expect(items[1]?.['xml']).toContain(offer);
    expect(await lines('juliet')).toEqual([expect.stringMatching(/ 1 harmless$/)]);
    expect(await erase('offer')).toEqual({ erased: 2 });
    expect(await everything()).not.toContain('poison');
  });
});

test.each([
  ['romeo', 'id="private"'],
  ['juliet', 'id="private"'],
  ['romeo', ''],
  ['juliet', ''],
])('a private message through a room is erased for both sides by the copy of %s (%s)', async (account, attribute) => {
  const { romeo, juliet, online, call, history } = await talk(hall);
  const whisper = (nick: string) => `<message to="${hall}/${nick}" type="chat" ${attribute}>${text}</message>`;
  const nurse = await online('nurse');
  await nurse.ask(joining('hall', 'N'));
  nurse.send(whisper('N'));
  await until(nurse, 'poison');
  romeo.send(whisper('J'));
  await until(juliet, 'poison');
  // The nick changes hands.
  await juliet.ask(`<presence to="${hall}/Jules"/>`);
  await nurse.ask(`<presence to="${hall}/J"/>`);
  await expect(call('messages.retract', { from: 'romeo', to: hall, id: 'private' })).rejects.toThrow(/^404/);
  const [{ from, to, archiveId: id } = {}] = (await call('messages.history', { account })).items;
  expect(await call('messages.erase', { from, to, id })).toEqual({ erased: 1 });
  expect(await call('messages.erase', { from, to, id })).toEqual({ erased: 0 });
  const own = async (account: string) => JSON.stringify(await call('messages.history', { account, all: true }));
  expect((await own('juliet')) + (await own('romeo'))).not.toContain('poison');
  expect(await own('nurse')).not.toContain('retract');
  expect(await own('nurse')).toContain('poison');
  expect(await history({ all: true })).toEqual([]);
});
