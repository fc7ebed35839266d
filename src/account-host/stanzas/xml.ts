/** The XML of the stanza host: plain elements that nobody changes, checked as they come in, and written as text. Spec:
 *  RFC 6120 §4.8, §4.9, §8.3, §11. @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { STANZA_ERRORS, errorTypes } from '../../../machines/stanzas/errors.ts';
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import type { StanzaHostLimits } from './api.ts';

export const CLIENT = 'jabber:client';
export const BIND = 'urn:ietf:params:xml:ns:xmpp-bind';
export const SM = 'urn:xmpp:sm:3';
export const PING = 'urn:xmpp:ping';
export const ROSTER = 'jabber:iq:roster';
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

export function errorOf({ name, attrs: { id, from, to } }: XmlElement, condition: StanzaErrorCondition): XmlElement {
  const error = element('error', { type: errorTypes[condition] }, element(condition, { xmlns: STANZA_ERRORS }));
  return stanza(name, { type: 'error', id, from: to, to: from }, error);
}

export function streamErrorXml({ condition, message, detail }: StreamFault): string {
  const text = message && serialize(element('text', { xmlns: STREAM_ERRORS }, message.replaceAll(ILLEGAL, '?')));
  const content = serialize(element(condition, { xmlns: STREAM_ERRORS })) + text + detail;
  return `<stream:error xmlns:stream="http://etherx.jabber.org/streams">${content}</stream:error>`;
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
const NAME_START = String.raw`A-Z_a-z\u00c0-\u00d6\u00d8-\u00f6\u00f8-\u02ff\u0370-\u037d\u037f-\u1fff\u3001-\ud7ff`;
const NAME_PART = String.raw`[${NAME_START}][${NAME_START}\d.\u00b7-]*`;
const NAME = new RegExp(`^(?:(${NAME_PART}):)?${NAME_PART}$`);
const streamNamespaces: ReadonlySet<unknown> = new Set([undefined, 'jabber:server', 'jabber:component:accept']);

/** Copies an element of the embedder, who may change hers later. ltx reads much that is not XML, and a recipient's
 *  parser would end its stream at that, at each login if the message is stored.
 *  @returns the copy, in which no child repeats its parent's namespace, and about its length as text
 *  @throws StreamFault */
export function readElement(given: XmlElement, limits: StanzaHostLimits): readonly [XmlElement, number] {
  let length = 0;
  const count = (text: string): string => {
    length += text.length;
    if (length > limits.stanzaLength)
      throw new StreamFault('policy-violation', `A stanza may have ${limits.stanzaLength} characters.`);
    if (text.search(ILLEGAL) !== -1) throw new StreamFault('not-well-formed', 'XML forbids one of its characters.');
    return text;
  };
  const read = (
    source: XmlElement,
    around: string | undefined,
    outer: readonly string[],
    depth: number,
  ): XmlElement => {
    if (depth > limits.depth) throw new StreamFault('policy-violation', `A stanza may have ${limits.depth} levels.`);
    // ltx keeps whatever a program has put in, such as numbers, addresses as objects, and null.
    const entries = Object.entries(source.attrs as Record<string, unknown>)
      .filter(([, value]) => value !== undefined && value !== null)
      .map(([key, value]) => [count(key), count(String(value))] as const);
    const declared = entries.filter(([key, value]) => key.startsWith('xmlns:') && value !== '');
    const prefixes = declared.length === 0 ? outer : [...outer, ...declared.map(([key]) => key.slice(6))];
    for (const name of [count(source.name), ...entries.map(([key]) => key)]) checkName(name, prefixes);
    length += 4 * (entries.length + 1);
    const attrs: Record<string, string> = Object.fromEntries(entries);
    if (depth === 1 && streamNamespaces.has(attrs['xmlns'])) attrs['xmlns'] = CLIENT;
    const xmlns = attrs['xmlns'] ?? around;
    if (xmlns === around) delete attrs['xmlns'];
    const children = (source.children as readonly (XmlElement | string | number | null | undefined)[])
      .filter((child) => child !== undefined && child !== null)
      .map((child) => (typeof child === 'object' ? read(child, xmlns, prefixes, depth + 1) : count(String(child))));
    return { name: source.name, attrs, children };
  };
  return [read(given, undefined, ['xml', 'xmlns'], 1), length];
}

function checkName(name: string, prefixes: readonly string[]): void {
  const match = NAME.exec(name);
  if (match === null) throw new StreamFault('not-well-formed', 'XML forbids one of its names.');
  if (match[1] !== undefined && !prefixes.includes(match[1]))
    throw new StreamFault('bad-namespace-prefix', 'A stanza must declare the prefixes that it uses.');
}

export const isStanza = ({ name, attrs }: XmlElement): boolean =>
  attrs['xmlns'] === CLIENT && (name === 'message' || name === 'presence' || name === 'iq');
