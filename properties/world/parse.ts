/** Reading XML for checks that play the same stanzas again and again: to copy an element takes a fraction of the time.
 *  @module */
import { Element, parse as read } from 'ltx';

/** So many texts are remembered. */
const MOST = 5_000;
const known = new Map<string, Element>();

/** Reads one element, as ltx does. Whoever gets it may change it. */
export function parse(xml: string): Element {
  let element = known.get(xml);
  if (element === undefined) {
    if (known.size === MOST) known.clear();
    known.set(xml, (element = read(xml)));
  }
  return copyOf(element);
}

function copyOf({ name, attrs, children }: Element): Element {
  const copy = new Element(name);
  copy.attrs = { ...attrs };
  for (const child of children) copy.cnode(typeof child === 'string' ? child : copyOf(child));
  return copy;
}
