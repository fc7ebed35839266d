/** Earlier messages need no presence: a resource that takes messages gets them after a wait (DESIGN D17, THEOREMS
 *  T1.e). Not here: other transports and libraries (test/system/clients/claims.ts), random histories (properties/).
 *  @module */
import { afterEach, expect, test } from 'vitest';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const OPT_OUT = '<presence><priority>-1</priority></presence>';

let world: InProcess;
let romeo: Client;
afterEach(() => world.dispose());

async function begin(config: Partial<CoreConfig> = {}): Promise<void> {
  world = new InProcess({ config });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  await passWaits();
  world.effects.length = 0;
}

async function say(...ids: string[]): Promise<void> {
  for (const id of ids)
    romeo.send(`<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body></message>`);
  await world.settle();
}

async function logIn(resource: string, ...stanzas: string[]): Promise<Client> {
  const client = await world.connect('juliet', resource);
  for (const xml of stanzas) client.send(xml);
  await world.settle();
  return client;
}

const waits = (): [string, number][] => [...world.timers].filter(([timer]) => timer.startsWith('wait '));

async function passWaits(): Promise<void> {
  for (const [timer] of waits()) world.fire(timer);
  await world.settle();
}

test('a client without presence gets stored messages after three seconds, in order, and only once', async () => {
  await begin({ pageLength: 1 });
  await say('1', '2', '3');
  const pump = await logIn('pump');
  expect([await heard(pump), waits().map(([, ms]) => ms)]).toEqual([[], [3_000]]);
  await passWaits();
  expect(await heard(pump)).toEqual(['1', '2', '3']);
  pump.send('<presence/>');
  await say('4');
  expect(await heard(pump)).toEqual(['4']);
});

test.each([
  ['stays connected', false],
  ['has left, so that the account is read again', true],
])(
  'what a script has had is kept for the phone, which gets it only with presence, if the script %s',
  async (_what, leaves) => {
    await begin();
    await say('1');
    const script = await logIn('script');
    await passWaits();
    expect(await heard(script)).toEqual(['1']);
    if (leaves) script.send('</stream:stream>');
    await world.settle();
    const phone = await logIn('phone');
    await passWaits();
    expect(await heard(phone)).toEqual([]);
    phone.send('<presence/>');
    expect(await heard(phone)).toEqual(['1']);
  },
);

test.each([
  ['a request', '<iq type="get" id="q"><vCard xmlns="vcard-temp"/></iq>', [3_000, 27_000, 3_000, 3_000]],
  ['a ping', '<iq type="get" id="q" to="localhost"><ping xmlns="urn:xmpp:ping"/></iq>', [3_000]],
  ['an answer', '<iq type="result" id="q"/>', [3_000]],
  ['a message', '<message to="romeo@localhost"/>', [3_000]],
])('only requests start the wait anew, and its limit starts once: %s', async (_what, xml, delays) => {
  await begin();
  await say('1');
  const app = await logIn('app', xml, xml);
  const started = world.effects.flatMap((each) => (each.type === 'startTimer' && /^wait/.test(each.timer) ? each : []));
  expect([await heard(app), started.map(({ delayMs }) => delayMs)]).toEqual([[], delays]);
  world.fire(started[1]?.timer ?? started[0]?.timer ?? '');
  expect([await heard(app), [...world.timers.keys()].filter((timer) => /^wait/.test(timer))]).toEqual([['1'], []]);
});

test.each([
  ['presence', (client: Client) => client.send('<presence/>'), ['1']],
  ['a live message', () => say('2'), ['1', '2']],
  ['the closing tag', (client: Client) => client.send('</stream:stream>'), []],
])('%s ends the wait', async (_what, end, expected) => {
  await begin();
  await say('1');
  const client = await logIn('phone');
  await end(client);
  expect([await heard(client), waits()]).toEqual([expected, []]);
});

test('unavailable presence neither ends the wait nor begins it anew', async () => {
  await begin();
  await say('1');
  const client = await logIn('pump', '<presence type="unavailable"/>');
  expect(world.effects.filter((each) => each.type === 'startTimer' && each.timer.startsWith('wait '))).toHaveLength(1);
  await passWaits();
  expect(await heard(client)).toEqual(['1']);
});

test('a client that ends its opt-out by unavailable presence gets what was stored meanwhile', async () => {
  await begin();
  const client = await logIn('pump', OPT_OUT);
  await say('1');
  await passWaits();
  expect(await heard(client)).toEqual([]);
  client.send('<presence type="unavailable"/>');
  await world.settle();
  await passWaits();
  expect(await heard(client)).toEqual(['1']);
});

test('a client without presence gets what a sleeping phone has not received', async () => {
  await begin();
  await logIn('phone', '<enable xmlns="urn:xmpp:sm:3" resume="true"/>', '<presence/>');
  world.lose(world.core.standing().find(({ jid }) => jid === 'juliet@localhost/phone')?.stream ?? '');
  await say('1');
  const pump = await logIn('pump');
  expect(await heard(pump)).toEqual([]);
  await passWaits();
  expect(await heard(pump)).toEqual(['1']);
});

test('messages that a client has not acknowledged stay unreceived, and start the next wait', async () => {
  await begin();
  await say('1');
  const first = await logIn('pump', '<enable xmlns="urn:xmpp:sm:3"/>');
  await passWaits();
  world.lose(world.core.standing().find(({ jid }) => jid === first.jid)?.stream ?? '');
  await world.settle();
  const second = await logIn('pump');
  await passWaits();
  expect(await heard(second)).toEqual(['1']);
});

test('without the wait, stored messages come with presence', async () => {
  await begin({ offlineWait: undefined });
  await say('1');
  const client = await logIn('pump');
  expect([await heard(client), waits()]).toEqual([[], []]);
  client.send('<presence/>');
  expect(await heard(client)).toEqual(['1']);
});
