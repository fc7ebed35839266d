/** Sessions that outlive their streams, and what becomes of what was on its way. Spec: XEP-0198. Not here: a client
 *  that comes back as it should (scenarios/sessions-*.txt), the counts (machines). @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { InProcess, worldConfig } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const sm = 'urn:xmpp:sm:3';
let world: InProcess;
let romeo: Client;

const start = async (config: Partial<CoreConfig> = {}): Promise<void> => {
  world = new InProcess({ config: { ...worldConfig, ...config } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
};
beforeEach(() => start());
afterEach(() => world.dispose());

/** A client that acknowledges, and the name of its session if it can be resumed. */
async function connect(
  resource: string,
  { resume = 'true', presence = '' } = {},
): Promise<Client & { readonly id: string }> {
  const client = await world.connect('juliet', resource);
  client.send(`<enable xmlns="${sm}" resume="${resume}"/>`);
  const enabled = (await client.next()) as Element;
  if (presence !== '') {
    client.send(presence);
    await heardBy(client);
  }
  return { ...client, id: enabled.attrs['id'] ?? '' };
}

async function resume(previd: string, h: number): Promise<Client> {
  const client = await world.logIn('juliet');
  client.send(`<resume xmlns="${sm}" previd="${previd}" h="${h}"/>`);
  return client;
}

/** What comes, in short, until nothing more does. */
async function heardBy(client: Client): Promise<readonly string[]> {
  const heard: string[] = [];
  for (;;) {
    const next = await client.next().catch(() => undefined);
    if (next === undefined) return heard;
    if (next === 'closed') heard.push(next);
    else {
      const {
        attrs: { id, type, h },
        children,
      } = next;
      const name = next.getName();
      const detail =
        name === 'error' || name === 'failed'
          ? next
              .getChildElements()
              .map((child) => child.name)
              .join('+')
          : undefined;
      const isLate = children.some((child) => typeof child !== 'string' && child.name === 'delay');
      heard.push([name, type, detail ?? id, h !== undefined && `h=${h}`, isLate && 'late'].filter(Boolean).join(' '));
    }
  }
}

const say = (id: string, to = 'juliet@localhost', type = 'chat'): void =>
  romeo.send(`<message to="${to}" type="${type}" id="${id}"><body>${id}</body></message>`);
const timersOf = (name: string): string[] => [...world.timers.keys()].filter((timer) => timer.startsWith(name));
const expire = (): void => timersOf('session').forEach((timer) => world.fire(timer));

test('the error for a second request to bind is counted like any stanza (XEP-0198 §4)', async () => {
  const juliet = await connect('balcony');
  juliet.send('<iq type="set" id="again"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq>');
  juliet.send(`<a xmlns="${sm}" h="1"/><r xmlns="${sm}"/>`);
  expect(await heardBy(juliet)).toEqual(['iq error again', 'a h=1']);
});

test('an event that has no carbon gets none by the stamp of a second decision (XEP-0280 §6.1)', async () => {
  const tablet = await connect('tablet', { resume: 'false', presence: '<presence><priority>1</priority></presence>' });
  const desk = await connect('desk', { presence: '<presence/>' });
  const phone = await connect('phone', { presence: '<iq type="set" id="c"><enable xmlns="urn:xmpp:carbons:2"/></iq>' });
  romeo.send(
    '<message to="juliet@localhost" id="e"><event xmlns="http://jabber.org/protocol/pubsub#event"/></message>',
  );
  await world.settle();
  tablet.drop();
  expect(await heardBy(desk)).toContain('message e late');
  expect(await heardBy(phone)).toEqual([]);
});

describe('resumption: nobody comes back (XEP-0198 §5, DESIGN D6, D11)', () => {
  test('what the client has not acknowledged goes to another one, with the time at which it came, and then others are told', async () => {
    const phone = await connect('phone', { presence: '<presence to="romeo@localhost/orchard"/>' });
    await heardBy(romeo);
    for (const id of ['1', '2']) say(id, phone.jid);
    phone.drop();
    say('3', phone.jid);
    const sentAt = new Date(world.now).toISOString();
    const desk = await world.connect('juliet', 'desk');
    expect(await heardBy(romeo)).toEqual([]);
    world.now += 600_000;
    expire();
    await world.pass(0);
    const first = (await desk.next()) as Element;
    expect([first.attrs['id'], first.getChild('delay')?.attrs['stamp']]).toEqual(['1', sentAt]);
    expect(await heardBy(desk)).toEqual(['message chat 2 late', 'message chat 3 late']);
    expect(await heardBy(romeo)).toEqual(['presence unavailable']);
    await world.pass(30_000);
    expect(world.core.census()).toMatchObject({ resources: 2, timers: 0 });
  });

  test.each([
    {
      what: 'a chat message is stored',
      stanza: '<message to="TO" type="chat" id="1"><body>hello</body></message>',
      sender: [],
      later: ['message chat 1 late'],
    },
    {
      what: 'a message for a name that is gone comes back',
      stanza: '<message to="TO" id="1"><body>hello</body></message>',
      sender: ['message error service-unavailable'],
      later: [],
    },
    {
      what: 'a chat state is for the moment',
      stanza:
        '<message to="TO" type="chat" id="1"><composing xmlns="http://jabber.org/protocol/chatstates"/></message>',
      sender: [],
      later: [],
    },
    {
      what: 'so is a headline',
      stanza: '<message to="TO" type="headline" id="1"><body>hello</body></message>',
      sender: [],
      later: [],
    },
    {
      what: 'an error is not answered',
      stanza: '<message to="TO" type="error" id="1"><error/></message>',
      sender: [],
      later: [],
    },
    { what: 'presence', stanza: '<presence to="TO"/>', sender: [], later: [] },
    { what: 'an answer', stanza: '<iq to="TO" type="result" id="1"/>', sender: [], later: [] },
  ])('$what', async ({ stanza, sender, later }) => {
    const phone = await connect('phone');
    phone.drop();
    romeo.send(stanza.replace('TO', phone.jid));
    await world.settle();
    expire();
    expect((await heardBy(romeo)).map((line) => line.replace('error 1', 'error service-unavailable'))).toEqual(sender);
    const desk = await world.connect('juliet', 'desk');
    desk.send('<presence/>');
    expect(await heardBy(desk)).toEqual(['presence', ...later]);
  });

  test('a request is answered with an error, once (RFC 6120 §8.2.3)', async () => {
    const phone = await connect('phone', { presence: '<presence to="romeo@localhost/orchard"/>' });
    await heardBy(romeo);
    phone.drop();
    romeo.send(`<iq to="${phone.jid}" type="get" id="1"><ping xmlns="urn:xmpp:ping"/></iq>`);
    expect(await heardBy(romeo)).toEqual([]);
    expire();
    expect(await heardBy(romeo)).toEqual(['iq error 1', 'presence unavailable']);
  });

  test('a request that the client has answered has no second answer, though the client never acknowledged it (RFC 6120 §8.2.3)', async () => {
    const phone = await connect('phone', { presence: '<presence/>' });
    const desk = await world.connect('juliet', 'desk');
    desk.send(`<iq id="q" type="get" to="${phone.jid}"><ping xmlns="urn:xmpp:ping"/></iq>`);
    await world.settle();
    phone.send(`<iq id="q" type="result" to="${desk.jid}"/>`);
    await world.settle();
    phone.drop();
    await world.settle();
    expire();
    expect((await heardBy(desk)).filter((each) => each.startsWith('iq'))).toEqual(['iq result q']);
  });

  test('without resumption the same happens at once', async () => {
    const phone = await connect('phone', { resume: 'false' });
    say('1', phone.jid);
    phone.drop();
    const desk = await world.connect('juliet', 'desk');
    desk.send('<presence/>');
    expect(await heardBy(desk)).toEqual(['presence', 'message chat 1 late']);
  });

  test('a message that another client has received stays where it is', async () => {
    const [phone, desk] = [
      await connect('phone', { presence: '<presence/>' }),
      await connect('desk', { presence: '<presence/>' }),
    ];
    await heardBy(phone);
    say('1');
    expect(await heardBy(desk)).toEqual(['message chat 1', 'r']);
    desk.send(`<a xmlns="${sm}" h="3"/>`);
    phone.drop();
    await world.settle();
    expire();
    expect(await heardBy(desk)).toEqual(['presence unavailable']);
  });

  test('a chat state that nobody has seen is not for another client later, and has one fate (DESIGN D7)', async () => {
    const fates: string[] = [];
    world.core.observe({ onFate: ({ id = '', fate }) => void fates.push(`${id} ${fate}`) });
    const [phone, desk] = [await connect('phone', { presence: '<presence/>' }), await world.connect('juliet', 'desk')];
    desk.send('<presence/>');
    await heardBy(desk);
    const composing = (id: string): void =>
      romeo.send(
        `<message to="${phone.jid}" type="chat" id="${id}">`
          + '<composing xmlns="http://jabber.org/protocol/chatstates"/></message>',
      );
    composing('1');
    await world.settle();
    phone.drop();
    composing('2');
    await world.settle();
    expire();
    expect(await heardBy(desk)).toEqual(['presence unavailable']);
    expect(fates).toEqual(['1 dropped', '2 dropped']);
  });

  test('two that have it and never say so: it is decided about once, when the last lets go', async () => {
    const [phone, tablet] = [
      await connect('phone', { presence: '<presence/>' }),
      await connect('tablet', { presence: '<presence/>' }),
    ];
    say('1');
    await world.settle();
    phone.drop();
    tablet.drop();
    expire();
    const desk = await world.connect('juliet', 'desk');
    desk.send('<presence/>');
    expect(await heardBy(desk)).toEqual(['presence', 'message chat 1 late']);
  });
});

describe('resumption: stored messages (XEP-0160)', () => {
  const storeTwo = async (): Promise<void> => {
    for (const id of ['1', '2']) say(id);
    await world.settle();
  };

  test('they are forgotten when they are acknowledged, and no sooner', async () => {
    await storeTwo();
    const phone = await connect('phone');
    phone.send('<presence/>');
    expect(await heardBy(phone)).toEqual(['presence', 'message chat 1 late', 'message chat 2 late', 'r']);
    phone.drop();
    expire();
    const desk = await connect('desk');
    desk.send('<presence/>');
    expect(await heardBy(desk)).toEqual(['presence', 'message chat 1 late', 'message chat 2 late', 'r']);
    desk.send(`<a xmlns="${sm}" h="3"/>`);
    await world.settle();
    const tablet = await world.connect('juliet', 'tablet');
    tablet.send('<presence/>');
    expect(await heardBy(tablet)).toEqual(['presence', 'presence']);
  });

  test('who comes back amid them has each of them once', async () => {
    await storeTwo();
    const phone = await connect('phone');
    phone.send('<presence/>');
    await heardBy(phone);
    phone.drop();
    say('3');
    const back = await resume(phone.id, 2);
    expect(await heardBy(back)).toEqual(['resumed h=1', 'message chat 2 late', 'r', 'message chat 3', 'r']);
  });
});

describe('resumption: one owner (XEP-0198 §5, THEOREMS T9.e)', () => {
  test('of two who ask for one session the later has it', async () => {
    const phone = await connect('phone');
    // Something that its stream has brought is at work.
    world.isStoreHeld = true;
    phone.send('<message to="nobody@localhost" type="chat" id="1"><body>hello</body></message>');
    phone.drop();
    const first = await resume(phone.id, 0);
    expect(await heardBy(first)).toEqual([]);
    const second = await resume(phone.id, 0);
    expect(await heardBy(first)).toEqual(['error conflict', 'closed']);
    await world.releaseStore();
    expect((await heardBy(second))[0]).toBe('resumed h=1');
  });

  test('who binds the name of one that is away ends it: what waits comes first (RFC 6120 §7.7.2.2)', async () => {
    const phone = await connect('phone');
    phone.drop();
    say('1', phone.jid);
    const again = await world.connect('juliet', 'phone');
    again.send('<presence/>');
    expect(await heardBy(again)).toEqual(['presence', 'message chat 1 late']);
    expect(await heardBy(await resume(phone.id, 0))).toEqual(['failed item-not-found h=0']);
  });

  test('a stream that asks and ends leaves the session as it was, with the whole time again', async () => {
    const phone = await connect('phone');
    world.isStoreHeld = true;
    phone.send('<message to="nobody@localhost" type="chat" id="1"><body>hello</body></message>');
    phone.drop();
    (await resume(phone.id, 0)).drop();
    await world.releaseStore();
    expect(timersOf('session')).toHaveLength(1);
    expect((await heardBy(await resume(phone.id, 0)))[0]).toBe('resumed h=1');
  });

  test('what the old stream has asked and brought when another one takes its session is forgotten, and its end is not (DESIGN D1)', async () => {
    const phone = await connect('phone');
    world.isStoreHeld = true;
    phone.send(`<message to="nobody@localhost" type="chat" id="1"><body>hello</body></message><r xmlns="${sm}"/>`);
    phone.drop();
    const back = await resume(phone.id, 0);
    expect(timersOf('answer')).toEqual([]);
    await world.releaseStore();
    expect((await heardBy(back))[0]).toBe('resumed h=1');
    expect(world.core.census().streams).toBe(2);
    expect(timersOf('stream')).toEqual([]);
  });

  test('who waits for a session that ends meanwhile learns how much was handled, with what was at work', async () => {
    await world.dispose();
    await start({ resumption: { queue: 1_000 } });
    const phone = await connect('phone');
    world.isStoreHeld = true;
    phone.send(
      '<message to="nobody@localhost" type="chat" id="1"><body>hello</body></message>'
        + '<iq type="get" id="2"><query xmlns="jabber:iq:roster"/></iq>',
    );
    const back = await resume(phone.id, 0);
    // What a client sends without waiting for the answer.
    back.send(
      '<iq id="bind" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>phone</resource></bind></iq>',
    );
    for (let id = 0; id < 12; id += 1) say(String(id), phone.jid);
    await world.releaseStore();
    expect(await heardBy(back)).toEqual(['failed item-not-found h=1', 'iq result bind']);
    expect(await heardBy(await resume(phone.id, 0))).toEqual(['failed item-not-found h=1']);
  });

  test("those who are away take nobody's place, and are no more than may be", async () => {
    await world.dispose();
    await start({ resourceLimit: 1, resumption: { sessions: 2 } });
    const away = [];
    for (const name of ['a', 'b', 'c']) {
      const client = await connect(name);
      client.drop();
      away.push(client);
    }
    expect(await Promise.all(away.map(async ({ id }) => (await heardBy(await resume(id, 0)))[0]))).toEqual([
      'failed item-not-found h=0',
      'resumed h=0',
      'resumed h=0',
    ]);
  });

  test('who comes back before its old stream is found dead is not away, and nobody gives way to it', async () => {
    await world.dispose();
    await start({ resumption: { sessions: 1 } });
    const [phone, tablet] = [await connect('phone'), await connect('tablet')];
    tablet.drop();
    await world.settle();
    expect(await heardBy(await resume(phone.id, 0))).toEqual(['resumed h=0']);
    expect(await heardBy(await resume(tablet.id, 0))).toEqual(['resumed h=0']);
  });

  test.each([
    ['phone', 'tablet'],
    ['tablet', 'phone'],
  ])('a session that two ask for is not away between them, and nobody gives way (%s is older)', async (...names) => {
    await world.dispose();
    await start({ resumption: { sessions: 1 } });
    const [older, newer] = [await connect(names[0]), await connect(names[1])];
    const [phone, tablet] = names[0] === 'phone' ? [older, newer] : [newer, older];
    tablet.drop();
    world.isStoreHeld = true;
    phone.send('<message to="nobody@localhost" type="chat" id="1"><body>hello</body></message>');
    await resume(phone.id, 0);
    const second = await resume(phone.id, 0);
    await world.releaseStore();
    expect((await heardBy(second))[0]).toBe('resumed h=1');
    expect(await heardBy(await resume(tablet.id, 0))).toEqual(['resumed h=0']);
  });

  test('a stream that asks for a session and ends leaves one more that is away, and no more than may be', async () => {
    await world.dispose();
    await start({ resumption: { sessions: 1 } });
    const [phone, tablet] = [await connect('phone'), await connect('tablet')];
    tablet.drop();
    world.isStoreHeld = true;
    phone.send('<message to="nobody@localhost" type="chat" id="1"><body>hello</body></message>');
    (await resume(phone.id, 0)).drop();
    await world.releaseStore();
    expect(world.core.census()).toMatchObject({ resources: 2 }); // romeo's is the other one
  });
});

describe('resumption: counts (XEP-0198 §4, §6)', () => {
  test('more than was sent ends the stream, and each stanza has another fate', async () => {
    const phone = await connect('phone');
    say('1', phone.jid);
    await world.settle();
    // A count of 2 may include the result of the binding.
    phone.send(`<a xmlns="${sm}" h="3"/>`);
    expect(await heardBy(phone)).toEqual([
      'message chat 1',
      'r',
      'a h=0',
      'error undefined-condition+handled-count-too-high',
      'closed',
    ]);
    const desk = await world.connect('juliet', 'desk');
    desk.send('<presence/>');
    expect(await heardBy(desk)).toEqual(['presence', 'message chat 1 late']);
  });

  test('a client that withholds its count gets its message again, although it has answered a ping', async () => {
    const phone = await connect('phone', { presence: '<presence/>' });
    say('1');
    await world.settle();
    for (const timer of timersOf('ack')) world.fire(timer);
    expect(await heardBy(phone)).toEqual(['message chat 1', 'r']);
    phone.send(`<a xmlns="${sm}" h="1"/>`);
    for (const timer of timersOf('short-count')) world.fire(timer);
    expect(await heardBy(phone)).toEqual(['iq result waystate-padding', 'r']);
    phone.send(`<a xmlns="${sm}" h="1"/>`);
    for (const timer of timersOf('short-count')) world.fire(timer);
    const ping = (await phone.next()) as Element;
    phone.send(`<iq type="result" id="${ping.attrs['id']}" to="localhost"/>`);
    phone.close();
    const desk = await world.connect('juliet', 'desk');
    desk.send('<presence/>');
    expect(await heardBy(desk)).toEqual(['presence', 'message chat 1 late']);
  });

  test('a count that is sent unasked before the closing tag is no answer: the rest comes again', async () => {
    const phone = await connect('phone', { presence: '<presence/>' });
    say('1');
    await world.settle();
    for (const timer of timersOf('ack')) world.fire(timer);
    phone.send(`<a xmlns="${sm}" h="1"/>`);
    phone.close();
    const desk = await world.connect('juliet', 'desk');
    desk.send('<presence/>');
    expect(await heardBy(desk)).toContain('message chat 1 late');
  });

  test('a request for a session with such a count is refused, and harms nothing', async () => {
    const phone = await connect('phone');
    phone.drop();
    expect(await heardBy(await resume(phone.id, 1))).toEqual(['failed item-not-found']);
    expect(await heardBy(await resume(phone.id, 0))).toEqual(['resumed h=0']);
  });

  test('a request is answered in five seconds, whatever the store does, with what is durable', async () => {
    const phone = await connect('phone');
    phone.send('<presence to="romeo@localhost/orchard"/>');
    world.isStoreHeld = true;
    phone.send(`<message to="nobody@localhost" type="chat" id="1"><body>hello</body></message><r xmlns="${sm}"/>`);
    expect(await heardBy(phone)).toEqual([]);
    const [timer = ''] = timersOf('answer');
    expect(world.timers.get(timer)).toBe(5_000);
    world.fire(timer);
    expect(await heardBy(phone)).toEqual(['a h=1']);
    await world.releaseStore();
    expect(await heardBy(phone)).toEqual(['message error 1', 'r', 'a h=2']);
  });

  test('what nobody acknowledges has an end', async () => {
    await world.dispose();
    await start({ resumption: { queue: 1_000 } });
    const phone = await connect('phone');
    phone.drop();
    for (let id = 0; id < 12; id += 1) say(String(id), phone.jid);
    await world.pass(30_000);
    expect(world.core.census()).toMatchObject({ resources: 1, timers: 0 });
    const desk = await world.connect('juliet', 'desk');
    desk.send('<presence/>');
    expect(await heardBy(desk)).toHaveLength(13);
  });

  test('stored messages that overflow the queue of a lost session go to the next one', async () => {
    await world.dispose();
    await start({ resumption: { waiting: 1_000 } });
    for (let id = 0; id < 11; id += 1) say(String(id), 'juliet@localhost');
    await world.settle();
    const phone = await connect('phone');
    phone.drop();
    await world.settle();
    say('11', phone.jid);
    await world.settle();
    expect(world.core.census()).toMatchObject({ resources: 1 });
    const back = await world.connect('juliet', 'phone');
    back.send('<presence/>');
    expect(await heardBy(back)).toHaveLength(13);
  });
});

describe('resumption: the server stops (XEP-0198 §5)', () => {
  test('clients that will come back hear no error and no closing tag, and learn afterwards what was handled', async () => {
    const store = memoryStore();
    world = new InProcess({ store });
    for (const name of ['juliet', 'romeo']) await world.account(name);
    romeo = await world.connect('romeo', 'orchard');
    const [phone, away] = [await connect('phone'), await connect('away')];
    away.send('<presence to="romeo@localhost/orchard"/>');
    away.drop();
    for (const { jid } of [phone, away]) say(jid.slice(-4), jid);
    await world.settle();
    world.feed({ type: 'server.stopping' });
    // One has arrived, and is not stored.
    phone.send(`<a xmlns="${sm}" h="1"/>`);
    expect(await heardBy(phone)).toEqual(['message chat hone', 'r', 'a h=0']);
    expect(world.core.census()).toMatchObject({ resources: 0 });

    world = new InProcess({ store });
    expect(await heardBy(await resume(away.id, 0))).toEqual(['failed item-not-found h=1']);
    const back = await resume(phone.id, 0);
    back.send('<iq id="bind" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq><presence/>');
    expect(await heardBy(back)).toEqual([
      'failed item-not-found h=0',
      'iq result bind',
      'presence',
      'message chat away late',
    ]);
  });
});

test('a stop ends a session whose loss has waited behind its last stanza', async () => {
  const phone = await connect('phone');
  say('unread', phone.jid);
  await world.settle();
  phone.send('<iq id="roster" type="get"><query xmlns="jabber:iq:private"><a xmlns="urn:a"/></query></iq>');
  phone.drop();
  world.feed({ type: 'server.stopping' });
  await world.settle();
  expect(world.core.census()).toMatchObject({ resources: 0 });
  const account = 'juliet@localhost' as never;
  const { messages } = await world.store.perform({ op: 'offline.read', account, maxBytes: 9_999 });
  expect(messages).toHaveLength(1);
});

test('resumption: who is blocked meanwhile is not heard afterwards, and the counts stay right (XEP-0191 §3.3)', async () => {
  const phone = await connect('phone');
  const desk = await world.connect('juliet', 'desk');
  say('1', phone.jid);
  await world.settle();
  phone.drop();
  say('2', phone.jid);
  desk.send('<iq type="set" id="block"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  await heardBy(desk);
  expect(await heardBy(romeo)).toEqual(['message error 1', 'message error 2']);
  const back = await resume(phone.id, 0);
  expect(await heardBy(back)).toEqual(['resumed h=0', 'message', 'r']);
});

test('resumption: a new password ends the sessions of those who are away, too (RFC 6120 §4.9.3.16)', async () => {
  const phone = await connect('phone');
  phone.drop();
  world.feed({ type: 'password.changed', account: 'juliet@localhost' as never });
  expect((await heardBy(await resume(phone.id, 0)))[0]).toContain('failed item-not-found');
});

describe('no timer stands between a message and its receipt (XEP-0198 §4)', () => {
  test('one request follows a page of stored messages, and a short visit repeats none', async () => {
    const ids = Array.from({ length: 25 }, (_, index) => `m${index}`);
    for (const id of ids) say(id);
    await heardBy(romeo);
    const juliet = await connect('balcony');
    juliet.send('<presence/>');
    expect(await heardBy(juliet)).toEqual(['presence', ...ids.map((id) => `message chat ${id} late`), 'r']);
    juliet.send(`<a xmlns="${sm}" h="26"/></stream:stream>`);
    await heardBy(juliet);
    const again = await connect('garden');
    again.send('<presence/>');
    expect(await heardBy(again)).toEqual(['presence']);
  });

  test('each message brings a request, so an answer needs no further one', async () => {
    const juliet = await connect('balcony');
    for (const id of ['a', 'b', 'c']) say(id);
    expect(await heardBy(juliet)).toEqual(['message chat a', 'r', 'message chat b', 'r', 'message chat c', 'r']);
    juliet.send(`<a xmlns="${sm}" h="1"/>`);
    expect(await heardBy(juliet)).toEqual([]);
    juliet.send(`<a xmlns="${sm}" h="3"/>`);
    expect([await heardBy(juliet), timersOf('ack')]).toEqual([[], []]);
  });

  test('a client that miscounts gets padding, then one ping, and is not asked again and again', async () => {
    const juliet = await connect('balcony');
    say('a');
    await heardBy(juliet);
    juliet.send(`<a xmlns="${sm}" h="0"/>`.repeat(3));
    expect(await heardBy(juliet)).toEqual([]);
    for (const timer of timersOf('short-count')) world.fire(timer);
    expect(await heardBy(juliet)).toEqual(['iq result waystate-padding', 'r']);
    juliet.send(`<a xmlns="${sm}" h="0"/>`);
    for (const timer of timersOf('short-count')) world.fire(timer);
    expect(await heardBy(juliet)).toEqual([expect.stringMatching(/^iq get/)]);
  });

  test.each([
    ['includes the result of binding', 2],
    ['is right', 1],
  ])('a client whose first count %s, and who then counts from 0, stays and gets nothing twice', async (_, first) => {
    const juliet = await connect('balcony');
    say('a', juliet.jid);
    await heardBy(juliet);
    juliet.send(`<a xmlns="${sm}" h="${first}"/><a xmlns="${sm}" h="0"/>`);
    await world.settle();
    for (const timer of timersOf('short-count')) world.fire(timer);
    expect(await heardBy(juliet)).toEqual(first === 1 ? [] : ['iq result waystate-padding', 'r']);
    juliet.send(`<a xmlns="${sm}" h="${first - 1}"/></stream:stream>`);
    await heardBy(juliet);
    const again = await connect('balcony');
    again.send('<presence/>');
    expect(await heardBy(again)).toEqual(['presence']);
  });

  test('a count that goes back acknowledges nothing', async () => {
    const juliet = await connect('balcony');
    for (const id of ['a', 'b']) say(id);
    await heardBy(juliet);
    juliet.send(`<a xmlns="${sm}" h="1"/><a xmlns="${sm}" h="0"/>`);
    await heardBy(juliet);
    juliet.drop();
    expect(await heardBy(await resume(juliet.id, 1))).toContainEqual(expect.stringMatching(/chat b/));
  });

  test('what came while the client was away brings a request at its return', async () => {
    const juliet = await connect('balcony');
    juliet.drop();
    say('a');
    await heardBy(romeo);
    expect(await heardBy(await resume(juliet.id, 0))).toEqual(['resumed h=0', expect.stringMatching(/chat a/), 'r']);
  });

  test.each([
    ['presence', '<presence to="juliet@localhost/balcony"/>'],
    ['a headline', '<message to="juliet@localhost" type="headline"><body>news</body></message>'],
    [
      'a chat state',
      '<message to="juliet@localhost" type="chat"><paused xmlns="http://jabber.org/protocol/chatstates"/></message>',
    ],
  ])('%s, which no login repeats, waits for the timer', async (_, xml) => {
    const juliet = await connect('balcony');
    romeo.send(xml);
    expect([(await heardBy(juliet)).length, timersOf('ack').length]).toEqual([1, 1]);
  });
});

test.for([9_999, 10_000])('a message has its time if a resumption comes ten seconds later: %i ms', async (lateMs) => {
  const desk = await world.connect('juliet', 'desk');
  const phone = await connect('phone', { presence: '<iq type="set" id="c"><enable xmlns="urn:xmpp:carbons:2"/></iq>' });
  say('written', 'juliet@localhost/phone');
  await heardBy(phone);
  phone.drop();
  say('queued', 'juliet@localhost/phone', 'headline');
  desk.send('<message to="romeo@localhost" type="chat"><body>copied</body></message>');
  await world.settle();
  const stamp = lateMs < 10_000 ? undefined : new Date(world.now).toISOString();
  world.now += lateMs;
  const back = await resume(phone.id, 1);
  const messages: Element[] = [];
  while (messages.length < 3)
    messages.push(...[(await back.next()) as Element].filter(({ name }) => name === 'message'));
  const dated = [...messages, messages[2]?.getChild('sent')?.getChild('forwarded')];
  expect(dated.map((each) => each?.getChild('delay', 'urn:xmpp:delay')?.attrs['stamp'])).toEqual(Array(4).fill(stamp));
});
