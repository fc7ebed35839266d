/** Drawn histories. The payloads are all that the project's scenarios have, spelled in drawn ways, so a new scenario
 *  widens them. @module */
import { globSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { FAR } from './worlds.ts';

export const seats = ['juliet@localhost/a', 'juliet@localhost/b', 'romeo@localhost/a', 'tybalt@localhost/a'];

export type Act =
  | { do: 'log in'; seat: number; acks: 'none' | 'acks' | 'resumable'; presence: boolean }
  | { do: 'send'; seat: number; xml: string; isFeature?: true }
  | { do: 'far'; xml: string }
  | { do: 'close' | 'drop' | 'resume' | 'go silent'; seat: number }
  | { do: 'pass'; ms: number }
  | { do: 'crash' };

const MUC = 'http://jabber.org/protocol/muc';
const ROOM = `room@${FAR}`;

/** By the name of the stanza, then by name and namespace, so that a rare kind is drawn as often as a common one. */
const corpus = new Map(['message', 'presence', 'iq'].map((name) => [name, new Map<string, Set<string>>()]));

const ofExample = /jabber:iq:roster|urn:xmpp:(blocking|push)|disco#info/;

function addPayloads(name: string, xml: string): void {
  for (const child of parse(xml).getChildElements()) {
    const [kinds, kind] = [corpus.get(name)!, `${child.name} ${child.attrs['xmlns']}`];
    // A pattern is no payload. The example answers only the usual requests of its features, which `features` has.
    if (/[{*]/.test(`${child}`) || (name === 'iq' && ofExample.test(kind)) || /:mam|protocol\/offline/.test(kind))
      continue;
    kinds.set(kind, (kinds.get(kind) ?? new Set()).add(`${child}`));
  }
}

for (const file of globSync('../../scenarios/**/*.txt', { cwd: import.meta.dirname }).sort()) {
  const text = readFileSync(`${import.meta.dirname}/${file}`, 'utf8');
  for (const [line, name] of text.matchAll(/^ *<(message|presence|iq)\b.*<\/\1>$/gm)) addPayloads(name!, line);
}
for (const by of ['juliet@localhost', 'Romeo@localhost.', ROOM])
  addPayloads('message', `<message><stanza-id xmlns="urn:xmpp:sid:0" by="${by}" id="forged"/></message>`);
addPayloads('message', '<message><delay xmlns="urn:xmpp:delay" stamp="2002-09-10T23:08:25Z"/></message>');
addPayloads('iq', '<iq><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq>');

const often = <T>(common: fc.Arbitrary<T>, rare: fc.Arbitrary<T>, weight = 9) =>
  fc.oneof({ arbitrary: common, weight }, { arbitrary: rare, weight: 1 });

function prefixed(element: Element): Element {
  const { xmlns, ...attrs } = element.attrs;
  if (xmlns === undefined) return element;
  const rename = (each: Element): void => {
    each.name = `p:${each.name}`;
    for (const child of each.getChildElements()) if (child.attrs['xmlns'] === undefined) rename(child);
  };
  rename(element);
  return Object.assign(element, { attrs: { ...attrs, 'xmlns:p': xmlns } });
}

const withAttribute = (element: Element, key: string, value: string): string =>
  `${Object.assign(element, { attrs: { ...element.attrs, [key]: value } })}`;

const reserved = ['http://www.w3.org/XML/1998/namespace', 'http://www.w3.org/2000/xmlns/'];
const anyAttribute = fc.tuple(
  fc.constantFrom('xmlns', 'xmlns:q', 'xmlns:xml', 'xmlns:xmlns', 'q:a', 'xml:lang', 'a', '\u2c00'),
  fc.constantFrom('', 'urn:example', 'urn:an{example}', 'jabber:client', 'jabber:server', ...reserved),
);
/** Broken XML ends the stream of a component, and `deliver` has no stream to end. */
const wellFormedAttribute = fc.tuple(
  fc.constantFrom('xmlns', 'xmlns:q', 'xml:lang', 'a', '\u2c00'),
  fc.constantFrom('urn:example', 'urn:an{example}'),
);

function payload(name: string, attribute: fc.Arbitrary<[string, string]>) {
  const text = fc.oneof(...[...corpus.get(name)!.values()].map((all) => fc.constantFrom(...all)));
  const odd = fc.oneof(
    text.map((xml) => `${prefixed(parse(xml))}`),
    fc.tuple(text, attribute).map(([xml, [key, value]]) => withAttribute(parse(xml), key, value)),
  );
  return often(text, odd, 5);
}

const here = fc.constantFrom(...seats, ...seats, 'juliet@localhost', 'juliet@localhost', 'romeo@localhost');
const there = fc.constantFrom(`paris@${FAR}`, `paris@${FAR}/a`, `${ROOM}/nick`, `${ROOM}/nick`, ROOM, FAR);
const unusual = fc.constantFrom(
  ...['localhost', 'localhost/x', 'nobody@localhost', 'juliet@localhost/z', 'Juliet@LOCALHOST/a', 'juliet@localhost.'],
  ...['a@b@c', '', 'x@unknown.test', 'x@unknown.test/nick'],
);
const types = {
  message: often(
    fc.constantFrom('chat', 'chat', undefined),
    fc.constantFrom('normal', 'headline', 'groupchat', 'error', 'odd'),
    3,
  ),
  // Subscriptions are among `features`.
  presence: often(fc.constantFrom(undefined, undefined, 'unavailable'), fc.constantFrom('probe', 'error', 'odd'), 4),
  iq: often(fc.constantFrom('get', 'set'), fc.constantFrom('result', 'error', 'odd', undefined), 5),
};

type Optional = fc.Arbitrary<string | undefined>;
const none = fc.constant(undefined);

function xmlOf(name: string, attrs: object, content = ''): string {
  const head = Object.entries(attrs).map(([key, value]) => (value === undefined ? '' : ` ${key}="${value}"`));
  return `<${name}${head.join('')}>${content}</${name}>`;
}

function stanza(from: Optional, to: Optional, attribute: fc.Arbitrary<[string, string]>) {
  const id = often<string | undefined>(
    fc.nat(999_999).map((number) => `d${number}`),
    none,
    20,
  );
  const kinds = Object.entries(types).map(([name, type]) => {
    const some = fc.array(payload(name, attribute), { maxLength: 2 });
    const children = name === 'iq' ? often(fc.tuple(payload(name, attribute)), some as never) : some;
    return fc.tuple(fc.record({ from, to, type, id }), children, fc.boolean()).map(([attrs, all, hasBody]) => {
      return xmlOf(name, attrs, (name === 'message' && hasBody ? '<body>text</body>' : '') + all.join(''));
    });
  });
  return fc.oneof(...kinds);
}

const occupant = fc.constantFrom(`${ROOM}/nick`, `${ROOM}/nick`, `${ROOM}/other`);
const status = (...codes: number[]): string =>
  `<x xmlns="${MUC}#user">${codes.map((code) => `<status code="${code}"/>`).join('')}</x>`;
const error = (name: string): string =>
  `<error type="cancel"><${name} xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error>`;
const presenceOf = (...forms: [type: string | undefined, content: string][]) => fc.constantFrom(...forms);

const toRoom = fc
  .tuple(occupant, presenceOf([undefined, `<x xmlns="${MUC}"/>`], [undefined, ''], ['unavailable', '']))
  .map(([to, [type, content]]) => xmlOf('presence', { to, type }, content));
const roomAnswers = presenceOf(
  [undefined, status(110)],
  [undefined, status(110)],
  ['unavailable', status(110)],
  ['unavailable', status(110, 303)],
  ['unavailable', ''],
  ['error', error('conflict')],
  ['error', error('remote-server-timeout')],
);
const fromRoom = fc
  .tuple(occupant, fc.constantFrom(seats[0], seats[0], seats[2]), roomAnswers)
  .map(([from, to, [type, content]]) => xmlOf('presence', { from, to, type }, content));
const visibility = fc
  .constantFrom('invisible probe="true"', 'invisible', 'visible')
  .map((tag) => `<iq type="set" id="d0"><${tag} xmlns="urn:xmpp:invisible:1"/></iq>`);

const request = (type: string, child: string): string => `<iq type="${type}" id="d0">${child}</iq>`;
const party = fc.constantFrom('juliet@localhost', 'romeo@localhost', 'tybalt@localhost', `paris@${FAR}`);
const enableCarbons = request('set', '<enable xmlns="urn:xmpp:carbons:2"/>');
const enablePush = (at: number): string =>
  request('set', `<enable xmlns="urn:xmpp:push:0" jid="push@${FAR}" node="${seats[at]}"/>`);
const blocking = fc
  .tuple(fc.constantFrom('block', 'block', 'unblock'), party)
  .map(([name, jid]) => request('set', `<${name} xmlns="urn:xmpp:blocking"><item jid="${jid}"/></${name}>`));
const subscription = fc
  .tuple(party, fc.constantFrom('subscribe', 'subscribed', 'unsubscribe', 'unsubscribed'))
  .map(([to, type]) => xmlOf('presence', { to, type }));
const features = fc.oneof(
  fc.constantFrom('inactive', 'inactive', 'active').map((name) => `<${name} xmlns="urn:xmpp:csi:0"/>`),
  fc.constantFrom(
    request('set', '<query xmlns="urn:xmpp:mam:2"/>'),
    request('get', '<query xmlns="jabber:iq:roster"/>'),
    request('get', '<blocklist xmlns="urn:xmpp:blocking"/>'),
    request('set', '<disable xmlns="urn:xmpp:carbons:2"/>'),
  ),
  blocking,
  subscription,
);

const seat = fc.nat(seats.length - 1);
const act = <const Do extends Act['do']>(name: Do, fields: Record<string, fc.Arbitrary<unknown>> = {}) =>
  fc.record({ do: fc.constant(name), ...fields }) as fc.Arbitrary<Act>;
const logIn = (at: fc.Arbitrary<number>) =>
  act('log in', { seat: at, acks: fc.constantFrom('none', 'acks', 'resumable'), presence: fc.boolean() });

/** A client's `from` is not drawn: RFC 6120 §8.1.2.1 lets a server overwrite a wrong one, as the stanza host does, or
 *  end the stream. */
const ofClient = stanza(none, often(fc.oneof(here, here, there, none), unusual), anyAttribute);
const ofFar = stanza(there, often(here, fc.constantFrom('localhost', 'nobody@localhost')), wellFormedAttribute);

const weighted: [number, fc.Arbitrary<Act>][] = [
  [4, logIn(seat)],
  [16, act('send', { seat, xml: ofClient })],
  [6, act('far', { xml: ofFar })],
  [4, act('send', { seat: fc.constantFrom(0, 0, 2), xml: toRoom })],
  [4, act('far', { xml: fromRoom })],
  [1, act('send', { seat, xml: visibility })],
  [6, act('send', { seat, xml: features, isFeature: fc.constant(true) })],
  ...(['close', 'drop', 'resume', 'go silent'] as const).map((name): [number, fc.Arbitrary<Act>] => [
    2,
    act(name, { seat }),
  ]),
  [3, act('pass', { ms: fc.constantFrom(1_000, 4_000, 10_000, 200_000) })],
  [1, act('crash')],
];

const acts = fc.oneof(...weighted.map(([weight, arbitrary]) => ({ weight, arbitrary })));

/** A first login, with what a client enables then. */
const firstLogIn = (at: number) =>
  fc
    .tuple(logIn(fc.constant(at)), fc.subarray([enableCarbons, enablePush(at)]))
    .map(([login, all]) => [login, ...all.map((xml): Act => ({ do: 'send', seat: at, xml, isFeature: true }))]);

export const history: fc.Arbitrary<Act[]> = fc
  .tuple(...seats.map((_, at) => firstLogIn(at)), fc.array(acts, { minLength: 4, maxLength: 14, size: 'max' }))
  .map((all) => all.flat());

export function describeAct({ do: what, ...fields }: Act): string {
  const { seat, acks, presence, xml, ms } = fields as Partial<Extract<Act, { do: 'log in' }>> & Record<string, never>;
  return [seats[seat ?? -1], what, acks, presence && 'with presence', xml, ms].filter(Boolean).join(' ');
}
