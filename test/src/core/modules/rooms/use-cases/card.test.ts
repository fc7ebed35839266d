/** The picture of a room. XEP-0486. @module */
import { createHash } from 'node:crypto';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NS } from '../../../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../../../support/world/in-process.ts';
import type { Client } from '../../../../../support/world/world.ts';
import { all, ask } from '../../pubsub/asking.ts';

const room = 'verona@rooms.localhost';
const picture = Buffer.from('a balcony').toString('base64');
const card = `<vCard xmlns="vcard-temp"><PHOTO><TYPE>image/png</TYPE><BINVAL>${picture}</BINVAL></PHOTO></vCard>`;
let world: InProcess;
let juliet: Client;
let romeo: Client;

beforeEach(async () => {
  world = new InProcess();
  for (const name of ['juliet', 'romeo']) await world.account(name);
  juliet = await world.connect('juliet', 'balcony');
  romeo = await world.connect('romeo', 'orchard');
  juliet.send(`<presence to="${room}/J"><x xmlns="${NS.muc}"/></presence>`);
  await ask(
    juliet,
    'set',
    `<query xmlns="${NS.mucOwner}"><x xmlns="jabber:x:data" type="submit">`
      + `<field var="FORM_TYPE"><value>${NS.mucRoomConfig}</value></field>`
      + '<field var="muc#roomconfig_persistentroom"><value>1</value></field></x></query>',
    room,
  );
});
afterEach(() => world.dispose());

const hashIn = async (client: Client): Promise<string | undefined> =>
  (await ask(client, 'get', `<query xmlns="${NS.discoInfo}"/>`, room)).answer
    .getChild('query')
    ?.getChild('x')
    ?.getChildren('field')
    .find(({ attrs }) => attrs.var === 'muc#roominfo_avatarhash')
    ?.getChildText('value') ?? undefined;

test('its owner sets it, those who are there are told, and everybody finds it before he enters (§4, §5)', async () => {
  expect(await hashIn(romeo)).toBeUndefined();
  expect((await ask(romeo, 'set', card, room)).errors).toEqual(['forbidden']);
  const { errors, others } = await ask(juliet, 'set', card, room);
  expect([errors, others.map((message) => message.getChild('x')?.getChild('status')?.attrs.code)]).toEqual([
    [],
    ['104'],
  ]);
  expect(await hashIn(romeo)).toBe(createHash('sha1').update('a balcony').digest('hex'));
  expect(
    (await ask(romeo, 'get', '<vCard xmlns="vcard-temp"/>', room)).answer
      .getChild('vCard')
      ?.getChild('PHOTO')
      ?.getChildText('BINVAL'),
  ).toBe(picture);
});

test('a room keeps it when the server starts again, and an empty card takes it away', async () => {
  await ask(juliet, 'set', card, room);
  await all(juliet);
  const again = new InProcess({ store: world.store });
  const back = await again.connect('juliet', 'balcony');
  expect(await hashIn(back)).toBeDefined();
  await ask(back, 'set', '<vCard xmlns="vcard-temp"/>', room);
  expect(await hashIn(back)).toBeUndefined();
});
