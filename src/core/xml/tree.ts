/** From tags to elements in the one form that the core relies on: names without prefix, `xmlns` set
 *  exactly where the namespace differs from the parent's, no declaration that nothing needs.
 *  Spec: RFC 6120 §4.8, §11.2, Namespaces in XML 1.0. Not here: how tags are written (tag.ts), and the rules of
 *  namespaces (machines/stanzas/namespaces.ts). @module */
import { Element } from 'ltx';
import type { Node } from 'ltx';
import { declare, localOf, qualify, resolve, setPrefixed } from '../../../machines/stanzas/namespaces.ts';
import type { Scope } from '../../../machines/stanzas/namespaces.ts';
import type { StreamHeader } from '../input.ts';
import { detached } from './detached.ts';
import { internedOrDetached } from './interned.ts';
import { NS } from './namespaces.ts';
import type { StartTag } from './tag.ts';

/** An element whose end tag has not come yet. */
export interface OpenElement {
  /** As the end tag must repeat it, prefix included. */
  readonly tagName: string;
  /** Null for the root, whose children are handed over and forgotten. */
  readonly element: Element | null;
  /** The namespace that a child shares when it has no `xmlns`. */
  readonly namespace: string;
  /** The namespace of a name without prefix. */
  readonly defaultNamespace: string;
  readonly scope: Scope | undefined;
  /** Characters of the declarations that its element has in this form. */
  readonly declared: number;
  readonly parent: OpenElement | undefined;
}

/** RFC 6120 §4.8.2: a header need not declare the content namespace, when each first-level element does.
 *  Then it is the one of clients (§4.8.3), and elements without declaration are no stanzas. */
function contentNamespaceOf(defaultNamespace: string): string {
  return defaultNamespace === '' || defaultNamespace === NS.streams ? NS.client : defaultNamespace;
}

/** Opens the root, and tells what it says of the stream (RFC 6120 §4.7, §4.8).
 *  @throws StreamFault when it is not namespace-well-formed */
export function openRoot(tag: StartTag): { readonly root: OpenElement; readonly header: StreamHeader } {
  detach(tag);
  const scope = declare(tag, undefined);
  const colon = tag.name.indexOf(':');
  const name = colon < 0 ? tag.name : localOf(tag.name, colon);
  const defaultNamespace = tag.xmlns ?? '';
  const namespace = colon < 0 ? defaultNamespace : resolve(tag.name.slice(0, colon), scope);
  setPrefixed(tag, scope);
  const xmlns = contentNamespaceOf(defaultNamespace);
  const { to, from, version, id, 'xml:lang': lang } = tag.attrs;
  return {
    root: { tagName: tag.name, element: null, namespace: xmlns, defaultNamespace, scope, declared: 0, parent: undefined },
    header: {
      wellNamed: name === 'stream' && namespace === NS.streams,
      xmlns,
      ...(to !== undefined && { to }),
      ...(from !== undefined && { from }),
      ...(version !== undefined && { version }),
      ...(lang !== undefined && { lang }),
      ...(id !== undefined && { id }),
    },
  };
}

/** The header's strings live as long as the stream. */
function detach(tag: StartTag): void {
  tag.name = internedOrDetached(tag.name);
  tag.xmlns = tag.xmlns && internedOrDetached(tag.xmlns);
  for (const name in tag.attrs) tag.attrs[name] = internedOrDetached(tag.attrs[name] as string);
  tag.prefixed.forEach(([name, value], i) => { tag.prefixed[i] = [detached(name), internedOrDetached(value)]; });
}

/** Opens an element inside another.
 *  @throws StreamFault when it is not namespace-well-formed, or a prefix stands where none may */
export function openChild(tag: StartTag, parent: OpenElement): OpenElement {
  const { name, namespace, defaultNamespace, scope, declared } = qualify(tag, parent);
  const element = new Element(name);
  element.attrs = tag.attrs;
  if (parent.element !== null) {
    element.parent = parent.element;
    addChild(parent.element, element);
  }
  return { tagName: tag.name, element, namespace, defaultNamespace, scope, declared, parent };
}

/** Adds character data to an open element; what is adjacent stays one string. */
export function appendText(open: OpenElement, text: string): void {
  if (open.element === null || text === '') return;
  const { children } = open.element;
  const last = children[children.length - 1];
  if (typeof last === 'string') children[children.length - 1] = last + text;
  else addChild(open.element, text);
}

/** Most elements have one child; an array that is made with it has no room to spare. */
function addChild(parent: Element, child: Node): void {
  if (parent.children.length === 0) parent.children = [child];
  else parent.children.push(child);
}
