/** Many unacknowledged messages of a session that ends keep their order. Spec: XEP-0198 §5, DESIGN D7. @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { heard } from '../../../support/world/heard.ts';
import { InProcess, worldConfig } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const many = 1_000;
const ids = (count: number) => Array.from({ length: count }, (_, id) => String(id));
let world: InProcess;
let romeo: Client;
let stream: string;

const say = (id: string) =>
  romeo.send(`<message id="${id}" to="juliet@localhost/phone" type="chat"><body>${id}</body></message>`);

beforeEach(async () => {
  world = new InProcess({ config: { ...worldConfig, offlineLimit: 2 * many } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  const phone = await world.connect('juliet', 'phone');
  phone.send('<enable xmlns="urn:xmpp:sm:3"/>');
  stream = world.core.standing().find(({ jid }) => jid === 'juliet@localhost/phone')?.stream ?? '';
  ids(many).forEach(say);
  await world.settle();
});
afterEach(() => world.dispose());

test('they are stored before a later message of their sender', async () => {
  world.feed({ type: 'stream.lost', stream });
  say(String(many));
  await world.settle();
  expect(world.core.census()).toMatchObject({ held: 0, requests: 0, accounts: 1 });
  const desktop = await world.connect('juliet', 'desktop');
  desktop.send('<presence/>');
  expect(await heard(desktop)).toEqual(ids(many + 1));
});

test('another client gets them, before the later ones', async () => {
  const desktop = await world.connect('juliet', 'desktop');
  world.feed({ type: 'stream.ended', stream });
  say(String(many));
  await world.settle();
  say(String(many + 1));
  expect(await heard(desktop)).toEqual(ids(many + 2));
});

test('the archived ones that a client without presence has had are all set aside, by one request', async () => {
  const limit = 120;
  await world.dispose();
  world = new InProcess({ config: { archive: {}, offlineLimit: limit } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  const [phone, bot] = [await world.connect('juliet', 'phone'), await world.connect('juliet', 'bot')];
  phone.send('<enable xmlns="urn:xmpp:sm:3"/>');
  const all = ids(3 * limit);
  for (const id of all) romeo.send(`<message id="${id}" to="juliet@localhost" type="chat"><body>.</body></message>`);
  expect(await heard(bot)).toEqual(all);
  stream = world.core.standing().find(({ jid }) => jid === 'juliet@localhost/phone')?.stream ?? '';
  world.feed({ type: 'stream.lost', stream });
  expect(world.core.census().requests).toBeLessThanOrEqual(1);
  await world.settle();
  const desktop = await world.connect('juliet', 'desktop');
  desktop.send('<presence/>');
  expect(await heard(desktop)).toEqual(all);
});
