/** The life of a private group, as its members' clients see it. Spec: XEP-0045 §6.4, §7.6, §9.5, §10, XEP-0384.
 *  @module */
import type { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import * as to from './venue.ts';
import { admin, affiliate, configure, enter, outcomeOf, owner, privateGroup, room, toRoom, Venue } from './venue.ts';

const affiliations = ['outcast', 'none', 'member', 'admin', 'owner'];
const itemsIn = (heard: Element[]) =>
  heard.flatMap((stanza) => stanza.getChild('x', NS.mucUser)?.getChildren('item') ?? []);

// Which lists a user reads: Owners, Admins, Members, Banned.
test.each([
  //                             outcast none member admin owner
  ['anyone', 1, '. . OAM OAMB OAMB'],
  ['anyone', 0, '. . OAM OAMB OAMB'],
  ['moderators', 1, '. . . MB OAMB'],
  ['moderators', 0, '. . . MB OAMB'],
])('the lists of a room with whois %s and members-only %i: %s', async (whois, membersonly, row) => {
  const lists = { O: 'owner', A: 'admin', M: 'member', B: 'outcast' };
  for (const isIn of [false, true]) {
    const cells = [];
    for (const affiliation of affiliations) {
      const venue = await Venue.open({ whois, membersonly });
      await venue.send('juliet', affiliate('romeo', affiliation));
      if (isIn) await venue.send('romeo', enter('romeo'));
      let cell = '';
      for (const [letter, list] of Object.entries(lists)) {
        if (outcomeOf(await venue.send('romeo', admin('get', `affiliation="${list}"`))) === 'ok') cell += letter;
      }
      cells.push(cell || '.');
    }
    expect(cells.join(' ')).toBe(row);
  }
});

describe('every change of the lists reaches the occupants', () => {
  const changes = affiliations.flatMap((from) => affiliations.map((next) => ({ from, next })));
  const shown = (affiliation: string) => (affiliation === 'outcast' ? 'none' : affiliation);

  test.each(changes)('an absent user goes from $from to $next', async ({ from, next }) => {
    const venue = await Venue.open(privateGroup);
    await venue.send('juliet', affiliate('romeo', 'member'), affiliate('nurse', from));
    await venue.send('romeo/tablet', `<iq id="c" type="set"><enable xmlns="${NS.carbons}"/></iq>`);
    await venue.send('romeo', enter('romeo'));
    await venue.send('nurse', '<presence/>');
    const told = (heard: Element[]) => itemsIn(heard).map(({ attrs }) => `${attrs.jid} ${attrs.affiliation}`);
    expect({
      owner: told(await venue.send('juliet', affiliate('nurse', next))),
      member: told(await venue.heard('romeo')),
      outside: await venue.heard('romeo/tablet'),
      isInvited: (await venue.heard('nurse')).join('').includes('<invite'),
    }).toEqual({
      owner: from === next ? [] : [`nurse@localhost ${next}`],
      member: shown(from) === shown(next) ? [] : [`nurse@localhost ${shown(next)}`],
      outside: [],
      isInvited: shown(from) === 'none' && shown(next) !== 'none',
    });
  });

  test.each<[string, string, string[], string]>([
    ['an invitation', 'juliet', [toRoom('<invite to="paris@localhost"/>')], 'paris@localhost member'],
    ['the configuration form', 'juliet', [configure({ roomadmins: 'paris@localhost' })], 'paris@localhost admin'],
    ['a member who resigns', 'nurse', [to.unregister], 'nurse@localhost none'],
  ])('by %s', async (_how, user, stanzas, expected) => {
    const venue = await Venue.open(privateGroup);
    await venue.send('juliet', affiliate('romeo', 'member'), affiliate('nurse', 'member'));
    await venue.send('romeo', enter('romeo'));
    await venue.send(user, ...stanzas);
    expect(itemsIn(await venue.heard('romeo')).map(({ attrs }) => `${attrs.jid} ${attrs.affiliation}`)).toEqual([
      expected,
    ]);
  });

  test('also that of an occupant whose presence is not broadcast', async () => {
    const venue = await Venue.open({ ...privateGroup, presencebroadcast: 'moderator' });
    await venue.send('juliet', affiliate('romeo', 'member'), affiliate('nurse', 'member'));
    for (const name of ['nurse', 'romeo']) await venue.send(name, enter(name));
    await venue.send('juliet', affiliate('nurse', 'none'));
    expect(itemsIn(await venue.heard('romeo')).map(({ attrs }) => attrs.jid)).toEqual(['nurse@localhost']);
  });

  test.each([
    ['a member of a semi-anonymous room', 'moderators', 'member'],
    ['a guest of a non-anonymous room', 'anyone', 'none'],
  ])('but not %s', async (_who, whois, affiliation) => {
    const venue = await Venue.open({ whois });
    await venue.send('juliet', affiliate('romeo', affiliation));
    await venue.send('romeo', enter('romeo'));
    await venue.send('juliet', affiliate('nurse', 'member'));
    expect(await venue.heard('romeo')).toEqual([]);
  });
});

test.each(['member', 'admin'])(
  'a user cannot keep the affiliation %s of its domain by registering',
  async (granted) => {
    const venue = await Venue.open(privateGroup);
    await venue.send('juliet', admin('set', `affiliation="${granted}" jid="localhost"`));
    expect(outcomeOf(await venue.send('paris', to.readArchive))).toBe('ok');
    expect(outcomeOf(await venue.send('paris', to.register('paris')))).toBe('not-allowed');
    await venue.send('juliet', admin('set', 'affiliation="none" jid="localhost"'));
    expect(outcomeOf(await venue.send('paris', to.readArchive))).toBe('forbidden');
  },
);

test('a member who may invite cannot admit a whole domain', async () => {
  const venue = await Venue.open({ ...privateGroup, allowinvites: 1 });
  await venue.send('juliet', affiliate('romeo', 'member'));
  expect(outcomeOf(await venue.send('romeo', enter('romeo'), toRoom('<invite to="localhost"/>')))).toBe('not-allowed');
  expect(outcomeOf(await venue.send('paris', enter('paris')))).toBe('registration-required');
});

test.each([
  [{ roomname: 'Family', allowinvites: 1, changesubject: 1, allowpm: 'none', enablearchiving: 0 }],
  [{ roomname: '', allowinvites: 0, changesubject: 0, allowpm: 'anyone', enablearchiving: 1 }],
])("a member reads these options in the room's information, and a stranger nothing: %j", async (options) => {
  const venue = await Venue.open({ ...privateGroup, ...options });
  await venue.send('juliet', affiliate('romeo', 'member'));
  const formFor = async (user: string) => (await venue.send(user, to.readInfo))[0]?.getChild('query')?.getChild('x');
  const form = await formFor('romeo');
  const valueOf = (name: string) =>
    form
      ?.getChildren('field')
      .find(({ attrs }) => attrs.var === `muc#roomconfig_${name}`)
      ?.getChildren('value');
  expect(
    Object.keys(options).map((name) =>
      valueOf(name)
        ?.map((value) => value.getText())
        .join(''),
    ),
  ).toEqual(Object.values(options).map(String));
  expect(await formFor('paris')).toBeUndefined();
});

test.each([
  ['outcast', false, 'not-allowed', 'forbidden'],
  ['none', false, 'not-allowed', 'registration-required'],
  ['member', false, 'ok', 'registration-required'],
  ['member', true, 'ok', 'registration-required'],
  ['admin', false, 'ok', 'registration-required'],
  ['admin', true, 'ok', 'ok'],
  ['owner', false, 'registration-required', 'ok'],
  ['owner', true, 'ok', 'ok'],
])(
  '%s, with a nick: %s; cancelling gives %s, and entering then %s',
  async (affiliation, hasNick, outcome, entering) => {
    const venue = await Venue.open({ ...privateGroup, roomsecret: 'mantua' });
    await venue.send(
      'juliet',
      admin('set', `affiliation="${affiliation}" jid="romeo@localhost" nick="${hasNick ? 'R' : ''}"`),
    );
    expect(outcomeOf(await venue.send('romeo', to.unregister))).toBe(outcome);
    venue.restart();
    expect(outcomeOf(await venue.send('romeo', enter('romeo', 'mantua')))).toBe(entering);
  },
);

test.each(['visitor', 'participant', 'moderator'].flatMap((role) => [1, 2].map((sessions) => ({ role, sessions }))))(
  'a $role with $sessions sessions keeps the role under a new nick (§7.6)',
  async ({ role, sessions }) => {
    const venue = await Venue.open({ moderatedroom: role === 'visitor' ? 0 : 1 });
    for (const user of ['romeo', 'romeo/tablet'].slice(0, sessions)) await venue.send(user, enter('romeo'));
    await venue.send('juliet', admin('set', `role="${role}" nick="romeo"`));
    const own = await venue.send('romeo', `<presence to="${room}/montague"/>`);
    expect(String(own[0])).toContain('code="303"');
    expect(new Set(itemsIn([...own, ...(await venue.heard('juliet'))]).map(({ attrs }) => attrs.role))).toEqual(
      new Set([role]),
    );
  },
);

describe('after its end', () => {
  const destroy = owner('set', '<destroy jid="mantua@rooms.localhost"><reason>Banished</reason></destroy>');
  const day = 24 * 3_600_000;
  const listed = (venue: Venue) => venue.world.store.perform({ op: 'room.list', domain: 'rooms.localhost' });

  async function destroyed(options = privateGroup) {
    const venue = await Venue.open(options);
    await venue.send('juliet', affiliate('romeo', 'owner'), to.groupchat('<body>At nine</body>'));
    expect(outcomeOf(await venue.send('juliet', destroy))).toBe('ok');
    return venue;
  }

  test.each([false, true])('a bookmark does not create the room anew; with a restart: %s', async (isRestarted) => {
    const venue = await destroyed();
    if (isRestarted) venue.restart();
    for (const stanza of [enter('romeo'), to.readInfo, to.readArchive, to.groupchat('<body>Hello</body>')]) {
      const heard = await venue.send('romeo', stanza);
      expect([heard.length, outcomeOf(heard)]).toEqual([1, 'gone']);
      expect(heard.join('')).not.toMatch(/mantua|Banished/);
    }
    expect(await venue.send('romeo', to.leave)).toEqual([]);
  });

  test('an open room names its successor and the reason, and is not listed', async () => {
    const venue = await destroyed({ persistentroom: 1 });
    venue.restart();
    const error = (await venue.send('romeo', enter('romeo')))[0]?.getChild('error');
    expect([error?.getChildText('gone'), error?.getChildText('text')]).toEqual([
      'xmpp:mantua@rooms.localhost?join',
      'Banished',
    ]);
    const list = await venue.send('romeo', to.iq('get', `<query xmlns="${NS.discoItems}"/>`, 'rooms.localhost'));
    expect(list.join('')).not.toContain(room);
  });

  test('the owner who destroyed it can use the address again, and the new room does not expire', async () => {
    const venue = await destroyed();
    expect(outcomeOf(await venue.send('juliet', enter('juliet'), configure({ persistentroom: 1 })))).toBe('ok');
    venue.world.now += 31 * day;
    venue.restart();
    expect((await venue.send('paris', enter('paris'), to.readArchive)).join('')).not.toMatch(/error|201"|At nine/);
  });

  test('the address is still reserved after years, and after a restart then', async () => {
    const venue = await destroyed();
    venue.world.now += 1_000 * day;
    expect(outcomeOf(await venue.send('paris', enter('paris')))).toBe('gone');
    venue.restart();
    expect(outcomeOf(await venue.send('paris', enter('paris')))).toBe('gone');
    expect(outcomeOf(await venue.send('juliet', enter('juliet')))).toBe('ok');
  });

  test('the address of a temporary room is free at once', async () => {
    expect(outcomeOf(await (await destroyed({})).send('paris', enter('paris')))).toBe('ok');
  });

  test("a new account of the owner's name does not inherit the address", async () => {
    const venue = await destroyed();
    await venue.send('juliet', `<iq id="x" type="set"><query xmlns="${NS.register}"><remove/></query></iq>`);
    expect(JSON.stringify(await listed(venue))).not.toContain('juliet');
    expect(outcomeOf(await venue.send('romeo', enter('romeo')))).toBe('gone');
  });

  test("tombstones don't count as rooms, and a user leaves no more of them than it may have rooms", async () => {
    const venue = new Venue({ rooms: { domain: 'rooms.localhost', limits: { roomsOfCreator: 2 } } });
    for (const name of ['a', 'b', 'c', 'd']) {
      const stanzas = [enter('juliet'), configure(privateGroup), destroy].map((xml) => xml.replace('verona', name));
      expect(outcomeOf(await venue.send('juliet', ...stanzas))).toBe('ok');
    }
    expect((await listed(venue)).map((listing) => listing.room[0])).toEqual(['c', 'd']);
  });
});
