/** What is archived for accounts, and how clients read it. Spec: XEP-0313, XEP-0359, XEP-0059. Not here: copies for
 *  other clients (carbons.test.ts), what is worth keeping (test/src/core/messages/content.test.ts), the store
 *  (test/src/stores). @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import type { Store, StoreRequest } from '../../../../src/core/store/store.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';
import { all, idIn } from './heard.ts';

let world: InProcess;
let juliet: Client;
let romeo: Client;
beforeEach(async () => {
  world = new InProcess({ config: { archive: {} } });
  for (const name of ['juliet', 'romeo', 'nurse']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  juliet = await world.connect('juliet', 'balcony');
});
afterEach(() => world.dispose());

const say = (to: string, ...ids: string[]): void =>
  ids.forEach((id) => romeo.send(`<message id="${id}" to="${to}" type="chat"><body>${id}</body></message>`));

interface Page {
  readonly ids: string[];
  readonly bodies: string[];
  readonly fin: Element | undefined;
  readonly error: string | undefined;
}

/** Asks a client's own archive.
 *  @param set what is in `<set/>`; no such element when undefined */
async function read(
  client: Client,
  fields: Readonly<Record<string, string | readonly string[]>> = {},
  set?: string,
): Promise<Page> {
  const form = Object.entries({ FORM_TYPE: NS.archive, ...fields })
    .map(
      ([name, values]) =>
        `<field var="${name}">${[values]
          .flat()
          .map((value) => `<value>${value}</value>`)
          .join('')}</field>`,
    )
    .join('');
  client.send(
    `<iq id="q" type="set"><query xmlns="${NS.archive}" queryid="x"><x xmlns="jabber:x:data" type="submit">`
      + `${form}</x>${set === undefined ? '' : `<set xmlns="${NS.resultSets}">${set}</set>`}</query></iq>`,
  );
  const heard = await all(client);
  const answer = heard.find(({ name }) => name === 'iq');
  const results = heard.flatMap((message) => message.getChild('result', NS.archive) ?? []);
  expect(results.every(({ attrs: { queryid } }) => queryid === 'x')).toBe(true);
  return {
    ids: results.map(({ attrs: { id } }) => id ?? ''),
    bodies: results.map(
      (result) => result.getChild('forwarded', NS.forward)?.getChild('message', NS.client)?.getChildText('body') ?? '',
    ),
    fin: answer?.getChild('fin', NS.archive),
    error: answer?.getChild('error')?.getChildElements()[0]?.name,
  };
}
const textIn = (fin: Element | undefined, name: string): string | undefined =>
  fin?.getChild('set', NS.resultSets)?.getChildText(name) ?? undefined;

test("a message is in both archives, and the recipient hears its id; the other side's is told to nobody (XEP-0313 §3.5)", async () => {
  say('juliet@localhost/balcony', 'Lady');
  const heard = await all(juliet);
  const own = await read(juliet);
  expect(heard.map((message) => message.getChildren('stanza-id').map(({ attrs: { by } }) => by))).toEqual([
    ['juliet@localhost'],
  ]);
  expect(own).toMatchObject({ ids: [idIn(heard[0])], bodies: ['Lady'] });
  expect(own.fin?.attrs.complete).toBe('true');
  expect((await read(romeo)).bodies).toEqual(['Lady']);
});

test('who is not there finds it in the store and in the archive, under one id (XEP-0313 §6.3)', async () => {
  say('nurse@localhost', '1', '2');
  await world.settle();
  const nurse = await world.connect('nurse', 'hall');
  nurse.send('<presence/>');
  const stored = (await all(nurse)).filter(({ name }) => name === 'message');
  expect(
    stored.map((message) => [message.getChildText('body'), message.getChild('delay', NS.delay)?.attrs.from]),
  ).toEqual([
    ['1', 'localhost'],
    ['2', 'localhost'],
  ]);
  expect(await read(nurse)).toMatchObject({ ids: stored.map(idIn), bodies: ['1', '2'] });
});

test.each([
  ['has received it without showing itself', '<a xmlns="urn:xmpp:sm:3" h="1"/>'],
  ['has gone without saying that it has received it', '</stream:stream>'],
])('when a client %s, the next is told the time that the archive has (XEP-0203 §4)', async (_what, later) => {
  const before = await world.connect('nurse', 'hall');
  before.send('<enable xmlns="urn:xmpp:sm:3"/>');
  await all(before);
  const { now } = world;
  say('nurse@localhost', '1');
  await all(before);
  world.now += 60_000;
  before.send(later);
  await world.settle();
  const nurse = await world.connect('nurse', 'street');
  nurse.send('<presence/>');
  const [stored] = (await all(nurse)).filter(({ name }) => name === 'message');
  expect(stored?.getChild('delay', NS.delay)?.attrs.stamp).toBe(new Date(now).toISOString());
});

test('what a client has read of the archive does not come once more when it shows itself; the rest does (XEP-0313 §6.3)', async () => {
  say('nurse@localhost', '1', '2', '3');
  await world.settle();
  const nurse = await world.connect('nurse', 'hall');
  const { fin } = await read(nurse, {}, '<max>1</max>');
  await read(nurse, {}, `<max>1</max><after>${textIn(fin, 'last')}</after>`);
  nurse.send('<presence/>');
  expect((await all(nurse)).flatMap((stanza) => stanza.getChildText('body') ?? [])).toEqual(['3']);
});

test('one message that is asked for to learn its id hides no other (XEP-0313 §6.3)', async () => {
  say('nurse@localhost', '1', '2');
  await world.settle();
  const nurse = await world.connect('nurse', 'hall');
  expect((await read(nurse, {}, '<max>1</max><before/>')).bodies).toEqual(['2']);
  nurse.send('<presence/>');
  expect((await all(nurse)).flatMap((stanza) => stanza.getChildText('body') ?? [])).toEqual(['1']);
});

test('an id that somebody has made up in her name is taken out (XEP-0359 §5)', async () => {
  romeo.send(
    '<message to="juliet@localhost" type="chat"><body>1</body>'
      + `<stanza-id xmlns="${NS.stanzaIds}" by="juliet@localhost" id="forged"/>`
      + `<stanza-id xmlns="${NS.stanzaIds}" by="elsewhere.lit" id="theirs"/></message>`,
  );
  const [heard] = await all(juliet);
  expect(heard?.getChildren('stanza-id').map(({ attrs: { by, id } }) => [by, id === 'forged'])).toEqual([
    ['juliet@localhost', false],
    ['elsewhere.lit', false],
  ]);
});

test.each(['Juliet@LocalHost', 'romeo@localhost'])(
  'an id that is made up in the name of %s is in no copy and no archive (XEP-0359 §5)',
  async (by) => {
    romeo.send(
      '<message to="juliet@localhost" type="chat"><body>1</body>'
        + `<stanza-id xmlns="${NS.stanzaIds}" by="${by}" id="forged"/></message>`,
    );
    for (const client of [romeo, juliet]) expect((await read(client)).bodies).toEqual(['1']);
    expect(JSON.stringify(world.effects)).not.toContain('forged');
  },
);

test.each([
  ['received', NS.carbons],
  ['result', NS.archive],
])(
  'a forged <%s/> comes in the name of its sender, and what it forwards is no message of the archive (XEP-0280 §11, XEP-0313 §8.2)',
  async (name, xmlns) => {
    romeo.send(
      `<message to="juliet@localhost"><${name} xmlns="${xmlns}"><forwarded xmlns="${NS.forward}"><message `
        + `xmlns="${NS.client}" from="nurse@localhost"><body>1</body></message></forwarded></${name}></message>`,
    );
    expect((await all(juliet)).map(({ attrs: { from } }) => from)).toEqual([romeo.jid]);
    expect((await read(juliet, { with: 'nurse@localhost' })).ids).toEqual([]);
  },
);

test.each([
  ['set', 'query'],
  ['get', 'metadata'],
])('the archive of somebody else answers no %s of <%s/> (XEP-0313 §8.1)', async (type, name) => {
  say('nurse@localhost', '1');
  await world.settle();
  juliet.send(`<iq id="q" type="${type}" to="nurse@localhost"><${name} xmlns="${NS.archive}"/></iq>`);
  expect((await all(juliet)).map(({ attrs }) => attrs.type)).toEqual(['error']);
});

test('a message with nothing in it has its id inside, live and stored (XEP-0359 §3)', async () => {
  for (const to of ['juliet', 'nurse']) romeo.send(`<message to="${to}@localhost" type="chat"/>`);
  await world.settle();
  const nurse = await world.connect('nurse', 'hall');
  nurse.send('<presence/>');
  for (const client of [juliet, nurse]) {
    const heard = (await all(client)).find(({ name }) => name === 'message');
    expect((await read(client)).ids).toEqual([idIn(heard)]);
  }
});

test('who is blocked is not archived, and who is refused is in the archive of who has tried (XEP-0313 §6.1)', async () => {
  juliet.send('<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  await world.settle();
  say('juliet@localhost', 'blocked');
  await world.settle();
  await all(juliet);
  expect((await read(juliet)).bodies).toEqual([]);
  expect((await read(romeo)).bodies).toEqual(['blocked']);
});

test('what one writes to oneself is archived once', async () => {
  juliet.send('<message to="juliet@localhost" type="chat"><body>note</body></message>');
  await all(juliet);
  expect((await read(juliet)).bodies).toEqual(['note']);
});

test('while the archive takes a message, typing notifications of its sender wait behind it (RFC 6120 §10.1)', async () => {
  world.isStoreHeld = true;
  say('juliet@localhost', '1');
  romeo.send(`<message to="juliet@localhost" type="chat"><composing xmlns="${NS.chatStates}"/></message>`);
  say('juliet@localhost', '2');
  world.isStoreHeld = false;
  await world.settle();
  expect((await all(juliet)).map((message) => message.getChildText('body') ?? '…')).toEqual(['1', '…', '2']);
});

test('a message that is archived goes to the user when its client has gone without acknowledging it; its sender hears of no error (XEP-0198 §5)', async () => {
  juliet.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  romeo.send('<message id="1" to="juliet@localhost/balcony"><body>1</body></message>');
  await all(juliet);
  juliet.drop();
  for (const timer of [...world.timers.keys()]) if (timer.startsWith('session')) world.fire(timer);
  await world.settle();
  expect((await all(romeo)).map(String)).toEqual([]);
  const back = await world.connect('juliet', 'chamber');
  back.send('<presence/>');
  const stored = (await all(back)).filter(({ name }) => name === 'message');
  expect(await read(back)).toMatchObject({ ids: stored.map(idIn), bodies: ['1'] });
});

test('what comes while the archive takes a message is stored behind it when its client goes meanwhile (RFC 6120 §10.1)', async () => {
  world.isStoreHeld = true;
  say('juliet@localhost', '1');
  juliet.drop();
  say('juliet@localhost', '2', '3');
  await world.settle();
  await world.releaseStore();
  const back = await world.connect('juliet', 'chamber');
  back.send('<presence/>');
  expect((await all(back)).flatMap((stanza) => stanza.getChildText('body') ?? [])).toEqual(['1', '2', '3']);
});

test('what reaches nobody is refused, and the archive of its recipient has nothing of it (RFC 6121 §8.5.3.2.1)', async () => {
  world.isStoreHeld = true;
  romeo.send('<message id="1" to="juliet@localhost/chamber"><body>1</body></message>');
  const connecting = world.connect('juliet', 'chamber');
  await world.releaseStore();
  const chamber = await connecting;
  expect((await all(romeo)).map(({ attrs: { id, type } }) => [id, type])).toEqual([['1', 'error']]);
  expect(await all(chamber)).toEqual([]);
  expect((await read(chamber)).bodies).toEqual([]);
});

test('a message that is archived when its sender is blocked stays in the archive, and its sender hears of no error (XEP-0191 §3.3)', async () => {
  say('nurse@localhost', 'stored');
  await world.settle();
  const nurse = await world.connect('nurse', 'hall');
  world.isStoreHeld = true;
  nurse.send('<presence/>');
  say('nurse@localhost', 'live');
  nurse.send('<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  await world.releaseStore();
  expect((await all(nurse)).map((stanza) => stanza.getChildText('body'))).not.toContain('live');
  expect(await all(romeo)).toEqual([]);
  expect((await read(nurse)).bodies).toEqual(['stored', 'live']);
});

test('no page is longer than what a client may leave unread (RFC 6120 §4.9.3.17)', async () => {
  world.dispose();
  world = new InProcess({ config: { archive: {}, resumption: { queue: 10_000 } } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  const long = 'x'.repeat(2_800);
  for (const each of [1, 2, 3, 4, 5])
    romeo.send(`<message to="juliet@localhost" type="chat"><body>${each}${long}</body></message>`);
  await world.settle();
  const first = await read(romeo);
  const second = await read(romeo, {}, `<after>${textIn(first.fin, 'last')}</after>`);
  expect([first, second].map(({ bodies }) => bodies.map((body) => body[0]).join(''))).toEqual(['123', '45']);
});

test.each([
  ['first', '', '0'],
  ['last', '<before/>', '19'],
])(
  'what is written around short messages counts for the length of the %s page (XEP-0313 §4.3.1)',
  async (_which, set, end) => {
    await world.dispose();
    world = new InProcess({ config: { archive: {}, pageLength: 4_000 } });
    for (const name of ['juliet', 'romeo']) await world.account(name);
    romeo = await world.connect('romeo', 'orchard');
    say('juliet@localhost', ...Array.from({ length: 20 }, (_, n) => String(n)));
    const { ids, bodies, fin } = await read(romeo, {}, set);
    expect(
      world.effects
        .flatMap((effect) => (effect.type === 'send' && effect.xml.includes('<result') ? effect.xml : []))
        .join('').length,
    ).toBeLessThanOrEqual(4_000);
    expect(bodies).toContain(end);
    expect([textIn(fin, 'first'), textIn(fin, 'last'), fin?.attrs.complete]).toEqual([ids[0], ids.at(-1), undefined]);
  },
);

test('an archive that fails keeps nobody from talking; then nothing is announced (DESIGN D7)', async () => {
  world.dispose();
  const store = memoryStore();
  const perform = ((request: StoreRequest) =>
    request.op === 'archive.append'
      ? Promise.reject(new Error('the disk is full'))
      : store.perform(request)) as Store['perform'];
  world = new InProcess({ config: { archive: {} }, store: { ...store, perform } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  juliet = await world.connect('juliet', 'balcony');
  say('juliet@localhost', '1');
  const [heard] = await all(juliet);
  expect([heard?.getChildText('body'), idIn(heard)]).toEqual(['1', '']);
});

describe('pages (XEP-0313 §4, XEP-0059 §2)', () => {
  beforeEach(async () => {
    for (const n of ['1', '2', '3', '4', '5']) {
      say(n === '3' ? 'nurse@localhost' : 'juliet@localhost', n);
      await world.settle();
      world.now += 1_000;
    }
  });
  const start = Date.UTC(2026, 10, 23);
  const at = (ms: number): string => new Date(start + ms).toISOString();

  test.each<readonly [string, Readonly<Record<string, string>>, string | undefined, string[], string | undefined]>([
    ['nothing is asked', {}, undefined, ['1', '2', '3', '4', '5'], 'true'],
    ['from the beginning', {}, '<max>2</max>', ['1', '2'], undefined],
    ['from the end', {}, '<max>2</max><before/>', ['4', '5'], undefined],
    ['as many as there are', {}, '<max>5</max>', ['1', '2', '3', '4', '5'], 'true'],
    ['far too many', {}, '<max>1000000000</max>', ['1', '2', '3', '4', '5'], 'true'],
    ['with one', { with: 'nurse@localhost' }, undefined, ['3'], 'true'],
    ['with nobody', { with: 'paris@localhost' }, undefined, [], 'true'],
    ['from a time, which counts', { start: at(3_000) }, undefined, ['4', '5'], 'true'],
    ['up to a time, with an offset', { end: at(1_000).replace('.000Z', '+00:00') }, undefined, ['1', '2'], 'true'],
    ['from a time without a fraction', { start: '2026-11-23T00:00:03Z' }, undefined, ['4', '5'], 'true'],
    [
      'from a time with microseconds, east of Greenwich',
      { start: '2026-11-23T05:30:02.500000+05:30' },
      undefined,
      ['4', '5'],
      'true',
    ],
    ['up to a time with tenths, west of it', { end: '2026-11-22T16:00:01.5-08:00' }, undefined, ['1', '2'], 'true'],
    [
      'from the first year to the last',
      { start: '0001-01-01T00:00:00Z', end: '9999-12-31T23:59:59Z' },
      undefined,
      ['1', '2', '3', '4', '5'],
      'true',
    ],
    ['an empty field', { with: '' }, '<max>1</max>', ['1'], undefined],
    ['groupchat, of which there is none', { 'include-groupchat': 'true' }, '<max>1</max>', ['1'], undefined],
  ])('%s', async (_what, fields, set, bodies, complete) => {
    const page = await read(romeo, fields, set);
    expect([page.bodies, page.fin?.attrs.complete]).toEqual([bodies, complete]);
  });

  test('each page leads to the next, both ways, and counts all (XEP-0059 §2.2, §2.3, §2.6)', async () => {
    const first = await read(romeo, {}, '<max>2</max>');
    const second = await read(romeo, {}, `<max>2</max><after>${textIn(first.fin, 'last')}</after>`);
    const back = await read(romeo, {}, `<max>2</max><before>${textIn(second.fin, 'first')}</before>`);
    expect([first, second, back].map(({ bodies, fin }) => [...bodies, textIn(fin, 'count')])).toEqual([
      ['1', '2', '5'],
      ['3', '4', '5'],
      ['1', '2', '5'],
    ]);
    expect(textIn((await read(romeo, {}, '<max>0</max>')).fin, 'count')).toBe('5');
  });

  test('by ids, and between them (XEP-0313 §4.1.3)', async () => {
    const { ids } = await read(romeo);
    expect((await read(romeo, { ids: [ids[3] ?? '', ids[0] ?? ''] })).bodies).toEqual(['1', '4']);
    expect((await read(romeo, { 'after-id': ids[0] ?? '', 'before-id': ids[4] ?? '' })).bodies).toEqual([
      '2',
      '3',
      '4',
    ]);
  });

  test('the newest first, on a page that is flipped (XEP-0313 §4.3.4)', async () => {
    romeo.send(
      `<iq id="q" type="set"><query xmlns="${NS.archive}"><set xmlns="${NS.resultSets}">`
        + '<max>2</max><before/></set><flip-page/></query></iq>',
    );
    const heard = await all(romeo);
    const ids = heard.flatMap((stanza) => stanza.getChild('result', NS.archive)?.attrs.id ?? []);
    const fin = heard.at(-1)?.getChild('fin', NS.archive);
    expect([textIn(fin, 'last'), textIn(fin, 'first')]).toEqual(ids);
  });

  test.each<readonly [string, Readonly<Record<string, string>>, string | undefined, string]>([
    ['an id that is not there', {}, '<after>28f3-0123456789abcdef</after>', 'item-not-found'],
    ['an id that is none', {}, '<before>#</before>', 'item-not-found'],
    ['an id in the form that is not there', { ids: 'x' }, undefined, 'item-not-found'],
    ['a field that nobody knows', { colour: 'red' }, undefined, 'feature-not-implemented'],
    ['a field of every object', { constructor: 'x' }, undefined, 'feature-not-implemented'],
    ['a number that is none', {}, '<max>many</max>', 'bad-request'],
    ['a time that is none', { start: 'yesterday' }, undefined, 'bad-request'],
    ['a day without a time', { start: '2026-11-23' }, undefined, 'bad-request'],
    ['a peer that is none', { with: '@' }, undefined, 'jid-malformed'],
    ['a page by its index', {}, '<index>3</index>', 'feature-not-implemented'],
    ['another form', { FORM_TYPE: 'x' }, undefined, 'bad-request'],
  ])('%s is an error', async (_what, fields, set, error) => {
    expect(await read(romeo, fields, set)).toMatchObject({ bodies: [], error });
  });

  test('an id of another archive is not there', async () => {
    const { ids } = await read(juliet);
    expect((await read(romeo, {}, `<after>${ids[0]}</after>`)).error).toBe('item-not-found');
  });

  test('old messages go also when archiving has been switched off (XEP-0313 §3.2)', async () => {
    const later = new InProcess({ config: { archive: { accounts: false, rooms: false } }, store: world.store });
    later.now = start + 30 * 86_400_000 + 2_500;
    await later.connect('nurse', 'hall');
    expect((await read(romeo)).bodies).toEqual(['4', '5']);
  });

  test('messages go when they are old, and only they (XEP-0313 §3.2)', async () => {
    world.now = start + 30 * 86_400_000 + 2_500;
    say('juliet@localhost', 'new');
    await world.settle();
    expect((await read(romeo)).bodies).toEqual(['4', '5', 'new']);
  });
});

test('it says what it knows of itself: its form, its ends, and that all is kept (XEP-0313 §4.1.5, §5.1, XEP-0441 §2)', async () => {
  const ask = async (payload: string): Promise<Element | undefined> => {
    romeo.send(`<iq id="q" type="get">${payload}</iq>`);
    return (await all(romeo))[0]?.getChildElements()[0];
  };
  expect((await ask(`<metadata xmlns="${NS.archive}"/>`))?.getChildElements()).toEqual([]);
  say('juliet@localhost', '1', '2');
  await world.settle();
  const { ids } = await read(romeo);
  expect(
    (await ask(`<metadata xmlns="${NS.archive}"/>`))?.getChildElements().map(({ name, attrs: { id } }) => [name, id]),
  ).toEqual([
    ['start', ids[0]],
    ['end', ids[1]],
  ]);
  const fields = (await ask(`<query xmlns="${NS.archive}"/>`))?.getChild('x', NS.dataForms)?.getChildren('field') ?? [];
  expect(fields.map(({ attrs }) => attrs.var)).toEqual([
    'FORM_TYPE',
    'with',
    'start',
    'end',
    'before-id',
    'after-id',
    'ids',
    'include-groupchat',
  ]);
  expect(
    fields
      .filter((field) => field.getChild('validate', 'http://jabber.org/protocol/xdata-validate')?.getChild('open'))
      .map(({ attrs }) => attrs.var),
  ).toEqual(['ids']);
  expect((await ask(`<prefs xmlns="${NS.archive}"/>`))?.attrs.default).toBe('always');
});

test('without an archive nothing is announced, and messages go as ever', async () => {
  world.dispose();
  world = new InProcess();
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  say('juliet@localhost', '1');
  expect((await read(romeo)).error).toBe('service-unavailable');
  juliet = await world.connect('juliet', 'balcony');
  juliet.send('<presence/>');
  expect(
    (await all(juliet))
      .filter(({ name }) => name === 'message')
      .map((message) => [message.getChildText('body'), idIn(message)]),
  ).toEqual([['1', '']]);
});

test.each([
  ['default="always"', '<always/><never/>', 'result'],
  ['default="never"', '', 'feature-not-implemented'],
  ['default="roster"', '', 'feature-not-implemented'],
  ['default="always"', '<never><jid>nurse@localhost</jid></never>', 'feature-not-implemented'],
  ['default="always"', '<always/><always><jid>nurse@localhost</jid></always>', 'feature-not-implemented'],
])('preferences %s %s: %s, since everything is archived (XEP-0441 §2)', async (attribute, lists, outcome) => {
  romeo.send(`<iq id="p" type="set"><prefs xmlns="${NS.archive}" ${attribute}>${lists}</prefs></iq>`);
  const [answer] = await all(romeo);
  expect(answer?.getChild('error')?.getChildElements()[0]?.name ?? answer?.attrs.type).toBe(outcome);
});

describe('a clock that was wrong', () => {
  const day = 86_400_000;
  async function sayAt(error: number, id: string, to = 'juliet@localhost') {
    world.now += error;
    say(to, id);
    await world.settle();
    world.now -= error;
  }

  test('does not hold up expiry', async () => {
    await sayAt(3_650 * day, 'ahead');
    await sayAt(0, 'right');
    world.now += 31 * day;
    await sayAt(0, 'later');
    expect((await read(romeo)).bodies).toEqual(['ahead', 'later']);
  });

  test.each([
    ['ahead', day, 'end', 60_000],
    ['behind', -day, 'start', -60_000],
  ])('%s: a stored message that a query by time has skipped is still delivered', async (_how, error, field, offset) => {
    for (const [by, id] of [
      [0, 'first'],
      [error, 'wrong'],
      [0, 'last'],
    ] as const)
      await sayAt(by, id, 'nurse@localhost');
    const nurse = await world.connect('nurse', 'kitchen');
    const { bodies } = await read(nurse, { [field]: new Date(world.now + offset).toISOString() });
    expect(bodies).toEqual(['first', 'last']);
    nurse.send('<presence/>');
    expect((await all(nurse)).map((stanza) => stanza.getChildText('body'))).toContain('wrong');
  });
});
