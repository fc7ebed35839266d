/** The `<body/>` around each request and answer of BOSH. Spec: XEP-0124 §6, §7, §17, XEP-0206. Not here: the elements
 *  inside it (connection.ts). @module */
import { escapeXML } from 'ltx';
import type { Element } from 'ltx';
import { NS } from '../../core/xml/namespaces.ts';
import { StreamReader } from '../../core/xml/reader.ts';
import { elementNameOf } from '../../core/xml/start-tag.ts';

const httpBind = 'http://jabber.org/protocol/httpbind';
export const xbosh = 'urn:xmpp:xbosh';

/** The start tag of a request must end within so many bytes. */
export const maxHeadBytes = 4_096;

/** What the start tag of a request says. */
export interface Head {
  readonly rid: number;
  /** Absent in the request that creates a session. */
  readonly sid: string | undefined;
  readonly ack: number | undefined;
  readonly isTerminate: boolean;
  readonly isRestart: boolean;
  /** In seconds. */
  readonly wait: number | undefined;
  readonly hold: number | undefined;
  /** The version of BOSH. */
  readonly ver: string | undefined;
  /** What a stream header would have. */
  readonly stream: Readonly<Partial<Record<'to' | 'from' | 'version' | 'lang', string>>>;
  /** Its bytes, with all that comes before it. */
  readonly length: number;
  /** A start tag in which the payload can be read: elements without a namespace are stanzas (XEP-0206 §2). */
  readonly root: string;
  /** Undefined for `<body/>`. */
  readonly endTag: string | undefined;
}

/** Bytes are matched as Latin-1, so that positions stay those of the buffer. */
const prologue = /^(?:\xEF\xBB\xBF)?\s*(<\?xml\s[^>]*>\s*)?(<([^\s<>/'"]+)(?:[\s/](?:[^<>'"]|'[^']*'|"[^"]*")*)?>)/;
const attribute = /\s([^\s=]+)\s*=\s*(?:'[^']*'|"[^"]*")/g;
const headLimits = { maxStanzaBytes: 2 * maxHeadBytes, maxDepth: 1, maxAttributes: 64 };

/** Reads the start tag from the first bytes of a request.
 *  @returns `incomplete` while more bytes could complete it */
export function readHead(bytes: Buffer): Head | 'incomplete' | 'malformed' {
  const [all, declaration = '', tag = '', name = ''] = prologue.exec(bytes.toString('latin1', 0, maxHeadBytes)) ?? [];
  if (all === undefined) return bytes.length < maxHeadBytes ? 'incomplete' : 'malformed';
  const alone = Buffer.from(`${declaration}<root>${tag.replace(/\/?>$/, '/>')}`, 'latin1');
  const [, event] = new StreamReader(headLimits).push(alone);
  if (event?.type !== 'element' || !event.element.is('body', httpBind)) return 'malformed';
  const { element } = event;
  const { sid, type, ver, to, from, 'xml:lang': lang } = element.attrs;
  const [rid, ack, wait, hold] = ['rid', 'ack', 'wait', 'hold'].map((key) => integerOf(element.attrs[key]));
  if (rid === undefined || [rid, ack, wait, hold].some(Number.isNaN)) return 'malformed';
  const stream = Object.entries({ to, from, lang, version: xmppAttribute(element, 'version') });
  const prefixes = [...tag.matchAll(attribute)].flatMap(([whole, key]) => (key?.startsWith('xmlns:') ? whole : []));
  return {
    rid,
    sid,
    ack,
    wait,
    hold,
    ver,
    isTerminate: type === 'terminate',
    isRestart: /^(true|1)$/.test(xmppAttribute(element, 'restart') ?? ''),
    stream: Object.fromEntries(stream.filter(([, value]) => value !== undefined)),
    length: all.length,
    root: `<${name} xmlns='${NS.client}'${prefixes.join('')}>`,
    endTag: tag.endsWith('/>') ? undefined : `</${name}`,
  };
}

/** NaN for what is no whole number up to 2^53 − 1 (XEP-0124 §14.1). */
function integerOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  return /^\d+$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : NaN;
}

/** An attribute of XEP-0206, under whatever prefix. */
function xmppAttribute({ attrs }: Element, name: string): string | undefined {
  const isMeant = (key: string): boolean =>
    key.endsWith(`:${name}`) && attrs[`xmlns:${key.slice(0, key.indexOf(':'))}`] === xbosh;
  return attrs[Object.keys(attrs).find(isMeant) ?? ''];
}

/** What stands between the tags of a whole request, without white space at its end.
 *  @returns undefined if the request doesn't end where its `<body/>` does */
export function payloadOf({ length, endTag }: Head, bytes: Buffer): Buffer | undefined {
  const rest = trimmed(bytes.subarray(length));
  if (endTag === undefined) return rest.length === 0 ? rest : undefined;
  const inside = trimmed(rest.subarray(0, -1));
  const end = inside.length - endTag.length;
  const isClosed = rest.at(-1) === 0x3e && end >= 0 && inside.toString('latin1', end) === endTag;
  return isClosed ? trimmed(inside.subarray(0, end)) : undefined;
}

/** More than the `<iq/>` that asks for a session has. A longer payload is not worth a second reading. */
const sessionRequestBytes = 256;
const sessionRequestLimits = { ...headLimits, maxDepth: 8 };

/** Whether a payload asks for a session (RFC 3921 §3). */
export function asksForSession({ root }: Head, payload: Buffer): boolean {
  if (payload.length >= sessionRequestBytes) return false;
  const reader = new StreamReader(sessionRequestLimits);
  reader.push(Buffer.from(root, 'latin1'));
  const isRequest = (element: Element): boolean =>
    element.name === 'iq' && element.attrs.type === 'set' && element.getChild('session', NS.session) !== undefined;
  return reader.push(payload).some((event) => event.type === 'element' && isRequest(event.element));
}

function trimmed(bytes: Buffer): Buffer {
  const last = bytes.findLastIndex((byte) => byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09);
  return bytes.subarray(0, last + 1);
}

export type Attributes = Readonly<Record<string, string | number>>;

/** An answer.
 *  @param elements each declares its own namespaces */
export function bodyOf(attributes: Attributes = {}, elements: readonly string[] = []): string {
  const written = Object.entries(attributes).map(([name, value]) => ` ${name}='${escapeXML(String(value))}'`);
  // XEP-0206 §2 wants the prefix declared here, although each element that uses it declares it too.
  const usesPrefix = elements.some((element) => elementNameOf(element).startsWith('stream:'));
  const prefix = usesPrefix ? ` xmlns:stream='${NS.streams}'` : '';
  const content = elements.join('');
  return `<body xmlns='${httpBind}'${prefix}${written.join('')}${content === '' ? '/>' : `>${content}</body>`}`;
}

/** The terminal binding conditions that this server uses (XEP-0124 §17.2). */
export type Condition =
  | 'bad-request'
  | 'item-not-found'
  | 'policy-violation'
  | 'remote-connection-failed'
  | 'remote-stream-error'
  | 'system-shutdown';

/** The answer that ends a session, or refuses one. */
export const terminalOf = (condition?: Condition, elements: readonly string[] = []): string =>
  bodyOf({ type: 'terminate', ...(condition && { condition }) }, elements);
