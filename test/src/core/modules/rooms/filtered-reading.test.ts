/** A user whom a filter would not let enter reads nothing of a room from outside. Not here: her subscription
 *  (subscriber-rights.test.ts), a room in another home (test/system/package/plugins.long.test.ts). @module */
import { Element } from 'ltx';
import { expect, test } from 'vitest';
import type { Feature } from '../../../../../src/core/kernel/feature.ts';
import { StanzaError } from '../../../../../src/core/stanzas/error.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { Component } from '../../../../support/world/component.ts';
import * as to from './venue.ts';
import { configure, enter, iq, outcomeOf, readArchive, readInfo, room, Venue } from './venue.ts';

const refusal = new StanzaError('policy-violation');
const readCard = iq('get', `<vCard xmlns="${NS.vcardTemp}"/>`);
const readMembers = to.admin('get', 'affiliation="member"');
const ticket = '<ticket xmlns="urn:example:ticket"/>';

/** Juliet owns the room, which has a subject and a message. The filter decides about the presence of others. */
async function open(filter: NonNullable<Feature['stanza']>, options: to.Options = {}) {
  let isOpen = false;
  const stanza: Feature['stanza'] = (host, entering) =>
    isOpen && entering.stanza.name === 'presence' && entering.to ? filter(host, entering) : undefined;
  const venue = new Venue({}, [{ name: 'filter', stanza }]);
  const configuration = configure({ persistentroom: 1, whois: 'anyone', roomname: 'Staff', ...options });
  const texts = ['<subject>Secret</subject>', '<body>Secret</body>'].map((each) => to.groupchat(each));
  await venue.send('juliet', enter('Juliet'), configuration, to.affiliate('nurse', 'member'), ...texts, to.leave);
  isOpen = true;
  const read = async (user: string, ...stanzas: string[]) => (await venue.send(user, ...stanzas)).join('');
  return { venue, read, ask: async (user: string, stanza: string) => outcomeOf(await venue.send(user, stanza)) };
}

const requests = [readArchive, iq('get', `<metadata xmlns="${NS.archive}"/>`), readMembers, to.register('Nurse')];

test.for<[string, NonNullable<Feature['stanza']>, string]>([
  ['passes', () => undefined, 'ok'],
  ['refuses', () => refusal, 'policy-violation'],
  ['drops', () => null, 'forbidden'],
  ['replaces', () => new Element('presence'), 'forbidden'],
])('a filter that %s her entry does so for archive, lists, registration and subject', async ([, filter, outcome]) => {
  const { ask, read } = await open(filter);
  for (const request of requests) expect(await ask('nurse', request)).toBe(outcome);
  const info = await read('nurse', readInfo);
  expect(['Staff', 'Secret', 'juliet@'].map((text) => info.includes(text))).toEqual([
    true,
    ...Array(2).fill(outcome === 'ok'),
  ]);
});

test('a hidden room shows her neither its name nor its picture', async () => {
  const { ask, read } = await open((_, { from }) => (from.local === 'paris' ? refusal : undefined), { publicroom: 0 });
  expect([await read('romeo', readInfo), await ask('romeo', readCard)]).toEqual([
    expect.stringContaining('Staff'),
    'ok',
  ]);
  expect(await read('paris', readInfo)).not.toContain('Staff');
  expect(await ask('paris', readCard)).toBe('item-not-found');
});

test('who has entered or subscribed with a ticket reads without one, and an owner reads her lists', async () => {
  const { ask, read } = await open((_, { stanza }) => (stanza.getChild('ticket') ? undefined : refusal));
  expect(await read('nurse', readArchive.replace('/>', `>${ticket}</query>`))).toContain('Secret');
  await read('nurse', enter('Nurse').replace('</presence>', `${ticket}</presence>`));
  await read('romeo', to.subscribe('Romeo').replace('</subscribe>', `${ticket}</subscribe>`));
  for (const user of ['nurse', 'romeo']) expect(await read(user, readArchive)).toContain('Secret');
  await read('nurse', to.leave);
  expect(await ask('nurse', readArchive)).toBe('policy-violation');
  expect([await ask('juliet', readMembers), await ask('juliet', readArchive)]).toEqual(['ok', 'policy-violation']);
});

test('the filter sees an entry under her name, and none for her own archive or while she is in the room', async () => {
  const asked: unknown[] = [];
  const { read } = await open((_, { stanza, isReading }) => void asked.push([stanza.attrs.to, isReading]));
  const own = iq('set', `<query xmlns="${NS.archive}"/>`, 'nurse@localhost');
  await read('nurse', readArchive, to.register('Angelica'), own, enter('Angelica'));
  await read('nurse', readArchive);
  expect(asked).toEqual([
    [`${room}/nurse`, true],
    [`${room}/Angelica`, true],
    [`${room}/Angelica`, undefined],
  ]);
});

test("it also decides about another domain's users, and about its rooms", async () => {
  const { venue, ask } = await open(() => refusal);
  venue.restart({ components: [{ domain: 'gate.localhost', secret: 'sesame' }] });
  const gate = new Component(venue.world, 'gate.localhost', 'sesame');
  gate.say(readArchive.replace('<iq', '<iq from="paris@gate.localhost/a"'));
  await venue.world.settle();
  expect(outcomeOf(gate.heard)).toBe('policy-violation');
  expect(await ask('nurse', readArchive.replace(room, 'hall@gate.localhost'))).toBe('policy-violation');
});
