/** A resource has said that it is available, and the server has yet to read its roster, or to be done with what it sent
 *  before: what comes meanwhile, and depends on it, waits (RFC 6121 §8.5.2.1.1, §8.5.2.1.2). In every order:
 *  properties/checker/schedules. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { lineOf } from '../../../support/world/stage.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

let world: InProcess;
let juliet: Client;
let romeo: Client;
let nurse: Client;

beforeEach(async () => {
  world = new InProcess();
  for (const name of ['juliet', 'romeo', 'nurse']) await world.account(name);
  juliet = await world.connect('juliet', 'balcony');
  romeo = await world.connect('romeo', 'orchard');
  nurse = await world.connect('nurse', 'hall');
});
afterEach(() => world.dispose());

async function heard(client: Client): Promise<readonly string[]> {
  const all: string[] = [];
  for (;;) {
    const next = await client.next().catch(() => 'closed' as const);
    if (next === 'closed') return all;
    all.push(lineOf(next));
  }
}

const own = (type = 'available'): string => `${type} romeo@localhost/orchard → romeo@localhost`;
const message = (id: string, type = 'chat', to = 'romeo@localhost'): string =>
  `<message id="${id}" type="${type}" to="${to}"><body>${id}</body></message>`;

/** What Romeo sends, and what it waits for. */
describe.each([
  ['waits for the roster', '<presence/>'],
  ['waits behind a request for what is stored', '<iq id="v" type="get"><vCard xmlns="vcard-temp"/></iq><presence/>'],
])('a first presence that %s', (_why, xml) => {
  const isPresence = (line: string): boolean => !line.startsWith('result');

  beforeEach(() => {
    world.heldAccount = 'romeo@localhost';
    romeo.send(xml);
  });

  test('presence for the bare JID is delivered then, all of it and in its order', async () => {
    for (let number = 0; number < 40; number += 1)
      juliet.send(`<presence to="romeo@localhost"><status>${number}</status></presence>`);
    nurse.send('<presence to="romeo@localhost"/>');
    await world.settle();
    await world.releaseStore();
    expect((await heard(romeo)).filter(isPresence)).toEqual([
      own(),
      ...Array.from(
        { length: 40 },
        (_, number) => `available <status>${number} juliet@localhost/balcony → romeo@localhost`,
      ),
      'available nurse@localhost/hall → romeo@localhost',
    ]);
  });

  test('who has withdrawn or gone meanwhile is not believed in', async () => {
    juliet.send('<presence to="romeo@localhost"/><presence to="romeo@localhost" type="unavailable"/>');
    nurse.send('<presence to="romeo@localhost"/>');
    nurse.drop();
    await world.settle();
    await world.releaseStore();
    expect((await heard(romeo)).filter(isPresence)).toEqual([own()]);
  });

  test('a message for the user goes to it too, beside the resource that was chosen before', async () => {
    const other = await world.connect('romeo', 'street');
    juliet.send(message('one') + message('two', 'headline'));
    await world.settle();
    await world.releaseStore();
    expect((await heard(romeo)).filter((line) => line.startsWith('message'))).toHaveLength(2);
    expect(await heard(other)).toHaveLength(2);
  });

  test('a message for the resource itself waits for nothing', async () => {
    juliet.send(message('one', 'chat', romeo.jid));
    expect((await heard(romeo)).filter((line) => line.startsWith('message'))).toHaveLength(1);
  });

  test('another client takes the resource over: what waited is decided about without the first', async () => {
    juliet.send(`<presence to="romeo@localhost"/>${message('one')}`);
    await world.settle();
    const other = await world.connect('romeo', 'orchard');
    await world.releaseStore();
    expect((await heard(romeo)).filter((line) => line.includes('juliet'))).toEqual([]);
    other.send('<presence/>');
    expect((await heard(other)).map((line) => line.slice(0, 25))).toEqual([
      own().slice(0, 25),
      'message chat <body>one <d',
    ]);
  });
});

test('a first presence with a negative priority: what came before it was processed is stored (RFC 6121 §4.7.2.3)', async () => {
  world.heldAccount = 'romeo@localhost';
  romeo.send('<presence><priority>-1</priority></presence>');
  juliet.send(message('one'));
  await world.settle();
  await world.releaseStore();
  expect(await heard(romeo)).toEqual([`available <priority>-1 ${romeo.jid} → romeo@localhost`]);
  romeo.send('<presence/>');
  expect((await heard(romeo)).filter((line) => line.startsWith('message'))).toHaveLength(1);
});

test('a probe of who may know is answered with what has come (RFC 6121 §4.3.2)', async () => {
  romeo.send('<presence to="juliet@localhost" type="subscribed"/>');
  juliet.send('<presence to="romeo@localhost" type="subscribe"/>');
  await heard(romeo);
  await heard(juliet);
  world.heldAccount = 'romeo@localhost';
  romeo.send('<iq id="v" type="get"><vCard xmlns="vcard-temp"/></iq><presence><show>away</show></presence>');
  juliet.send('<presence id="p" type="probe" to="romeo@localhost"/>');
  await world.settle();
  await world.releaseStore();
  const away = `available <show>away ${romeo.jid} → juliet@localhost`;
  expect(await heard(juliet)).toEqual([away]);
});

test('a request to subscribe that comes meanwhile is delivered once (RFC 6121 §3.1.3)', async () => {
  world.heldAccount = 'romeo@localhost';
  romeo.send('<presence/>');
  juliet.send('<presence to="romeo@localhost" type="subscribe"/>');
  await world.settle();
  await world.releaseStore();
  await world.settle();
  expect(await heard(romeo)).toEqual([own(), 'subscribe juliet@localhost → romeo@localhost']);
});

test('a request to subscribe that is being written when its recipient becomes available is delivered once it is, and once (RFC 6121 §3.1.3)', async () => {
  romeo.send('<iq id="r" type="get"><query xmlns="jabber:iq:roster"/></iq>');
  await heard(romeo);
  world.heldAccount = 'romeo@localhost';
  juliet.send('<presence to="romeo@localhost" type="subscribe"/>');
  await world.settle();
  romeo.send('<presence/>');
  expect(await heard(romeo)).toEqual([own()]);
  await world.releaseStore();
  expect(await heard(romeo)).toEqual(['subscribe juliet@localhost → romeo@localhost']);
});
