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
const timeout = 600_000;

const logIn = (seat: number, presence = true): Act => ({ do: 'log in', seat, acks: 'resumable', presence });
const send = (seat: number, xml: string): Act => ({ do: 'send', seat, xml });

/** For the allowances that random histories seldom need. */
const scenes: Act[][] = [
  [logIn(0), logIn(2), { do: 'drop', seat: 0 }, logIn(2), { do: 'resume', seat: 0 }],
  [logIn(0), send(0, '<message><a:b/></message>'), { do: 'resume', seat: 0 }],
  [logIn(0), logIn(2), { do: 'close', seat: 2 }, send(0, '<presence to="romeo@localhost" type="probe"/>')],
];

test('both hosts agree, no difference is known, and each allowance is needed', { timeout }, async () => {
  const needed = new Set<string>();
  for (const scene of scenes) expect(await firstDifference(scene, { needed })).toBeUndefined();
  expect(await failuresOf((acts) => firstDifference(acts, { needed }), runs(2_400), seed)).toEqual([]);
  expect(Object.keys(allowances).filter((name) => !needed.has(name))).toEqual([]);
  expect(known).toEqual({});
});

test('each excused stanza makes a difference', async () => {
  const noStore = '<no-store xmlns="urn:xmpp:hints"/>';
  const acts: Act[] = [
    ...[logIn(0), logIn(2), { do: 'drop', seat: 2 } as const],
    send(0, '<message id="d1" to="romeo@localhost/a"><body>Good night</body></message>'),
    { do: 'far', xml: `<message id="d2" from="paris@far.test" to="nobody@localhost" type="chat">${noStore}</message>` },
    send(0, '<iq id="d3" type="get" to="localhost/x"><ping xmlns="urn:xmpp:ping"/></iq>'),
    send(0, '<iq id="d4" type="set" to="localhost"><visible xmlns="urn:xmpp:invisible:1"/></iq>'),
    { do: 'far', xml: `<iq id="d5" type="set" from="far.test" to="localhost"><session xmlns="${SESSION}"/></iq>` },
    ...[logIn(2), { do: 'drop', seat: 2 } as const],
    send(0, `<message id="d6" to="romeo@localhost">${noStore.replace('no-', 'no-permanent-')}</message>`),
    { do: 'crash' },
    ...[logIn(0, false), logIn(1, false), { do: 'drop', seat: 1 } as const],
    { do: 'far', xml: '<message id="d7" from="paris@far.test" to="juliet@localhost/b" type="chat"/>' },
    send(0, '<message id="d8" type="chat"><body>A note</body></message>'),
  ];
  expect(await firstDifference(acts)).toBeUndefined();
  for (const leftOut of Object.keys(excusedStanzas))
    expect(await firstDifference(acts, { leftOut }), leftOut).toBeDefined();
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
