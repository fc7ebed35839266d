/** What an embedder builds a feature with: the hook, the events, and writing to one session. Also the guide's recipes,
 *  as far as the scenarios don't play them. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import type { StanzaFate } from '../../../../machines/index.ts';
import { SM } from '../../../../src/account-host/stanzas/xml.ts';
import { chat, join, never, start } from './clients.ts';

const [JULIET, ROMEO] = ['juliet@localhost', 'romeo@localhost'];
const ping = (to: string, id: string): string =>
  `<iq type="get" id="${id}" to="${to}"><ping xmlns="urn:xmpp:ping"/></iq>`;
const set = (payload: string): string => `<iq type="set" id="s">${payload}</iq>`;
const resumable = `<enable xmlns="${SM}" resume="true"/>`;

describe('admit', () => {
  const notAllowed = '<error type="cancel"><not-allowed xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error>';
  const all = (condition: string): string[] => ['message 1', 'iq 2', 'presence'].map((each) => `${each} ${condition}`);

  test.for<[string, () => unknown, string[], number]>([
    ['false', () => false, all('service-unavailable').slice(0, 2), 0],
    ['a value that is only truthy', () => 'yes', all('service-unavailable').slice(0, 2), 3],
    ['an error', async () => parse(notAllowed), all('not-allowed'), 0],
    ['an exception', () => expect.fail('no database'), all('internal-server-error'), 3],
    ['no answer', never, all('internal-server-error'), 3],
  ])('refuses with %s', async ([, verdict, errors, reports]) => {
    const { world, connect } = await start({ admit: verdict as () => boolean });
    const juliet = await connect('juliet');
    const romeo = await connect('romeo', chat(JULIET, 1), ping(`${JULIET}/a`, '2'), `<presence to="${JULIET}/a"/>`);
    await world.pass(10_000);
    expect([romeo.read(), world.errors.length]).toEqual([errors, reports]);
    romeo.end();
    await world.settle();
    expect(juliet.read()).toEqual([]);
  });

  test('sees each stanza between two parties once, with its source', async () => {
    const seen: string[] = [];
    const admit = ({ name, attrs }: Element, source: string) => seen.push(`${source} ${name} ${attrs.to}`) > 0;
    const rosterOf = () => [{ jid: 'paris@mantua.test', subscription: 'from' as const }];
    const { world, connect } = await start({ admit, rosterOf });
    await connect('romeo', chat(JULIET, 1), chat(ROMEO, 2), ping('localhost', '3'), '<presence/>', join('Romeo'));
    expect(seen).toEqual([
      `client message ${JULIET}`,
      'host presence paris@mantua.test',
      'client presence garden@rooms.localhost/Romeo',
      `deliver presence ${ROMEO}/a`,
      `deliver message ${ROMEO}/a`,
    ]);
    expect(world.errors).toEqual([]);
  });

  test('a refused message is counted', async () => {
    const { connect } = await start({ admit: async () => false });
    const romeo = await connect('romeo', resumable, chat(JULIET, 1), chat(JULIET, 2), `<r xmlns="${SM}"/>`);
    await romeo.send();
    expect(romeo.read()).toContain('a 2');
  });
});

describe('events', () => {
  test('a session is bound once and ends once, before its successor', async () => {
    const events: string[] = [];
    const { attach, connect } = await start({
      onBound: ({ jid }) => events.push(`bound ${jid}`),
      onEnded: ({ user, jid }) => events.push(`ended ${user} ${jid}`),
    });
    const first = await connect('juliet', resumable);
    first.lost();
    const second = attach('juliet');
    expect([first.jid, second.jid]).toEqual([`${JULIET}/a`, undefined]);
    await second.send(`<resume xmlns="${SM}" h="0" previd="${parse(first.texts[1]!).attrs.id}"/>`);
    expect(second.jid).toBe(`${JULIET}/a`);
    await connect('juliet');
    expect(events).toEqual([`bound ${JULIET}/a`, `ended ${JULIET} ${JULIET}/a`, `bound ${JULIET}/a`]);
  });

  test('each message has one last fate', async () => {
    const fates: string[] = [];
    const onFate = ({ stanza, fate, sessions }: StanzaFate<Element>) =>
      stanza.attrs.type !== 'error' && fates.push([stanza.attrs.id, fate, ...sessions].join(' '));
    const { world, connect } = await start({ onFate });
    const romeo = await connect('romeo', chat(JULIET, 1), chat(JULIET, 2).replace('chat', 'headline'));
    await romeo.send(chat(JULIET, 3).replace('chat', 'groupchat'));
    expect(fates.splice(0).sort()).toEqual(['1 stored', '2 dropped', '3 returned']);
    const juliet = await connect('juliet', resumable, '<presence/>');
    await romeo.send(chat(JULIET, 4), chat(JULIET, 5));
    await juliet.send(`<a xmlns="${SM}" h="3"/>`);
    juliet.end();
    await world.pass(5_000);
    expect(fates).toEqual([`4 routed ${JULIET}/a`, `5 routed ${JULIET}/a`, '4 delivered', '5 stored']);
  });

  test('a listener that fails stops nothing', async () => {
    const fail = () => Promise.reject(new Error('no'));
    const { world, connect } = await start({ onBound: fail, onFate: () => expect.fail('no') });
    const juliet = await connect('juliet', '<presence/>', chat(JULIET, 1));
    expect([juliet.read(), world.errors.length]).toEqual([['presence', 'message 1 chat'], 3]);
  });
});

test('sendToSession waits for a resumption, and reaches no other session', async () => {
  const { world, attach, connect } = await start();
  const [desk, phone] = [await connect('juliet/desk', '<presence/>'), await connect('juliet/phone', resumable)];
  const sendTo = (to: string, id: number): boolean => world.host.sendToSession(parse(chat(to, id)));
  desk.read();
  phone.lost();
  expect([sendTo(`${JULIET}/phone`, 1), sendTo(`${JULIET}/tablet`, 2), sendTo(JULIET, 3)]).toEqual([
    true,
    false,
    false,
  ]);
  const again = attach('juliet');
  await again.send(`<resume xmlns="${SM}" h="0" previd="${parse(phone.texts[1]!).attrs.id}"/>`);
  expect(again.read().slice(0, 2)).toEqual(['resumed 0', 'message 1 chat']);
  again.end();
  await world.pass(5_000);
  expect([desk.read(), (await connect('juliet/tablet', '<presence/>')).read()]).toEqual([[], ['presence', 'presence']]);
});

describe("the guide's recipes", () => {
  test('carbons show both sides of a chat to the sessions that have asked', async () => {
    const { connect } = await start();
    const enable = set('<enable xmlns="urn:xmpp:carbons:2"/>');
    const [desk, phone] = [await connect('juliet/desk', enable, '<presence/>'), await connect('juliet/phone', enable)];
    await connect('romeo', chat(`${JULIET}/desk`, 1));
    await desk.send(chat(ROMEO, 2), chat(ROMEO, 3).replace('<body>', '<private xmlns="urn:xmpp:carbons:2"/><body>'));
    const carbonsOf = ({ texts }: typeof desk) =>
      texts.flatMap((xml) => /<(sent|received) .*<message .* id="(\d)"/.exec(xml)?.slice(1).join(' ') ?? []);
    expect([carbonsOf(desk), carbonsOf(phone)]).toEqual([[], ['received 1', 'sent 2']]);
    const next = await connect('juliet/phone');
    await desk.send(chat(ROMEO, 4));
    expect(next.read()).toEqual([]);
  });

  test('a block stops both directions until it is lifted', async () => {
    const { connect } = await start();
    const command = (name: string): string =>
      set(`<${name} xmlns="urn:xmpp:blocking"><item jid="${ROMEO}"/></${name}>`);
    const juliet = await connect('juliet', command('block'), chat(ROMEO, 1));
    const romeo = await connect('romeo', chat(JULIET, 2));
    expect([juliet.read(), romeo.read()]).toEqual([
      ['iq s result', 'message 1 not-acceptable'],
      ['message 2 service-unavailable'],
    ]);
    await juliet.send('<iq type="get" id="l"><blocklist xmlns="urn:xmpp:blocking"/></iq>', command('unblock'));
    expect(juliet.texts.at(-3)).toContain(`<item jid="${ROMEO}"/></blocklist>`);
    await romeo.send(chat(JULIET, 3));
    expect(juliet.read().slice(1)).toEqual([expect.stringMatching(/ set$/), 'iq s result', 'message 3 chat']);
  });
});

test("a client's answer is counted although the hook fails at it, and `route` at the error", async () => {
  const fail = () => Promise.reject(new Error('no database'));
  const { connect } = await start({ admit: fail, route: fail });
  const juliet = await connect('juliet', '<enable xmlns="urn:xmpp:sm:3"/>');
  await juliet.send('<iq type="result" id="1" to="verona.example"/>');
  await juliet.send('<r xmlns="urn:xmpp:sm:3"/>');
  expect(juliet.read()).toContain('a 1');
});

test.for([
  ['a new login', 'available'],
  ['new presence', 'available'],
  ['nothing', 'unavailable'],
])('after a goodbye by name at which the hook has failed, and %s, a subscriber sees her %s', async ([next, seen]) => {
  const PARIS = 'paris@verona.example';
  let [failures, last] = [1, ''];
  const { world, connect } = await start({
    rosterOf: () => [{ jid: PARIS, subscription: 'from' }],
    admit: ({ attrs }) => attrs.type !== 'unavailable' || (failures -= 1) < 0 || expect.fail('no database'),
    route: ({ attrs }) => void (last = attrs.type ?? 'available'),
  });
  const juliet = await connect('juliet', `<presence to="${PARIS}"/>`);
  if (next === 'a new login') await connect('juliet', '<presence/>');
  else await juliet.send('<presence type="unavailable"/>');
  if (next === 'new presence') await juliet.send('<presence/>');
  await world.pass(5_000);
  expect(last).toBe(seen);
});
