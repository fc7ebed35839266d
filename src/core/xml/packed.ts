/** An element as plain data, which can be kept unchanged and cross to another process. @module */
import { Element } from 'ltx';

/** Name, attributes, children. */
export type Packed = readonly [string, Element['attrs'], readonly (Packed | string)[]];

export const pack = ({ name, attrs, children }: Element): Packed => [
  name,
  { ...attrs },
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
