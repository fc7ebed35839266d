/** More histories of both properties. Each allowance is needed, each fault occurs, and wrong hosts are refuted.
 *  @module */
import { expect, test } from 'vitest';
import { runs } from '../../support/effort.ts';
import { callbackNames, faults, firstLoss } from './callbacks.ts';
import { allowances, firstDifference } from './compare.ts';
import { excusedStanzas, known } from './differences.ts';
import type { Act } from './history.ts';
import { failuresOf } from './survey.ts';
import { hostWorld } from './worlds.ts';
import type { Callbacks } from './worlds.ts';

const seed = 1_000 + Number(process.env['WAYSTATE_SEED'] ?? 1);
const SESSION = 'urn:ietf:params:xml:ns:xmpp-session';
const BIND = 'urn:ietf:params:xml:ns:xmpp-bind';
const timeout = 600_000;

const logIn = (seat: number, presence = true): Act => ({ do: 'log in', seat, acks: 'resumable', presence });
const plain = (seat: number, presence: boolean): Act => ({ do: 'log in', seat, acks: 'none', presence });
const send = (seat: number, xml: string): Act => ({ do: 'send', seat, xml });
const set = (seat: number, child: string): Act => send(seat, `<iq type="set" id="d0">${child}</iq>`);
const blocking = (name: string, jid: string) => `<${name} xmlns="urn:xmpp:blocking"><item jid="${jid}"/></${name}>`;
const block = (seat: number, name: string): Act => set(seat, blocking('block', `${name}@localhost`));
const noStore = '<no-store xmlns="urn:xmpp:hints"/>';
const noArchive = noStore.replace('no-', 'no-permanent-');
const unarchived = send(2, `<message to="juliet@localhost/b" id="d1"><body>Hush</body>${noArchive}</message>`);
const push = set(0, '<enable xmlns="urn:xmpp:push:0" jid="push@far.test" node="phone"/>');
const toJuliet = send(2, '<message to="juliet@localhost" type="chat" id="d1"><body>Good night</body></message>');
const inactive = '<inactive xmlns="urn:xmpp:csi:0"/>';
const join = '<x xmlns="http://jabber.org/protocol/muc"/>';
const directed = '<presence from="paris@far.test/a" to="juliet@localhost/a"/>';

/** What random histories seldom reach. */
const scenes: Act[][] = [
  [logIn(0), logIn(2), push, { do: 'drop', seat: 0 }, toJuliet, { do: 'crash' }],
  [logIn(0), push, { do: 'drop', seat: 0 }, { do: 'pass', ms: 700_000 }],
  [logIn(0), logIn(1), { do: 'go silent', seat: 0 }, send(1, `<message to="juliet@localhost/a">${noStore}</message>`)],
  [logIn(1), logIn(2), { do: 'drop', seat: 1 }, toJuliet, logIn(0, false), block(0, 'romeo')],
  [logIn(0), send(0, '<message><a:b/></message>'), { do: 'resume', seat: 0 }],
  [logIn(0), logIn(2), { do: 'close', seat: 2 }, send(0, '<presence to="romeo@localhost" type="probe"/>')],
  [logIn(0, false), send(0, inactive), { do: 'far', xml: directed }, logIn(0)],
  [logIn(0, false), set(0, blocking('block', 'paris@far.test')), set(0, blocking('unblock', 'paris@far.test'))],
  [
    { do: 'log in', seat: 1, acks: 'acks', presence: false },
    logIn(2),
    { do: 'go silent', seat: 1 },
    unarchived,
    { do: 'close', seat: 2 },
    { do: 'pass', ms: 200_000 },
  ],
  [logIn(0), send(0, '<presence to="tybalt@localhost" type="subscribe"/>'), block(0, 'tybalt')],
  [logIn(0), logIn(1), send(0, inactive), logIn(2), block(1, 'romeo')],
  [
    plain(0, true),
    plain(1, false),
    set(1, '<enable xmlns="urn:xmpp:carbons:2"/>'),
    logIn(2),
    toJuliet,
    { do: 'crash' },
  ],
  [
    { do: 'log in', seat: 0, acks: 'acks', presence: false },
    logIn(1),
    { do: 'go silent', seat: 1 },
    { do: 'far', xml: '<message from="paris@far.test/a" to="juliet@localhost" type="normal" id="d1"/>' },
    set(0, '<query xmlns="urn:xmpp:mam:2"/>'),
    { do: 'pass', ms: 200_000 },
  ],
  [
    logIn(0),
    send(0, '<message to="juliet@localhost/a" type="error" id="d1"><delay xmlns="urn:xmpp:delay"/></message>'),
  ],
  [
    ...[logIn(0), logIn(2), send(0, '<presence to="romeo@localhost/a"/>')],
    send(0, '<presence to="romeo@localhost" type="unsubscribed"/>'),
  ],
  [
    ...[logIn(0), logIn(2), send(0, `<presence to="room@far.test/nick">${join}</presence>`)],
    ...[{ do: 'close', seat: 0 } as const, send(0, inactive), send(2, '<presence to="juliet@localhost/a"/>')],
  ],
  [
    ...[logIn(0), logIn(2), send(0, '<presence to="romeo@localhost" type="unavailable"/>')],
    send(2, '<presence to="juliet@localhost" type="unsubscribe"/>'),
  ],
];

test('both hosts agree, no difference is known, and each allowance is needed', { timeout }, async () => {
  const needed = new Set<string>();
  for (const scene of scenes) expect(await firstDifference(scene, { needed })).toBeUndefined();
  expect(await failuresOf((acts) => firstDifference(acts, { needed }), runs(2_400), seed)).toEqual([]);
  expect(Object.keys(allowances).filter((name) => !needed.has(name))).toEqual([]);
  expect(known).toEqual({});
});

test('each excused stanza makes a difference', async () => {
  const invitation = '<x xmlns="http://jabber.org/protocol/muc#user"><invite from="tybalt@localhost"/></x>';
  const acts: Act[] = [
    ...[logIn(0), logIn(2), { do: 'drop', seat: 2 } as const],
    { do: 'far', xml: `<message id="d2" from="paris@far.test" to="nobody@localhost" type="chat">${noStore}</message>` },
    send(0, '<iq id="d3" type="get" to="localhost/x"><ping xmlns="urn:xmpp:ping"/></iq>'),
    send(0, '<iq id="d4" type="set" to="localhost"><visible xmlns="urn:xmpp:invisible:1"/></iq>'),
    { do: 'far', xml: `<iq id="d5" type="set" from="far.test" to="localhost"><session xmlns="${SESSION}"/></iq>` },
    ...[logIn(2), { do: 'drop', seat: 2 } as const],
    send(0, `<message id="d6" to="romeo@localhost">${noArchive}</message>`),
    { do: 'crash' },
    ...[logIn(0, false), logIn(1, false), { do: 'drop', seat: 1 } as const],
    { do: 'far', xml: '<message id="d7" from="paris@far.test" to="juliet@localhost/b" type="chat"/>' },
    send(0, '<message id="d8" type="chat"><body>A note</body></message>'),
    ...[block(0, 'tybalt'), send(0, '<iq to="tybalt@localhost/a" id="d9"/>')],
    { do: 'far', xml: `<message id="d10" from="room@far.test" to="juliet@localhost/a">${invitation}</message>` },
    ...[{ do: 'log in', seat: 0, acks: 'acks', presence: true } as const, plain(1, false), logIn(2)],
    ...[{ do: 'go silent', seat: 0 } as const, set(1, '<invisible xmlns="urn:xmpp:invisible:1"/>')],
    ...[block(1, 'romeo'), { do: 'pass', ms: 200_000 } as const],
  ];
  const ping = send(2, '<iq id="d11" type="get" to="juliet@localhost/a"><ping xmlns="urn:xmpp:ping"/></iq>');
  const woken: Act[] = [logIn(0), push, logIn(2), { do: 'go silent', seat: 0 }, ping, { do: 'pass', ms: 10_000 }];
  const unbound: Act[] = [logIn(0), { do: 'crash' }, { do: 'resume', seat: 0 }, set(0, `<bind xmlns="${BIND}"/>`)];
  const histories = [acts, [...woken, toJuliet], unbound];
  for (const each of histories) expect(await firstDifference(each)).toBeUndefined();
  for (const leftOut of Object.keys(excusedStanzas)) {
    const differences = await Promise.all(histories.map((each) => firstDifference(each, { leftOut })));
    expect(differences.some(Boolean), leftOut).toBe(true);
  }
});

test('callbacks may fail in each way', { timeout }, async () => {
  const occurred = new Set<string>();
  expect(await failuresOf((acts, own) => firstLoss(acts, own, { occurred }), runs(2_400), seed)).toEqual([]);
  expect(occurred).toEqual(new Set(callbackNames.flatMap((name) => faults.map((fault) => `${name} ${fault}`))));
});

const wrong: [string, (callbacks: Callbacks) => Callbacks][] = [
  ['knows no contacts', (callbacks) => ({ ...callbacks, rosterOf: () => [] })],
  ['routes nothing', (callbacks) => ({ ...callbacks, route: () => true })],
  ['passes on no presence', (callbacks) => ({ ...callbacks, admit: (stanza) => !stanza.is('presence') })],
];

test.for(wrong)('both properties refute a host that %s', { timeout }, async ([, change]) => {
  expect(await failuresOf((acts) => firstDifference(acts, { host: hostWorld(change) }), 8, 1)).not.toEqual([]);
  expect(await failuresOf((acts, own) => firstLoss(acts, own, { change }), 8, 1)).not.toEqual([]);
});
