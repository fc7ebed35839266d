/** A block covers what a room relays from one user to another. Spec: XEP-0191 §3.3, XEP-0045 §7.5, §7.8.2, §8.6.
 *  @module */
import { expect, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { admin, affiliate, configure, enter, form, groupchat, room, toRoom, Venue } from '../modules/rooms/venue.ts';

const block = (jid: string) => `<iq id="b" type="set"><block xmlns="${NS.blocking}"><item jid="${jid}"/></block></iq>`;
const readOwnArchive = `<iq id="q" type="set"><query xmlns="${NS.archive}"/></iq>`;
const invite = (jid: string) => toRoom(`<invite to="${jid}"><reason>An insult</reason></invite>`);
const voiceRequest = `<message to="${room}">${form(NS.mucRequest, [['muc#role', 'participant']])}</message>`;

/** What Juliet, the owner, sends first; what Tybalt sends; and how Romeo, a moderator, recognises it. */
const ways: Record<string, [string[], string, string]> = {
  'an invitation': [[], invite('romeo@localhost'), 'An insult'],
  'an invitation to a full JID': [[], invite('romeo@localhost/home'), 'An insult'],
  'a declined invitation': [
    [],
    toRoom('<decline to="romeo@localhost"><reason>An insult</reason></decline>'),
    'An insult',
  ],
  'a private message': [[], `<message to="${room}/romeo" type="chat"><body>An insult</body></message>`, 'An insult'],
  'a request for voice': [[admin('set', 'role="visitor" nick="tybalt"')], voiceRequest, 'muc#request_allow'],
};

test.each(Object.keys(ways).flatMap((way) => [false, true].map((isBlocked) => ({ way, isBlocked }))))(
  '$way; its author is blocked: $isBlocked',
  async ({ way, isBlocked }) => {
    const [preparation, stanza, mark] = ways[way]!;
    const venue = await Venue.open({});
    await venue.send('tybalt', enter('tybalt'));
    await venue.send('juliet', affiliate('romeo', 'admin'), ...preparation);
    await venue.send('romeo/tablet', `<iq id="c" type="set"><enable xmlns="${NS.carbons}"/></iq>`);
    await venue.send('romeo', '<presence/>', enter('romeo'), toRoom('<invite to="tybalt@localhost"/>'));
    if (isBlocked) await venue.send('romeo', block('tybalt@localhost'));
    const answers = await venue.send('tybalt', stanza);
    const read = [
      await venue.heard('romeo'),
      await venue.heard('romeo/tablet'),
      await venue.send('romeo', readOwnArchive),
    ];
    expect(read.join('').includes(mark)).toBe(!isBlocked);
    expect(answers).toEqual([]);
    // Romeo is still in the room, which would have removed him for an error.
    await venue.send('juliet', groupchat('<body>To all</body>'));
    expect((await venue.heard('romeo')).join('')).toContain('To all');
  },
);

test.each([
  ['an invitation', invite('romeo@localhost')],
  ['the invitation that comes with membership', affiliate('romeo', 'member')],
])('%s does not wait for an absent user who blocks its author', async (_way, stanza) => {
  for (const [blocked, waits] of [
    ['paris', true],
    ['juliet', false],
  ] as const) {
    const venue = await Venue.open({ membersonly: 1 });
    await venue.send('romeo', block(`${blocked}@localhost`));
    (await venue.client('romeo')).close();
    await venue.send('juliet', stanza);
    const read = await venue.send('romeo/later', '<presence/>', readOwnArchive);
    expect(read.join('').includes('<invite')).toBe(waits);
  }
});

test('what a blocked user says to all arrives, and so does news of its affiliation', async () => {
  const venue = await Venue.open({ whois: 'anyone' });
  await venue.send('juliet', block('tybalt@localhost'), configure({}));
  expect((await venue.send('juliet', affiliate('tybalt', 'member'))).join('')).toContain('jid="tybalt@localhost"');
  await venue.send('tybalt', enter('tybalt'), groupchat('<body>To all</body>'));
  expect((await venue.heard('juliet')).join('')).toContain('To all');
});

test('a forged invitation draws no error that would reveal the block list', async () => {
  const venue = new Venue();
  await venue.send('romeo', '<presence/>', block('tybalt@localhost'));
  const forged = toRoom('<invite from="tybalt@localhost"/>').replace(room, 'romeo@localhost');
  expect([await venue.send('paris', forged), await venue.heard('romeo')]).toEqual([[], []]);
});

test("a participant of a semi-anonymous room is not told who is behind a private message's nick", async () => {
  const venue = await Venue.open({});
  await venue.send('romeo', enter('romeo'));
  await venue.send('juliet', `<message to="${room}/romeo" type="chat"><body>Psst</body></message>`);
  const read = (await venue.heard('romeo')).join('');
  expect([read.includes('Psst'), read.includes('juliet@')]).toEqual([true, false]);
});
