/** Who believes in a resource because of directed presence, and may ask it something (RFC 6121 §8.5.3.1, THEOREMS T5). @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

let world: InProcess;
let juliet: Client;
let romeo: Client;

beforeEach(async () => {
  world = new InProcess();
  for (const name of ['juliet', 'romeo']) await world.account(name);
  juliet = await world.connect('juliet', 'balcony');
  romeo = await world.connect('romeo', 'orchard');
});

afterEach(() => world.dispose());

const ask = (to: string): string => `<iq type="get" id="q" to="${to}"><ping xmlns="urn:xmpp:ping"/></iq>`;

async function answerTo(client: Client): Promise<string | undefined> {
  const next = await client.next();
  return next === 'closed' ? next : next.attrs.type;
}

test('told: presence to one resource of a user is none to another (RFC 6121 §4.6.6)', async () => {
  const other = await world.connect('romeo', 'chamber');
  juliet.send(`<presence to="${romeo.jid}"/>`);
  await romeo.next();
  other.send(ask(juliet.jid));
  expect(await answerTo(other)).toBe('error');
  romeo.send(ask(juliet.jid));
  expect(await answerTo(juliet)).toBe('get');
});

test('told: in a room all occupants are, though only one nick was written to (XEP-0045 §17.4)', async () => {
  for (const [client, nick] of [[juliet, 'jules'], [romeo, 'montague']] as const) {
    client.send(`<presence to="garden@rooms.localhost/${nick}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`);
    await world.settle();
    if (client === juliet) client.send('<iq type="set" id="i" to="garden@rooms.localhost"><query xmlns="http://jabber.org/protocol/muc#owner"><x xmlns="jabber:x:data" type="submit"/></query></iq>');
    await world.settle();
  }
  romeo.send(ask('garden@rooms.localhost/jules'));
  await world.settle();
  const heard: string[] = [];
  for (let next = await juliet.next(); ; next = await juliet.next()) {
    heard.push(String(next));
    if (heard.at(-1)?.includes('urn:xmpp:ping') === true) break;
  }
  expect(heard.at(-1)).toContain('from="garden@rooms.localhost/montague"');
});

describe('where strangers may ask (`strangersMayAsk`)', () => {
  beforeEach(async () => {
    await world.dispose();
    world = new InProcess({ config: { strangersMayAsk: true } });
    for (const name of ['juliet', 'romeo']) await world.account(name);
    juliet = await world.connect('juliet', 'balcony');
    romeo = await world.connect('romeo', 'orchard');
  });

  test('a request reaches a connected resource, and its answer the stranger', async () => {
    romeo.send(ask(juliet.jid));
    expect(await answerTo(juliet)).toBe('get');
    juliet.send(`<iq type="result" id="q" to="${romeo.jid}"/>`);
    expect(await answerTo(romeo)).toBe('result');
  });

  test.each([
    ['blocked (XEP-0191 §3.3)', '<block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block>'],
    ['hidden from by a list (XEP-0016 §2.11)', '<query xmlns="jabber:iq:privacy"><list name="l"><item type="jid" value="romeo@localhost" action="deny" order="1"><presence-out/></item></list></query>'],
  ])('but not of one who is %s', async (_who, xml) => {
    juliet.send(`<iq type="set" id="b">${xml}</iq>`);
    await world.settle();
    juliet.send('<iq type="set" id="a"><query xmlns="jabber:iq:privacy"><active name="l"/></query></iq>');
    await world.settle();
    romeo.send(ask(juliet.jid));
    expect(await answerTo(romeo)).toBe('error');
  });
});
