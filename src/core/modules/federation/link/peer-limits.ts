/** The limits within which another server reads a stanza without ending its stream, and the check of a stanza against
 *  them. Spec: XEP-0478 §3, §4, RFC 6120 §13.12; DESIGN D30. Not here: what is sent instead (substitute.ts). @module */
import type { Element } from 'ltx';
import { withoutEntities } from '../../../../../machines/stanzas/entities.ts';
import type { CoreConfig } from '../../../config/config.ts';
import { childIn, ownText } from '../../../stanzas/stanza.ts';
import { NS } from '../../../xml/namespaces.ts';
import { byteLength } from '../../../xml/utf8.ts';

/** The limits of one stanza as it is written. */
export interface PeerLimits {
  readonly bytes: number;
  /** Levels of elements; the stanza is the first. */
  readonly depth: number;
  /** Attributes of one element, declarations included. */
  readonly attributes: number;
  readonly elements: number;
}

/** Every server must read a stanza of this size. */
export const SAFE_BYTES = 10_000;

/** The limits of a server that announces none. Prosody and ejabberd take 512 KiB, but ejabberd also counts the bytes
 *  that arrive together with the stanza's end. The limit on elements is Prosody's. Depth and attributes are the
 *  defaults of Waystate. */
const assumed: PeerLimits = { bytes: 524_288 - 4_096, depth: 64, attributes: 64, elements: 25_000 };

/** Waystate reads 64 prefixes around an element, and a stream header declares two. */
const MOST_PREFIXES = 62;

const numberIn = (text = ''): number | undefined => (/^[1-9]\d*$/.test(text.trim()) ? Number(text) : undefined);

/** The limits that another server has announced, or the assumed ones. The assumed depth and attributes are at least our
 *  own limits, since an operator who has raised those wants such stanzas forwarded too. A link learns no limit from
 *  a stanza that has ended a stream, because one user could then lower the limit for all.
 *  @param announcement the server's `<stream:features/>` or `<bidi/>`
 *  @param isProved whether the announcement came after authentication */
export function peerLimitsIn(announcement: Element | undefined, config: CoreConfig, isProved = false): PeerLimits {
  const { streamLimits: own } = config;
  const limits = announcement && childIn(announcement, 'limits', NS.streamLimits);
  const shape = limits && childIn(limits, 'shape', NS.shapeLimits);
  const bytes = numberIn(limits && ownText(limits, 'max-bytes')) ?? assumed.bytes;
  // Prosody 13 announces its limit for unauthenticated peers here, and no features follow `<bidi/>` or dialback to
  // correct it. So a limit that small is ignored.
  const isForStrangers = !isProved && shape === undefined && bytes <= SAFE_BYTES;
  return {
    bytes: isForStrangers ? assumed.bytes : bytes,
    depth: numberIn(shape?.attrs['depth']) ?? Math.max(assumed.depth, own?.maxDepth ?? 0),
    attributes: numberIn(shape?.attrs['attributes']) ?? Math.max(assumed.attributes, own?.maxAttributes ?? 0),
    elements: shape === undefined ? assumed.elements : Infinity,
  };
}

/** The bytes of an element as it is sent. */
export const sentBytes = (xml: string): number => byteLength(withoutEntities(xml), 0);

/** Whether XML takes more than `bytes` when sent. A character takes at most three, so most texts need no counting. */
export const isLonger = (xml: string, bytes: number): boolean => 3 * xml.length > bytes && sentBytes(xml) > bytes;

/** How many elements an element is made of; infinitely many if one is too deep or has too many attributes.
 *  @param depth its own level
 *  @param prefixes how many are declared around it */
export function elementsIn(element: Element, limits: PeerLimits, depth = 1, prefixes = 0): number {
  let attributes = 0;
  for (const name in element.attrs) {
    attributes += 1;
    if (name.startsWith('xmlns:')) prefixes += 1;
  }
  if (depth > limits.depth || attributes > limits.attributes || prefixes > MOST_PREFIXES) return Infinity;
  let elements = 1;
  for (const child of element.children)
    if (typeof child !== 'string') elements += elementsIn(child, limits, depth + 1, prefixes);
  return elements;
}

/** Whether a count of {@link elementsIn} is within the limits. */
export const isFew = (elements: number, limits: PeerLimits): boolean =>
  elements !== Infinity && elements <= limits.elements;

/** @param xml the stanza as it is written */
export const fits = (stanza: Element, xml: string, limits: PeerLimits): boolean =>
  !isLonger(xml, limits.bytes) && isFew(elementsIn(stanza, limits), limits);
