/** How a stanza host asks for rosters, and what it does without one. @module */
import { Element } from 'ltx';
import { expect, test } from 'vitest';
import type { StanzaHostContact } from '../../../../machines/index.ts';
import { start } from './clients.ts';

const [JULIET, ROMEO] = ['juliet@localhost', 'romeo@localhost'];
const both = (...jids: string[]): StanzaHostContact[] => jids.map((jid) => ({ jid, subscription: 'both' }));
const sees = ({ texts }: { texts: string[] }, user: string): boolean =>
  texts.findLast((xml) => xml.includes(`from="${user}/`))?.includes('type=') === false;

test('contacts see each other once rosterOf works again', async () => {
  let isAway = false;
  const rosterOf = async () => (isAway ? expect.fail('no database') : both(JULIET, ROMEO));
  const { world, connect } = await start({ rosterOf });
  const romeo = await connect('romeo', '<presence/>');
  isAway = true;
  const juliet = await connect('juliet', '<presence/>');
  await world.pass(5_000);
  isAway = false;
  await world.pass(10_000);
  expect([sees(romeo, JULIET), sees(juliet, ROMEO)]).toEqual([true, true]);
});

test('a late probe shows no contact to the next session, which would miss his goodbye', async () => {
  const database = Promise.withResolvers<void>();
  const rosterOf = (user: string) => (user === JULIET ? database.promise.then(() => both(ROMEO)) : both(JULIET));
  const { world, connect } = await start({ rosterOf });
  const romeo = await connect('romeo', '<presence/>');
  await connect('juliet', '<presence/>');
  const juliet = await connect('juliet');
  database.resolve();
  await world.settle();
  romeo.end();
  await world.settle();
  await juliet.send('<presence/>');
  expect(sees(juliet, ROMEO)).toBe(false);
  await connect('romeo', '<presence/>');
  expect(sees(juliet, ROMEO)).toBe(true);
});

test('those who ask during a lookup share the next one, and none gets the older answer', async () => {
  const open: (() => void)[] = [];
  let [roster, isSlow] = [both(ROMEO, 'nurse@localhost'), false];
  function rosterOf(user: string) {
    const answer = user === JULIET ? roster : both(JULIET);
    return user === JULIET && isSlow ? new Promise<typeof answer>((done) => open.push(() => done(answer))) : answer;
  }
  const { world, connect } = await start({ rosterOf });
  await connect('juliet', '<presence/>');
  isSlow = true;
  const nurse = await connect('nurse', '<presence/>');
  roster = both('nurse@localhost', 'paris@localhost');
  const [romeo, paris] = [await connect('romeo', '<presence/>'), await connect('paris', '<presence/>')];
  for (const index of [0, 1]) await Promise.all([open[index]!(), world.settle()]);
  expect([open.length, ...[nurse, romeo, paris].map((each) => sees(each, JULIET))]).toEqual([2, true, false, true]);
});

test('with cachesRosters a roster is asked for once, until it has changed or its user has left', async () => {
  const calls: string[] = [];
  const rosterOf = async (user: string) => (calls.push(user), both(JULIET, ROMEO));
  const { world, connect } = await start({ rosterOf, cachesRosters: true });
  const [juliet, romeo] = [
    await connect('juliet', '<presence/>'),
    await connect('romeo', '<presence/>', '<presence/>'),
  ];
  expect([calls.splice(0), sees(romeo, JULIET)]).toEqual([[JULIET, ROMEO], true]);
  world.host.rosterChanged(JULIET);
  await juliet.send('<presence/>', '<presence/>');
  expect(calls.splice(0)).toEqual([JULIET]);
  romeo.lost();
  await connect('romeo', '<presence/>');
  expect(calls).toEqual([ROMEO]);
});

test('subscribers get the goodbye of a user whose roster was deleted before her', async () => {
  let roster = both(JULIET, ROMEO);
  const { world, connect } = await start({ rosterOf: () => roster });
  const romeo = await connect('romeo', '<presence/>');
  await connect('juliet', '<presence/>');
  expect(sees(romeo, JULIET)).toBe(true);
  roster = [];
  await world.remove('juliet');
  expect(sees(romeo, JULIET)).toBe(false);
});

test.for([
  [5_000, 'iq r result'],
  [50_000, 'iq r internal-server-error'],
] as const)('the request for a roster of %i contacts gets an answer', async ([count, answer]) => {
  const { world, connect } = await start({
    handle({ attrs: { id, from } }) {
      const query = new Element('iq', { id, to: from, type: 'result' }).c('query', { xmlns: 'jabber:iq:roster' });
      for (let at = 0; at < count; at += 1) query.c('item', { jid: `colleague${at}@localhost`, name: 'x'.repeat(60) });
      return void world.host.deliver(query.root());
    },
  });
  const juliet = await connect('juliet', '<iq type="get" id="r"><query xmlns="jabber:iq:roster"/></iq>');
  expect(juliet.read()).toEqual([answer]);
});
