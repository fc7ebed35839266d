/** The two guarantees refute servers that do too little or too much. @module */
import { AssertionError } from 'node:assert';
import * as fc from 'fast-check';
import { parse } from 'ltx';
import { expect, onTestFinished, test, vi } from 'vitest';
import { wires } from '../../../machines/wires.ts';
import { delivery, first, second } from '../../../properties/guarantees.property.ts';
import { check, tellHistory } from '../../../properties/guarantees/check.ts';
import type { Property } from '../../../properties/guarantees/check.ts';
import { contents } from '../../../properties/guarantees/contents.ts';
import type { Content } from '../../../properties/guarantees/contents.ts';
import { senders } from '../../../properties/guarantees/deployments/backends.ts';
import { CLIENTS, histories } from '../../../properties/guarantees/history.ts';
import type { Contact, History, MessageStep, Step } from '../../../properties/guarantees/history.ts';
import { Obligations } from '../../../properties/guarantees/judges/obligations.ts';
import type { ServersOptions } from '../../../properties/guarantees/servers.ts';
import { withoutPresence } from '../../../properties/guarantees/without-presence.ts';
import { draw, runProperty } from '../../../properties/support/fast-check.ts';
import { createServer } from '../../../src/embedded/create-server.ts';
import { Connection } from '../../support/world/connection.ts';

type Tamper = NonNullable<ServersOptions['tamper']>;
type Stanza = Readonly<Record<'name' | 'type' | 'from' | 'to' | 'id', string>>;

/** Replaces the stanzas of one kind. */
const where =
  (isHit: (stanza: Stanza) => boolean, change: Tamper): Tamper =>
  (xml) => {
    const { name, attrs } = parse(xml);
    return isHit({ name, type: '', from: '', to: '', id: '', ...attrs }) ? change(xml) : [xml];
  };

const never: Tamper = () => [];
const twice: Tamper = (xml) => [xml, xml];
const withoutBody: Tamper = (xml) => [xml.replace(/<body>.*<\/body>/, '')];

// What passes between the two servers stays as it is, since they count it.
const isLocal = ({ from, to }: Stanza): boolean => from.includes('verona') && to.includes('verona');
const isMessage = (stanza: Stanza): boolean => stanza.name === 'message' && isLocal(stanza);
const isFromUser = (stanza: Stanza): boolean => isMessage(stanza) && !stanza.from.includes('@rooms.');
const isPresence = (type: string, isOfRoom: boolean) => (stanza: Stanza) =>
  stanza.name === 'presence' && stanza.type === type && stanza.from.includes('@rooms.') === isOfRoom && isLocal(stanza);

/** No presence, and no iq but the answer to a binding, without which clients could not log in. */
const mute: Tamper = (xml) => {
  if (xml.startsWith('<message')) return withoutBody(xml).flatMap(twice);
  return parse(xml).attrs.id === 'bind' ? [xml] : [];
};

/** Sends the first message behind the second. */
function overtaking(): Tamper {
  const seen: string[] = [];
  return (xml) => (seen.push(xml) > 2 ? [xml] : seen.length === 2 ? seen.toReversed() : []);
}

const by = 'juliet@verona.test/phone';

/** One history for all wrong servers, so that each fails by the obligation that it breaks. */
const visit: Step[][] = [
  [
    { by, does: 'available', priority: 0 },
    { by, does: 'join', room: 'garden@rooms.verona.test' },
    { by, does: 'message', to: 'romeo@verona.test', type: 'chat', content: 'text' },
    { by, does: 'message', to: 'romeo@verona.test', type: 'headline', content: 'text' },
  ],
];

/** The message with which a property fails for one history of plain clients. */
async function faultOf(
  property: Property,
  rounds: Step[][],
  traits: History['traits'] = {},
  contacts: readonly Contact[] = [],
  deployment: History['deployment'] = [],
) {
  const [scheduler] = draw(fc.scheduler(), { seed: 1, numRuns: 1 }) as [fc.Scheduler];
  const examples: [History, fc.Scheduler][] = [[{ traits, contacts, rounds, deployment }, scheduler]];
  const { errorInstance } = await runProperty(property, { examples, numRuns: 1, endOnFailure: true });
  return (errorInstance as Error | null)?.message;
}

const underSchedulers = (history: History) =>
  draw(fc.scheduler(), { seed: 1, numRuns: 12 }).map((each): [History, fc.Scheduler] => [history, each]);

test('the real server passes the history of the wrong ones', async () => {
  expect([await faultOf(first(), visit), await faultOf(second(), visit)]).toEqual([undefined, undefined]);
});

test.for<[string, typeof first, Tamper, RegExp]>([
  ['sends only messages, twice and without their bodies', first, mute, /^unchanged/],
  ['sends only messages, twice and without their bodies', second, mute, /^echoes/],
  ['sends no message', first, where(isMessage, never), /^arrivals/],
  ['sends no headline', first, where((each) => isMessage(each) && each.type === 'headline', never), /^arrivals/],
  ['sends each message twice', first, where(isMessage, twice), /^once/],
  ['drops the body', first, where(isMessage, withoutBody), /^unchanged/],
  ['lets a message overtake another', first, where(isFromUser, overtaking()), /^in order/],
  ['welcomes nobody', second, where(isPresence('', true), never), /^welcomes/],
  ['keeps a room’s goodbye', second, where(isPresence('unavailable', true), never), /^goodbyes of rooms/],
  ['repeats a room’s goodbye', second, where(isPresence('unavailable', true), twice), /^more presence: from garden/],
  ['keeps an own goodbye', second, where(isPresence('unavailable', false), never), /^own goodbyes/],
  ['repeats an own goodbye', second, where(isPresence('unavailable', false), twice), /^more presence: from juliet/],
])('a server that %s is refuted (%$)', async ([, property, tamper, fault]) => {
  expect(await faultOf(property({ tamper }), visit)).toMatch(fault);
});

const [desk, romeo, room] = ['juliet@verona.test/desk', 'romeo@verona.test/phone', 'garden@rooms.verona.test'];
const order: MessageStep = { by, does: 'message', to: 'romeo@verona.test', type: 'chat', content: 'text' };
const join: Step = { by, does: 'join', room };
const stop: Step = { by: 'verona.test', does: 'stop' };

/** Sends the first message again, before each later one. */
function repeating(): Tamper {
  const seen: string[] = [];
  return (xml) => (seen.push(xml) > 1 ? [...seen.slice(0, 1), xml] : [xml]);
}

const noCarbons: Tamper = (xml) => (parse(xml).getChild('sent') === undefined ? [xml] : []);
const noGoodbye = where(isPresence('unavailable', true), never);

test.for<[string, typeof first, Step[][], Tamper]>([
  ['not again', first, [[order], [{ by: romeo, does: 'close' }], [order]], where(isFromUser, repeating())],
  ['carbons', first, [[order]], noCarbons],
  ['said in rooms', first, [[join, { by, does: 'speak', room }]], where(({ id }) => id === 's1', never)],
  ['subscribed', first, [[{ by, does: 'speak', room }]], where(({ from }) => from === room, never)],
  ['once', first, [[{ by, does: 'speak', room }]], where(({ from }) => from === room, twice)],
  ['goodbyes of rooms', second, [[join], [stop]], noGoodbye],
  ['goodbyes of rooms', second, [[join], [{ by, does: 'hide' }]], noGoodbye],
])(
  'the obligation "%s" refutes a wrong server where the real one passes (%$)',
  async ([kind, property, rounds, tamper]) => {
    const traits = { [desk]: ['carbons'], [romeo]: ['unnamed'] } as const;
    expect(await faultOf(property(), rounds, traits)).toBeUndefined();
    expect(await faultOf(property({ tamper }), rounds, traits)).toMatch(new RegExp(`^${kind}:`));
  },
);

const dismissal: Step[][] = [[join], [{ by: stop.by, does: 'dismiss', of: by, ends: [by] }]];
const busyStop: Step[] = [{ ...order, by: stop.by }, { by: stop.by, does: 'load' }, stop];
const whisper: Step[][] = [[join, { ...join, by: romeo }], [{ by: romeo, does: 'whisper', room, to: by }]];

test.for<[string, typeof first, Step[][], Tamper]>([
  ['an announcement', first, [[{ by: stop.by, does: 'announce' }]], where(({ type }) => type === 'headline', never)],
  ['a private message in a room', first, whisper, where(({ id }) => id === 's1', never)],
  ['a message that a stop has crossed', first, [busyStop], where(({ id }) => id === 'm1', never)],
  ['a goodbye at an administrator’s command', second, dismissal, noGoodbye],
  ['a goodbye at a fault of the core', second, [[join], [{ by, does: 'close', how: 'server fault' }]], noGoodbye],
])('a server that drops %s is refuted where the real one passes', async ([, property, rounds, tamper]) => {
  expect(await faultOf(property(), rounds, {}, [], ['administrator'])).toBeUndefined();
  expect(await faultOf(property({ tamper }), rounds, {}, [], ['administrator'])).toMatch(
    /^(arrivals|said in|goodbyes)/,
  );
});

test('a server that gives a room’s message only to the client that presence would choose is refuted', async () => {
  const rounds: Step[][] = [[{ by, does: 'available', priority: 0 }], [{ by: romeo, does: 'speak', room }]];
  let copies = 0;
  const once = where(
    ({ from, to }) => from === room && to.startsWith('juliet'),
    (xml) => ((copies += 1) === 1 ? [xml] : []),
  );
  expect(await faultOf(first(), rounds)).toBeUndefined();
  expect(await faultOf(first({ tamper: once }), rounds)).toMatch(/^at every client: s1 at juliet/);
});

const kinds = (Object.keys(contents) as Content[]).filter((content) => content !== 'burst');

test('each kind of message arrives, with and without a type, at once and after a login', async () => {
  const all = kinds.flatMap((content) => (['chat', 'none'] as const).map((type) => ({ ...order, type, content })));
  const rounds: Step[][] = [all, [{ by: romeo, does: 'close' }], all];
  expect(await faultOf(first(), rounds, { [desk]: ['carbons'] })).toBeUndefined();
});

test.for(kinds)('a server that drops each %s message is refuted', async (content) => {
  const tamper = where(isFromUser, never);
  expect(await faultOf(first({ tamper }), [[{ ...order, content }]])).toMatch(/^arrivals: m1/);
});

test('the histories have each kind of message, messages without a type, and contacts', () => {
  const drawn = draw(histories('messages'), { seed: 1, numRuns: 100, unbiased: true });
  const messages = drawn.flatMap(({ rounds }) => rounds.flat().filter((step) => step.does === 'message'));
  expect(new Set(messages.map(({ content }) => content))).toEqual(new Set(Object.keys(contents)));
  expect(messages.map(({ type }) => type)).toContain('none');
  expect(new Set(drawn.map(({ contacts = [] }) => Math.sign(contacts.length)))).toEqual(new Set([0, 1]));
});

test('a server that drops messages to a contact who is seen to have gone is refuted only with contacts', async () => {
  const rounds: Step[][] = [[by, romeo].map((each) => ({ by: each, does: 'available', priority: 0 }))];
  rounds.push([{ by: romeo, does: 'unavailable' }], [order]);
  const wrong = (): Tamper => {
    let isSeenGone = false;
    return (xml) => {
      const { from, to, type } = parse(xml).attrs;
      isSeenGone ||= from === romeo && type === 'unavailable' && to?.startsWith('juliet') === true;
      return isSeenGone ? where(isFromUser, never)(xml) : [xml];
    };
  };
  const contacts = [['juliet@verona.test', 'romeo@verona.test']] as const;
  expect(await faultOf(first({ tamper: wrong() }), rounds)).toBeUndefined();
  expect(await faultOf(first(), rounds, {}, contacts)).toBeUndefined();
  expect(await faultOf(first({ tamper: wrong() }), rounds, {}, contacts)).toMatch(/^arrivals/);
});

test('a chat state may wait only for an inactive client, and may be replaced at a detached one', async () => {
  const typing: Step = { ...order, content: 'typing' };
  delivery.allowances.clear();
  expect(await faultOf(first(), [[{ by: romeo, does: 'inactive' }], [typing]])).toBeUndefined();
  expect(delivery.allowances.get('deferred')).toBeGreaterThan(0);
  const toDesk: Step[][] = [[{ by, does: 'inactive' }], [{ ...typing, by: romeo, to: desk }]];
  expect(await faultOf(first({ tamper: where(isFromUser, never) }), toDesk)).toMatch(/^arrivals/);
  const detached: Step[][] = [[{ by: romeo, does: 'disconnect' }], [typing, typing]];
  expect(await faultOf(first(), detached, { [romeo]: ['resumes'] })).toBeUndefined();
});

test.for(['unavailable', 'invisible', 'close'] as const)('Openfire loses a goodbye after %s', async (does) => {
  vi.stubEnv('WAYSTATE_OPENFIRE', '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  const arrival: Step[] = [
    { by, does: 'available', priority: 0 },
    { by, does: 'join', room: 'hall@rooms.mantua.test' },
  ];
  expect(await faultOf(second(), [arrival, [{ by, does }]])).toMatch(/^goodbyes of rooms/);
});

test('Openfire loses a goodbye with two workers too, where the real server tells it', async () => {
  const rounds: Step[][] = [
    [
      { by, does: 'available', priority: 0 },
      { by, does: 'join', room: 'hall@rooms.mantua.test' },
    ],
  ];
  expect(await faultOf(second(), rounds, {}, [], ['workers'])).toBeUndefined();
  vi.stubEnv('WAYSTATE_OPENFIRE', '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await faultOf(second(), rounds, {}, [], ['workers'])).toMatch(/^goodbyes of rooms/);
});

test.for([
  ['holds', true, /whole/],
  ['fails too', false, /part/],
] as const)('a property fails, and its plainer part %s', async ([, isHolding, fault]) => {
  const propertyOf = (name: string, holds: boolean) =>
    fc.property<[History, fc.Scheduler]>(histories('visits'), fc.scheduler(), async ({ rounds }) => {
      if (!holds && rounds.length > 0) throw new Error(name);
    });
  const checked = check(propertyOf('whole', false), new Obligations('welcomes'), propertyOf('part', isHolding));
  await expect(checked).rejects.toThrow(new RegExp(`times:\\n  round 0: [^;\\n]+\\n  ${fault.source}\\n  again: `));
});

test('an alert is owed to a desk without presence while the phone is detached, and its wait is counted', async () => {
  const rounds: Step[][] = [
    [{ by, does: 'available', priority: 0 }],
    [by, desk].map((client) => ({ by: client, does: 'disconnect' })),
    [{ by: romeo, does: 'message', to: 'juliet@verona.test', type: 'headline', content: 'text' }],
    [{ by: desk, does: 'logIn' }],
  ];
  const traits = { [by]: ['resumes'], [desk]: ['resumes'] } as const;
  delivery.allowances.clear();
  expect(await faultOf(first(), rounds, traits)).toBeUndefined();
  // In each of the two plays: the two sessions, and the alert.
  expect(delivery.allowances.get('connection-lost')).toBe(6);
  const tamper = where(isFromUser, (xml) => [xml.includes('<delay') ? '<presence/>' : xml]);
  expect(await faultOf(first({ tamper }), rounds, traits)).toMatch(/^arrivals: m1 at juliet@verona.test with presence/);
});

test('a message that a detached phone has had may come late to the desk, but only with a stamp', async () => {
  const chat = (to: string): Step[] => [{ by: romeo, does: 'message', to, type: 'chat', content: 'text' } as Step];
  const rounds: Step[][] = [
    [{ by, does: 'available', priority: 0 }],
    [by, desk].map((client) => ({ by: client, does: 'disconnect' })),
    chat('juliet@verona.test'),
    chat(desk),
    [{ by: desk, does: 'logIn' }],
  ];
  const traits = { [by]: ['resumes'], [desk]: ['resumes'] } as const;
  expect(await faultOf(first(), rounds, traits)).toBeUndefined();
  const tamper = where(isFromUser, (xml) => [xml.replace(/<delay .*?(\/>|<\/delay>)/, '')]);
  expect(await faultOf(first({ tamper }), rounds, traits)).toMatch(/^in order: m1/);
});

test('a chat state ends with the BOSH session that it names, and a text goes on to the desk', async () => {
  const roundsWith = (content: Content): Step[][] => [
    [
      { by, does: 'message', to: by, type: 'chat', content },
      { by, does: 'close' },
    ],
    [{ by: desk, does: 'message', to: 'romeo@verona.test', type: 'chat', content: 'text' }],
  ];
  const traits = { [by]: ['bosh'] } as const;
  expect(await faultOf(first(), roundsWith('typing'), traits)).toBeUndefined();
  expect(await faultOf(first(), roundsWith('text'), traits)).toBeUndefined();
  const tamper = where(({ id }) => id === 'm1', never);
  expect(await faultOf(first({ tamper }), roundsWith('text'), traits)).toMatch(/^arrivals: m1/);
});

test('a message for a BOSH client that logs out may reach the desk behind one for the account', async () => {
  const round: Step[] = [
    { ...order, to: by },
    { ...order, to: 'juliet@verona.test' },
    { by, does: 'close' },
  ];
  const examples = underSchedulers({ traits: { [by]: ['bosh'] }, rounds: [round] });
  delivery.allowances.clear();
  await fc.assert(first(), { examples, numRuns: examples.length, endOnFailure: true });
  expect(delivery.allowances.get('other-address')).toBeGreaterThan(0);
});

test('so may one that presence has given to that client, behind one for the desk', async () => {
  const desk = 'juliet@verona.test/desk';
  const round: Step[] = [
    { ...order, by, to: 'juliet@verona.test' },
    { ...order, by, to: desk },
    { by, does: 'close' },
  ];
  const rounds: Step[][] = [[{ by, does: 'available', priority: 0 }], round];
  const examples = underSchedulers({ traits: { [by]: ['bosh'] }, rounds });
  delivery.allowances.clear();
  await fc.assert(first(), { examples, numRuns: examples.length, endOnFailure: true });
  expect(delivery.allowances.get('other-address')).toBeGreaterThan(0);
});

test('a message for a deaf client that logs out over BOSH in its login goes on to the desk', async () => {
  const from = (to: string): Step =>
    ({ by: 'nurse@mantua.test/desk', does: 'message', to, type: 'chat', content: 'text' }) as Step;
  const close: Step = { by, does: 'close' };
  const rounds: Step[][] = [
    [{ by: 'nurse@mantua.test/desk', does: 'reveal' }, from('romeo@verona.test'), from(by), close, close],
  ];
  const traits = { [by]: ['acknowledges', 'deaf', 'bosh', 'slow'], 'nurse@mantua.test/desk': ['slow'] } as const;
  expect(await faultOf(first(), rounds, traits)).toBeUndefined();
});

test.for([
  { where: 'another server', to: 'nurse@mantua.test', deployment: [] },
  { where: 'another worker', to: 'romeo@verona.test', deployment: ['workers'] },
] as const)('a backend’s chat state does not overtake its text on the way to $where', async ({ to, deployment }) => {
  const round = (['text', 'typing', 'text'] as const).map((content) => {
    return { ...order, by: senders['message.send'], to, content };
  });
  expect(await faultOf(first(), [round], {}, [], deployment)).toBeUndefined();
});

test('a backend’s error may overtake its text, which is counted', async () => {
  const text = { ...order, by: senders['message.send'], to: 'juliet@verona.test' };
  delivery.allowances.clear();
  expect(await faultOf(first(), [[text, { ...text, to: by, type: 'error' } as Step]])).toBeUndefined();
  expect(delivery.allowances.get('behind-an-error')).toBeGreaterThan(0);
});

test('what was written again to a BOSH client that logs out in its login comes once to the desk', async () => {
  const [close, toJuliet] = [{ by, does: 'close' } as const, { ...order, to: 'juliet@verona.test' }];
  const rounds = [[close], [{ ...toJuliet, by: 'nurse@mantua.test/desk' }, { ...toJuliet, by: romeo }, close]];
  const examples = underSchedulers({ traits: { [by]: ['acknowledges', 'deaf', 'bosh'] }, rounds });
  delivery.allowances.clear();
  await fc.assert(first(), { examples, numRuns: examples.length, endOnFailure: true });
  expect(delivery.allowances.get('requeued')).toBeUndefined();
});

test('a server that takes the second of two equal messages for a repetition is refuted', async () => {
  const seen = new Set<string>();
  const tamper = where(isFromUser, (xml) => (seen.size < seen.add('m1').size ? [xml] : []));
  expect(await faultOf(first({ tamper }), [[{ ...order, content: 'twice' }]])).toMatch(/^each time: m1/);
});

test('a property that judges nothing fails', async () => {
  const idle = fc.property<[History, fc.Scheduler]>(histories('visits'), fc.scheduler(), async () => {});
  await expect(check(idle, new Obligations('welcomes'))).rejects.toThrow('No obligation was judged of: welcomes');
});

test('a history without presence keeps only its opt-outs and their ends', () => {
  const [optOut, optIn] = [-1, 0].map((priority) => ({ by, does: 'available', priority }) as const);
  const steps = [optIn, { by, does: 'invisible' }, optOut, { by, does: 'join', room: 'hall' }, optIn, optIn] as Step[];
  const [erased = []] = withoutPresence({ traits: {}, rounds: [steps] }).rounds;
  expect(erased.map(({ does }) => does)).toEqual(['logIn', 'logIn', 'available', 'logIn', 'unavailable', 'logIn']);
});

/** Puts the bug into the table that every server runs: unavailable presence closes the route. */
function addWrongWire(): void {
  Object.assign(wires, { presence: { broadcastUnavailable: { to: 'route', event: { type: 'route.abandoned' } } } });
  onTestFinished(() => void Reflect.deleteProperty(wires, 'presence'));
}

test.for([
  { by, does: 'close' },
  { by, does: 'available', priority: -1 },
] as const)('a lost message was owed to the client that could take it, not to its twin: $does', async (step) => {
  const twin = CLIENTS.find((client) => client !== by && client.startsWith('juliet@'));
  const message = { by: 'romeo@verona.test/phone', does: 'message', type: 'chat', content: 'text' } as const;
  const rounds = [[step], [{ ...message, to: 'juliet@verona.test' }]];
  expect(await faultOf(first({ tamper: where(isFromUser, never) }), rounds)).toMatch(/^arrivals/);
  const ending = delivery.endingOf(new AssertionError({}));
  expect([ending.about, ending.missed]).toEqual([twin, 'Message m1']);
});

test('with a wire from presence to the route, both guarantees fail', async () => {
  const rounds: Step[][] = [
    [
      { by, does: 'available', priority: 0 },
      { by, does: 'join', room: 'hall@rooms.mantua.test' },
    ],
    [{ by, does: 'unavailable' }],
    [{ by: 'romeo@verona.test/phone', does: 'message', to: by, type: 'chat', content: 'text' }],
  ];
  const faults = async () => [await faultOf(first(), rounds), await faultOf(second(), rounds)];
  expect(await faults()).toEqual([undefined, undefined]);
  addWrongWire();
  expect(await faults()).toEqual([expect.stringMatching(/^arrivals/), expect.stringMatching(/^goodbyes of rooms/)]);
});

test.for([
  { wiring: 'the wires', isWrong: false, fate: 'delivered' },
  { wiring: 'a wire from presence to the route', isWrong: true, fate: 'stored' },
])('a server on sockets with $wiring: a message for an unavailable client is $fate', async (expected) => {
  if (expected.isWrong) addWrongWire();
  const ports = { c2s: false, c2sTls: 0, http: false, https: false } as const;
  const server = await createServer({ memory: true, ports, logLevel: 'error' });
  onTestFinished(() => server.stop());
  await server.accounts.create('juliet', 'a long secret');
  const juliet = await Connection.open(server.addresses.c2sTls, 'tls');
  onTestFinished(() => juliet.drop());
  await juliet.logIn('juliet', 'a long secret', 'phone');
  await juliet.ask('<presence/>');
  expect((await juliet.ask('<presence type="unavailable"/>')).attrs.type).toBe('unavailable');
  const { fate } = await server.sendMessage({ to: 'juliet', body: 'Hello' });
  expect(fate).toBe(expected.fate);
  if (!expected.isWrong) expect((await juliet.element()).getChildText('body')).toBe('Hello');
});

test('a failure on a stanza host is told as a story, whose step 0 has all that it needs on short lines', async () => {
  const history: History = { deployment: ['stanzaHost', 'late', 'sqlite', 'lowest'], traits: {}, rounds: [[order]] };
  const [scheduler] = draw(fc.scheduler(), { seed: 1, numRuns: 1 });
  const failing = first({}, () => expect.unreachable('at the first rest'));
  const story = (await tellHistory(failing, delivery, [history, scheduler!], 'host', 'host')) ?? '';
  expect(story.replaceAll(/\s+/g, ' ')).toMatch(
    /createStanzaHost.* the history permits .* writes m1 to Romeo .* reads/,
  );
  expect(story.split('\n').filter((line) => line.length > 120)).toEqual([]);
});
