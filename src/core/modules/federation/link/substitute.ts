/** Makes a smaller substitute for a stanza that another server can't read. This is for stanzas that a bounce would not
 *  help, because their sender can't send a smaller one. Spec: XEP-0478 §4, XEP-0059 §2, RFC 6120 §8.2.3; DESIGN D30.
 *  Not here: the limits (peer-limits.ts). @module */
import { Element } from 'ltx';
import { StanzaError, errorElement } from '../../../stanzas/error.ts';
import { pagerOf, withEntries } from '../../../stanzas/pages.ts';
import { childElements, childIn, ownChildren } from '../../../stanzas/stanza.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { elementsIn, fits, isFew, sentBytes } from './peer-limits.ts';
import type { PeerLimits } from './peer-limits.ts';

/** The most characters of an address (RFC 7622 §3.1). */
const LONGEST_ATTRIBUTE = 3_071;

const isWithin = (stanza: Element, limits: PeerLimits): boolean => fits(stanza, serialize(stanza), limits);

/** A smaller stanza that is within the limits; undefined for one that is to go back to its sender. */
export function substituteFor(stanza: Element, limits: PeerLimits): Element | undefined {
  const { type, from = '' } = stanza.attrs;
  if (type === 'error') return shortened(stanza, limits, [stanza], ownChildren(stanza, 'error').slice(0, 1));
  if (stanza.name === 'presence') return shortPresence(stanza, limits);
  if (stanza.name === 'iq') return type === 'result' ? shortResult(stanza, limits) : undefined;
  // A message from a full JID bounces, since its author can shorten it. A room or a node only wraps another's content.
  const path = from.includes('/') ? undefined : (archiveResultIn(stanza) ?? eventIn(stanza));
  return path && shortened(stanza, limits, path);
}

/** Shortens presence. It is not bounced, since the change of availability matters more than the status text. */
function shortPresence(presence: Element, limits: PeerLimits): Element | undefined {
  const copy = new Element('presence');
  for (const name of ['from', 'to', 'type', 'id', 'xml:lang']) {
    const value = presence.attrs[name];
    if (value !== undefined && value.length <= LONGEST_ATTRIBUTE) copy.attrs[name] = value;
  }
  copy.children = presence.children;
  const x = childIn(presence, 'x', NS.mucUser) ?? childIn(presence, 'x', NS.muc);
  const kept = x === undefined ? [] : [x, ...['item', 'destroy'].flatMap((name) => ownChildren(x, name).slice(0, 1))];
  return shortened(copy, limits, [copy], kept);
}

/** Shortens an iq result, since each request needs an answer: to a page, a vCard without its largest fields, or an
 *  error. */
function shortResult(result: Element, limits: PeerLimits): Element | undefined {
  const card = childIn(result, 'vCard', NS.vcardTemp);
  const part = card === undefined ? shortPage(result, limits) : shortened(result, limits, [result, card]);
  if (part !== undefined) return part;
  const error = new StanzaError('policy-violation', 'The answer is beyond the limits of your server.');
  const answer = errorInPlaceOf(result, error);
  return isWithin(answer, limits) ? answer : undefined;
}

/** The error that an asker gets for a result that can't be sent. */
export function errorInPlaceOf(result: Element, error: StanzaError): Element {
  const answer = withEntries(result, [errorElement(error)]);
  answer.attrs.type = 'error';
  return answer;
}

/** The longest page that fits. An item that fits on no page comes without its payload, so that paging goes on. */
function shortPage(result: Element, limits: PeerLimits): Element | undefined {
  const [payload] = childElements(result);
  const pager = payload && pagerOf(payload);
  if (pager === undefined || pager.length === 0) return undefined;
  const pageOf = (length: number): Element => withEntries(result, [pager.pageOf(length)]);
  let [fitting, excessive] = [0, pager.length];
  while (excessive - fitting > 1) {
    const length = Math.floor((fitting + excessive) / 2);
    if (isWithin(pageOf(length), limits)) fitting = length;
    else excessive = length;
  }
  if (fitting > 0) return pageOf(fitting);
  const single = pageOf(1);
  const path = pathIn(single, 'pubsub', 'items', 'item') ?? pathIn(single, 'query', 'item');
  return path && shortened(single, limits, path);
}

/** An element, and its first descendants of these names; undefined if one is missing. */
function pathIn(element: Element, ...[name, ...rest]: readonly string[]): readonly Element[] | undefined {
  if (name === undefined) return [element];
  const child = element.getChild(name);
  const path = child && pathIn(child, ...rest);
  return path && [element, ...path];
}

const archiveResultIn = (message: Element): readonly Element[] | undefined =>
  childIn(message, 'result', NS.archive) && pathIn(message, 'result', 'forwarded', 'message');

/** The item of an event, or the room's message within it. */
const eventIn = (message: Element): readonly Element[] | undefined =>
  childIn(message, 'event', NS.pubsubEvent)
  && (pathIn(message, 'event', 'items', 'item', 'message') ?? pathIn(message, 'event', 'items', 'item'));

/** A copy with as many children as fit, the smallest first; undefined if not even the rest does.
 *  @param path from the stanza to the element whose children are left out first
 *  @param kept further elements that stay, each behind its parent */
function shortened(
  stanza: Element,
  limits: PeerLimits,
  path: readonly Element[],
  kept: readonly Element[] = [],
): Element | undefined {
  const frame = new Set([...path, ...kept]);
  const chosen = new Set<Element>();
  const copyOf = (element: Element): Element => {
    const copy = new Element(element.name, element.attrs);
    copy.children = childElements(element).flatMap((child) =>
      frame.has(child) ? copyOf(child) : chosen.has(child) ? child : [],
    );
    return copy;
  };
  const parts: { child: Element; bytes: number; elements: number; rank: number }[] = [];
  const collect = (element: Element, depth: number): void => {
    for (const child of childElements(element)) {
      if (frame.has(child)) collect(child, depth + 1);
      else {
        const [bytes, elements] = [sentBytes(serialize(child)), elementsIn(child, limits, depth + 1)];
        parts.push({ child, bytes, elements, rank: element === path.at(-1) ? 1 : 0 });
      }
    }
  };
  collect(stanza, 1);
  const bare = copyOf(stanza);
  // An element that is empty now gets an end tag with its first child.
  let bytes = [...frame].reduce((sum, { name }) => sum + sentBytes(`</${name}>`), sentBytes(serialize(bare)));
  let elements = frame.size;
  for (const part of parts.sort((a, b) => a.rank - b.rank || a.bytes - b.bytes)) {
    if (bytes + part.bytes > limits.bytes || !isFew(elements + part.elements, limits)) continue;
    chosen.add(part.child);
    bytes += part.bytes;
    elements += part.elements;
  }
  return [copyOf(stanza), bare].find((copy) => isWithin(copy, limits));
}
