/** Makes elements in the form that the core stores: names have no prefix, and `xmlns` appears only where the namespace
 *  changes. Names are checked, because an element from a Lua or Erlang term has passed no XML parser, and a stored
 *  mistake would end the stream of each client that reads it. Spec: Namespaces in XML 1.0. @module */
import { Element } from 'ltx';
import { endOfName } from '../../../machines/stanzas/names.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { limits, Malformed, tooDeep } from './input.ts';

/** An element as it was written, with prefixes and their declarations. */
export interface WrittenElement {
  readonly name: string;
  readonly attrs: Readonly<Record<string, string>>;
  readonly children: readonly (WrittenElement | string)[];
}

/** The namespaces that hold inside an element. */
export interface Scope {
  /** That of the element itself; undefined makes each child state its own. */
  readonly namespace: string | undefined;
  readonly declared: Declarations;
}

/** The namespaces that one element declares, by prefix; the empty prefix is the default. */
interface Declarations {
  readonly own: ReadonlyMap<string, string>;
  readonly outer?: Declarations;
}

/** The scope around a root element. */
export const outerScope = (namespace: string): Scope => ({
  namespace: undefined,
  declared: { own: new Map(Object.entries({ '': namespace, xml: NS.xml })) },
});

/** Makes an element of a start tag.
 *  @throws Malformed for an invalid name, or a prefix that is not declared */
export function openElement(tag: string, attrs: WrittenElement['attrs'], outer: Scope): [Element, Scope] {
  const declared = declaredBy(attrs, outer.declared);
  const [prefix, name] = partsOf(tag);
  const namespace = resolve(prefix, declared);
  if (namespace === NS.xml || namespace === NS.xmlns) throw new Malformed('an element is in a reserved namespace');
  const element = new Element(name);
  if (namespace !== outer.namespace) element.attrs.xmlns = namespace;
  let qualified: Set<string> | undefined;
  for (const [key, value] of Object.entries(attrs)) {
    const [prefix, local] = partsOf(key);
    if (key === 'xmlns' || prefix === 'xmlns') continue;
    element.attrs[key] = value;
    if (prefix === '' || prefix === 'xml') continue;
    const uri = (element.attrs[`xmlns:${prefix}`] = resolve(prefix, declared));
    if (qualified?.has(`${local} ${uri}`)) throw new Malformed('an element has an attribute twice');
    (qualified ??= new Set()).add(`${local} ${uri}`);
  }
  return [element, { namespace, declared }];
}

/** Makes an element of a whole tree. Its root states its namespace, which is `jabber:client` unless it says so.
 *  @throws Malformed as {@link openElement} does */
export function elementOf({ name, attrs, children }: WrittenElement, outer = stanzaScope, depth = 1): Element {
  if (depth > limits.depth) throw new Malformed(tooDeep);
  const [element, scope] = openElement(name, attrs, outer);
  for (const child of children) element.cnode(typeof child === 'string' ? child : elementOf(child, scope, depth + 1));
  return element;
}

const stanzaScope = outerScope(NS.client);

function declaredBy(attrs: WrittenElement['attrs'], outer: Declarations): Declarations {
  let own: Map<string, string> | undefined;
  for (const key in attrs) {
    if (key !== 'xmlns' && (!key.startsWith('xmlns:') || key === 'xmlns:xml')) continue;
    (own ??= new Map()).set(key.slice('xmlns:'.length), attrs[key] ?? '');
  }
  return own === undefined ? outer : { own, outer };
}

function resolve(prefix: string, declared: Declarations): string {
  while (!declared.own.has(prefix) && declared.outer !== undefined) declared = declared.outer;
  const uri = declared.own.get(prefix) ?? '';
  const isValid = prefix === '' || prefix === 'xml' || !['', NS.xml, NS.xmlns].includes(uri);
  if (!isValid) throw new Malformed('the prefix of an XML name is not declared');
  return uri;
}

const isName = (text: string): boolean => text !== '' && endOfName(text, 0) === text.length && !text.includes(':');

function partsOf(name: string): readonly [prefix: string, local: string] {
  const colon = name.indexOf(':');
  const [prefix, local] = [name.slice(0, Math.max(colon, 0)), name.slice(colon + 1)];
  if (!isName(local) || (colon >= 0 && !isName(prefix))) throw new Malformed('an XML name is invalid');
  return [prefix, local];
}
