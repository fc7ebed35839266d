/** What servers acknowledge of each other's stanzas, and what becomes of those that were on their way when a line
 *  broke. The other end is another server of this project, or plays one that does less, or what it must not. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { defaultFederation } from '../../../../../src/core/config/config.ts';
import type { Channel, StreamId } from '../../../../../src/core/input.ts';
import type { Fate } from '../../../../../src/core/kernel/observer.ts';
import { Federated } from '../../../../support/world/federated.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

const sm = 'urn:xmpp:sm:3';
const message = (to: string, id: string, attrs = 'type="chat"'): string =>
  `<message to="${to}" ${attrs} id="${id}"><body>${id}</body></message>`;

/** All that a client has heard and not taken. */
async function heard(client: Client): Promise<readonly string[]> {
  const all: string[] = [];
  for (;;) {
    const next = await client.next().catch(() => undefined);
    if (next === undefined) return all;
    all.push(
      next === 'closed'
        ? 'closed'
        : `${next.name}${
            next.attrs.type === 'error' ? ` error ${next.getChild('error')?.getChildElements()[0]?.name}` : ''
          } ${next.attrs.id}`,
    );
  }
}

describe('two servers of this project', () => {
  let net: Federated;
  let here: InProcess;
  let there: InProcess;
  let juliet: Client;
  let romeo: Client;

  beforeEach(async () => {
    net = new Federated();
    here = net.add({ domain: 'verona.test', certified: ['verona.test'] });
    there = net.add({ domain: 'mantua.test', certified: ['mantua.test'] });
    await here.account('juliet');
    await there.account('romeo');
    juliet = await here.connect('juliet', 'balcony');
    romeo = await there.connect('romeo', 'orchard');
    juliet.send(message('romeo@mantua.test', 'first'));
    await net.settle();
    await romeo.next();
  });

  afterEach(async () => {
    await here.dispose();
    await there.dispose();
  });

  const last = (pattern: RegExp): string | undefined => net.said.findLast((line) => pattern.test(line));
  const fire = (world: InProcess, end: string): void => {
    for (const timer of [...world.timers.keys()].filter((name) => name.endsWith(end))) world.fire(timer);
  };

  test('a stream in both directions has both counts, and each side is asked a moment after the last stanza (XEP-0198 §4)', async () => {
    romeo.send(message('juliet@verona.test', 'a') + message('juliet@verona.test', 'b'));
    await net.settle();
    for (const world of [here, there]) fire(world, 'ask');
    await net.settle();
    expect(last(/^verona.*<a /)).toContain('h="2"');
    expect(last(/^mantua.*<a /)).toContain('h="1"');
    expect(net.said.filter((line) => line.includes('<enable '))).toHaveLength(1);
  });

  test('a line that breaks under messages in both directions: each arrives once, in order (XEP-0198 §5)', async () => {
    for (let round = 0; round < 4; round += 1) {
      for (const number of [0, 1, 2]) {
        juliet.send(message('romeo@mantua.test', `${round}${number}`));
        romeo.send(message('juliet@verona.test', `${round}${number}`));
        if (number === round) net.cut();
      }
      await net.settle();
    }
    const sent = [0, 1, 2, 3].flatMap((round) => [0, 1, 2].map((number) => `message ${round}${number}`));
    expect(await heard(romeo)).toEqual(sent);
    expect(await heard(juliet)).toEqual(sent);
    expect(net.said.filter((line) => line.includes('<resumed '))).toHaveLength(3);
    expect(net.lines).toEqual(['verona.test mantua.test']);
  });

  test('the fate of a message is known when it is acknowledged: once, though it was sent twice (DESIGN D7)', async () => {
    fire(here, 'ask');
    await net.settle();
    const fates: Fate[] = [];
    here.core.observe({ onFate: (fate) => void fates.push(fate) });
    juliet.send(message('romeo@mantua.test', 'a'));
    expect(fates).toEqual([]);
    net.cut();
    await net.settle();
    expect(fates.map(({ id, fate }) => `${id} ${fate}`)).toEqual(['a routed']);
  });

  test('a server whose connection is dead takes the stream up again though the other one has not noticed; what still comes over the old one is not taken (XEP-0198 §5)', async () => {
    const old = [...there.effects].findLast((effect) => effect.type === 'trust');
    const stream = old?.type === 'trust' ? old.stream : '';
    juliet.send(message('romeo@mantua.test', 'a'));
    here.lose('s2s-1');
    await net.settle();
    expect(await heard(romeo)).toEqual(['message a']);
    const ended = there.effects.flatMap((effect) =>
      'stream' in effect && effect.stream === stream ? [effect.type === 'send' ? effect.xml : effect.type] : [],
    );
    expect(ended.slice(-2)).toEqual([expect.stringContaining('<conflict '), 'close']);
    there.hear(stream, message('romeo@mantua.test', 'late', 'from="juliet@verona.test/balcony"'));
    romeo.send(message('juliet@verona.test', 'b'));
    await net.settle();
    expect(await heard(romeo)).toEqual([]);
    expect(await heard(juliet)).toEqual(['message b']);
  });

  test('what has come and waits for the store when the line breaks is not sent again (XEP-0198 §5)', async () => {
    there.isStoreHeld = true;
    juliet.send('<presence to="romeo@mantua.test" type="subscribe" id="s"/>' + message('romeo@mantua.test', 'a'));
    await net.settle();
    net.cut();
    await net.settle();
    expect(last(/<resumed /)).toBeUndefined();
    await there.releaseStore();
    await net.settle();
    expect(last(/<resumed /)).toContain('h="3"');
    expect(await heard(romeo)).toEqual(['message a']);
  });

  test('nobody comes back: after a while the other server opens a link of its own, and sends once more (XEP-0198 §4)', async () => {
    fire(here, 'ask');
    await net.settle();
    romeo.send(
      message('juliet@verona.test', 'a')
        + '<iq type="get" id="i" to="juliet@verona.test/balcony"><ping xmlns="urn:xmpp:ping"/></iq>',
    );
    net.missing.add('mantua.test');
    net.cut();
    await net.settle();
    romeo.send(message('juliet@verona.test', 'b'));
    await net.settle();
    expect(await heard(juliet)).toEqual([]);
    fire(there, 'return entropy-of-server-2-----');
    net.missing.clear();
    await net.settle();
    expect(await heard(juliet)).toEqual(['message a', 'message b']);
    expect(await heard(romeo)).toEqual(['iq error remote-server-timeout i']);
    expect(net.lines).toEqual(['mantua.test verona.test']);
  });

  test('who comes back too late learns what had arrived, and sends only the rest (XEP-0198 §5)', async () => {
    juliet.send(message('romeo@mantua.test', 'a'));
    await net.settle();
    juliet.send(message('romeo@mantua.test', 'b'));
    there.lose('server-2');
    fire(there, 'return entropy-of-server-2-----');
    here.lose('s2s-1');
    await net.settle();
    expect(last(/<failed /)).toContain('h="2"');
    expect(await heard(romeo)).toEqual(['message a', 'message b']);
  });

  test('an idle link ends with a last acknowledgement from each side, and nothing comes back or twice (XEP-0198 §4)', async () => {
    romeo.send(message('juliet@verona.test', 'a'));
    await net.settle();
    for (let times = 0; times < 2; times += 1) here.fire('link verona.test mantua.test use');
    await net.settle();
    expect(net.said.slice(-4).map((line) => line.replace(/ xmlns="[^"]*"/, ''))).toEqual([
      'verona.test → mantua.test: <a h="1"/>',
      'verona.test → mantua.test: </stream:stream>',
      'mantua.test → verona.test: <a h="1"/>',
      'mantua.test → verona.test: </stream:stream>',
    ]);
    expect(await heard(juliet)).toEqual(['message a']);
    expect(await heard(romeo)).toEqual([]);
    for (const world of [here, there]) await world.pass(30_000);
    expect([here, there].map(({ core }) => core.census())).toEqual([
      expect.objectContaining({ timers: 0, links: 0, peers: 0 }),
      expect.objectContaining({ timers: 0, links: 0, peers: 0 }),
    ]);
  });

  test('a link that only brings messages is not idle', async () => {
    for (const id of ['a', 'b', 'c']) {
      romeo.send(message('juliet@verona.test', id));
      await net.settle();
      here.fire('link verona.test mantua.test use');
    }
    await net.settle();
    expect(net.said.join()).not.toContain('</stream:stream>');
  });

  test('a link that comes up during a stop carries what was in doubt, and closes', async () => {
    juliet.send(message('romeo@mantua.test', 'a'));
    juliet.drop();
    await here.settle();
    here.feed({ type: 'server.stopping' });
    await here.settle();
    net.cut();
    await net.settle();
    expect(await heard(romeo)).toContain('message a');
    expect(here.core.census()).toMatchObject({ links: 0, peers: 0 });
  });

  test("a server that stops says what it has handled; the rest comes back, since it can't be reached (XEP-0198 §4)", async () => {
    romeo.close();
    there.feed({ type: 'server.stopping' });
    juliet.send(message('romeo@mantua.test', 'a'));
    net.missing.add('mantua.test');
    await net.settle();
    expect(await heard(juliet)).toEqual(['message error remote-server-not-found a']);
  });
});

describe('a server that acknowledges, and resumes nothing', () => {
  const secure: Channel = {
    secure: true,
    startTls: false,
    tlsRequired: false,
    mechanisms: [],
    channelBindings: [],
    certified: ['mantua.test'],
  };
  const header =
    '<stream:stream xmlns="jabber:server" xmlns:stream="http://etherx.jabber.org/streams" '
    + 'xmlns:db="jabber:server:dialback" from="mantua.test" to="verona.test" id="theirs" version="1.0">';
  const isStanza = (text: string): boolean => /^<(message|presence|iq) /.test(text);
  let world: InProcess;
  let juliet: Client;
  let asked: StreamId[];

  beforeEach(async () => {
    world = new InProcess({
      config: {
        domain: 'verona.test',
        secret: 'verona'.padEnd(32, '.'),
        rooms: { domain: 'rooms.verona.test' },
        federation: { ...defaultFederation, unacknowledgedLimit: 2_000 },
      },
    });
    await world.account('juliet');
    juliet = await world.connect('juliet', 'balcony');
    asked = [];
    world.onConnect = ({ stream }) => void asked.push(stream);
  });

  afterEach(() => world.dispose());

  /** Takes the next stream that the server opens. */
  function accept(
    answer = `<enabled xmlns="${sm}"/>`,
    domain = 'verona.test',
  ): { readonly stream: StreamId; readonly read: string[]; readonly says: (text: string) => void } {
    const read: string[] = [];
    const stream = world.join(
      { write: (text) => void read.push(text), startTls: () => {}, disconnect: () => void read.push('disconnected') },
      secure,
      'server',
      asked.shift(),
    );
    const says = (text: string): void => world.hear(stream, text);
    says(
      `${header}<stream:features><dialback xmlns="urn:xmpp:features:dialback"/><sm xmlns="${sm}"/></stream:features>`,
    );
    says(`<db:result from="mantua.test" to="${domain}" type="valid"/>${answer}`);
    return { stream, read, says };
  }

  test.each([
    { what: 'acknowledges', answer: `<enabled xmlns="${sm}"/>` },
    // Prosody 0.12 repeats what it is asked for, and gives no name.
    { what: 'seems to let streams be resumed', answer: `<enabled xmlns="${sm}" resume="true"/>` },
  ])(
    'one that $what: what waits goes out once it has agreed, and once more when the line breaks, by its kind (XEP-0198 §4)',
    async ({ answer }) => {
      const isMore = '<x xmlns="http://jabber.org/protocol/muc"/>';
      juliet.send(
        [
          message('romeo@mantua.test', 'acknowledged'),
          message('romeo@mantua.test', 'm'),
          message('garden@rooms.mantua.test', 'g', 'type="groupchat"').replace('rooms.', ''),
          '<presence to="romeo@mantua.test" id="p1"/>',
          '<presence to="romeo@mantua.test/orchard" id="other"/>',
          '<presence to="romeo@mantua.test" id="p2"/>',
          `<presence to="garden@mantua.test/jules" id="join">${isMore}</presence>`,
          '<presence to="garden@mantua.test/jules" id="away"/>',
          '<iq type="get" id="request" to="mantua.test"><ping xmlns="urn:xmpp:ping"/></iq>',
          '<iq type="result" id="answer" to="mantua.test"/>',
        ].join(''),
      );
      await world.settle();
      const first = accept(answer);
      expect(first.read.findIndex((text) => text.startsWith('<enable '))).toBeLessThan(first.read.findIndex(isStanza));
      first.says(`<a xmlns="${sm}" h="1"/>`);
      world.lose(first.stream);
      juliet.send(message('romeo@mantua.test', 'new'));
      await world.settle();
      const second = accept(answer);
      const idsOf = (read: readonly string[]): readonly (string | undefined)[] =>
        read.filter(isStanza).map((text) => / id="([^"]*)"/.exec(text)?.[1]);
      expect(idsOf(first.read)).toEqual([
        'acknowledged',
        'm',
        'g',
        'p1',
        'other',
        'p2',
        'join',
        'away',
        'request',
        'answer',
      ]);
      expect(idsOf(second.read)).toEqual(['m', 'g', 'other', 'p2', 'join', 'away', 'answer', 'new']);
      expect(await heard(juliet)).toEqual(['iq error remote-server-timeout request']);
      // Lost for the second time: what was sent once more comes back, and the new message goes out again.
      world.lose(second.stream);
      await world.settle();
      const third = accept(answer).read.filter(isStanza);
      expect(idsOf(third)).toEqual(['new', undefined]);
      // The join may have arrived, so it is withdrawn.
      expect(third[1]).toMatch(/^<presence (?=.*type="unavailable").*to="garden@mantua.test\/jules"/);
      expect((await heard(juliet)).filter((text) => text.startsWith('message'))).toEqual([
        'message error remote-server-timeout m',
        'message error remote-server-timeout g',
      ]);
    },
  );

  test('a room is not told that a message is lost, or it would take its occupant for gone (XEP-0045 §18.1.2)', async () => {
    const fates: string[] = [];
    const garden = 'garden@rooms.verona.test';
    const enter = '<x xmlns="http://jabber.org/protocol/muc"/>';
    world.core.observe({
      onFate: ({ id, to, fate }) => void (to.startsWith('romeo') && id === 'g' && fates.push(fate)),
    });
    juliet.send(
      `<presence to="${garden}/jules">${enter}</presence><iq type="set" id="open" to="${garden}">`
        + '<query xmlns="http://jabber.org/protocol/muc#owner"><x xmlns="jabber:x:data" type="submit"/></query></iq>',
    );
    await world.settle();
    const peer = world.join({ write: () => {}, startTls: () => {}, disconnect: () => {} }, secure, 'server');
    world.hear(
      peer,
      `${header}<db:result from="mantua.test" to="rooms.verona.test">key</db:result>`
        + `<presence from="romeo@mantua.test/orchard" to="${garden}/romeo">${enter}</presence>`,
    );
    await world.settle();
    await heard(juliet);
    let link = accept(undefined, 'rooms.verona.test');
    link.says(`<a xmlns="${sm}" h="${link.read.filter((text) => /^<(presence|message)/.test(text)).length}"/>`);
    juliet.send(message(garden, 'g', 'type="groupchat"'));
    for (const times of [1, 2]) {
      expect(link.read.filter((text) => text.includes('<body>g</body>'))).toHaveLength(1);
      world.lose(link.stream);
      juliet.send(message(garden, `after ${times}`, 'type="groupchat"'));
      await world.settle();
      link = accept(undefined, 'rooms.verona.test');
    }
    expect(fates).toEqual(['dropped']);
    expect(await heard(juliet)).toEqual(['message g', 'message after 1', 'message after 2']);
  });

  test('one that has handled more than it was sent: the stream ends with handled-count-too-high, and the message goes out once more (XEP-0198 §6)', async () => {
    juliet.send(message('romeo@mantua.test', 'a'));
    await world.settle();
    const link = accept();
    link.says(`<a xmlns="${sm}" h="2"/>`);
    const [ack, error, tag] = link.read.slice(-3);
    expect([ack, tag]).toEqual([`<a xmlns="${sm}" h="0"/>`, '</stream:stream>']);
    expect(error).toBe(
      '<stream:error><undefined-condition xmlns="urn:ietf:params:xml:ns:xmpp-streams"/>'
        + `<handled-count-too-high xmlns="${sm}" h="2" send-count="1"/></stream:error>`,
    );
    link.says('</stream:stream>');
    world.lose(link.stream);
    expect(accept().read.at(-1)).toContain('id="a"');
  });

  test.each(['resumed', 'failed'])(
    'one that says <%s/> before it is asked is sent nothing, and its count is not believed (XEP-0198 §5)',
    async (name) => {
      juliet.send(message('romeo@mantua.test', 'a') + message('romeo@mantua.test', 'b'));
      await world.settle();
      world.lose(accept(`<enabled xmlns="${sm}" id="s" resume="true"/>`).stream);
      const read: string[] = [];
      const wire = { write: (text: string) => void read.push(text), startTls: () => {}, disconnect: () => {} };
      const stream = world.join(wire, { ...secure, secure: false }, 'server', asked.shift());
      world.hear(stream, `${header}<${name} xmlns="${sm}" previd="s" h="1"/>`);
      await world.settle();
      expect(read.slice(1)).toEqual(['</stream:stream>']);
      expect(await heard(juliet)).toEqual(['a', 'b'].map((id) => `message error remote-server-timeout ${id}`));
    },
  );

  test('one that takes its agreement back: the stream ends, and the message goes out once more (XEP-0198 §3)', async () => {
    juliet.send(message('romeo@mantua.test', 'a'));
    await world.settle();
    const link = accept();
    link.says(`<failed xmlns="${sm}"/>`);
    expect(link.read.at(-1)).toBe('</stream:stream>');
    world.lose(link.stream);
    expect(accept().read.at(-1)).toContain('id="a"');
  });

  test('one that closes in order without a word: what was sent is sent again (XEP-0198 §4)', async () => {
    juliet.send(message('romeo@mantua.test', 'a'));
    await world.settle();
    const link = accept(`<enabled xmlns="${sm}"/>`);
    expect(link.read.at(-1)).toContain('id="a"');
    link.says('</stream:stream>');
    world.lose(link.stream);
    await world.settle();
    expect(accept().read.at(-1)).toContain('id="a"');
    expect(await heard(juliet)).toEqual([]);
  });

  test('one that refuses to acknowledge and ignores pings is sent all again, whatever its closing tag', async () => {
    const fates: string[] = [];
    world.core.observe({ onFate: ({ fate }) => void fates.push(fate) });
    const fire = (kind: RegExp) => world.fire([...world.timers.keys()].find((name) => kind.test(name)) ?? '');
    juliet.send(message('romeo@mantua.test', 'a'));
    await world.settle();
    const link = accept(`<failed xmlns="${sm}"/>`);
    fire(/ask$/);
    expect(link.read.at(-1)).toMatch(/^<iq type="get" from="verona.test" to="mantua.test".*<ping /);
    expect(fates).toEqual([]);
    fire(/^ping /);
    link.says('</stream:stream>');
    world.lose(link.stream);
    await world.settle();
    expect(accept().read.at(-1)).toContain('id="a"');
    expect([fates, await heard(juliet)]).toEqual([[], []]);
  });

  test('one that acknowledges nothing is given up when too much is on its way; the limit is of the configuration (XEP-0198 §4)', async () => {
    juliet.send(message('romeo@mantua.test', 'a'.repeat(1_000)));
    await world.settle();
    const link = accept();
    juliet.send(message('romeo@mantua.test', 'b'));
    expect(link.read.slice(-2)).toEqual([expect.stringContaining('<resource-constraint '), '</stream:stream>']);
  });

  test('silence: what it is asked for is an acknowledgement, once (RFC 6120 §4.6.1, XEP-0198 §4)', async () => {
    juliet.send(message('romeo@mantua.test', 'a'));
    await world.settle();
    const link = accept();
    for (let times = 0; times < 2; times += 1) world.feed({ type: 'stream.silent', stream: link.stream });
    expect(link.read.filter((text) => text === `<r xmlns="${sm}"/>`)).toHaveLength(1);
  });
});

describe('a server that opens a stream', () => {
  const channelOf = (domain: string): Channel => ({
    secure: true,
    startTls: false,
    tlsRequired: false,
    mechanisms: [],
    channelBindings: [],
    certified: [domain],
  });
  const enable = `<enable xmlns="${sm}" resume="true"/>`;
  const failed = (condition: string): string =>
    `<failed xmlns="${sm}"><${condition} xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></failed>`;
  /** A headline is never stored, so its acknowledgement waits for no save. */
  const toJuliet = (id: string): string =>
    message('juliet@verona.test', id, 'type="headline" from="romeo@mantua.test/orchard"');
  const subscribe = '<presence type="subscribe" from="romeo@mantua.test" to="juliet@verona.test"/>';
  let world: InProcess;
  let juliet: Client;

  beforeEach(async () => {
    world = new InProcess({
      config: { domain: 'verona.test', secret: 'verona'.padEnd(32, '.'), federation: defaultFederation },
    });
    await world.account('juliet');
    juliet = await world.connect('juliet', 'balcony');
  });

  afterEach(() => world.dispose());

  /** A stream of another server; what it says is answered at once. */
  function open(
    domain = 'mantua.test',
    isProved = true,
  ): { readonly stream: StreamId; readonly read: string[]; readonly says: (text: string) => readonly string[] } {
    const header =
      '<stream:stream xmlns="jabber:server" xmlns:stream="http://etherx.jabber.org/streams" '
      + `from="${domain}" to="verona.test" version="1.0">`;
    const read: string[] = [];
    const stream = world.join(
      { write: (text) => void read.push(text), startTls: () => {}, disconnect: () => void read.push('disconnected') },
      channelOf(domain),
      'server',
    );
    const says = (text: string): readonly string[] => {
      const before = read.length;
      world.hear(stream, text);
      return read.slice(before);
    };
    says(header);
    if (isProved)
      for (const text of ['<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="EXTERNAL">=</auth>', header])
        says(text);
    return { stream, read, says };
  }

  test('is offered acknowledgements once it is known, and has them as it asks (XEP-0198 §3)', () => {
    expect(open(undefined, false).read.join('')).not.toContain(sm);
    const peer = open();
    expect(peer.read.at(-1)).toContain(`<sm xmlns="${sm}"/>`);
    expect(peer.says(`<enable xmlns="${sm}"/>`)).toEqual([`<enabled xmlns="${sm}"/>`]);
    expect(peer.says(`${toJuliet('a')}${toJuliet('b')}<r xmlns="${sm}"/>`)).toEqual([`<a xmlns="${sm}" h="2"/>`]);
  });

  test('has no acknowledgement of a text until a crash can no longer lose it (XEP-0198 §4)', async () => {
    const peer = open();
    peer.says(enable);
    juliet.send(`<enable xmlns="${sm}"/>`);
    world.isStoreHeld = true;
    expect(peer.says(`${toJuliet('a').replace('headline', 'chat')}<r xmlns="${sm}"/>`)).toEqual([]);
    await world.releaseStore();
    expect(peer.read.at(-1)).toBe(`<a xmlns="${sm}" h="1"/>`);
  });

  test.each([
    { what: 'to acknowledge before it is known', isProved: false, text: enable, condition: 'unexpected-request' },
    { what: 'to acknowledge for the second time', before: enable, text: enable, condition: 'unexpected-request' },
    {
      what: 'for a stream while its own is managed',
      before: enable,
      text: `<resume xmlns="${sm}" previd="x" h="0"/>`,
      condition: 'unexpected-request',
    },
    { what: 'what has arrived where nothing is counted', text: `<r xmlns="${sm}"/>`, condition: 'unexpected-request' },
    {
      what: 'for a stream that never was',
      text: `<resume xmlns="${sm}" previd="x" h="0"/>`,
      condition: 'item-not-found',
    },
  ])(
    'asks $what: $condition, and the stream goes on (XEP-0198 §3, §5, §6)',
    async ({ isProved, before = '', text, condition }) => {
      const peer = open(undefined, isProved);
      peer.says(before);
      expect(peer.says(text)).toEqual([failed(condition)]);
      if (isProved === false) return;
      peer.says(toJuliet('still'));
      expect(await heard(juliet)).toEqual(['message still']);
    },
  );

  test("asks for a stream: it gets its own, if it tells a count that can be, and nobody else's (XEP-0198 §5)", () => {
    const lost = open();
    const id = / id="([^"]*)"/.exec(lost.says(enable).join(''))?.[1] ?? '';
    lost.says(toJuliet('a'));
    world.lose(lost.stream);
    const resume = (h: string): string => `<resume xmlns="${sm}" previd="${id}" h="${h}"/>`;
    expect(open('padua.test').says(resume('0'))).toEqual([failed('item-not-found')]);
    const back = open();
    expect(back.says(resume('many'))).toEqual([failed('bad-request')]);
    expect(back.says(resume('7'))).toEqual([failed('item-not-found')]);
    expect(back.says(resume('0'))).toEqual([`<resumed xmlns="${sm}" previd="${id}" h="1"/>`]);
    expect(back.says(`${toJuliet('b')}<r xmlns="${sm}"/>`)).toEqual([`<a xmlns="${sm}" h="2"/>`]);
  });

  test('asks while the store is slow: it is answered after 5 seconds, again and again, with what is done, and then with the rest (XEP-0198 §4)', async () => {
    const peer = open();
    peer.says(enable);
    world.isStoreHeld = true;
    expect(peer.says(`${toJuliet('a')}${subscribe}${toJuliet('b')}<r xmlns="${sm}"/>`)).toEqual([]);
    await world.settle();
    const [[timer = '', delay] = []] = [...world.timers].filter(([name]) => name.endsWith('answer'));
    expect(delay).toBe(5_000);
    for (let times = 0; times < 2; times += 1) {
      world.fire(timer);
      expect(peer.read.at(-1)).toBe(`<a xmlns="${sm}" h="1"/>`);
    }
    await world.releaseStore();
    expect(peer.read.at(-1)).toBe(`<a xmlns="${sm}" h="3"/>`);
    expect(world.timers.has(timer)).toBe(false);
  });

  test('hears last what was handled, before the error that ends its stream and before the closing tag (XEP-0198 §4)', () => {
    const closing = open();
    closing.says(enable + toJuliet('a'));
    expect(closing.says('</stream:stream>')).toEqual([`<a xmlns="${sm}" h="1"/>`, '</stream:stream>', 'disconnected']);
    const failing = open();
    failing.says(enable + toJuliet('a'));
    const [ack, error, tag] = failing.says(toJuliet('b').replace('mantua', 'padua'));
    expect([ack, tag]).toEqual([`<a xmlns="${sm}" h="1"/>`, '</stream:stream>']);
    expect(error).toContain('<invalid-from ');
  });

  test.each([
    { what: 'more than it was sent', text: `<a xmlns="${sm}" h="1"/>`, error: '<handled-count-too-high ' },
    { what: 'without a count', text: `<a xmlns="${sm}"/>`, error: '<undefined-condition ' },
  ])('acknowledges $what: its stream ends (XEP-0198 §4, §6)', ({ text, error }) => {
    const peer = open();
    peer.says(enable);
    expect(peer.says(text)).toEqual([
      `<a xmlns="${sm}" h="0"/>`,
      expect.stringContaining(error),
      '</stream:stream>',
      'disconnected',
    ]);
  });
});
