/** What a stranger does in one visit, drawn from the XML fuzzer and the lists of the simulator's clients. @module */
import * as fc from 'fast-check';
import { escapeXML } from 'ltx';
import { contents, presences, requests, roomCommands } from '../../../properties/simulator/client/stanzas.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { readerLimits } from '../../../src/inspector/play/client-xml.ts';
import { accepted, character, payload, text } from '../../src/core/xml/payloads.ts';
import { header } from '../../src/core/xml/streams.ts';

/** Whom a stranger can reach. */
export interface Targets {
  /** The addresses of the bystanders at the other server. */
  readonly people: readonly string[];
  readonly rooms: readonly string[];
  readonly nicks: readonly string[];
}

/** The names are escaped for XML. */
export interface Visit {
  readonly name: string;
  readonly resource: string;
  /** The presence that enters a room, if the visit is to one. */
  readonly entry: string;
  readonly stanza: string;
  /** How often the stanza is sent, in one write. */
  readonly times: number;
}

const { maxStanzaBytes, maxDepth, maxAttributes } = readerLimits;
const oneOf = <T>(values: readonly T[]): fc.Arbitrary<T> => fc.constantFrom(...values);
/** A peer refuses a stanza for its first oddity, which would hide the others if each part were odd too often. */
const orElse = (usual: string, odd: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.oneof({ weight: 3, arbitrary: fc.constant(usual) }, odd);

/** Names on which the stringprep of RFC 6122 and the PRECIS of RFC 7622 disagree, and any others. */
const oddName = fc
  .oneof(
    oneOf([
      'Dana דנה',
      'דנה1',
      'a😀',
      'Straße',
      'ς',
      'İ',
      'ﬁⅣ',
      'e\u0301',
      'a\u00adb',
      'ꭰ',
      'ᲐᲑ',
      'a/b@c',
      `<'&">`,
      ' a ',
    ]),
    oneOf([128, 341, 1_023]).chain((length) => oneOf(['n', 'é', '日']).map((letter) => letter.repeat(length))),
    fc.array(character, { minLength: 1, maxLength: 3 }).map((codes) => String.fromCodePoint(...codes)),
  )
  .map((name) => escapeXML(name));

const language = orElse(
  '',
  fc.oneof(oneOf(['en', 'zh-Hant-TW', 'ru_RU', 'C.UTF-8', '']), text).map((tag) => ` xml:lang="${tag}"`),
);

/** Values of the RFC's own elements that its schema doesn't have. */
const oddValue = fc
  .tuple(
    oneOf(['show', 'priority', 'status', 'body', 'subject', 'thread']),
    language,
    fc.oneof(fc.constant('online'), text),
    fc.nat(1),
  )
  .map(([name, tag, value, more]) => `<${name}${tag}>${value}</${name}>`.repeat(1 + more));

/** Sizes around the limits of the peers and of this server. Quotes and `>` grow when a server escapes them. */
const large = fc.oneof(
  fc
    .tuple(oneOf([9_000, 11_000, 60_000, maxStanzaBytes - 4_000]), oneOf(['x', '>', "'", '&amp;', '日', '<a/>']))
    .map(([bytes, unit]) => unit.repeat(bytes / Buffer.byteLength(unit)))
    .map((all) => (all.startsWith('<') ? `<x xmlns="urn:x">${all}</x>` : `<body>${all}</body>`)),
  fc.constant('<x xmlns="urn:x">'.repeat(maxDepth - 1) + '</x>'.repeat(maxDepth - 1)),
  fc.constant(`<x xmlns="urn:x"${Array.from({ length: maxAttributes - 1 }, (_, at) => ` a${at}=""`).join('')}/>`),
);

const ofMessage = oneOf(Object.values(contents).map(({ xml }) => xml));
const ofPresence = oneOf(Object.values(presences).map((children) => children(1)));
const children = (usual: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.tuple(usual, fc.oneof(fc.constant(''), payload, payload, oddValue, large)).map((parts) => parts.join(''));

function stanza(name: string, to: string, types: readonly string[], inner: fc.Arbitrary<string>): fc.Arbitrary<string> {
  return fc
    .tuple(oneOf(types), orElse('odd', text), language, inner)
    .map(([type, id, tag, all]) => {
      const used = ['p', 'q', 'ሀ'].filter((prefix) => new RegExp(`[<\\s]${prefix}:`).test(all));
      const declared = used.map((prefix) => ` xmlns:${prefix}="urn:prefix"`).join('');
      return `<${name} to="${to}"${type && ` type="${type}"`} id="${id}"${tag}${declared}>${all}</${name}>`;
    })
    .filter((xml) => accepted(`${header}${xml}<end/>`).at(-1)?.name === 'end');
}

const bareOf = (jid: string): string => jid.replace(/\/.*/, '');

function toPerson(full: string): fc.Arbitrary<string> {
  const [bare, domain] = [bareOf(full), bareOf(full).replace(/.*@/, '')];
  // A request without an address stays at the stranger's own server.
  const iqs = Object.values(requests).map((request): readonly string[] => request({ bare, full, domain }));
  return oneOf([bare, full]).chain((to) =>
    fc.oneof(
      {
        weight: 3,
        arbitrary: stanza('message', to, ['chat', 'chat', '', 'headline', 'groupchat', 'error'], children(ofMessage)),
      },
      stanza('presence', to, ['', '', 'subscribe', 'unavailable', 'probe', 'error'], children(ofPresence)),
      stanza('iq', to, ['get', 'set', 'result', 'error'], fc.oneof(payload, large)),
      oneOf(iqs).chain(([type = '', query = '', target = to]) => stanza('iq', target, [type], fc.constant(query))),
    ),
  );
}

function inRoom(room: string, nicks: readonly string[]): fc.Arbitrary<readonly [entry: string, stanza: string]> {
  const entering = ofPresence.map((usual) => `<x xmlns="${NS.muc}"><history maxstanzas="0"/></x>${usual}`);
  const command = oneOf(Object.values(roomCommands)).map((make) => make(nicks[0] ?? '', 'nobody@nowhere.test'));
  return fc
    .tuple(fc.oneof(fc.constant('stranger'), oddName), oddName, oneOf(nicks))
    .chain(([nick, next, other]) =>
      fc.tuple(
        stanza('presence', `${room}/${nick}`, [''], entering),
        fc.oneof(
          { weight: 3, arbitrary: stanza('message', room, ['groupchat'], children(ofMessage)) },
          stanza('message', `${room}/${other}`, ['chat'], children(ofMessage)),
          stanza('presence', `${room}/${nick}`, ['', '', 'unavailable'], children(ofPresence)),
          stanza('presence', `${room}/${next}`, [''], ofPresence),
          stanza('iq', room, ['set'], command),
        ),
      ),
    );
}

/** Visits whose XML this server reads. A burst is no larger than the largest stanza, which Prosody reads in 9 s. */
export function visits({ people, rooms, nicks }: Targets): fc.Arbitrary<Visit> {
  const deed = fc.oneof(
    oneOf(people).chain((full) => toPerson(full).map((xml) => ['', xml] as const)),
    oneOf(rooms).chain((room) => inRoom(room, nicks)),
  );
  return fc
    .tuple(orElse('stranger', oddName), orElse('desk', oddName), deed, oneOf([1, 1, 1, 3, 50]))
    .map(([name, resource, [entry, xml], burst]) => {
      const times = Math.min(burst, Math.floor(maxStanzaBytes / Buffer.byteLength(xml)));
      return { name, resource, entry, stanza: xml, times };
    });
}
