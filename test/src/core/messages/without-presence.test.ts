/** A client without presence gets each message once, and a receipt covers exactly what was received (DESIGN D19, D20).
 *  Not here: the wait (wait.test.ts), every order of events (properties/checker/account). @module */
import { afterEach, describe, expect, test } from 'vitest';
import { parseConfig } from '../../../../src/config/config.ts';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import { coreConfigWith } from '../../../../src/server/engine/start-core.ts';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const DAY_MS = 86_400_000;
const ACKS = '<enable xmlns="urn:xmpp:sm:3" resume="true"/>';
const EVENT = '<event xmlns="http://jabber.org/protocol/pubsub#event"/>';
const STATE = '<gone xmlns="http://jabber.org/protocol/chatstates"/>';
const ack = (h: number): string => `<a xmlns="urn:xmpp:sm:3" h="${h}"/>`;
const privacy = (xml: string): string => `<iq type="set" id="p"><query xmlns="jabber:iq:privacy">${xml}</query></iq>`;
const listAgainst = (name: string): string =>
  privacy(`<list name="quiet"><item type="jid" value="${name}@localhost" action="deny" order="1"/></list>`);
const QUIET = [listAgainst('nurse'), privacy('<active name="quiet"/>')];

let world: InProcess;
let romeo: Client;
let nurse: Client;
afterEach(() => world.dispose());

async function begin(config: Partial<CoreConfig> = {}): Promise<void> {
  world = new InProcess({ config: { archive: {}, ...config } });
  for (const name of ['juliet', 'romeo', 'nurse']) await world.account(name);
  [romeo, nurse] = [await world.connect('romeo', 'orchard'), await world.connect('nurse', 'kitchen')];
}

/** A message whose id begins with `n` is the nurse's. */
async function say(...ids: string[]): Promise<void> {
  for (const id of ids) {
    const sender = id.startsWith('n') ? nurse : romeo;
    sender.send(`<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body></message>`);
    await world.settle();
  }
}

const endWaits = (): void =>
  [...world.timers.keys()].filter((timer) => /^wait /.test(timer)).forEach((timer) => world.fire(timer));

async function logIn(resource: string | undefined, ...stanzas: string[]): Promise<Client> {
  const client = await world.connect('juliet', resource);
  for (const xml of stanzas) client.send(xml);
  await world.settle();
  endWaits();
  await world.settle();
  return client;
}

/** What a client gets in one login. */
async function visit(resource?: string, ...stanzas: string[]): Promise<string> {
  const client = await logIn(resource, ...stanzas);
  client.close();
  return (await heard(client)).join();
}

describe.each([
  ['in one page', {}, false],
  ['in pages of one', { pageLength: 1 }, false],
  ['in the queue of a sleeping phone', {}, true],
])('with the messages %s', (_where, config, hasSleeper) => {
  async function prepare(): Promise<void> {
    await begin(config);
    if (hasSleeper) (await logIn('sleeper', ACKS, '<presence/>')).drop();
  }

  test.each(['one name', 'new names'])('ten logins under %s get ten orders, and the desk gets all', async (names) => {
    await prepare();
    const orders = [...'0123456789'];
    for (const order of orders) {
      await say(order);
      expect(await visit(names === 'one name' ? 'bot' : `bot${order}`)).toBe(order);
    }
    expect(await visit('desk', '<presence/>')).toBe(orders.join());
    expect(await visit('tablet', '<presence/>')).toBe('');
  });

  test('a name goes on behind the last that it has had, and gets the earlier ones with its presence', async () => {
    await prepare();
    for (const [order, name] of ['script', 'pump', 'cron'].entries()) {
      await say(`${order}`);
      expect(await visit(name)).toBe(`${order}`);
    }
    expect([await visit('pump'), await visit('pump'), await visit('other')]).toEqual(['2', '', '']);
    const pump = await logIn('pump');
    await say('3');
    pump.send('<presence/>');
    expect(await heard(pump)).toEqual(['3', '0']);
    expect(await visit('desk', '<presence/>')).toBe('');
  });
});

test('a client that becomes available while the store skips kept messages for it gets them, in order', async () => {
  await begin();
  await say('1');
  await visit('script');
  await say('2');
  const phone = await world.connect('juliet', 'phone');
  phone.send('<iq type="get" id="r"><query xmlns="jabber:iq:roster"/></iq>');
  await world.settle();
  world.isStoreHeld = true;
  endWaits();
  phone.send('<presence/>');
  await world.releaseStore();
  expect(await heard(phone)).toEqual(['1', '2']);
});

test('a new name that has begun to read goes on, though another client reads its next pages first', async () => {
  await begin({ pageLength: 1 });
  await say('1', '2');
  const slow = await logIn('slow', ACKS);
  expect(await visit('quick')).toBe('1,2');
  slow.send(ack(1));
  expect(await heard(slow)).toEqual(['1', '2']);
});

test.for([1, 262_144])('a new name skips a kept message that lies behind others (page: %i)', async (pageLength) => {
  await begin({ pageLength });
  const OPT_OUT = '<presence><priority>-1</priority></presence>';
  const [phone, desk] = [await logIn('phone', ACKS), await logIn('desk')];
  await say('1');
  for (const client of [phone, desk]) client.send(OPT_OUT);
  await say('2', '3');
  // The phone has never acknowledged the first message, which is set aside only now.
  for (const client of [phone, desk]) client.close();
  await world.settle();
  world.now += 1;
  expect(await visit('new')).toBe('2,3');
  expect(await visit('laptop', '<presence/>')).toBe('1,2,3');
});

describe('the part of a page that was acknowledged', () => {
  test.each(['close', 'drop'] as const)('does not come again after a %s', async (end) => {
    await begin();
    await say('1', '2', '3');
    const phone = await logIn('phone', ACKS, '<presence/>');
    // Its own presence is the first stanza.
    phone.send(ack(3));
    phone[end]();
    expect(await visit('desk', '<presence/>')).toBe('3');
  });

  test('is kept for an available client', async () => {
    await begin();
    await say('1', '2', '3');
    (await logIn('bot', ACKS)).send(`${ack(2)}</stream:stream>`);
    expect([await visit('bot'), await visit('desk', '<presence/>')]).toEqual(['3', '1,2,3']);
  });
});

describe.each([{}, { pageLength: 1 }, { pageLength: 1, asideTime: 0 }])(
  'what an active list withholds (%j)',
  (config) => {
    test('stays for the next login, even of the same name', async () => {
      await begin(config);
      await say('n1', '2', 'n3', '4');
      expect(await visit('phone', ...QUIET, '<presence/>')).toBe('2,4');
      expect([await visit('phone'), await visit('phone')]).toEqual(['n1,n3', '']);
    });

    test('comes when the session gives up the list', async () => {
      await begin(config);
      await say('n1', '2');
      const phone = await logIn('phone', ...QUIET, '<presence/>');
      phone.send(privacy('<active/>'));
      await say('n3');
      expect([await heard(phone), await visit('desk', '<presence/>')]).toEqual([['2', 'n1', 'n3'], '']);
    });
  },
);

test('a phone whose list denies a live message does not use up the copy that is kept', async () => {
  await begin();
  const [phone, script] = [await logIn('phone', ...QUIET, '<presence/>'), await logIn('script')];
  await say('n1', '2');
  expect([await heard(phone), await heard(script)]).toEqual([['2'], ['n1']]);
  expect(await visit('desk', '<presence/>')).toBe('n1');
});

/** While a phone is away, another client turns its active list against the nurse. */
async function resumeUnderList(phone: Client): Promise<Client> {
  const [, id = ''] = /<enabled[^>]* id=\\"([^\\]*)/.exec(JSON.stringify(world.effects)) ?? [];
  phone.drop();
  await visit('editor', '<presence><priority>-1</priority></presence>', listAgainst('nurse'));
  const again = await world.logIn('juliet');
  again.send(`<resume xmlns="urn:xmpp:sm:3" previd="${id}" h="0"/>`);
  await world.settle();
  return again;
}

test('a stored message that a list takes out of the queue of a sleeping phone has no receipt', async () => {
  await begin();
  await say('n1', '2');
  const phone = await logIn('phone', listAgainst('paris'), privacy('<active name="quiet"/>'), ACKS, '<presence/>');
  const again = await resumeUnderList(phone);
  expect(await heard(again)).toEqual(['', '2']);
  again.send(ack(3));
  expect(await visit('desk', '<presence/>')).toBe('n1');
});

test('a session gets past a message that was taken out of a queue', async () => {
  await begin({ asideTime: 0, pageLength: 1 });
  await say('n1', '2');
  const phone = await logIn('phone', listAgainst('paris'), privacy('<active name="quiet"/>'), ACKS, '<presence/>');
  const again = await resumeUnderList(phone);
  expect((await heard(again)).filter(Boolean)).toEqual(['2']);
});

test.each([
  ['{}', 'stored'],
  ['{ "asideDays": 30 }', 'stored'],
  ['{ "expireStored": true }', ''],
  ['{ "asideDays": 40 }', 'stored,live'],
])('five weeks after a script, with %s, the phone gets "%s"', async (offline, expected) => {
  const { asideTime = 0, keepsStored = false } = coreConfigWith(parseConfig(`{ "offline": ${offline} }`, 'c.json'), {});
  await begin({ asideTime, keepsStored, archive: { time: asideTime } });
  await say('stored');
  const script = await logIn('script');
  await say('live');
  script.close();
  expect(await heard(script)).toEqual(['stored', 'live']);
  world.now += 35 * DAY_MS;
  expect(await visit('phone', '<presence/>')).toBe(expected);
});

test('what a script has had still waits while the clock is five weeks beyond its checked limit', async () => {
  await begin({ asideTime: 30 * DAY_MS });
  const script = await logIn('script');
  await say('live');
  script.close();
  expect(await heard(script)).toEqual(['live']);
  world.feed({ type: 'clock.checked', limit: world.now });
  world.now += 35 * DAY_MS;
  expect(await visit('phone', '<presence/>')).toBe('live');
});

test.each([
  ['a headline', 'to="juliet@localhost" type="headline"><body>wet</body>', ['m']],
  ['a chat state', `to="juliet@localhost" type="chat">${STATE}`, ['m']],
  ['a chat state for a former session', `to="juliet@localhost/old" type="chat">${STATE}`, ['m']],
  ['an event as a chat for that session', `to="juliet@localhost/phone" type="chat">${EVENT}`, ['m']],
  ['an event for that session', `to="juliet@localhost/phone">${EVENT}`, []],
  ['a chat state for that session', `to="juliet@localhost/phone" type="chat">${STATE}`, []],
  ['a headline for that session', 'to="juliet@localhost/phone" type="headline"><body>wet</body>', []],
])('when the last copy of %s is lost, only a choice is made again', async (_what, xml, expected) => {
  await begin();
  const [display, phone] = [await logIn('display'), await logIn('phone', ACKS, '<presence/>')];
  romeo.send(`<message id="m" ${xml}</message>`);
  expect(await heard(display)).toEqual([]);
  phone.close();
  expect([await heard(display), await heard(romeo)]).toEqual([expected, []]);
});
