/** An element as plain data, which can be kept unchanged and cross to another process. @module */
import { Element } from 'ltx';

/** Name, attributes, children. */
export type Packed = readonly [string, Element['attrs'], readonly (Packed | string)[]];

/** The reader's attributes have no usual prototype, and V8 spreads such an object in its slowest way. */
function copyOf(attrs: Element['attrs']): Element['attrs'] {
  // An attribute may have this name (tag.ts), which an assignment would lose.
  if (Object.hasOwn(attrs, '__proto__')) return { ...attrs };
  const copy: Element['attrs'] = {};
  for (const name in attrs) copy[name] = attrs[name] as string;
  return copy;
}

export const pack = ({ name, attrs, children }: Element): Packed => [
  name,
  copyOf(attrs),
  children.map((child) => (typeof child === 'string' ? child : pack(child))),
];

/** Makes a new element of packed data; changes to the element don't affect the data. */
export function unpack([name, attrs, children]: Packed, parent: Element | null = null): Element {
  const element = new Element(name);
  element.attrs = { ...attrs };
  element.parent = parent;
  element.children = children.map((child) => (typeof child === 'string' ? child : unpack(child, element)));
  return element;
}
