/** What a client that nobody looks at is woken for. Spec: XEP-0352 §5. @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const csi = 'urn:xmpp:csi:0';
const [states, muc] = ['http://jabber.org/protocol/chatstates', 'http://jabber.org/protocol/muc#user'];
let world: InProcess;
let phone: Client;
let romeo: Client;

beforeEach(async () => {
  world = new InProcess();
  for (const name of ['juliet', 'romeo']) await world.account(name);
  phone = await world.connect('juliet', 'phone');
  romeo = await world.connect('romeo', 'orchard');
  phone.send(`<inactive xmlns="${csi}"/>`);
});
afterEach(() => world.dispose());

/** The ids of what comes, until nothing more does. */
async function heard(): Promise<readonly string[]> {
  const ids: string[] = [];
  for (;;) {
    const next = await phone.next().catch(() => undefined);
    if (next === undefined) return ids;
    ids.push((next as Element).attrs['id'] ?? '');
  }
}

const to = 'to="juliet@localhost/phone" id="1"';

describe('client state: what passes, and what waits (XEP-0352 §5)', () => {
  test.each([
    ['a message', `<message ${to} type="chat"><body>hello</body></message>`, true],
    [
      'an encrypted one without a body',
      `<message ${to} type="chat"><encrypted xmlns="urn:xmpp:omemo:2"/></message>`,
      true,
    ],
    [
      'a chat state that comes with words',
      `<message ${to} type="chat"><body>hello</body><active xmlns="${states}"/></message>`,
      true,
    ],
    ['a call', `<message ${to} type="chat"><propose xmlns="urn:xmpp:jingle-message:0" id="c"/></message>`, true],
    ['an error', `<message ${to} type="error"><composing xmlns="${states}"/><error/></message>`, true],
    ['a request', `<iq ${to} type="result"/>`, true],
    [
      'what a room says of the client itself',
      `<presence ${to}><x xmlns="${muc}"><status code="110"/></x></presence>`,
      true,
    ],
    [
      'a chat state alone',
      `<message ${to} type="chat"><composing xmlns="${states}"/><no-store xmlns="urn:xmpp:hints"/></message>`,
      false,
    ],
    ['presence', `<presence ${to}/>`, false],
    [
      'another occupant of a room',
      `<presence ${to}><x xmlns="${muc}"><item affiliation="none" role="participant"/></x></presence>`,
      false,
    ],
  ])('%s', async (_what, stanza, passes) => {
    romeo.send(stanza);
    expect(await heard()).toEqual(passes ? ['1'] : []);
    phone.send(`<active xmlns="${csi}"/>`);
    expect(await heard()).toEqual(passes ? [] : ['1']);
  });

  test('what waits has an end: then all goes out', async () => {
    for (let id = 0; id < 300; id += 1)
      romeo.send(
        `<presence to="juliet@localhost/phone" id="${id}">`
          + `<status>${'x'.repeat(1_000)}</status><x xmlns="${muc}"/></presence>`,
      );
    const ids = await heard();
    expect(ids.length).toBeGreaterThan(200);
    phone.send(`<active xmlns="${csi}"/>`);
    expect([...ids, ...(await heard())]).toEqual(Array.from({ length: 300 }, (_, id) => String(id)));
  });

  test('it is in its place when the client goes, and nothing is heard twice (XEP-0198 §5)', async () => {
    phone.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
    const id = ((await phone.next()) as Element).attrs['id'] ?? '';
    romeo.send(`<presence ${to}/>`);
    phone.drop();
    romeo.send(
      '<message to="juliet@localhost/phone" type="chat" id="2">'
        + '<body>hello</body></message><presence to="juliet@localhost/phone" id="3"/>',
    );
    phone = await world.logIn('juliet');
    phone.send(`<resume xmlns="urn:xmpp:sm:3" previd="${id}" h="0"/>`);
    expect((await heard()).filter((each) => each !== '')).toEqual(['1', '2', '3']);
  });
});
