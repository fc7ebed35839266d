/** Who may read a room's content and register with it, for every kind of room and user, judged by what clients read.
 *  Spec: XEP-0313 §6.1.2, XEP-0045 §7.2.5, §7.10. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { NS } from '../../../../../../src/core/xml/namespaces.ts';
import { all } from '../../../../../support/world/all.ts';
import { InProcess } from '../../../../../support/world/in-process.ts';
import type { Client } from '../../../../../support/world/world.ts';

type Fields = Record<string, string | number>;

const room = 'verona@rooms.localhost';
let world: InProcess;
let juliet: Client;
let paris: Client;

async function exchange(client: Client, xml: string) {
  client.send(xml);
  await world.settle();
  return all(client);
}

/** The answer to a request, and the text of all that came with it. */
async function request(client: Client, type: string, payload: string) {
  const heard = await exchange(client, `<iq id="q" type="${type}" to="${room}">${payload}</iq>`);
  const answer = heard.find(({ name }) => name === 'iq') ?? expect.fail('no answer');
  return { outcome: answer.getChild('error')?.getChildElements()[0]?.name ?? 'result', text: heard.join('') };
}

const form = (type: string, fields: unknown[][]) =>
  `<x xmlns="${NS.dataForms}" type="submit">${[['FORM_TYPE', type], ...fields]
    .map(([name, value]) => `<field var="${name}"><value>${value}</value></field>`)
    .join('')}</x>`;
const configure = (options: Fields) =>
  request(
    juliet,
    'set',
    `<query xmlns="${NS.mucOwner}">${form(
      NS.mucRoomConfig,
      Object.entries(options).map(([name, value]) => [`muc#roomconfig_${name}`, value]),
    )}</query>`,
  );
const administer = (item: string) => request(juliet, 'set', `<query xmlns="${NS.mucAdmin}"><item ${item}/></query>`);
const register = (nick: string) =>
  request(
    paris,
    'set',
    `<query xmlns="${NS.register}">${form(`${NS.muc}#register`, [['muc#register_roomnick', nick]])}</query>`,
  );
const readArchive = (client = paris) => request(client, 'set', `<query xmlns="${NS.archive}"/>`);
const leave = () => exchange(paris, `<presence to="${room}/paris" type="unavailable"/>`);

async function enter(client: Client, nick: string, password = '') {
  const x = `<x xmlns="${NS.muc}"><password>${password}</password></x>`;
  const heard = await exchange(client, `<presence to="${room}/${nick}">${x}</presence>`);
  return !heard.some(({ attrs }) => attrs.type === 'error');
}

beforeEach(async () => {
  world = new InProcess({ config: { archive: {} } });
  for (const name of ['juliet', 'paris']) await world.account(name);
  juliet = await world.connect('juliet', 'balcony');
  paris = await world.connect('paris', 'street');
  await enter(juliet, 'juliet');
  await configure({ persistentroom: 1, whois: 'anyone' });
  await administer('affiliation="member" jid="nurse@localhost"');
  await exchange(juliet, `<message to="${room}" type="groupchat"><subject>Elopement</subject></message>`);
  await exchange(juliet, `<message to="${room}" type="groupchat"><body>At nine</body></message>`);
});
afterEach(() => world.dispose());

const password = { passwordprotectedroom: 1, roomsecret: 'mantua' };
const moderated = { moderatedroom: 1 };
const options: Record<string, Fields> = { password, moderated, members: { membersonly: 1 }, open: {} };

// R: reads. N: registers a nick. A dot: neither.
// Each affiliation has two columns: outside the room, and after an attempt to enter with the password.
const users = ['outcast', 'none', 'member', 'admin', 'owner'].flatMap((each) => [each, `${each} in`]);
const table = {
  //                             outcast  none    member  admin   owner
  open: '.  .     RN RN   RN RN   RN RN   RN RN',
  moderated: '.  .     R  R    RN RN   RN RN   RN RN',
  members: '.  .     .  .    RN RN   RN RN   RN RN',
  'members moderated': '.  .     .  .    RN RN   RN RN   RN RN',
  password: '.  .     .  RN   .  RN   RN RN   RN RN',
  'password moderated': '.  .     .  R    .  RN   RN RN   RN RN',
  'password members': '.  .     .  .    .  RN   RN RN   RN RN',
  'password members moderated': '.  .     .  .    .  RN   RN RN   RN RN',
};
const cells = Object.entries(table).flatMap(([kind, row]) =>
  row.split(/ +/).map((rights, column) => ({ kind, user: users[column]!, rights })),
);

test.each(cells)('room: $kind; user: $user; rights: $rights', async ({ kind, user, rights }) => {
  const [affiliation, isIn] = user.split(' ');
  await configure(Object.assign({}, ...kind.split(' ').map((word) => options[word])));
  await administer(`affiliation="${affiliation}" jid="paris@localhost"`);
  if (isIn) await enter(paris, 'paris', 'mantua');
  await all(paris);
  const reads = rights.includes('R');
  const seen = async (type: string, payload: string, text: string) =>
    (await request(paris, type, payload)).text.includes(text);
  expect({
    archive: (await readArchive()).text.includes('At nine'),
    metadata: await seen('get', `<metadata xmlns="${NS.archive}"/>`, '<start'),
    subject: await seen('get', `<query xmlns="${NS.discoInfo}"/>`, 'Elopement'),
    members: await seen('get', `<query xmlns="${NS.mucAdmin}"><item affiliation="member"/></query>`, 'nurse@'),
    registration: (await register('County')).outcome,
    archiveAfterwards: (await readArchive()).outcome,
  }).toEqual({
    archive: reads,
    metadata: reads,
    subject: reads,
    members: reads && affiliation !== 'none',
    registration: rights.includes('N') ? 'result' : 'not-allowed',
    archiveAfterwards: reads ? 'result' : 'forbidden',
  });
});

describe('a registration is no substitute for the password', () => {
  test('not one from before the room had a password; its user can still see and cancel it', async () => {
    expect((await register('County')).outcome).toBe('result');
    await configure(password);
    expect((await readArchive()).outcome).toBe('forbidden');
    expect((await request(paris, 'get', `<query xmlns="${NS.register}"/>`)).text).toContain('County');
    expect((await request(paris, 'set', `<query xmlns="${NS.register}"><remove/></query>`)).outcome).toBe('result');
  });

  test('not one of a user who knew the former password', async () => {
    await configure(password);
    await enter(paris, 'paris', 'mantua');
    expect((await register('County')).outcome).toBe('result');
    await leave();
    await configure({ roomsecret: 'padua' });
    expect((await readArchive()).outcome).toBe('forbidden');
  });
});

test('another device of an occupant reads the archive of a room with a password', async () => {
  await configure(password);
  await enter(paris, 'paris', 'mantua');
  expect((await readArchive(await world.connect('paris', 'tablet'))).text).toContain('At nine');
});

test('a stranger to a room with a password learns no nick from the error of an admin request', async () => {
  await configure(password);
  for (const nick of ['juliet', 'nobody']) {
    const query = `<query xmlns="${NS.mucAdmin}"><item affiliation="member" nick="${nick}"/></query>`;
    expect((await request(paris, 'set', query)).outcome).toBe('forbidden');
  }
});

test('a visitor of a moderated room registers once a moderator has granted voice', async () => {
  await configure(moderated);
  await enter(paris, 'paris');
  expect((await register('County')).outcome).toBe('not-allowed');
  await administer('role="participant" nick="paris"');
  expect((await register('County')).outcome).toBe('result');
});

const unprotected = { ...password, passwordprotectedroom: 0 };
test.each<[string, Fields, Fields, string, boolean]>([
  ['a password alone protects the room', {}, { roomsecret: 'mantua' }, 'result', false],
  ['a new password with the protection off is refused', {}, unprotected, 'not-acceptable', true],
  ['the protection goes off with the old password in the form', password, unprotected, 'result', true],
  ['an empty password leaves an open room open', {}, { roomsecret: '' }, 'result', true],
  ['an empty password alone opens no room', password, { roomsecret: '' }, 'not-acceptable', false],
])('%s', async (_title, before, submitted, outcome, isOpen) => {
  await configure(before);
  expect((await configure(submitted)).outcome).toBe(outcome);
  await configure({ roomname: 'Verona' });
  expect([(await readArchive()).outcome === 'result', await enter(paris, 'paris')]).toEqual([isOpen, isOpen]);
});
