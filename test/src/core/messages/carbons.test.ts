/** Which clients have copies of what their account sends and gets. Spec: XEP-0280 §6. Not here: asking for them
 *  (test/scenarios/carbons.txt). @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

let world: InProcess;
let phone: Client;
let laptop: Client;
let romeo: Client;

const enable = `<iq id="c" type="set"><enable xmlns="${NS.carbons}"/></iq>`;

async function all(client: Client): Promise<Element[]> {
  const heard: Element[] = [];
  for (;;) {
    const next = await client.next().catch(() => undefined);
    if (next === undefined || next === 'closed') return heard;
    heard.push(next);
  }
}

/** What a client hears: a message as its id, a copy with the kind before it. */
async function heard(client: Client): Promise<string[]> {
  return (await all(client))
    .filter(({ name }) => name === 'message')
    .map((message) => {
      const copy = message.getChild('received', NS.carbons) ?? message.getChild('sent', NS.carbons);
      const inner = copy?.getChild('forwarded', NS.forward)?.getChild('message', NS.client);
      return copy === undefined ? (message.attrs.id ?? '') : `${copy.name} ${inner?.attrs.id ?? ''}`;
    });
}

async function begin(archive: boolean): Promise<void> {
  world = new InProcess({ config: archive ? { archive: {} } : {} });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  phone = await world.connect('juliet', 'phone');
  laptop = await world.connect('juliet', 'laptop');
  romeo = await world.connect('romeo', 'orchard');
  for (const client of [phone, laptop]) client.send(enable);
  phone.send('<presence><priority>5</priority></presence>');
  laptop.send('<presence/>');
  await world.settle();
  for (const client of [phone, laptop]) await all(client);
}
afterEach(() => world.dispose());

describe.each([
  ['with an archive', true],
  ['without', false],
])('%s', (_how, hasArchive) => {
  beforeEach(() => begin(hasArchive));

  const body = '<body>Lady</body>';
  test.each<readonly [string, string, string[], string[]]>([
    [
      'to the user, whose phone has the highest priority',
      `<message id="m" to="juliet@localhost" type="chat">${body}</message>`,
      ['m'],
      ['received m'],
    ],
    [
      'to the laptop',
      `<message id="m" to="juliet@localhost/laptop" type="chat">${body}</message>`,
      ['received m'],
      ['m'],
    ],
    [
      'to a client that is not there',
      `<message id="m" to="juliet@localhost/gone" type="chat">${body}</message>`,
      ['m'],
      ['received m'],
    ],
    ['without a type', `<message id="m" to="juliet@localhost">${body}</message>`, ['m'], ['received m']],
    [
      'a chat state',
      `<message id="m" to="juliet@localhost" type="chat"><composing xmlns="${NS.chatStates}"/></message>`,
      ['m'],
      ['received m'],
    ],
    [
      'a receipt, which has no type',
      '<message id="m" to="juliet@localhost"><received xmlns="urn:xmpp:receipts" id="1"/></message>',
      ['m'],
      ['received m'],
    ],
    [
      'a call',
      '<message id="m" to="juliet@localhost" type="chat"><propose xmlns="urn:xmpp:jingle-message:0" id="1"/></message>',
      ['m'],
      ['received m'],
    ],
    [
      'an invitation',
      '<message id="m" to="juliet@localhost"><x xmlns="jabber:x:conference" jid="room@rooms.localhost"/></message>',
      ['m'],
      ['received m'],
    ],
    [
      'what is private',
      `<message id="m" to="juliet@localhost" type="chat">${body}<private xmlns="${NS.carbons}"/></message>`,
      ['m'],
      [],
    ],
    [
      'what is not to be copied',
      `<message id="m" to="juliet@localhost" type="chat">${body}<no-copy xmlns="${NS.hints}"/></message>`,
      ['m'],
      [],
    ],
    [
      'a headline, which all have anyway',
      `<message id="m" to="juliet@localhost" type="headline">${body}</message>`,
      ['m'],
      ['m'],
    ],
    [
      'an event of a node',
      `<message id="m" to="juliet@localhost/phone"><event xmlns="${NS.pubsubEvent}"/></message>`,
      ['m'],
      [],
    ],
    [
      'an error of something that nobody has sent',
      `<message id="m" to="juliet@localhost/phone" type="error">${body}<error type="cancel"/></message>`,
      ['m'],
      [],
    ],
  ])('received: %s (XEP-0280 §6.1)', async (_what, message, atPhone, atLaptop) => {
    romeo.send(message);
    await world.settle();
    expect([await heard(phone), await heard(laptop)]).toEqual([atPhone, atLaptop]);
  });

  test('sent: the other client has a copy, and the sender has none (XEP-0280 §8)', async () => {
    phone.send(`<message id="m" to="romeo@localhost" type="chat">${body}</message>`);
    await world.settle();
    const [copy] = await all(laptop);
    const inner = copy?.getChild('sent', NS.carbons)?.getChild('forwarded', NS.forward)?.getChild('message', NS.client);
    expect([copy?.attrs, inner?.attrs.from, inner?.attrs.to, inner?.getChildText('body')]).toEqual([
      { from: 'juliet@localhost', to: 'juliet@localhost/laptop', type: 'chat' },
      'juliet@localhost/phone',
      'romeo@localhost',
      'Lady',
    ]);
    expect([await heard(phone), await heard(romeo)]).toEqual([[], ['m']]);
    expect(inner?.getChild('stanza-id', NS.stanzaIds)?.attrs.by).toBe(hasArchive ? 'juliet@localhost' : undefined);
  });

  test('an error of what the phone has sent is seen on the laptop, too (XEP-0280 §6.1)', async () => {
    phone.send(`<message id="m" to="nobody@localhost" type="chat">${body}</message>`);
    await world.settle();
    expect([await heard(phone), await heard(laptop)]).toEqual([['m'], ['sent m', 'received m']]);
  });

  test('an error from one client is copied when the message was sent to its bare JID (XEP-0280 §6.1)', async () => {
    phone.send(`<message id="m" to="romeo@localhost" type="chat">${body}</message>`);
    await world.settle();
    romeo.send('<message id="m" to="juliet@localhost/phone" type="error"><error type="cancel"/></message>');
    expect(await heard(laptop)).toEqual(['sent m', 'received m']);
  });

  test('an error that the phone sends is copied where the laptop has a copy of what it answers (XEP-0280 §6.1)', async () => {
    romeo.send(`<message id="m" to="juliet@localhost" type="chat">${body}</message>`);
    await world.settle();
    for (const id of ['m', 'other'])
      phone.send(`<message id="${id}" to="romeo@localhost/orchard" type="error"><error type="cancel"/></message>`);
    expect(await heard(laptop)).toEqual(['received m', 'sent m']);
  });

  test('a session whose connection is lost has its copies when it is resumed (XEP-0280 §6, XEP-0198 §5)', async () => {
    laptop.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
    const [enabled] = await all(laptop);
    laptop.drop();
    romeo.send(`<message id="1" to="juliet@localhost" type="chat">${body}</message>`);
    phone.send(`<message id="2" to="romeo@localhost" type="chat">${body}</message>`);
    const back = await world.logIn('juliet');
    back.send(`<resume xmlns="urn:xmpp:sm:3" h="0" previd="${enabled?.attrs.id ?? ''}"/>`);
    expect(await heard(back)).toEqual(['received 1', 'sent 2']);
  });

  test('a note to oneself comes to each client once', async () => {
    phone.send(`<message id="m" to="juliet@localhost" type="chat">${body}</message>`);
    await world.settle();
    expect([await heard(phone), await heard(laptop)]).toEqual([['m'], ['received m']]);
  });

  test('a client that begins to take messages while one is stored for it has that once (XEP-0280 §6)', async () => {
    phone.send('<presence type="unavailable"/></stream:stream>');
    laptop.send('<presence><priority>-1</priority></presence>');
    await world.settle();
    await all(laptop);
    world.isStoreHeld = true;
    romeo.send(`<message id="m" to="juliet@localhost" type="chat">${body}</message>`);
    laptop.send('<presence/>');
    world.isStoreHeld = false;
    await world.settle();
    // Only the archive makes its carbon wait.
    expect(await heard(laptop)).toEqual([hasArchive ? 'm' : 'received m']);
  });

  test('a client of negative priority has copies also of what waits for the others (XEP-0280 §6)', async () => {
    phone.send('</stream:stream>');
    laptop.send('<presence><priority>-1</priority></presence>');
    await world.settle();
    await all(laptop);
    romeo.send(`<message id="m" to="juliet@localhost" type="chat">${body}</message>`);
    await world.settle();
    expect(await heard(laptop)).toEqual(['received m']);
    const back = await world.connect('juliet', 'phone');
    back.send('<presence/>');
    expect(await heard(back)).toEqual(['m']);
  });

  test('a copy comes behind what is stored of the same sender (RFC 6120 §10.1)', async () => {
    phone.send('</stream:stream>');
    laptop.send('<presence><priority>-1</priority></presence>');
    await world.settle();
    romeo.send(`<message id="1" to="juliet@localhost" type="chat">${body}</message>`);
    await world.settle();
    const back = await world.connect('juliet', 'phone');
    back.send(enable);
    romeo.send(`<message id="2" to="juliet@localhost/laptop" type="chat">${body}</message>`);
    await world.settle();
    back.send('<presence/>');
    expect(await heard(back)).toEqual(['1', 'received 2']);
  });

  test('who wants no more copies gets none (XEP-0280 §5)', async () => {
    laptop.send(`<iq id="c" type="set"><disable xmlns="${NS.carbons}"/></iq>`);
    romeo.send(`<message id="m" to="juliet@localhost" type="chat">${body}</message>`);
    await world.settle();
    expect(await heard(laptop)).toEqual([]);
  });

  test('copies are never copied, archived or answered with an error (XEP-0280 §10)', async () => {
    laptop.send(`<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>`);
    await world.settle();
    for (const client of [phone, laptop]) await all(client);
    romeo.send(`<message id="m" to="juliet@localhost/phone" type="chat">${body}</message>`);
    await world.settle();
    expect([await heard(phone), await heard(laptop), (await all(romeo)).length]).toEqual([[], [], 1]);
  });
});

test('what an occupant says in private is copied to nobody who has not entered; what one says so is (XEP-0280 §6.1)', async () => {
  await begin(false);
  phone.send('<presence to="verona@rooms.localhost/juliet"><x xmlns="http://jabber.org/protocol/muc"/></presence>');
  await world.settle();
  romeo.send('<presence to="verona@rooms.localhost/romeo"><x xmlns="http://jabber.org/protocol/muc"/></presence>');
  phone.send('<message to="verona@rooms.localhost" type="groupchat" id="open"><body>open</body></message>');
  await world.settle();
  romeo.send('<presence to="verona@rooms.localhost/romeo"><x xmlns="http://jabber.org/protocol/muc"/></presence>');
  await world.settle();
  for (const client of [phone, laptop, romeo]) await all(client);
  romeo.send('<message id="m" to="verona@rooms.localhost/juliet" type="chat"><body>psst</body></message>');
  await world.settle();
  expect([await heard(phone), await heard(laptop)]).toEqual([['m'], []]);
  phone.send('<message id="n" to="verona@rooms.localhost/romeo" type="chat"><body>yes?</body></message>');
  await world.settle();
  expect(await heard(laptop)).toEqual(['sent n']);
});

test('a client that gives up its negative priority is not sent the archived messages of which it has had copies (XEP-0280 §6)', async () => {
  await begin(true);
  phone.close();
  laptop.send('<presence><priority>-1</priority></presence>');
  await world.settle();
  romeo.send('<message id="1" to="juliet@localhost" type="chat"><body>1</body></message>');
  romeo.send(
    `<message id="2" to="juliet@localhost" type="chat"><body>2</body><no-copy xmlns="${NS.hints}"/></message>`,
  );
  await world.settle();
  laptop.send('<presence/>');
  expect(await heard(laptop)).toEqual(['received 1', '2']);
});
