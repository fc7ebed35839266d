/** Messages that are set aside come once to each client that is to have them. Spec: DESIGN D10. @module */
import { beforeEach, expect, test } from 'vitest';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

let world: InProcess;
let romeo: Client;
let phone: Client;
beforeEach(async () => {
  world = new InProcess({ config: { archive: {} } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  phone = await world.connect('juliet', 'phone');
});

const briefly = '<presence/><presence type="unavailable"/>';

async function send(client: Client, xml: string): Promise<void> {
  client.send(xml);
  await world.settle();
}

const say = (id: string) => send(romeo, `<message id="${id}" to="juliet@localhost" type="chat"><body/></message>`);

async function atNextLogin(): Promise<string[]> {
  const desk = await world.connect('juliet', 'desk');
  desk.send('<presence/>');
  return heard(desk);
}

test('a client that is unavailable again before the store has answered has taken its messages', async () => {
  await say('1');
  await send(phone, briefly);
  expect([await heard(phone), await atNextLogin()]).toEqual([['1'], []]);
});

test('so has one that is unavailable again before it acknowledges', async () => {
  await send(phone, '<enable xmlns="urn:xmpp:sm:3"/>');
  await say('1');
  await send(phone, briefly);
  await send(phone, '<a xmlns="urn:xmpp:sm:3" h="3"/>');
  expect([await heard(phone), await atNextLogin()]).toEqual([['1'], []]);
});

test('a message that comes after that is set aside', async () => {
  await send(phone, briefly);
  await say('1');
  expect([await heard(phone), await atNextLogin()]).toEqual([['1'], ['1']]);
});

test('a slow client reads each of many messages once that another has had set aside', async () => {
  const slow = await world.connect('juliet', 'slow');
  const stream = world.core.standing().findLast(({ jid }) => jid === slow.jid)?.stream ?? '';
  const ids = Array.from({ length: 150 }, (_, index) => String(index));
  world.feed({ type: 'stream.congested', stream });
  for (const id of ids) await say(id);
  world.feed({ type: 'stream.relieved', stream });
  expect(await heard(slow)).toEqual(ids);
});
