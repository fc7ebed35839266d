/** Clients that log out before their count has covered all that was written. Spec: XEP-0198 §4. @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const sm = 'xmlns="urn:xmpp:sm:3"';
const ROSTER = '<iq type="get" id="roster"><query xmlns="jabber:iq:roster"/></iq>';
const ack = (h: number): string => `<a ${sm} h="${h}"/>`;

let world: InProcess;
let romeo: Client;
let bot: Client;

/** Sends something, and gives the ids of the messages that come, and the types of the iqs. */
async function answers(client: Client, xml = ''): Promise<unknown[]> {
  const heard = [];
  client.send(xml);
  for (;;) {
    const next = await client.next().catch(() => 'closed' as const);
    if (next === 'closed') return heard;
    if (next.name === 'message' || next.name === 'iq') heard.push(next.attrs[next.name === 'iq' ? 'type' : 'id']);
  }
}

function say(id: string): Promise<unknown[]> {
  romeo.send(`<message to="juliet@localhost" type="chat" id="${id}"><body>${id}</body></message>`);
  return answers(bot);
}

function afterPause(): Promise<unknown[]> {
  for (const [timer] of [...world.timers]) if (timer.startsWith('short-count')) world.fire(timer);
  return answers(bot);
}

async function repeatedAfter(lastWords: string): Promise<unknown[]> {
  await answers(bot, `${lastWords}</stream:stream>`);
  return answers(await world.connect('juliet', 'next'), '<presence/>');
}

beforeEach(async () => {
  world = new InProcess();
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  bot = await world.connect('juliet', 'bot');
  await answers(bot, `<enable ${sm}/>`);
});
afterEach(() => world.dispose());

test('what was acknowledged before presence stays away, though later stanzas cross the logout', async () => {
  await say('read');
  await answers(bot, ack(1));
  await say('crossing');
  await answers(bot, '<presence/>');
  expect(await repeatedAfter('')).toEqual(['crossing']);
});

test.each([1, 3])('a count without the %i answers to requests is padded, and brings no ping', async (count) => {
  await answers(bot, `${ROSTER.repeat(count)}<presence/>`);
  await say('order');
  expect(await answers(bot, ack(2))).toEqual(Array(count).fill('result'));
  expect([await answers(bot, ack(2 + count)), await afterPause()]).toEqual([[], []]);
  expect(await repeatedAfter('')).toEqual([]);
});

test('padding is no receipt: a count that stays short brings one ping, and the message comes again', async () => {
  await answers(bot, '<presence/>');
  await say('order');
  for (const next of [['result'], ['get'], []])
    expect([await answers(bot, ack(1)), await afterPause()]).toEqual([[], next]);
  expect(await repeatedAfter(ack(1))).toEqual(['order']);
});

test('the right answer to an earlier request brings no padding', async () => {
  await answers(bot, `${ROSTER}<presence/>`);
  for (const id of ['first', 'second']) await say(id);
  expect([await answers(bot, ack(3)), await answers(bot, ack(4)), await afterPause()]).toEqual([[], [], []]);
});

test('a count that lacks more than 32 stanzas brings a ping', async () => {
  await answers(bot, `${ROSTER.repeat(33)}<presence/>`);
  await say('order');
  expect([await answers(bot, ack(2)), await afterPause()]).toEqual([[], ['get']]);
});

test.for([
  [33, 2, []],
  [33, 1, ['order']],
] as const)('after %i answers and the count %i, an answered ping repeats %j', async ([count, h, repeated]) => {
  await answers(bot, `${ROSTER.repeat(count)}<presence/>`);
  await say('order');
  await answers(bot, ack(h));
  await afterPause();
  expect(await repeatedAfter('<iq type="result" id="server-1"/>')).toEqual(repeated);
});

test('a client that has counted its 33 answers, and then withholds as many stanzas, gets them again', async () => {
  await answers(bot, `${ROSTER.repeat(33)}<presence/>`);
  await answers(bot, ack(34));
  const orders = Array.from({ length: 33 }, (_, index) => `order-${index}`);
  for (const id of orders) await say(id);
  expect([await answers(bot, ack(34)), await afterPause()]).toEqual([[], ['get']]);
  expect(await repeatedAfter('<iq type="result" id="server-1"/>')).toEqual(orders);
});

test('a client that fetches its stored messages gets the next page for an answered ping (XEP-0013)', async () => {
  await answers(bot, '<presence><priority>-1</priority></presence>');
  for (const id of ['first', 'second'])
    await answers(romeo, `<message to="juliet@localhost" id="${id}"><body>${'x'.repeat(200_000)}</body></message>`);
  const fetch = '<iq type="get" id="f"><offline xmlns="http://jabber.org/protocol/offline"><fetch/></offline></iq>';
  const heard = await answers(bot, fetch);
  for (let pauses = 0; pauses < 2; pauses += 1) heard.push(...(await answers(bot, ack(0))), ...(await afterPause()));
  expect(heard.filter((each) => each !== 'result')).toEqual(['first', 'get']);
  expect(await answers(bot, '<iq type="result" id="server-1"/>')).toContain('second');
});

test('padding also makes up for a count that has gone back', async () => {
  await answers(bot, '<presence/>');
  await say('counted before the reset');
  await answers(bot, ack(2));
  await say('order');
  expect([await answers(bot, ack(1)), await afterPause()]).toEqual([[], ['result', 'result']]);
  expect(await repeatedAfter(ack(3))).toEqual([]);
});
