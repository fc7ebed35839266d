/** The inspector joins a room's message and its copies, which have their fates at the homes of their recipients.
 *  @module */
import { expect, onTestFinished, test } from 'vitest';
import type { Recipients } from '../../../src/inspector/views/recipients.ts';
import type { List } from '../../../src/inspector/views/view.ts';
import { configure, enter, groupchat, room as anyRoom, subscribe } from '../../src/core/modules/rooms/venue.ts';
import { ask, cookieOf, Listening, person } from '../../src/inspector/looking.ts';
import { juliet, nameAt, pair, patience, romeo } from './pair.ts';

test("a room's message is one row with the recipients of all homes", { timeout: 60_000 }, async () => {
  const { east, west } = await pair();
  const room = `${nameAt(1, 'hall', 'rooms.localhost')}@rooms.localhost`;
  const here = (xml: string): string => xml.replaceAll(anyRoom, room);
  const [he, she] = [await person(west.server, romeo, 'orchard'), await person(east.server, juliet, 'balcony')];
  await he.send(here(enter('Montague') + configure({ persistentroom: 1 }))).hears('id="q"');
  await she.send(here(enter('Capulet'))).hears('code="110"');
  const nurse = nameAt(0, 'nurse');
  const subscriber = await person(east.server, nurse, 'kitchen');
  await subscriber.send(here(subscribe('Nurse'))).hears('id="q"');
  await subscriber.send('</stream:stream>').hears('</stream:stream>');

  const { inspector = '' } = east.server;
  const cookie = await cookieOf(inspector);
  const listen = async (query: string) => {
    const page = new Listening(inspector, cookie, `kind=message&${query}`);
    onTestFinished(page.close);
    await page.tells('"silent":[]');
    return () => (page.events.at(-1) as { list: List }).list;
  };
  const queries = ['q=id:east', 'state=fate:stored', `q=from:${romeo}+to:${juliet}`, `q=from:${romeo}+to:${nurse}`];
  const lists = await Promise.all(queries.map(listen));
  he.send(here(groupchat('<body>It is the east</body>', 'east')));
  const row = { id: 'east', from: `${romeo}@localhost/orchard`, fate: 'stored', summary: '1 stored, 2 delivered' };
  for (const list of lists) await expect.poll(list, patience).toMatchObject({ matched: 1, messages: [row] });
  const [found] = lists[2]?.().messages ?? [];
  expect(found?.story?.named).toMatchObject([{ to: `${juliet}@localhost/balcony`, fate: 'delivered' }]);
  expect((await listen(`open=message+${found?.n}`))().message).toMatchObject(row);

  const recipients = async (user: string): Promise<Recipients> => {
    const path = `/recipients?${new URLSearchParams({ story: found?.story?.key ?? '', user })}`;
    return JSON.parse((await ask(inspector, { path, headers: { cookie } })).text) as Recipients;
  };
  expect((await recipients('')).recipients.map(({ to, fate }) => `${to} ${fate}`)).toEqual([
    `${nurse}@localhost stored`,
    `${juliet}@localhost/balcony delivered`,
    `${romeo}@localhost/orchard delivered`,
  ]);
  expect((await recipients('paris@localhost')).about).toMatchObject({ answer: 'no', exclusion: 'not-subscribed' });
});
