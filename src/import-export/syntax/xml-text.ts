/** Parses an element that a database keeps as a text. Not here: XML files (xml.ts). @module */
import type { Element } from 'ltx';
import { SaxesParser } from 'saxes';
import { NS } from '../../core/xml/namespaces.ts';
import { openElement, outerScope } from './elements.ts';
import type { Scope } from './elements.ts';
import { limits, Malformed, tooDeep } from './input.ts';

/** What `xmlns=""` means. Openfire writes it where it has added a child without naming the parent's namespace. */
export type EmptyNamespace = 'as written' | 'inherited';

const invalid = 'not valid XML';

/** The element states its namespace, which is `jabber:client` unless the text says so. Entities that a DOCTYPE declares
 *  are never expanded.
 *  @throws Malformed with a fixed phrase */
export function parseElement(text: string, empty: EmptyNamespace = 'as written'): Element {
  const parser = new SaxesParser();
  const stack: (readonly [Element | undefined, Scope])[] = [[undefined, outerScope(NS.client)]];
  let root: Element | undefined;
  const addText = (data: string): void => void stack.at(-1)?.[0]?.t(data);
  parser.on('text', addText);
  parser.on('cdata', addText);
  parser.on('error', () => {
    throw new Malformed(invalid);
  });
  parser.on('opentag', ({ name, attributes }) => {
    if (stack.length > limits.depth) throw new Malformed(tooDeep);
    if (empty === 'inherited' && attributes['xmlns'] === '') delete attributes['xmlns'];
    const [parent, outer] = stack.at(-1) as (typeof stack)[number];
    const opened = openElement(name, attributes, outer);
    parent?.cnode(opened[0]);
    root ??= opened[0];
    stack.push(opened);
  });
  parser.on('closetag', () => void stack.pop());
  parser.write(text.trimStart()).close();
  if (root === undefined) throw new Malformed(invalid);
  return root;
}
