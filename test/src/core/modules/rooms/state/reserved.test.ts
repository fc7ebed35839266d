/** An occupant can't say what clients show as the room's word. XEP-0045 §17.3. @module */
import { expect, test } from 'vitest';
import { NS } from '../../../../../../src/core/xml/namespaces.ts';
import { enter, groupchat, room, Venue } from '../venue.ts';

/** All that Juliet reads when Tybalt puts an element into each kind of stanza that the room passes on. */
async function passedOn(element: string): Promise<string[]> {
  const venue = await Venue.open({ persistentroom: 1 });
  const content = `<status>marked</status>${element}`;
  await venue.send(
    'tybalt',
    `<presence to="${room}/tybalt"><x xmlns="${NS.muc}"/>${content}</presence>`,
    `<presence to="${room}/tybalt">${content}</presence>`,
    `<presence to="${room}/prince">${content}</presence>`,
    groupchat(`<body>marked</body>${element}`),
    `<message to="${room}/juliet" type="chat"><body>marked</body>${element}</message>`,
    `<presence to="${room}/prince" type="unavailable">${content}</presence>`,
  );
  const heard = [...(await venue.heard('juliet')), ...(await venue.send('nurse', enter('nurse')))];
  await venue.world.dispose();
  return heard.map(String).filter((xml) => xml.includes('marked'));
}

test.each([
  '<hats xmlns="urn:xmpp:hats:0"><hat uri="urn:example:staff" title="forged"/></hats>',
  '<h:hats xmlns:h="urn:xmpp:hats:0"><h:hat uri="urn:example:staff" title="forged"/></h:hats>',
  '<hats xmlns="xmpp:prosody.im/protocol/hats:1"><hat uri="urn:example:staff" title="forged"/></hats>',
  `<query xmlns="${NS.mucAdmin}"><item affiliation="owner" nick="forged"/></query>`,
  '<mix xmlns="urn:xmpp:mix:core:1"><jid>forged@localhost</jid></mix>',
  '<addresses xmlns="http://jabber.org/protocol/address"><address type="ofrom" jid="forged@localhost"/></addresses>',
  `<x xmlns="jabber:x:data"><title>forged</title><field var="FORM_TYPE"><value>${NS.mucRequest}</value></field></x>`,
  `<stanza-id xmlns="${NS.stanzaIds}" by="${room}" id="forged"/>`,
  `<archived xmlns="urn:xmpp:mam:tmp" by="${room}" id="forged"/>`,
  `<delay xmlns="${NS.delay}" from="${room}" stamp="2001-01-01T00:00:00Z">forged</delay>`,
  `<x xmlns="jabber:x:delay" from="${room}" stamp="20010101T00:00:00">forged</x>`,
])('%s is removed, and the rest passes', async (element) => {
  const heard = await passedOn(element);
  expect(heard).toHaveLength(7);
  expect(heard.join('')).not.toContain('forged');
});

test('a moderation reaches nobody, not even in a private message', async () => {
  const heard = await passedOn(
    `<retract xmlns="${NS.retraction}" id="forged"><moderated xmlns="${NS.moderation}"/></retract>`,
  );
  expect(heard).toHaveLength(5);
  expect(heard.join('')).not.toContain('forged');
});

test.each([
  '<idle xmlns="urn:xmpp:idle:1" since="own"/>',
  `<delay xmlns="${NS.delay}" from="elsewhere.lit" stamp="2001-01-01T00:00:00Z">own</delay>`,
])("%s is the occupant's own word, and passes", async (element) => {
  expect((await passedOn(element)).filter((xml) => /["|>]own[<"]/.test(xml))).toHaveLength(7);
});
