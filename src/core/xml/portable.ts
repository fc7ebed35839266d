/** Leaves out what a common parser refuses, wherever XML enters the core: from a stream, from a program, or from the
 *  store, which may hold any XML. So no stanza is checked for each of its receivers. Spec: RFC
 *  6120 §11.3; DESIGN D30. Not here: the rule (machines/stanzas/portable.ts). @module */
import { Element, parse } from 'ltx';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { isPortable, mayBeUnportable, portableCopyOf } from '../../../machines/stanzas/portable.ts';
import type { LastItem } from '../store/node-operations.ts';
import type { OfflinePage } from '../store/store.ts';
import { TRUNCATED } from './reader.ts';
import { serialize } from './writer.ts';

const changed = new WeakSet<Element>();
const truncated = new WeakSet<Element>();

/** Whether the reader of another server's stream has left something out of a stanza. */
export const isTruncated = (element: Element): boolean => truncated.has(element);

/** Whether {@link makePortable} has left something out of an element. */
export const hasLostParts = (element: Element): boolean => changed.has(element);

/** Changes an element in place. One whose own name is refused is no stanza, and stays as it is. */
export function makePortable(element: Element): void {
  if (element.attrs[TRUNCATED] !== undefined) {
    delete element.attrs[TRUNCATED];
    truncated.add(element);
  }
  const copy = isPortable(element) ? undefined : portableCopyOf(element);
  if (copy !== undefined) changed.add(fill(element, copy));
}

function fill(element: Element, { attrs, children }: XmlElement): Element {
  element.attrs = { ...attrs } as Element['attrs'];
  element.children = [];
  for (const child of children) {
    if (typeof child === 'string') element.t(child);
    else element.cnode(fill(new Element(child.name), child));
  }
  return element;
}

/** XML text without what a common parser refuses; empty if nothing is left. */
function portableXml(xml: string): string {
  const element = xml.startsWith('<') && mayBeUnportable(xml) ? parsed(xml) : undefined;
  if (element === undefined || isPortable(element)) return xml;
  const copy = portableCopyOf(element);
  return copy === undefined ? '' : serialize(fill(element, copy));
}

/** Parses XML; undefined if it is malformed. Such text is passed on unchanged, for the code that reads it to handle. */
function parsed(xml: string): Element | undefined {
  try {
    return parse(xml);
  } catch {
    return undefined;
  }
}

/** The fields of stored records that hold XML. Others hold a user's text, which may only look like it. */
const XML_FIELDS: ReadonlySet<string> = new Set(['xml', 'request', 'vcard', 'deferred']);

/** Stored data with all its XML made portable. A store may hand out its own records, so changed ones are copied.
 *  @param isXml whether a string at this place is XML */
export function withPortableXml<T>(data: T, isXml = false): T {
  if (typeof data === 'string') return isXml ? (portableXml(data) as T) : data;
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return data;
  return Array.isArray(data) ? (withPortableItems(data, isXml) as T) : withPortableFields(data);
}

/** `for…in` would make a string of each index, and a login reads hundreds of items. */
function withPortableItems(items: readonly unknown[], isXml: boolean): readonly unknown[] {
  let copy: unknown[] | undefined;
  for (let index = 0; index < items.length; index += 1) {
    const item = withPortableXml(items[index], isXml);
    if (!Object.is(item, items[index])) (copy ??= [...items])[index] = item;
  }
  return copy ?? items;
}

function withPortableFields<T extends object>(record: T): T {
  let copy: T | undefined;
  for (const key in record) {
    const [field, isXml] = [record[key], XML_FIELDS.has(key)];
    if (!isXml && typeof field !== 'object') continue;
    const value = withPortableXml(field, isXml);
    if (!Object.is(value, field)) (copy ??= { ...record })[key] = value;
  }
  return copy ?? record;
}

/** The operations of a store whose replies have XML that users have written. */
const READS: ReadonlySet<string> = new Set([
  'archive.read',
  'inbox.read',
  'item.last',
  'item.read',
  'offline.read',
  'room.read',
  'roster.read',
]);

const isPlain = ({ xml }: { readonly xml: string }): boolean => !mayBeUnportable(xml);

/** The reply of a store to an operation, made portable. A document of which nothing is left is missing. */
export function portableReply<T>(op: string | undefined, reply: T): T | null {
  if (op === 'document.read' && typeof reply === 'string' && reply !== '') return (portableXml(reply) as T) || null;
  // These replies have many small records, and nearly never one to change.
  if (op === 'item.last' && (reply as readonly LastItem[] | null)?.every(({ item }) => isPlain(item)) === true)
    return reply;
  const isPage = op === 'offline.read' || op === 'inbox.read';
  if (isPage && (reply as OfflinePage | null)?.messages?.every(isPlain) === true) return reply;
  return op !== undefined && READS.has(op) ? withPortableXml(reply) : reply;
}
