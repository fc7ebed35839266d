/** A room's size and history under limits that change, and its name where it has none. Spec: XEP-0045 §6.3, §6.4,
 *  §10.2, XEP-0004 §3.3, XEP-0106. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { configure, enter, form, iq, outcomeOf, owner, room, Venue } from './venue.ts';

const limited = (occupants: number, maxUsers?: number): Partial<CoreConfig> => ({
  rooms: {
    domain: 'rooms.localhost',
    limits: { occupants, history: occupants },
    ...(maxUsers !== undefined && { defaults: { maxUsers } }),
  },
});

async function fieldOf(venue: Venue, name = 'muc#roomconfig_maxusers') {
  const [answer] = await venue.send('juliet', owner('get'));
  const field = answer
    ?.getChild('query')
    ?.getChild('x')
    ?.getChildren('field')
    .find(({ attrs }) => attrs.var === name);
  const options = field?.getChildren('option').map((each) => each.getChildText('value'));
  return { value: field?.getChildText('value'), options };
}

test('a raised limit reaches a room whose owner has only saved the form as it was', async () => {
  const venue = await Venue.open({ persistentroom: 1, maxusers: 2 }, limited(2));
  await venue.send('juliet', owner('set', form(NS.mucRoomConfig, [['muc#maxhistoryfetch', 2]])));
  await venue.send('romeo', enter('romeo'));
  expect(outcomeOf(await venue.send('nurse', enter('nurse')))).toBe('service-unavailable');
  venue.restart(limited(3));
  for (const name of ['juliet', 'romeo', 'nurse']) expect(outcomeOf(await venue.send(name, enter(name)))).toBe('ok');
  expect(outcomeOf(await venue.send('paris', enter('paris')))).toBe('service-unavailable');
  expect((await fieldOf(venue, 'muc#maxhistoryfetch')).value).toBe('3');
});

test('a chosen size outlasts a higher limit and a lower one, and choosing the limit ends it', async () => {
  const venue = await Venue.open({ persistentroom: 1, maxusers: 30 }, limited(40));
  const under = async (limit: number, maxusers?: number) => {
    venue.restart(limited(limit));
    if (maxusers !== undefined) await venue.send('juliet', configure({ roomname: limit, maxusers }));
    return (await fieldOf(venue)).value;
  };
  const sizes = [await under(60), await under(20, 20), await under(60), await under(60, 60), await under(70)];
  expect(sizes).toEqual(['30', '20', '30', '60', '70']);
});

test('a room that an earlier release stored with the limit follows it from its next change on', async () => {
  const venue = await Venue.open({ persistentroom: 1 }, limited(40));
  const { store } = venue.world;
  const kept = (await store.perform({ op: 'room.read', room: room as BareJid }))!;
  const record = { ...kept, options: { ...kept.options, 'muc#roomconfig_maxusers': ['40'] } };
  const listing = { room: record.room, creator: record.creator, name: '', isPublic: true };
  await store.perform({ op: 'room.write', record, listing });
  venue.restart();
  await venue.send('juliet', configure({ roomname: 'Verona' }));
  venue.restart(limited(80));
  expect((await fieldOf(venue)).value).toBe('80');
});

test.for([
  [30, '30', ['10', '20', '30', '50', '60']],
  [900, '60', ['10', '20', '50', '60']],
] as const)('the form offers the size of a room with the default %i', async ([maxUsers, value, options]) => {
  expect(await fieldOf(await Venue.open({}, limited(60, maxUsers)))).toEqual({ value, options });
});

test('a room without a name is shown by its localpart without escapes', async () => {
  const [venue, address] = [new Venue(), 'tea\\20\\26\\20cake\\5c26\\99@rooms.localhost'];
  await venue.send('juliet', ...[enter('juliet'), configure({})].map((xml) => xml.replace(room, address)));
  const [info] = await venue.send('romeo', iq('get', `<query xmlns="${NS.discoInfo}"/>`, address));
  const [items] = await venue.send('romeo', iq('get', `<query xmlns="${NS.discoItems}"/>`, 'rooms.localhost'));
  const names = [info?.getChild('query')?.getChild('identity'), items?.getChild('query')?.getChild('item')];
  expect(names.map((each) => each?.attrs['name'])).toEqual(['tea & cake\\26\\99', 'tea & cake\\26\\99']);
});
