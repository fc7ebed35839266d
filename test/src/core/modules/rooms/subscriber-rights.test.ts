/** A subscriber passes the filters and obeys the moderators as an occupant does, and hears what is decided about her.
 *  Not here: the room's messages (subscriptions.test.ts). @module */
import { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import type { Feature } from '../../../../../src/core/kernel/feature.ts';
import { StanzaError } from '../../../../../src/core/stanzas/error.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { Component } from '../../../../support/world/component.ts';
import * as to from './venue.ts';
import { affiliate, configure, enter, noticesIn, outcomeOf, room, subscribe, unsubscribe, Venue } from './venue.ts';

const nodes = ['messages', 'subscribers', 'affiliations', 'config'];
const follow = (nick: string): string => subscribe(nick, '', nodes);
const setRole = (role: string, nick = 'ROMEO'): string => to.admin('set', `nick="${nick}" role="${role}"`);
const ban = to.admin('set', 'nick="Romeo" affiliation="outcast"');
const destroy = to.owner('set', '<destroy/>');
const invitation = to.toRoom('<invite to="nurse@localhost"/>');

/** Juliet owns the room. She and Romeo are subscribed, and nobody is in it. */
async function open(options: to.Options = {}, filter?: Feature['stanza']) {
  const venue = new Venue(
    {},
    filter === undefined
      ? []
      : [
          {
            name: 'filter',
            stanza: (host, entering) => (entering.from.local === 'nurse' ? filter(host, entering) : undefined),
          },
        ],
  );
  await venue.send('juliet', enter('Juliet'), configure({ persistentroom: 1 }), subscribe('Juliet'), to.leave);
  expect(noticesIn(await venue.send('romeo', '<presence/>', follow('Romeo')))).toEqual([
    'subscribers: subscribe Romeo',
  ]);
  await venue.send('juliet', configure(options));
  await venue.heard('romeo');
  const ask = async (user: string, ...stanzas: string[]) => outcomeOf(await venue.send(user, ...stanzas));
  return { venue, ask, speak: (user = 'romeo') => ask(user, to.groupchat('<body>Hello</body>')) };
}

describe('a filter', () => {
  const refusal = new StanzaError('policy-violation');

  test.for<[string, Feature['stanza'], string]>([
    ['refuses the nick', (_, { to }) => (to?.resource === 'Support' ? refusal : undefined), 'policy-violation'],
    ['drops the presence', (_, { stanza }) => (stanza.name === 'presence' ? null : undefined), 'forbidden'],
    [
      'replaces the entry',
      (_, { stanza }) => (stanza.getChild('x') ? new Element('presence') : undefined),
      'forbidden',
    ],
  ])('that %s keeps her from subscribing and speaking', async ([, filter, condition]) => {
    const { venue, speak } = await open({}, filter);
    const answers = await venue.send('nurse', follow(' Ｓupport '));
    expect(answers).toMatchObject([{ name: 'iq', attrs: { id: 'q', from: room } }]);
    expect([outcomeOf(answers), await speak('nurse')]).toEqual([condition, 'not-acceptable']);
  });

  test('is asked once for each nick, and about no other request', async () => {
    const asked: unknown[] = [];
    const { venue, ask } = await open(
      {},
      (_, { stanza, isSubscription }) => void asked.push([stanza.attrs.to, isSubscription]),
    );
    await venue.send('juliet', enter('Juliet'));
    expect(await ask('nurse', follow('A'), follow('B'), to.subscriptions(), unsubscribe())).toBe('ok');
    expect(asked).toEqual(['A', 'B'].map((nick) => [`${room}/${nick}`, true]));
    expect(await venue.heard('juliet')).toEqual([]);
    expect(await ask('nurse', follow(' '))).toBe('jid-malformed');
  });

  test('decides about the users of other domains, too', async () => {
    const { venue } = await open({}, () => refusal);
    venue.restart({ components: [{ domain: 'gate.localhost', secret: 'sesame' }] });
    const gate = new Component(venue.world, 'gate.localhost', 'sesame');
    for (const name of ['nurse', 'paris']) gate.say(follow(name).replace('<iq', `<iq from="${name}@gate.localhost/a"`));
    await venue.world.settle();
    expect([outcomeOf(gate.heard), noticesIn(gate.heard)]).toEqual([
      'policy-violation',
      ['subscribers: subscribe paris'],
    ]);
  });

  test('leaves her password alone, or gives one for a ticket', async () => {
    const { ask } = await open({ passwordprotectedroom: 1, roomsecret: 'rose' }, (_, { stanza }) => {
      if (stanza.getChild('ticket')) stanza.getChild('x')?.c('password').t('rose');
    });
    expect(await ask('nurse', follow('Nurse'))).toBe('not-authorized');
    expect(await ask('nurse', subscribe('Nurse', 'password="rose"'))).toBe('ok');
    expect(await ask('nurse', follow('Nurse').replace('<event', '<ticket xmlns="urn:example"/><event'))).toBe('ok');
  });
});

describe('a subscribed owner', () => {
  test.for([
    ['kicks', setRole('none'), 'ok'],
    ['bans', ban, 'forbidden'],
  ])('%s a subscriber by nick, with his visit under another', async ([, request, again]) => {
    const { venue, ask, speak } = await open();
    await venue.send('romeo/desk', enter('Pilgrim'));
    expect(await ask('juliet', request!)).toBe('ok');
    expect(String(await venue.heard('romeo/desk'))).toContain('<actor nick="Juliet"/>');
    expect([await speak(), await speak('romeo/desk')]).toEqual(['not-acceptable', 'not-acceptable']);
    expect(await ask('romeo', follow('Romeo'))).toBe(again);
  });

  test('takes a voice, which no new nick, restart or visit brings back', async () => {
    const { venue, ask, speak } = await open();
    await ask('juliet', setRole('visitor'));
    venue.restart();
    for (const attempt of ['', follow('Pilgrim'), enter('Montague'), to.leave])
      expect([await ask('romeo', attempt), await speak()]).toEqual(['ok', 'forbidden']);
    expect(String(await venue.send('juliet', to.admin('get', 'role="visitor"')))).toContain('nick="Pilgrim"');
    expect([await ask('juliet', setRole('participant', 'Pilgrim')), await speak()]).toEqual(['ok', 'ok']);
  });

  test('takes the voice of a subscription with that of its occupant, and gives it with a membership', async () => {
    const { ask, speak } = await open();
    await ask('romeo', enter('Pilgrim'));
    await ask('juliet', setRole('visitor', 'Pilgrim'));
    await ask('romeo', to.leave);
    expect([await speak(), await ask('juliet', affiliate('romeo', 'member')), await speak()]).toEqual([
      'forbidden',
      'ok',
      'ok',
    ]);
  });

  test("gets a subscriber's request for voice only while she is connected, and grants it", async () => {
    const { venue, ask, speak } = await open({ moderatedroom: 1 });
    const form = (...fields: string[][]) =>
      `<message to="${room}">${to.form(NS.mucRequest, [['muc#role', 'participant'], ...fields])}</message>`;
    await venue.logOut('juliet');
    await ask('romeo', form());
    expect(String(await venue.send('juliet', '<presence/>'))).not.toContain('Voice request');
    await ask('romeo', form());
    expect(String(await venue.heard('juliet'))).toContain('Voice request');
    const grant = form(['muc#roomnick', 'Romeo'], ['muc#request_allow', '1']);
    expect([await ask('romeo', grant), await speak()]).toEqual(['forbidden', 'forbidden']);
    expect([await ask('juliet', grant), await speak()]).toEqual(['ok', 'ok']);
  });

  test('makes a moderator, who can kick an occupant, but not her', async () => {
    const { ask, speak } = await open();
    await ask('nurse', enter('Nurse'));
    expect(await ask('romeo', setRole('none', 'Nurse'))).toBe('forbidden');
    await ask('juliet', setRole('moderator'));
    expect([await ask('romeo', setRole('none', 'Nurse')), await speak('nurse')]).toEqual(['ok', 'not-acceptable']);
    expect(await ask('romeo', setRole('none', 'Juliet'))).toBe('not-allowed');
    expect(await ask('juliet', setRole('none', 'Juliet'))).toBe('conflict');
  });

  test('invites to a members-only room, which a subscribed member may not', async () => {
    const { venue, ask } = await open();
    await ask('juliet', affiliate('romeo', 'member'), configure({ membersonly: 1 }));
    await ask('nurse', '<presence/>');
    expect([await ask('romeo', invitation), await ask('juliet', invitation)]).toEqual(['forbidden', 'ok']);
    expect(String(await venue.heard('nurse'))).toContain('<invite from="juliet@localhost"');
    expect(await ask('nurse', follow('Nurse'))).toBe('ok');
  });
});

describe('a notice', () => {
  const ended = 'subscribers: unsubscribe Romeo';

  test.for<[string, string, ...string[]]>([
    ['a membership', affiliate('romeo', 'member'), 'affiliations: message member none'],
    ["his domain's", to.admin('set', 'jid="localhost" affiliation="member"'), 'affiliations: message member none'],
    ['a ban', ban, 'affiliations: message outcast none', ended],
    ['a kick', setRole('none'), 'affiliations: presence unavailable none none 110 307', ended],
    ['a lost voice', setRole('visitor'), 'affiliations: presence none visitor 110'],
    ['a removal', unsubscribe('jid="romeo@localhost"'), ended],
    ['a closed room', configure({ membersonly: 1 }), ended],
    ['a new name', configure({ roomname: 'V' }), 'config: message groupchat 104'],
    ['the destruction', destroy, 'config: presence unavailable none none 110 destroy', ended],
  ])('of %s waits across a restart, only for who has asked', async ([, change, ...expected]) => {
    const { venue } = await open();
    await venue.logOut('romeo');
    expect(noticesIn(await venue.send('juliet', change))).toEqual([]);
    venue.restart();
    expect(noticesIn(await venue.send('romeo', '<presence/>'))).toEqual(expected);
  });

  test('needs no presence, comes behind earlier messages, and goes to nobody else', async () => {
    const { venue } = await open();
    await venue.send('nurse', follow('Nurse'));
    await venue.send('juliet', to.groupchat('<body>Go</body>') + affiliate('nurse', 'outcast'));
    expect(String(await venue.heard('nurse'))).toMatch(/>Go<.*outcast.*<unsubscribe/);
    expect(noticesIn(await venue.heard('romeo'))).toEqual([]);
  });

  test('keeps to the block of its room', async () => {
    const { venue } = await open();
    await venue.send('romeo', `<iq id="b" type="set"><block xmlns="${NS.blocking}"><item jid="${room}"/></block></iq>`);
    await venue.send('juliet', destroy);
    expect(await venue.heard('romeo')).toEqual([]);
  });
});
