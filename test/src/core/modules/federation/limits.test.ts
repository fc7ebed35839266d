/** The server writes to another only what that can read, and one user's stanza costs nobody else a message (XEP-0478,
 *  DESIGN D30). The other server is one of this project, whose reader ends a stream beyond its limits. @module */
import { parse, type Element } from 'ltx';
import { afterEach, describe, expect, test } from 'vitest';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import type { Fate } from '../../../../../src/core/kernel/observer.ts';
import { peerLimitsIn } from '../../../../../src/core/modules/federation/link/peer-limits.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { Federated } from '../../../../support/world/federated.ts';
import type { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

const room = 'feast@rooms.verona.test';
const announced = (bytes: number, maxDepth = 64): NonNullable<CoreConfig['streamLimits']> => ({
  maxStanzaBytes: 262_144,
  maxStanzaBytesUnauthenticated: 10_000,
  maxStanzaBytesOfServers: bytes,
  maxDepth,
  maxAttributes: 64,
});

let net: Federated;
let here: InProcess;
let there: InProcess;
let juliet: Client;
let nurse: Client;
let romeo: Client;

interface Peer {
  readonly bytes?: number;
  readonly depth?: number;
  /** It announces no limits. */
  readonly isSilent?: boolean;
  /** It opens the stream, which this server then uses too. */
  readonly opens?: boolean;
  readonly usesDialback?: boolean;
  readonly acknowledges?: boolean;
}

async function begin(peer: Peer): Promise<void> {
  const { bytes = 524_288, depth = 64, isSilent, opens, usesDialback, acknowledges = true } = peer;
  const site = (domain: string) => ({ domain, ...(!usesDialback && { certified: [domain, `rooms.${domain}`] }) });
  net = new Federated();
  here = net.add({
    ...site('verona.test'),
    config: {
      streamLimits: announced(524_288),
      rooms: { domain: 'rooms.verona.test' },
      archive: { time: 86_400_000 },
      pubsub: {},
    },
  });
  there = net.add({
    ...site('mantua.test'),
    config: { streamManagement: acknowledges, ...(!isSilent && { streamLimits: announced(bytes, depth) }) },
  });
  there.serverLimits = { maxStanzaBytes: bytes, maxDepth: depth, maxAttributes: 64 };
  for (const name of ['juliet', 'nurse']) await here.account(name);
  await there.account('romeo');
  juliet = await here.connect('juliet', 'balcony');
  nurse = await here.connect('nurse', 'door');
  romeo = await there.connect('romeo', 'orchard');
  if (opens) romeo.send(chat(nurse.jid, 'first'));
  else nurse.send(chat(romeo.jid, 'first'));
  await rest();
  for (const client of [nurse, romeo]) await heard(client);
}

afterEach(async () => {
  await here.dispose();
  await there.dispose();
});

/** Lets all happen that is under way, also the requests for acknowledgements. */
async function rest(): Promise<void> {
  for (let said = -1; said < net.said.length;) {
    said = net.said.length;
    await net.settle();
    for (const timer of [...here.timers.keys()]) if (timer.endsWith(' ask')) here.fire(timer);
    await net.settle();
  }
}

async function heard(client: Client): Promise<Element[]> {
  await rest();
  const all: Element[] = [];
  for (let next; (next = await client.next().catch(() => undefined)) !== undefined;) all.push(next as Element);
  return all;
}

const conditionOf = (stanza: Element | undefined) => stanza?.getChild('error')?.getChildElements()[0]?.name;
const idsAt = async (client: Client): Promise<string[]> =>
  (await heard(client)).map((stanza) => [stanza.attrs.id, conditionOf(stanza) ?? []].flat().join(' '));
const streamErrors = (): number => net.said.filter((line) => line.includes('<stream:error')).length;
const chat = (to: string, id: string, content = `<body>${id}</body>`, type = 'chat'): string =>
  `<message to="${to}" type="${type}" id="${id}">${content}</message>`;
const body = (length: number, letter = 'x'): string => `<body>${letter.repeat(length)}</body>`;
const nested = (levels: number, attrs = ''): string =>
  `<x xmlns="urn:x" xmlns:p="urn:p" xmlns:q="urn:q">${`<x${attrs}>`.repeat(levels - 1)}${'</x>'.repeat(levels)}`;
const numbers = (count: number): number[] => [...Array(count).keys()];

async function ask(client: Client, type: string, to: string, payload: string): Promise<Element> {
  client.send(`<iq type="${type}" id="${(here.now += 1)}" to="${to}">${payload}</iq>`);
  const answer = (await heard(client)).findLast(({ name }) => name === 'iq');
  expect(answer).toBeDefined();
  return answer as Element;
}

describe('a message beyond the limits comes back, and the stream stays up', () => {
  const attributes = numbers(61)
    .map((each) => ` p:a${each}=""`)
    .join('');
  test.each<[string, Peer, string]>([
    ['it grows by its references', { isSilent: true }, `<body><![CDATA[${'<'.repeat(110_000)}]]></body>`],
    ['it has too many elements for Prosody', { isSilent: true }, '<a/>'.repeat(25_000)],
    ['it is long in bytes, not in characters', { bytes: 20_000 }, body(7_000, '語')],
    ['the limit is in the features before dialback', { bytes: 20_000, usesDialback: true }, body(20_000)],
    ["the limit is in the other server's <bidi/>", { bytes: 20_000, opens: true }, body(20_000)],
    ['it is too deep', { depth: 10 }, nested(10)],
    ['its prefixes are declared at each level', {}, nested(40, ' p:a="" q:a=""')],
    ['declarations add to its attributes', {}, `<y xmlns:p="urn:p" xmlns:q="urn:q"><z${attributes} q:a="" b=""/></y>`],
  ])('%s', async (_, peer, content) => {
    await begin(peer);
    const fates: Fate[] = [];
    here.core.observe({ onFate: (fate) => void fates.push(fate) });
    juliet.send(chat(romeo.jid, 'odd', content) + chat(romeo.jid, 'next'));
    nurse.send(chat(romeo.jid, 'line'));
    expect(await idsAt(juliet)).toEqual(['odd policy-violation']);
    expect((await idsAt(romeo)).sort()).toEqual(['line', 'next']);
    expect(fates.filter(({ id, type }) => id === 'odd' && type === 'chat')).toMatchObject([
      { fate: 'bounced', reason: { code: 'server-denied', unreadable: { depth: peer.depth ?? 64 } } },
    ]);
    expect(streamErrors()).toBe(0);
  });

  test('exactly the announced bytes arrive, also beyond what is assumed', async () => {
    await begin({ bytes: 600_000 });
    const around = `<message to="${romeo.jid}" type="chat" id="a" from="${juliet.jid}"><body></body></message>`.length;
    const text = (more: number) =>
      `<body><![CDATA[${'<'.repeat(112_000)}]]>${'>'.repeat(40_000 - around + more)}</body>`;
    juliet.send(chat(romeo.jid, 'a', text(0)) + chat(romeo.jid, 'b', text(1)));
    expect([await idsAt(romeo), await idsAt(juliet), streamErrors()]).toEqual([['a'], ['b policy-violation'], 0]);
  });

  test('so does a request, while presence and errors arrive without what is too long', async () => {
    await begin({ bytes: 20_000 });
    expect(conditionOf(await ask(juliet, 'set', 'mantua.test', nested(1).replace('</x>', `${body(20_000)}</x>`)))).toBe(
      'policy-violation',
    );
    const error = `<error type="cancel"><gone xmlns="${NS.stanzas}"/></error>`;
    juliet.send(`<presence to="${romeo.jid}"><show>away</show><status>${'x'.repeat(20_000)}</status></presence>`);
    juliet.send(chat(romeo.jid, 'back', body(20_000) + error, 'error'));
    const all = await heard(romeo);
    expect(all.map(({ children }) => children.join(''))).toEqual(['<show>away</show>', error]);
    expect(streamErrors()).toBe(0);
  });
});

describe.each<[string, Peer]>([
  ['with acknowledgements', {}],
  ['with pings', { acknowledges: false }],
  ['over its own stream', { opens: true }],
])('a server that ends streams at what it has not announced, %s', (_, peer) => {
  test.each([
    ['a long message', body(30_000)],
    ['a short and deep one', nested(12)],
  ])('%s comes back, and all others arrive in order', async (_, content) => {
    await begin({ ...peer, bytes: 20_000, depth: 10, isSilent: true });
    const sent = [['a'], ['odd', content], ['b'], ['long', body(15_000)], ['odder', content], ['c']] as const;
    juliet.send(sent.map(([id, text]) => chat(romeo.jid, id, text)).join(''));
    expect(await idsAt(juliet)).toEqual(['odd policy-violation', 'odder policy-violation']);
    expect([...new Set(await idsAt(romeo))]).toEqual(['a', 'b', 'long', 'c']);
    expect(streamErrors()).toBeLessThanOrEqual(5);
  });

  test('an answer comes as a small page', async () => {
    await begin({ ...peer, bytes: 20_000, isSilent: true });
    await publish(numbers(10).map(() => body(3_000)));
    // His own server gives the request up, since it was unacknowledged on the stream that ended.
    await ask(romeo, 'get', 'juliet@verona.test', items());
    expect(net.said.findLast((line) => line.includes('<items'))).toContain('<last>2</last><count>10</count>');
    expect(streamErrors()).toBe(2);
  });
});

test('a stanza at which each resumed stream breaks is given up, and the rest arrives once', async () => {
  await begin({});
  const hear = there.hear.bind(there);
  let cuts = 0;
  there.hear = (stream, text) => (text.includes('id="odd"') ? ((cuts += 1), net.cut()) : hear(stream, text));
  juliet.send(['a', 'odd', 'b'].map((id) => chat(romeo.jid, id)).join(''));
  expect([await idsAt(juliet), await idsAt(romeo), cuts]).toEqual([['odd remote-server-timeout'], ['a', 'b'], 6]);
});

async function publish(payloads: readonly string[], node = 'blog'): Promise<void> {
  const field = (name: string, value: string) => `<field var="${name}"><value>${value}</value></field>`;
  const options =
    `<publish-options><x xmlns="jabber:x:data" type="submit">${field('FORM_TYPE', `${NS.pubsub}#publish-options`)}`
    + `${field('pubsub#access_model', 'open')}${field('pubsub#max_items', 'max')}</x></publish-options>`;
  for (const [id, payload] of payloads.entries()) {
    const item = `<publish node="${node}"><item id="${id}"><entry xmlns="urn:x">${payload}</entry></item></publish>`;
    juliet.send(`<iq type="set" id="p"><pubsub xmlns="${NS.pubsub}">${item}${options}</pubsub></iq>`);
    expect(((await juliet.next()) as Element).attrs.type).toBe('result');
  }
}

const items = (set = '', attrs = ''): string =>
  `<pubsub xmlns="${NS.pubsub}"><items node="blog"${attrs}/>${set}</pubsub>`;
const entriesIn = (answer: Element): Element[] => {
  const [payload] = answer.getChildElements();
  return (payload?.getChild('items') ?? payload)?.getChildren('item') ?? [];
};
const idsIn = (answer: Element) => entriesIn(answer).map(({ attrs }) => attrs.id);

/** Romeo reads a list page by page. */
async function pages(to: string, request: (set: string) => string, side = 'after'): Promise<Element[][]> {
  const all: Element[][] = [];
  for (let set = side === 'after' ? '' : `<set xmlns="${NS.resultSets}"><before/></set>`; ;) {
    const answer = await ask(romeo, 'get', to, request(set));
    if (entriesIn(answer).length === 0) return all;
    all.push(entriesIn(answer));
    const edge = answer
      .getChildElements()[0]
      ?.getChild('set')
      ?.getChildText(side === 'after' ? 'last' : 'first');
    expect(edge).toBeTypeOf('string');
    set = `<set xmlns="${NS.resultSets}"><${side}>${edge}</${side}></set>`;
  }
}

describe('an answer fits, or is paged', () => {
  afterEach(() => expect(streamErrors()).toBe(0));

  test.each(['after', 'before'])('items, by <%s/>; one that fits on no page has no payload', async (side) => {
    await begin({ bytes: 20_000 });
    await publish(numbers(12).map((each) => body(each === 7 ? 25_000 : 4_000)));
    const read = await pages('juliet@verona.test', items, side);
    const all = (side === 'after' ? read : read.toReversed()).flat();
    expect(all.map(({ attrs, children }) => `${attrs.id} ${children.length}`)).toEqual(
      numbers(12).map((each) => `${each} ${each === 7 ? 0 : 1}`),
    );
    expect(read[0]).toHaveLength(4);
  });

  test('the newest items stay the newest, and a single one that is too long is an error', async () => {
    await begin({ bytes: 20_000 });
    await publish(numbers(12).map((each) => body(each === 0 ? 25_000 : 4_000)));
    const newest = await ask(romeo, 'get', 'juliet@verona.test', items('', ' max_items="10"'));
    expect(idsIn(newest)).toEqual(['8', '9', '10', '11']);
    expect(String(newest)).toContain('<first index="8">8</first><last>11</last><count>12</count>');
    const named = items().replace('/>', '><item id="0"/></items>');
    expect(conditionOf(await ask(romeo, 'get', 'juliet@verona.test', named))).toBe('policy-violation');
    expect(idsIn(await ask(nurse, 'get', 'juliet@verona.test', items()))).toHaveLength(12);
  });

  test('the ids of a node', async () => {
    await begin({ bytes: 10_000 });
    await publish(numbers(300).map(() => ''));
    const read = await pages(
      'juliet@verona.test',
      (set) => `<query xmlns="${NS.discoItems}" node="blog">${set}</query>`,
    );
    expect([read.length, read.flat().map(({ attrs }) => Number(attrs['name']))]).toEqual([2, numbers(300)]);
  });

  test('an event comes without a payload that is too long', async () => {
    await begin({ bytes: 20_000 });
    await publish(['']);
    const subscribe = `<pubsub xmlns="${NS.pubsub}"><subscribe node="blog" jid="${romeo.jid}"/></pubsub>`;
    await ask(romeo, 'set', 'juliet@verona.test', subscribe);
    await publish([body(25_000)]);
    expect((await heard(romeo)).join('')).toContain('<items node="blog"><item id="0"/></items>');
  });

  test('a vCard comes without its picture', async () => {
    await begin({ bytes: 20_000 });
    const card = (more: string) => `<vCard xmlns="vcard-temp"><FN>Juliet</FN>${more}<URL>urn:j</URL></vCard>`;
    await ask(juliet, 'set', 'juliet@verona.test', card(`<PHOTO><BINVAL>${'AAAA'.repeat(6_000)}</BINVAL></PHOTO>`));
    expect(String(await ask(romeo, 'get', 'juliet@verona.test', '<vCard xmlns="vcard-temp"/>'))).toContain(card(''));
  });
});

describe('a guest of a room', () => {
  const join = (client: Client, nick: string, more = ''): void =>
    client.send(`<presence to="${room}/${nick}"><x xmlns="${NS.muc}"/>${more}</presence>`);
  const say = (id: string, content?: string): void => juliet.send(chat(room, id, content, 'groupchat'));

  async function meet(peer: Peer): Promise<void> {
    await begin(peer);
    join(juliet, 'Juliet');
    const persistent = '<field var="muc#roomconfig_persistentroom"><value>1</value></field>';
    const type = `<field var="FORM_TYPE"><value>${NS.muc}#roomconfig</value></field>`;
    const form = `<x xmlns="jabber:x:data" type="submit">${type}${persistent}</x>`;
    const answer = await ask(juliet, 'set', room, `<query xmlns="${NS.mucOwner}">${form}</query>`);
    expect(String(answer)).toContain('type="result"');
    join(romeo, 'Romeo');
    for (const client of [romeo, juliet]) await heard(client);
  }

  test.each([false, true])('misses only the line that is too long, and stays (silent: %s)', async (isSilent) => {
    await meet({ bytes: 12_000, isSilent });
    say('a');
    say('long', body(30_000));
    join(nurse, 'Nurse', `<status>${'x'.repeat(15_000)}</status>`);
    say('b');
    const all = await heard(romeo);
    expect([...new Set(all.flatMap(({ name, attrs }) => (name === 'message' ? (attrs.id ?? []) : [])))]).toEqual([
      'a',
      'b',
    ]);
    expect(all.filter(({ name }) => name === 'presence').join('')).toMatch(/Nurse.*role="participant"/);
    romeo.send(chat(room, 'still', undefined, 'groupchat'));
    expect(await idsAt(romeo)).toEqual(['still']);
  });

  const noticesAt = async (client: Client): Promise<string[]> =>
    (await heard(client)).flatMap((stanza) => (stanza.attrs.from === room && stanza.getChildText('body')) || []);

  test('its author alone learns of a line that does not fit, once', async () => {
    await meet({ bytes: 12_000 });
    join(await there.connect('romeo', 'wall'), 'Romeo');
    join(nurse, 'Nurse');
    await rest();
    say('long', body(30_000));
    say('short');
    expect(await noticesAt(juliet)).toEqual([expect.stringMatching(/has not reached Romeo: it is beyond the limits/)]);
    expect([await noticesAt(nurse), await noticesAt(romeo)]).toEqual([[], []]);
  });

  test.each(['jid-malformed', 'bad-request'])("stays when his server answers another's nick with %s", async (name) => {
    await meet({});
    const error = `<error type="modify"><${name} xmlns="${NS.stanzas}"/></error>`;
    say('a');
    await heard(romeo);
    romeo.send(`<presence to="${room}/Juliet" type="error">${error}</presence>`);
    for (const id of ['unsaid', 'a', 'a']) romeo.send(chat(`${room}/Juliet`, id, error, 'error'));
    expect(await noticesAt(juliet)).toEqual([expect.stringMatching(/has not reached Romeo: .* your nick/)]);
    say('b');
    expect(await idsAt(romeo)).toEqual(['b']);
  });

  test('reads all of the archive, without what its wrappers make too deep', async () => {
    await meet({ isSilent: true });
    say('a');
    say('deep', `<body>deep</body>${nested(63)}`);
    say('b');
    expect(await idsAt(romeo)).toEqual(['a', 'deep', 'b']);
    romeo.send(`<iq type="set" id="q" to="${room}"><query xmlns="${NS.archive}"/></iq>`);
    const results = (await heard(romeo)).map((stanza) => /<delay .*<body>(\w+)|complete/.exec(String(stanza)));
    expect([results.map((match) => match?.[1] ?? match?.[0]), streamErrors()]).toEqual([
      ['a', 'deep', 'b', 'complete'],
      0,
    ]);
  });

  test('who is an admin reads a long list of members in pages', async () => {
    await meet({ bytes: 10_000 });
    const admin = (content: string) => `<query xmlns="${NS.mucAdmin}">${content}</query>`;
    const members = numbers(150).map((each) => `${'member'.repeat(8)}${each}@padua.test`);
    const grants = members.map((jid) => `<item affiliation="member" jid="${jid}"/>`).join('');
    await ask(juliet, 'set', room, admin(`<item affiliation="admin" jid="romeo@mantua.test"/>${grants}`));
    const read = await pages(room, (set) => admin(`<item affiliation="member"/>${set}`));
    expect([read.length, read.flat().map(({ attrs }) => attrs['jid']), streamErrors()]).toEqual([2, members, 0]);
  });
});

test('each stream is told the limit that applies to it (XEP-0478 §3)', async () => {
  await begin({});
  const limitsIn = (texts: readonly string[]) => texts.flatMap((text) => /<max-bytes>(\d+)/.exec(text)?.[1] ?? []);
  const toJuliet = here.effects.flatMap((effect) =>
    effect.type === 'send' && effect.stream === 's1' ? effect.xml : [],
  );
  expect(limitsIn(toJuliet)).toEqual(['10000', '262144']);
  expect(limitsIn(net.said.filter((line) => line.startsWith('mantua')))).toEqual(['10000', '524288', '524288']);
  expect(limitsIn(net.said.filter((line) => line.includes(`<bidi xmlns="${NS.bidi}">`)))).toEqual(['524288']);
});

test("the limit for strangers in Prosody's <bidi/> is not kept, but the same limit after the proof is", async () => {
  await begin({});
  const limits = parse(`<bidi><limits xmlns="${NS.streamLimits}"><max-bytes>10000</max-bytes></limits></bidi>`);
  const bytesIf = (isProved: boolean): number => peerLimitsIn(limits, {} as CoreConfig, isProved).bytes;
  expect([bytesIf(false), bytesIf(true)]).toEqual([520_192, 10_000]);
});
