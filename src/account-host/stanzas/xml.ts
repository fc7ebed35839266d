/** The XML of the stanza host: plain elements that nobody changes, checked as they come in, and written as text. Spec:
 *  RFC 6120 §4.8, §4.9, §8.3, §11. @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { STANZA_ERRORS, errorTypes, isAnswer, isMalformed } from '../../../machines/stanzas/errors.ts';
import { StreamFault as XmlFault, endOfName } from '../../../machines/stanzas/names.ts';
import { qualify } from '../../../machines/stanzas/namespaces.ts';
import type { NamespaceContext } from '../../../machines/stanzas/namespaces.ts';
import { isPortable, mayBeUnportable, portableCopyOf } from '../../../machines/stanzas/portable.ts';
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import type { StanzaHostLimits, StanzaHostOptions } from './api.ts';

export const CLIENT = 'jabber:client';
export const BIND = 'urn:ietf:params:xml:ns:xmpp-bind';
export const SM = 'urn:xmpp:sm:3';
export const PING = 'urn:xmpp:ping';
export const ROSTER = 'jabber:iq:roster';
export const STREAMS = 'http://etherx.jabber.org/streams';
const STREAM_ERRORS = 'urn:ietf:params:xml:ns:xmpp-streams';

type Attributes = XmlElement['attrs'];

/** Why the server ends a stream. */
export class StreamFault extends Error {
  readonly condition: string;
  /** The XML of a more specific condition. */
  readonly detail: string;

  constructor(condition: string, text = '', detail = '') {
    super(text);
    [this.condition, this.detail] = [condition, detail];
  }
}

export function element(name: string, attrs: Attributes = {}, ...children: XmlElement['children']): XmlElement {
  return { name, attrs, children };
}

export const stanza = (name: string, attrs: Attributes, ...children: XmlElement['children']): XmlElement =>
  element(name, { xmlns: CLIENT, ...attrs }, ...children);

export const withAttributes = ({ name, attrs, children }: XmlElement, changes: Attributes): XmlElement => ({
  name,
  attrs: { ...attrs, ...changes },
  children,
});

export const resultOf = ({ attrs: { id, from, to } }: XmlElement, ...children: XmlElement[]): XmlElement =>
  stanza('iq', { type: 'result', id, from: to, to: from }, ...children);

/** The request that an iq answers, without its payload. */
export const requestOf = ({ attrs: { id, from, to } }: XmlElement): XmlElement =>
  stanza('iq', { type: 'get', id, from: to, to: from });

/** @param given a condition, or the whole `<error/>` */
export function errorOf({ name, attrs: { id, from, to } }: XmlElement, given: StanzaErrorCondition | XmlElement) {
  const error =
    typeof given === 'string'
      ? element('error', { type: errorTypes[given] }, element(given, { xmlns: STANZA_ERRORS }))
      : given;
  return stanza(name, { type: 'error', id, from: to, to: from }, error);
}

export function streamErrorXml({ condition, message, detail }: StreamFault): string {
  const text = message && serialize(element('text', { xmlns: STREAM_ERRORS }, message.replaceAll(ILLEGAL, '?')));
  const content = serialize(element(condition, { xmlns: STREAM_ERRORS })) + text + detail;
  return `<stream:error xmlns:stream="${STREAMS}">${content}</stream:error>`;
}

const entities: Attributes = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };
const entityOf = (character: string): string => entities[character] ?? `&#${character.charCodeAt(0)};`;

export function serialize({ name, attrs, children }: XmlElement): string {
  let xml = `<${name}`;
  for (const [key, value] of Object.entries(attrs))
    if (value !== undefined) xml += ` ${key}="${value.replaceAll(/[&<>"\t\n\r]/g, entityOf)}"`;
  if (children.length === 0) return `${xml}/>`;
  xml += '>';
  for (const child of children)
    xml += typeof child === 'string' ? child.replaceAll(/[&<>\r]/g, entityOf) : serialize(child);
  return `${xml}</${name}>`;
}

const ILLEGAL = /[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;
const streamNamespaces: ReadonlySet<unknown> = new Set([undefined, 'jabber:server', 'jabber:component:accept']);

/** What the header of a client's stream declares. */
const streamContext: NamespaceContext = {
  namespace: '',
  defaultNamespace: CLIENT,
  scope: { prefix: 'stream', uri: STREAMS, outer: undefined, size: 1 },
};

export interface ReadElement {
  /** Its names have no prefixes, and no child repeats its parent's namespace. */
  readonly element: XmlElement;
  /** About its length as text. */
  readonly length: number;
  /** Something that a common parser refuses is left out. */
  readonly hasLostParts: boolean;
}

type Limits = Pick<StanzaHostLimits, 'stanzaLength' | 'depth'>;

/** Copies an element of the embedder, who may change hers later. ltx reads much that is not XML, and a recipient's
 *  parser would end its stream at that, at each login if the message is stored.
 *  @throws StreamFault */
export function readElement(given: XmlElement, limits: Limits): ReadElement {
  let length = 0;
  const count = (text: string, more = 0): string => {
    length += text.length + more;
    if (length > limits.stanzaLength)
      throw new StreamFault('policy-violation', `A stanza may have ${limits.stanzaLength} characters.`);
    if (text.search(ILLEGAL) !== -1) throw new StreamFault('not-well-formed', 'XML forbids one of its characters.');
    return text;
  };
  const read = (source: XmlElement, around: NamespaceContext, depth: number): XmlElement => {
    if (depth > limits.depth) throw new StreamFault('policy-violation', `A stanza may have ${limits.depth} levels.`);
    const attrs: Record<string, string> = {};
    const prefixed: [string, string][] = [];
    // ltx keeps whatever a program has put in, such as numbers, addresses as objects, and null.
    for (const [name, value] of Object.entries(source.attrs as Record<string, unknown>)) {
      if (value === undefined || value === null) continue;
      if (checked(count(name, 4)).includes(':')) prefixed.push([name, count(String(value))]);
      else attrs[name] = count(String(value));
    }
    const xmlns = depth === 1 && streamNamespaces.has(attrs['xmlns']) ? CLIENT : attrs['xmlns'];
    const context = qualify({ name: checked(count(source.name, 4)), attrs, xmlns, prefixed }, around);
    // A prefix that is declared once may mean a declaration on each of many elements.
    if (prefixed.length > 0 || xmlns === undefined) count('', context.declared);
    const children = (source.children as readonly (XmlElement | string | number | null | undefined)[])
      .filter((child) => child !== undefined && child !== null)
      .map((child) => (typeof child === 'object' ? read(child, context, depth + 1) : count(String(child))));
    return { name: context.name, attrs, children };
  };
  try {
    const whole = read(given, streamContext, 1);
    const portable = isPortable(whole) ? undefined : portableCopyOf(whole);
    return { element: portable ?? whole, length, hasLostParts: portable !== undefined };
  } catch (error) {
    if (!(error instanceof XmlFault)) throw error;
    throw new StreamFault(error.condition, error.text ?? 'It breaks a rule of XML namespaces.');
  }
}

function checked(name: string): string {
  if (name !== '' && endOfName(name, 0) === name.length) return name;
  throw new StreamFault('not-well-formed', 'XML forbids one of its names.');
}

/** The condition with which a stanza is refused, whoever has sent it and whoever it is for. */
export function faultOf({ element, hasLostParts }: ReadElement): StanzaErrorCondition | undefined {
  // A request would be confirmed although a part of it was never carried out.
  if (hasLostParts && element.name === 'iq' && !isAnswer(element)) return 'policy-violation';
  return isMalformed(element) ? 'bad-request' : undefined;
}

/** A stored message without what a client's parser would refuse, since a store may hold such XML. */
export function readableXml(xml: string, { parse }: Pick<StanzaHostOptions<XmlElement>, 'parse'>): string {
  if (!/xmlns:|\/2000\/xmlns\//.test(xml) && !mayBeUnportable(xml)) return xml;
  const readable = (given: XmlElement): XmlElement | undefined => {
    try {
      return readElement(given, { stanzaLength: Infinity, depth: Infinity }).element;
    } catch {
      return undefined;
    }
  };
  const message = parse(xml);
  const { id, from, to, type } = message.attrs;
  const head = stanza('message', { id, from, to, type });
  const childrenOf = (child: XmlElement | string) => readable({ ...head, children: [child] })?.children ?? [];
  return serialize(readable(message) ?? { ...head, children: message.children.flatMap(childrenOf) });
}

export const isStanza = ({ name, attrs }: XmlElement): boolean =>
  attrs['xmlns'] === CLIENT && (name === 'message' || name === 'presence' || name === 'iq');
