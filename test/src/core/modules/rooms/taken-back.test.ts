/** Cases of taking a text back that its model doesn't draw (properties/models/erasure). @module */
import { expect, test } from 'vitest';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { configure, enter, groupchat, moderate, owner, retract, room, stanzaIdIn, subscribe, Venue } from './venue.ts';

const DAY = 86_400_000;
const correction = groupchat(`<body>secret!</body><replace xmlns="${NS.correction}" id="a"/>`, 'b');
const stored = async ({ world }: Venue) =>
  JSON.stringify(await world.store.perform({ op: 'text.find', room, part: '' } as never));

/** Romeo has written a secret, with the id `a`. */
async function open(options = {}, config: Partial<CoreConfig> = {}, before?: (venue: Venue) => Promise<unknown>) {
  const venue = await Venue.open({ persistentroom: 1, ...options }, config);
  await before?.(venue);
  return { venue, id: stanzaIdIn(await venue.send('romeo', enter('romeo'), groupchat('<body>secret</body>', 'a'))) };
}

test.each([
  [600, 'cat', 'original'],
  [600, 'cat', 'correction'],
  [5_100, 'romeo', 'original'],
])('%i entries lie before a correction as %s, and the %s is moderated', async (count, nick, named) => {
  const { venue, id } = await open();
  const entry = {
    owner: room,
    peer: `${room}/juliet`,
    at: venue.world.now,
    xml: '<message/>',
    sender: 'juliet@localhost',
  };
  await venue.world.store.perform({ op: 'archive.append', entries: Array(count).fill(entry) } as never);
  const corrected = stanzaIdIn(await venue.send('romeo', `<presence to="${room}/${nick}"/>`, correction));
  await venue.send('juliet', ...Array<string>(50).fill(groupchat('<body>So</body>')));
  await venue.send('juliet', moderate(named === 'original' ? id : corrected));
  const all = { op: 'archive.read', owner: room, isLast: false, limit: 9_999, maxLength: 2 ** 30 };
  const archive = JSON.stringify(await venue.world.store.perform(all as never));
  expect([archive.includes('secret'), archive.match(/So/g)?.length]).toEqual([false, 50]);
});

test.each([
  [60, 'romeo', 'romeo', false],
  [600, 'romeo', 'cat', false],
  [5_100, 'romeo', 'romeo', false],
  [60, 'tybalt', 'tybalt', true],
])('%i entries later, %s as %s retracts by the id of its author', async (count, user, nick, stays) => {
  const { venue } = await open();
  const entry = { owner: room, peer: `${room}/juliet`, at: venue.world.now, xml: '<message id="a"/>' };
  const entries = Array(count - 50).fill({ ...entry, sender: 'juliet@localhost' });
  await venue.world.store.perform({ op: 'archive.append', entries } as never);
  await venue.send('romeo', correction);
  await venue.send('juliet', ...Array<string>(50).fill(groupchat('<body>So</body>', 'a')));
  const older = `<apply-to xmlns="${NS.fastening}" id="a"><retract xmlns="${NS.retraction0}"/></apply-to>`;
  await venue.send(user, user === 'romeo' ? `<presence to="${room}/${nick}"/>` : enter(nick), groupchat(older, 'r'));
  const all = { op: 'archive.read', owner: room, isLast: false, limit: 9_999, maxLength: 2 ** 30 };
  const archive = JSON.stringify(await venue.world.store.perform(all as never));
  expect([archive.includes('secret'), archive.match(/So/g)?.length]).toEqual([stays, 50]);
});

test('after a restart, an author names her waiting message by its own id, and nobody else can', async () => {
  const { venue } = await open({}, {}, async (opened) => {
    await opened.send('nurse', subscribe('Nurse'));
    await opened.logOut('nurse');
    await opened.send('juliet', configure({ enablearchiving: 0 }));
  });
  await venue.send('romeo', correction);
  venue.restart();
  await venue.send('tybalt', enter('romeo'), retract('a'), `<presence to="${room}/romeo" type="unavailable"/>`);
  expect((await stored(venue)).match(/secret/g)).toHaveLength(2);
  await venue.send('romeo', enter('romeo'), retract('a'));
  expect(await stored(venue)).not.toContain('secret');
});

/** The nurse's page has no presence, and her phone acknowledges nothing. */
async function subscribeBesideAPhone(venue: Venue) {
  await venue.send('nurse/page', subscribe('Nurse'));
  await venue.send('nurse/phone', `<enable xmlns="${NS.streamManagement}" resume="true"/>`, '<presence/>');
  (await venue.client('nurse/phone')).drop();
}

test.each<[string, boolean, (venue: Venue) => unknown]>([
  ['nothing happens', true, () => {}],
  ['the room is destroyed', false, (venue) => venue.send('juliet', owner('set', '<destroy/>'))],
  ['the room becomes temporary', false, (venue) => venue.send('juliet', configure({ persistentroom: 0 }))],
  ['archive.days are over', false, (venue) => (venue.world.now += 2 * DAY)],
])('an event that a page has read, and a phone holds, when %s', async (_, isRead, happen) => {
  const { venue } = await open({}, { archive: { time: DAY } }, subscribeBesideAPhone);
  expect(String(await venue.heard('nurse/page'))).toContain('secret');
  await venue.logOut('nurse/page');
  await happen(venue);
  const read = [...(await venue.heard('nurse/laptop')), ...(await venue.send('nurse/laptop', '<presence/>'))];
  expect(String(read).includes('secret')).toBe(isRead);
});

test('an event that no client has read outlasts its room beside a phone too', async () => {
  const { venue } = await open({}, {}, (opened) =>
    subscribeBesideAPhone(opened).then(() => opened.logOut('nurse/page')),
  );
  await venue.send('juliet', owner('set', '<destroy/>'));
  const read = [...(await venue.heard('nurse/laptop')), ...(await venue.send('nurse/laptop', '<presence/>'))];
  expect(String(read)).toContain('secret');
});

test.each([true, false])('an event that a phone gives back is set aside only for its own room: %s', async (isSame) => {
  const { venue } = await open({}, {}, (opened) =>
    subscribeBesideAPhone(opened).then(() => opened.logOut('nurse/page')),
  );
  if (!isSame)
    await venue.send('juliet', owner('set', '<destroy/>'), enter('juliet'), configure({ persistentroom: 1 }));
  for (const timer of [...venue.world.timers.keys()].filter((name) => name.includes('session')))
    venue.world.fire(timer);
  await venue.world.settle();
  expect(await stored(venue)).toContain('secret');
  // A message ends the wait of a client without presence.
  await venue.client('nurse/page');
  await venue.send('juliet', '<message to="nurse@localhost" type="chat"><body>So</body></message>');
  expect(String(await venue.heard('nurse/page'))).toContain('secret');
  await venue.logOut('nurse/page');
  expect((await stored(venue)).includes('secret')).toBe(isSame);
});
