/** A room forgets an account that is removed: whoever takes its name is a stranger, and somebody owns the room.
 *  XEP-0077 §3.2, XEP-0045 §10.4. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { standardFeatures } from '../../../../../src/core/modules/features/all.ts';
import { register } from '../../../../../src/core/modules/features/register.ts';
import type { RoomRecord } from '../../../../../src/core/store/store.ts';
import { memoryStore } from '../../../../../src/stores/memory/memory.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

const room = 'verona@rooms.localhost' as BareJid;
const jid = (name: string): BareJid => `${name}@localhost` as BareJid;
const muc = '<x xmlns="http://jabber.org/protocol/muc"/>';
const field = (name: string, ...values: readonly string[]): string =>
  `<field var="muc#roomconfig_${name}">${values.map((value) => `<value>${value}</value>`).join('')}</field>`;
const configure = `<iq id="c" type="set" to="${room}"><query xmlns="http://jabber.org/protocol/muc#owner"><x xmlns="jabber:x:data" type="submit">
  <field var="FORM_TYPE"><value>http://jabber.org/protocol/muc#roomconfig</value></field>${field('persistentroom', '1')}</x></query></iq>`;
const grant = (name: string, affiliation: string, nick = ''): string =>
  `<iq id="${name}" type="set" to="${room}"><query xmlns="http://jabber.org/protocol/muc#admin">`
  + `<item jid="${jid(name)}" affiliation="${affiliation}"${nick}/></query></iq>`;

const registration = (nick: string): string =>
  `<iq id="r" type="set" to="${room}"><query xmlns="jabber:iq:register"><x xmlns="jabber:x:data" type="submit">`
  + '<field var="FORM_TYPE"><value>http://jabber.org/protocol/muc#register</value></field>'
  + `<field var="muc#register_roomnick"><value>${nick}</value></field></x></query></iq>`;

const store = { current: memoryStore() };
let world: InProcess;
let tybalt: Client;

beforeEach(async () => {
  store.current = memoryStore();
  world = new InProcess({ store: store.current, features: [...standardFeatures, register()] });
  for (const name of ['tybalt', 'juliet', 'romeo', 'nurse']) await world.account(name);
  tybalt = await world.connect('tybalt', 'street');
  tybalt.send(`<presence to="${room}/Tybalt">${muc}</presence>`);
  await world.settle();
  tybalt.send(configure);
  await world.settle();
});
afterEach(() => world.dispose());

async function remove(name: string): Promise<void> {
  world.feed({ type: 'account.removing', account: jid(name) });
  await world.settle();
}

const kept = (): Promise<RoomRecord | null> => store.current.perform({ op: 'room.read', room });
const affiliations = async (): Promise<readonly string[]> =>
  ((await kept())?.affiliations ?? []).map(({ jid: user, affiliation }) => `${user} ${affiliation}`);

async function send(name: string, ...stanzas: readonly string[]): Promise<void> {
  const client = name === 'tybalt' ? tybalt : await world.connect(name, 'desk');
  for (const stanza of stanzas) client.send(stanza);
  await world.settle();
}

/** The server starts anew, so that the room is in the store alone. */
async function restart(): Promise<void> {
  world = new InProcess({ store: store.current });
}

describe.each([
  ['in memory', async () => {}],
  ['only in the store', restart],
])('a room that is %s', (_where, before) => {
  test('keeps the ban of a removed account (XEP-0045 §9.2)', async () => {
    tybalt.send(grant('romeo', 'outcast'));
    await world.settle();
    await before();
    await remove('romeo');
    expect(await affiliations()).toContain('romeo@localhost outcast');
  });

  test.each(['member', 'admin', 'owner'])('knows no %s whose account is removed, nor the nick', async (affiliation) => {
    tybalt.send(grant('romeo', affiliation, ' nick="Romeo"'));
    await world.settle();
    expect(await affiliations()).toContain(`romeo@localhost ${affiliation}`);
    await before();
    await remove('romeo');
    expect(await kept()).toMatchObject({ affiliations: [{ jid: 'tybalt@localhost', affiliation: 'owner' }] });
    await world.account('romeo');
    const next = await world.connect('romeo', 'orchard');
    next.send(`<presence to="${room}/Romeo">${muc}</presence>`);
    let seen = await next.next();
    while (seen !== 'closed' && seen.attrs.from !== `${room}/Romeo`) seen = await next.next();
    expect(seen !== 'closed' && seen.getChild('x')?.getChild('item')?.attrs).toMatchObject({ affiliation: 'none' });
  });

  test.each<[string, readonly (readonly [string, string])[], string]>([
    [
      'its first admin',
      [
        ['nurse', 'member'],
        ['juliet', 'admin'],
        ['romeo', 'admin'],
      ],
      'juliet',
    ],
    [
      'its first member, where it has no admin',
      [
        ['juliet', 'outcast'],
        ['nurse', 'member'],
        ['romeo', 'member'],
      ],
      'nurse',
    ],
  ])('and loses its only owner is owned by %s', async (_title, others, heir) => {
    for (const [name, affiliation] of others) tybalt.send(grant(name, affiliation));
    await world.settle();
    await before();
    await remove('tybalt');
    expect(await affiliations()).toEqual(
      others.map(([name, affiliation]) => `${name}@localhost ${name === heir ? 'owner' : affiliation}`),
    );
    expect(
      (await store.current.perform({ op: 'room.list', domain: 'rooms.localhost' })).map(({ creator }) => creator),
    ).toEqual([jid(heir)]);
  });

  const closing = configure.replace('</x>', `${field('membersonly', '1')}${field('allowinvites', '1')}</x>`);
  const invite = `<invite to="${jid('nurse')}"/>`;
  const invitation = `<message to="${room}"><x xmlns="http://jabber.org/protocol/muc#user">${invite}</x></message>`;
  const [registers, enters] = [
    ['romeo', registration('R')],
    ['romeo', `<presence to="${room}/R">${muc}</presence>`],
  ];

  test.each<[string, readonly (readonly string[])[], string | undefined]>([
    ['nobody who has only registered a nick', [registers], undefined],
    ['nor once the room is members-only', [registers, ['tybalt', closing]], undefined],
    ['nor anybody whom he has invited', [registers, ['tybalt', closing], [...enters, invitation]], undefined],
    ['a later member who was appointed', [registers, ['tybalt', grant('nurse', 'member')]], 'nurse'],
    ['an appointed member who has registered a nick', [['tybalt', grant('romeo', 'member')], registers], 'romeo'],
    ['a registered member whom the owner has confirmed', [registers, ['tybalt', grant('romeo', 'member')]], 'romeo'],
  ])('and loses its only owner goes to %s', async (_title, steps, heir) => {
    for (const [name = '', ...stanzas] of steps) await send(name, ...stanzas);
    const members = (await affiliations()).slice(1);
    expect(members).toHaveLength(steps.flat().some((step) => step.includes('nurse@')) ? 2 : 1);
    await before();
    await remove('tybalt');
    const heirs = members.map((each) => (each.startsWith(`${heir}@`) ? each.replace('member', 'owner') : each));
    expect([await affiliations(), (await kept())?.creator]).toEqual([heirs, heir ? jid(heir) : 'rooms.localhost']);
  });

  test("and is nobody's any more is gone when nobody is in it", async () => {
    await before();
    await remove('tybalt');
    expect([await kept(), await store.current.perform({ op: 'room.list', domain: 'rooms.localhost' })]).toEqual([
      null,
      [],
    ]);
  });

  test('and has nothing to do with the account is left alone', async () => {
    await before();
    const written = world.effects.length;
    await remove('juliet');
    expect(
      world.effects.slice(written).flatMap((effect) => (effect.type === 'store' ? [effect.operation.op] : [])),
    ).not.toContain('room.write');
    expect(await affiliations()).toEqual(['tybalt@localhost owner']);
  });
});

test.each([
  ['open', '0', 'member'],
  ['members-only', '1', 'owner'],
])('a member with a nick, in a room of an earlier release that is %s', async (_kind, membersOnly, expected) => {
  const { options, ...record } = (await kept()) as RoomRecord;
  await store.current.perform({
    op: 'room.write',
    record: {
      ...record,
      options: { ...options, 'muc#roomconfig_membersonly': [membersOnly] },
      affiliations: [...record.affiliations, { jid: jid('romeo'), affiliation: 'member', nick: 'R' }],
    },
    listing: { room, creator: record.creator, name: '', isPublic: true },
  });
  await restart();
  await remove('tybalt');
  expect(await affiliations()).toEqual([`romeo@localhost ${expected}`]);
});

test("a room that is nobody's any more goes on while somebody is in it, and ends with the last one (XEP-0045 §7.14)", async () => {
  const romeo = await world.connect('romeo', 'orchard');
  romeo.send(`<presence to="${room}/Romeo">${muc}</presence>`);
  await world.settle();
  await remove('tybalt');
  romeo.send(`<message to="${room}" type="groupchat" id="m"><body>Still here</body></message>`);
  const heard: string[] = [];
  for (let next = await romeo.next(); next !== 'closed' && next.attrs.id !== 'm'; next = await romeo.next())
    heard.push(`${next.attrs.from} ${next.attrs.type ?? ''}`);
  expect(heard).toContain(`${room}/Tybalt unavailable`);
  expect(await kept()).toBeNull();
  romeo.close();
  expect([...world.core.places()]).toEqual([]);
});

test("who removes its own account from within the room leaves it, and nobody's room ends with that (XEP-0077 §3.2)", async () => {
  tybalt.send('<iq id="leave" type="set"><query xmlns="jabber:iq:register"><remove/></query></iq>');
  await world.settle();
  const heard: unknown[] = [];
  for (let next = await tybalt.next(); next !== 'closed'; next = await tybalt.next())
    heard.push(next.attrs.id ?? next.attrs.type ?? next.name);
  expect(heard.slice(heard.indexOf('leave'))).toEqual(['leave', 'unavailable', 'stream:error']);
  expect([await kept(), [...world.core.places()]]).toEqual([null, []]);
});

test("what the one before has set as the subject is the room's own from then on, and an invitation is nobody's (XEP-0045 §7.8.2)", async () => {
  const romeo = await world.connect('romeo', 'orchard');
  tybalt.send(grant('juliet', 'admin'));
  tybalt.send(`<message to="${room}" type="groupchat"><subject>Peace? I hate the word</subject></message>`);
  tybalt.send(
    `<message to="${room}"><x xmlns="http://jabber.org/protocol/muc#user"><invite to="romeo@localhost"/></x></message>`,
  );
  await world.settle();
  await remove('tybalt');
  expect((await kept())?.subject).toMatchObject({ by: room, texts: [{ subject: 'Peace? I hate the word' }] });
  romeo.send(
    `<message to="${room}" id="d"><x xmlns="http://jabber.org/protocol/muc#user">`
      + '<decline to="tybalt@localhost"/></x></message>',
  );
  await romeo.next();
  expect(await romeo.next()).toMatchObject({ attrs: { id: 'd', type: 'error' } });
});
