/** What a client gets that logs in by SASL2, in one answer, and what it gets when it asks in the wrong way. Spec:
 *  XEP-0388, XEP-0386. Not here: tokens (test/src/runtime/sasl/tokens.long.test.ts), the same over sockets
 *  (test/src/runtime/sasl2.long.test.ts). @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Channel } from '../../../../src/core/input.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const unaware: Channel = {
  secure: true,
  startTls: false,
  tlsRequired: false,
  mechanisms: ['PLAIN'],
  channelBindings: [],
};
const overTls: Channel = { ...unaware, tokenMechanisms: ['HT-SHA-256-NONE'] };
const header = (from = ''): string =>
  `<stream:stream xmlns="jabber:client" xmlns:stream="${NS.streams}" to="localhost" version="1.0"${from}>`;
const id = 'd4565fa7-4d72-4749-b3d3-740edbf87770';
const another = 'a5b2c3d4-0000-4000-8000-000000000001';

/** `<authenticate/>` of Juliet, or of somebody else. */
const asking = (more = '', name = 'juliet'): string =>
  `<authenticate xmlns="${NS.sasl2}" mechanism="PLAIN">`
  + `<initial-response>${btoa(`\0${name}\0secret`)}</initial-response>${more}</authenticate>`;
const agent = (of = id): string =>
  `<user-agent id="${of}"><software>Balcony</software><device>Her phone</device></user-agent>`;
const bind = (tag?: string): string =>
  `<bind xmlns="${NS.bind2}">${tag === undefined ? '' : `<tag>${tag}</tag>`}</bind>`;

let world: InProcess;

beforeEach(async () => {
  world = new InProcess({ config: { secret: 'a secret of the tests, and of nobody else' } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
});

afterEach(() => world.dispose());

let streams = 0;

/** A stream that is open, with its features. */
async function opened(over = overTls, from?: string): Promise<{ readonly client: Client; readonly features: Element }> {
  // The world draws what can't be predicted from the name.
  const client = world.client(
    world.open(
      over,
      String((streams += 1))
        .padStart(4, '0')
        .repeat(8),
    ),
    'somebody',
  );
  client.send(header(from));
  return { client, features: await element(client) };
}

async function element(client: Client): Promise<Element> {
  const next = await client.next();
  if (next === 'closed') throw new Error('the stream is closed');
  return next;
}

async function answerTo(text: string, from?: string): Promise<{ readonly client: Client; readonly answer: Element }> {
  const { client } = await opened(overTls, from);
  client.send(text);
  return { client, answer: await element(client) };
}

const jidIn = (success: Element): string => success.getChildText('authorization-identifier') ?? '';

describe('SASL2: what is offered', () => {
  test('the limit that holds after the login, since no features follow a resumption (XEP-0198 §9.2)', async () => {
    const sizes = { maxStanzaBytes: 262_144, maxStanzaBytesUnauthenticated: 10_000, maxStanzaBytesOfServers: 524_288 };
    await world.dispose();
    world = new InProcess({ config: { streamLimits: { ...sizes, maxDepth: 64, maxAttributes: 64 } } });
    const limitOver = async (over: Channel) =>
      (await opened(over)).features.getChild('limits')?.getChildText('max-bytes');
    expect([await limitOver(overTls), await limitOver(unaware)]).toEqual(['262144', '10000']);
  });

  test('the mechanisms, what can be asked for with them, and the first profile beside it (XEP-0388 §2.1, XEP-0386 §3.1, XEP-0484 §3.1)', async () => {
    const { features } = await opened();
    const offer = features.getChild('authentication', NS.sasl2);
    expect(offer?.getChildren('mechanism').map((each) => each.getText())).toEqual(['PLAIN']);
    expect(offer?.getChild('inline')?.children.map(String)).toEqual([
      `<bind xmlns="${NS.bind2}"><inline><feature var="${NS.clientState}"/>`
        + `<feature var="${NS.streamManagement}"/><feature var="${NS.carbons}"/></inline></bind>`,
      `<sm xmlns="${NS.streamManagement}"/>`,
      `<fast xmlns="${NS.fast}"><mechanism>HT-SHA-256-NONE</mechanism></fast>`,
    ]);
    expect(features.getChild('mechanisms', NS.sasl)).toBeDefined();
  });

  test.each<readonly [string, Channel]>([
    ['without TLS (XEP-0388 §3)', { ...overTls, secure: false }],
    ['without a mechanism (XEP-0388 §2.1)', { ...overTls, mechanisms: [] }],
    ['where the program around the core knows nothing of it', unaware],
  ])('nothing %s', async (_what, channel) => {
    expect((await opened(channel)).features.getChild('authentication')).toBeUndefined();
  });
});

describe('SASL2: one round trip', () => {
  test('who only logs in hears its bare JID and features, and binds as ever, on the same stream (XEP-0388 §2.6.1)', async () => {
    const { client, answer } = await answerTo(asking());
    expect([answer.name, answer.attrs.xmlns, jidIn(answer)]).toEqual(['success', NS.sasl2, 'juliet@localhost']);
    expect((await element(client)).getChild('bind', NS.bind)).toBeDefined();
    client.send(`<iq id="b" type="set"><bind xmlns="${NS.bind}"><resource>balcony</resource></bind></iq>`);
    expect((await element(client)).getChild('bind')?.getChildText('jid')).toBe('juliet@localhost/balcony');
    expect(world.effects.filter(({ type }) => type === 'restart')).toEqual([]);
  });

  test('who binds with it is a connected resource at once, and is offered no binding (XEP-0386 §3.2)', async () => {
    const { client, answer } = await answerTo(asking(agent() + bind('Balcony')));
    expect(jidIn(answer)).toMatch(/^juliet@localhost\/Balcony\/[\da-f]{16}$/);
    expect(answer.getChild('bound', NS.bind2)).toBeDefined();
    expect((await element(client)).children.map((child) => typeof child !== 'string' && child.name)).not.toContain(
      'bind',
    );
    client.send(`<message to="${jidIn(answer)}"><body>O me!</body></message>`);
    expect((await element(client)).getChildText('body')).toBe('O me!');
  });

  test('nobody may look at a client from the beginning: what can wait does (XEP-0386 §3.2, XEP-0352)', async () => {
    const { client, answer } = await answerTo(
      asking(`${agent()}<bind xmlns="${NS.bind2}"><inactive xmlns="${NS.clientState}"/></bind>`),
    );
    await element(client);
    const romeo = await world.connect('romeo', 'orchard');
    romeo.send(`<message to="${jidIn(answer)}" type="chat"><composing xmlns="${NS.chatStates}"/></message>`);
    await expect(client.next()).rejects.toThrow('nothing more');
    client.send(`<active xmlns="${NS.clientState}"/>`);
    expect((await element(client)).getChild('composing')).toBeDefined();
  });

  test('who knows the offer from before says all in its first breath (XEP-0388 §2.1)', async () => {
    const client = world.client(world.open(overTls), 'juliet');
    client.send(header() + asking(agent() + bind()));
    expect([(await element(client)).name, (await element(client)).name]).toEqual(['stream:features', 'success']);
  });

  test('what a client sends right behind its request waits for the answer', async () => {
    const { client, answer } = await answerTo(
      `${asking(agent() + bind())}<iq id="p" type="get"><ping xmlns="urn:xmpp:ping"/></iq>`,
    );
    expect(answer.name).toBe('success');
    expect((await element(client)).name).toBe('stream:features');
    expect((await element(client)).attrs).toMatchObject({ id: 'p', type: 'result' });
  });

  test('a stored message is not dropped for an archive that is not there: it comes with the first presence (XEP-0386 §3.2)', async () => {
    const romeo = await world.connect('romeo', 'orchard');
    romeo.send('<message to="juliet@localhost" type="chat"><body>Art thou gone so?</body></message>');
    const { client } = await answerTo(asking(agent() + bind()));
    await element(client);
    client.send('<presence/>');
    const heard = [await element(client), await element(client)];
    expect(heard.map((each) => each.getChildText('body'))).toContain('Art thou gone so?');
  });
});

describe('SASL2: a session that the client had (XEP-0198 §9)', () => {
  const enabling = `<bind xmlns="${NS.bind2}"><enable xmlns="${NS.streamManagement}" resume="true"/></bind>`;
  const resume = (previd: string, h = 0): string =>
    `<resume xmlns="${NS.streamManagement}" previd="${previd}" h="${h}"/>`;
  const namesIn = ({ children }: Element): readonly unknown[] =>
    children.map((child) => typeof child !== 'string' && child.name);

  /** A session that can be resumed, and was lost; Romeo has written to it before and after that. */
  async function lost(): Promise<{ readonly jid: string; readonly id: string }> {
    const { client, answer } = await answerTo(asking(agent() + enabling));
    const jid = jidIn(answer);
    const romeo = await world.connect('romeo', undefined);
    const write = (body: string): void => romeo.send(`<message to="${jid}" type="chat"><body>${body}</body></message>`);
    write('before');
    await world.settle();
    client.drop();
    write('after');
    await world.settle();
    return { jid, id: answer.getChild('bound')?.getChild('enabled')?.attrs.id ?? '' };
  }

  test.each<readonly [string, string, string, boolean, readonly string[], readonly string[] | undefined]>([
    [
      'it is there: it goes on, and neither binds nor has features',
      'id',
      enabling,
      true,
      ['authorization-identifier', 'resumed'],
      undefined,
    ],
    [
      'it is not, and the client binds: both is said, and features without them',
      'x',
      enabling,
      false,
      ['authorization-identifier', 'failed', 'bound'],
      ['sub', 'ver', 'csi'],
    ],
    [
      'it is not, and the client does not bind: it may do so yet',
      'x',
      '',
      false,
      ['authorization-identifier', 'failed'],
      ['bind', 'sub', 'ver', 'sm', 'csi'],
    ],
    [
      'it is not, and the client binds without being counted: it may ask for that yet',
      'x',
      bind(),
      false,
      ['authorization-identifier', 'failed', 'bound'],
      ['sub', 'ver', 'sm', 'csi'],
    ],
  ])('%s (XEP-0198 §9.2)', async (_case, previd, more, isThere, said, offered) => {
    const { jid, id: known } = await lost();
    const { client, answer } = await answerTo(asking(agent() + resume(previd === 'id' ? known : previd) + more));
    expect(namesIn(answer)).toEqual(said);
    if (isThere) {
      expect([jidIn(answer), answer.getChild('resumed')?.attrs]).toEqual([
        jid,
        { xmlns: NS.streamManagement, previd: known, h: '0' },
      ]);
      const heard = [await element(client), await element(client), await element(client)].filter(
        ({ name }) => name === 'message',
      );
      expect(heard.map((each) => each.getChildText('body'))).toEqual(['before', 'after']);
    } else {
      expect(namesIn(answer.getChild('failed') ?? answer)).toEqual(['item-not-found']);
      expect(namesIn(await element(client)).filter((name) => name !== 'session' && name !== 'c')).toEqual(offered);
    }
  });

  test('who comes back without it gets another, and what the old one has not had; nobody has two (XEP-0386 §3.2)', async () => {
    const { jid } = await lost();
    const { client, answer } = await answerTo(asking(agent() + enabling));
    expect(jidIn(answer)).toBe(jid);
    await element(client);
    client.send('<presence/>');
    const bodies = [];
    for (let next; (next = await element(client).catch(() => undefined));)
      if (next.name === 'message') bodies.push(next.getChildText('body'));
    expect(bodies).toEqual(['before', 'after']);
    expect(world.core.census()).toMatchObject({ resources: 2 });
  });

  test('what is counted begins behind the answer; asking for it again changes nothing (XEP-0198 §3, §9.1)', async () => {
    const { client, answer } = await answerTo(asking(agent() + enabling));
    expect(answer.getChild('bound')?.getChild('enabled')?.attrs).toMatchObject({ resume: 'true', max: '600' });
    await element(client);
    client.send(`<enable xmlns="${NS.streamManagement}"/>`);
    expect(namesIn(await element(client))).toEqual(['unexpected-request']);
    client.send(`<iq id="p" type="get"><ping xmlns="urn:xmpp:ping"/></iq><r xmlns="${NS.streamManagement}"/>`);
    expect((await element(client)).attrs.id).toBe('p');
    expect((await element(client)).attrs).toMatchObject({ h: '1' });
  });

  test("somebody else's is as unknown as one that never was, and goes on (XEP-0198 §5)", async () => {
    const { client, answer } = await answerTo(asking(agent() + enabling));
    const theirs = answer.getChild('bound')?.getChild('enabled')?.attrs.id ?? '';
    const { answer: refusal } = await answerTo(asking(agent(another) + resume(theirs) + enabling, 'romeo'));
    expect(namesIn(refusal)).toEqual(['authorization-identifier', 'failed', 'bound']);
    await element(client);
    client.send('<iq id="p" type="get"><ping xmlns="urn:xmpp:ping"/></iq>');
    expect((await element(client)).attrs.id).toBe('p');
  });

  test('a count that is none is refused, and the session can be had by the next attempt', async () => {
    const { id: known } = await lost();
    const { answer } = await answerTo(asking(agent() + resume(known).replace('h="0"', 'h="x"')));
    expect(namesIn(answer.getChild('failed') ?? answer)).toEqual(['bad-request']);
    expect(namesIn((await answerTo(asking(agent() + resume(known)))).answer)).toContain('resumed');
  });
});

describe('SASL2: the name of a resource (XEP-0386 §3.2.1)', () => {
  const nameOf = async (more: string, name = 'juliet'): Promise<string> =>
    jidIn((await answerTo(asking(more, name))).answer)
      .split('/')
      .slice(1)
      .join('/');

  test('is the same for the same installation, and another for any other, account or tag', async () => {
    const first = await nameOf(agent() + bind('Balcony'));
    expect(await nameOf(agent(id.toUpperCase()) + bind('Balcony'))).toBe(first);
    const others = [
      await nameOf(agent(another) + bind('Balcony')),
      await nameOf(agent() + bind('Orchard')),
      await nameOf(agent() + bind('Balcony'), 'romeo'),
      await nameOf(agent() + bind()),
    ];
    expect(new Set([first, ...others].map((name) => name.split('/').at(-1))).size).toBe(5);
  });

  test('is another each time for a client that does not name itself', async () => {
    const names = [await nameOf(bind('Balcony')), await nameOf(bind('Balcony'))];
    expect(new Set(names).size).toBe(2);
  });

  test.each([
    ['too long', 'x'.repeat(1020)],
    ['forbidden', '\u0001'],
    ['blank', ''],
  ])('lacks a tag that is %s', async (_what, tag) => {
    expect(await nameOf(agent() + bind(tag.replace('\u0001', '&#x9;')))).toMatch(/^[\da-f]{16}$/);
  });

  test('never has the identifier in it, nor has anything else that the server says or asks', async () => {
    await answerTo(
      asking(`${agent()}${bind('Balcony')}<request-token xmlns="${NS.fast}" mechanism="HT-SHA-256-NONE"/>`),
    );
    expect(JSON.stringify(world.effects)).not.toContain(id);
  });
});

describe('SASL2: who comes back (XEP-0386 §3.2)', () => {
  test('ends the session that the same installation had, also under another tag, and no other', async () => {
    const { client: old } = await answerTo(asking(agent() + bind('Balcony')));
    const { client: other } = await answerTo(asking(agent(another) + bind('Balcony')));
    for (const client of [old, other]) await element(client);
    await answerTo(asking(agent() + bind('Terrace')));
    expect((await element(old)).getChild('conflict')).toBeDefined();
    other.send('<iq id="p" type="get"><ping xmlns="urn:xmpp:ping"/></iq>');
    expect((await element(other)).attrs.id).toBe('p');
  });
});

describe('SASL2: bad input has its answer', () => {
  const failure = (condition: string): string => `<${condition} xmlns="${NS.sasl}"/>`;
  test.each([
    ['an identifier that is no UUID (§2.3)', asking('<user-agent id="juliet"/>'), 'malformed-request', ''],
    ['a password of nobody (§2.6.2)', asking('', ''), 'not-authorized', ''],
    ['a header that is from somebody else (§2.3)', asking(bind()), 'invalid-authzid', ' from="romeo@localhost"'],
  ])('%s: a failure, and another attempt', async (_what, said, condition, from) => {
    const { client, answer } = await answerTo(said, from);
    expect([answer.name, answer.attrs.xmlns]).toEqual(['failure', NS.sasl2]);
    expect(String(answer.children[0])).toBe(failure(condition));
    client.send(asking(bind(), from === '' ? 'juliet' : 'romeo'));
    expect((await element(client)).name).toBe('success');
  });

  test('without TLS nobody is let in (§3)', async () => {
    const { client } = await opened({ ...overTls, secure: false });
    client.send(asking());
    expect(String((await element(client)).children[0])).toBe(failure('encryption-required'));
  });

  test('an exchange that is aborted is over (§5.6)', async () => {
    const { client } = await opened();
    world.isHashingHeld = true;
    const stream = [...world.effects].reverse().find((effect) => effect.type === 'open')?.stream ?? '';
    client.send(`<authenticate xmlns="${NS.sasl2}" mechanism="SCRAM-SHA-1"/>`);
    world.feed({ type: 'sasl.challenged', stream, data: '' });
    expect(String(await element(client))).toBe(`<challenge xmlns="${NS.sasl2}"/>`);
    client.send(`<abort xmlns="${NS.sasl2}"><text>Enough.</text></abort>`);
    world.isHashingHeld = false;
    expect(String((await element(client)).children[0])).toBe(failure('aborted'));
  });

  test.each([
    ['a second request (§2.4)', asking(), 'policy-violation'],
    ['an answer in the first profile (§2.4)', `<response xmlns="${NS.sasl}">eA==</response>`, 'policy-violation'],
    ['a stanza (§2.4)', '<presence/>', 'not-authorized'],
    ['a task that nobody has set (§2.6.3)', `<next xmlns="${NS.sasl2}" task="TOTP"/>`, 'unsupported-stanza-type'],
  ])('during an exchange %s ends the stream', async (_what, said, condition) => {
    const { client } = await opened();
    world.isHashingHeld = true;
    const stream = [...world.effects].reverse().find((effect) => effect.type === 'open')?.stream ?? '';
    client.send(`<authenticate xmlns="${NS.sasl2}" mechanism="SCRAM-SHA-1"/>`);
    world.feed({ type: 'sasl.challenged', stream, data: '' });
    await element(client);
    client.send(said);
    expect((await element(client)).children.map((child) => typeof child !== 'string' && child.name)).toContain(
      condition,
    );
    expect(await client.next()).toBe('closed');
  });

  test.each([
    ['before a resource is bound', ''],
    ['afterwards', bind()],
  ])('another request after success ends the stream, %s (§5.9)', async (_when, more) => {
    const { client } = await answerTo(asking(more));
    await element(client);
    client.send(asking());
    expect((await element(client)).name).toBe('stream:error');
  });

  test('who may have no more resources is let in without one, and hears why when it asks again (RFC 6120 §7.6.2.1)', async () => {
    await world.dispose();
    world = new InProcess({ config: { resourceLimit: 1 } });
    await world.account('juliet');
    const balcony = await world.connect('juliet', 'balcony');
    const staysAlive = async () => {
      expect(String(await balcony.next())).toContain('<ping');
      balcony.send('<iq type="result" id="alive" to="localhost"/>');
      world.fire('bind juliet@localhost');
    };
    const { client } = await opened();
    client.send(asking(agent() + bind()));
    await staysAlive();
    const answer = await element(client);
    expect([jidIn(answer), answer.getChild('bound')]).toEqual(['juliet@localhost', undefined]);
    expect((await element(client)).getChild('bind', NS.bind)).toBeDefined();
    client.send(`<iq id="b" type="set"><bind xmlns="${NS.bind}"/></iq>`);
    await staysAlive();
    expect((await element(client)).getChild('error')?.getChild('resource-constraint')).toBeDefined();
  });
});

test('with the log-in a client has its carbons, and learns where its archive ends (XEP-0386 §3.3, XEP-0280 §4)', async () => {
  world.dispose();
  world = new InProcess({ config: { secret: 'a secret of the tests, and of nobody else', archive: {} } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const romeo = await world.connect('romeo', 'orchard');
  for (const to of ['juliet@localhost', 'romeo@localhost/orchard'])
    romeo.send(`<message to="${to}" type="chat"><body>1</body></message>`);
  await world.settle();
  const { client, answer } = await answerTo(asking(`<bind xmlns="${NS.bind2}"><enable xmlns="${NS.carbons}"/></bind>`));
  const ends = answer
    .getChild('bound', NS.bind2)
    ?.getChild('metadata', NS.archive)
    ?.getChildElements()
    .map(({ name, attrs }) => [name, attrs.timestamp]);
  expect(ends).toEqual([
    ['start', expect.any(String)],
    ['end', expect.any(String)],
  ]);
  await element(client); // stream features
  const phone = await world.connect('juliet', 'phone');
  phone.send('<message to="romeo@localhost" type="chat"><body>2</body></message>');
  expect((await element(client)).getChild('sent', NS.carbons)).toBeDefined();
});
