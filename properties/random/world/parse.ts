/** Reading XML for checks that play the same stanzas again and again: to copy an element takes a fraction of the time.
 *  @module */
import { Element, parse as read } from 'ltx';

/** So many texts are remembered. */
const MOST = 5_000;
const known = new Map<string, Element>();

/** Reads one element, as ltx does. Whoever gets it may change it. */
export const parse = (xml: string): Element => copyOf(peek(xml));

export const closingTag = '</stream:stream>';

/** Reads a first-level element of a stream, or its closing tag. */
export function itemOf(xml: string): Element | 'closed' {
  if (xml.startsWith('</')) return 'closed';
  return parse(xml.replace(/^<(stream:\w+)/, '<$1 xmlns:stream="http://etherx.jabber.org/streams"'));
}

/** Reads one element without copying it, so nobody may change it. */
export function peek(xml: string): Element {
  let element = known.get(xml);
  if (element === undefined) {
    if (known.size === MOST) known.clear();
    known.set(xml, (element = read(xml)));
  }
  return element;
}

function copyOf({ name, attrs, children }: Element): Element {
  const copy = new Element(name);
  copy.attrs = { ...attrs };
  for (const child of children) copy.cnode(typeof child === 'string' ? child : copyOf(child));
  return copy;
}
