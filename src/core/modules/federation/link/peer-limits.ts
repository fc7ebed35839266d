/** What another server reads without ending its stream, and whether a stanza is within that. Spec: XEP-0478 §3, §4, RFC
 *  6120 §13.12; DESIGN D30. Not here: what is sent instead (substitute.ts). @module */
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

/** Prosody and ejabberd take 512 KiB, but ejabberd counts what it reads together with the stanza's end. The limit on
 *  elements is Prosody's. Depth and attributes are the defaults of Waystate, which has not always announced them. */
const assumed: PeerLimits = { bytes: 524_288 - 4_096, depth: 64, attributes: 64, elements: 25_000 };

/** Waystate reads 64 prefixes around an element, and a stream header declares two. */
const MOST_PREFIXES = 62;

const numberIn = (text = ''): number | undefined => (/^[1-9]\d*$/.test(text.trim()) ? Number(text) : undefined);

/** The limits of a server. An operator who has allowed deeper stanzas here wants them forwarded too.
 *  @param announcement its `<stream:features/>` or `<bidi/>`
 *  @param isProved it was sent after the proof */
export function peerLimitsIn(announcement: Element | undefined, config: CoreConfig, isProved = false): PeerLimits {
  const { streamLimits: own } = config;
  const limits = announcement && childIn(announcement, 'limits', NS.streamLimits);
  const shape = limits && childIn(limits, 'shape', NS.shapeLimits);
  const bytes = numberIn(limits && ownText(limits, 'max-bytes')) ?? assumed.bytes;
  // Prosody 13 states its limit for strangers here, and nothing can correct that after `<bidi/>` or dialback.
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

/** Whether a text is sent in more bytes than these. A character takes at most three, so most texts need no counting. */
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
