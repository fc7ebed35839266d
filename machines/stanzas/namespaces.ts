/** What the prefixes and declarations of a start tag mean, for the core's reader and for a stanza host. Spec: RFC 6120
 *  §4.8, §11.2, Namespaces in XML 1.0. @module */
import { StreamFault, isNameStart, malformed } from './names.ts';

const XML = 'http://www.w3.org/XML/1998/namespace';
const XMLNS = 'http://www.w3.org/2000/xmlns/';

/** What is written once can mean a declaration on each of many elements here (RFC 6120 §13.12). No name
 *  of an XMPP namespace has a tenth of this. */
const maxNamespaceLength = 1_024;
/** All of them may be looked at to find one; nested defaults don't count. */
const maxPrefixes = 64;

/** The declaration of one prefix, and those around it. */
export interface Scope {
  readonly prefix: string;
  readonly uri: string;
  readonly outer: Scope | undefined;
  /** How many they are. */
  readonly size: number;
}

/** A start tag as it is written. */
export interface Tag {
  readonly name: string;
  /** The attributes that have no prefix. The functions here add those that have one. */
  readonly attrs: Record<string, string>;
  /** The namespace that is declared without a prefix, if one is. */
  readonly xmlns: string | undefined;
  /** Names and values of the attributes that have a prefix, the declarations of prefixes included. */
  readonly prefixed: readonly (readonly [name: string, value: string])[];
}

/** What an element passes on to its children. */
export interface NamespaceContext {
  /** The namespace that a child shares when it has no `xmlns`. */
  readonly namespace: string;
  /** The namespace of a name without prefix. */
  readonly defaultNamespace: string;
  readonly scope: Scope | undefined;
}

/** An element's name without prefix, and how many characters of declarations it has in that form. */
export interface Qualified extends NamespaceContext {
  readonly name: string;
  readonly declared: number;
}

/** Takes the prefix from an element's name, and sets `xmlns` in `tag.attrs` exactly where it differs from the parent's.
 *  @throws StreamFault when it is not namespace-well-formed, or a prefix stands where none may */
export function qualify(tag: Tag, parent: NamespaceContext): Qualified {
  const scope = declare(tag, parent.scope);
  const colon = tag.name.indexOf(':');
  const name = colon < 0 ? tag.name : localOf(tag.name, colon);
  const defaultNamespace = tag.xmlns ?? parent.defaultNamespace;
  const namespace = colon < 0 ? defaultNamespace : resolve(tag.name.slice(0, colon), scope);
  // RFC 6120 §4.8.5: the content namespaces have no prefix.
  if (colon >= 0 && (namespace === 'jabber:client' || namespace === 'jabber:server'))
    throw new StreamFault('bad-namespace-prefix');
  const { attrs } = tag;
  let declared = 0;
  if (namespace !== parent.namespace) {
    attrs['xmlns'] = namespace;
    declared = ' xmlns=""'.length + namespace.length;
  } else if (tag.xmlns !== undefined) {
    delete attrs['xmlns'];
  }
  if (tag.prefixed.length > 0) declared += setPrefixed(tag, scope);
  return { name, namespace, defaultNamespace, scope, declared };
}

/** The prefixes inside a start tag. */
export function declare(tag: Tag, outer: Scope | undefined): Scope | undefined {
  if (tag.xmlns !== undefined) checkDeclaration('', tag.xmlns);
  let scope = outer;
  for (const [name, uri] of tag.prefixed) {
    if (!name.startsWith('xmlns:')) continue;
    const prefix = localOf(name, 5);
    checkDeclaration(prefix, uri);
    scope = { prefix, uri, outer: scope, size: scope === undefined ? 1 : scope.size + 1 };
    if (scope.size > maxPrefixes) throw new StreamFault('policy-violation', 'too many namespace prefixes');
  }
  return scope;
}

/** Namespaces in XML §3 reserves two prefixes and two names; §5 takes no prefix back. */
function checkDeclaration(prefix: string, uri: string): void {
  const isXml = uri === XML;
  if (prefix === 'xmlns' || uri === XMLNS || isXml !== (prefix === 'xml')) throw malformed();
  if (prefix !== '' && uri === '') throw malformed();
  if (uri.length > maxNamespaceLength) throw new StreamFault('policy-violation', 'the name of a namespace is too long');
}

/** The part of a qualified name after its one colon. */
export function localOf(name: string, colon: number): string {
  const local = name.slice(colon + 1);
  if (colon === 0 || local.includes(':') || !isNameStart(local.codePointAt(0) ?? 0)) throw malformed();
  return local;
}

/** RFC 6120 §4.9.3.13: a prefix that nothing declares is not well-formed. */
export function resolve(prefix: string, scope: Scope | undefined): string {
  for (let s = scope; s !== undefined; s = s.outer) {
    if (s.prefix === prefix) return s.uri;
  }
  if (prefix === 'xml') return XML;
  throw malformed();
}

/** Sets the attributes that have a prefix, each with the declaration of that prefix, and returns how
 *  many characters the declarations have. Namespaces in XML §6.3: no two of the attributes have the
 *  same namespace and local name. */
export function setPrefixed({ attrs, prefixed }: Tag, scope: Scope | undefined): number {
  const expanded = new Set<string>();
  let declared = 0;
  for (const [name, value] of prefixed) {
    const colon = name.indexOf(':');
    const prefix = name.slice(0, colon);
    if (prefix === 'xmlns') continue;
    const uri = resolve(prefix, scope);
    const key = `${localOf(name, colon)} ${uri}`;
    if (expanded.has(key)) throw malformed();
    expanded.add(key);
    const declaration = `xmlns:${prefix}`;
    if (prefix !== 'xml' && attrs[declaration] === undefined) {
      attrs[declaration] = uri;
      declared += ' =""'.length + declaration.length + uri.length;
    }
    attrs[name] = value;
  }
  return declared;
}
