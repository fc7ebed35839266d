/** Bookmarks in their two forms: one item for each room, and the single list of older clients. The items are
 *  authoritative; the list is converted from and to them. Spec: XEP-0402 §5, XEP-0048. Not here: where lists come in
 *  and go out (../features/pep/bookmarks.ts). @module */
import { Element, parse } from 'ltx';
import { booleanOf } from '../../stanzas/forms.ts';
import { parseJid } from '../../stanzas/jid.ts';
import { childElements, ownChildren, ownText } from '../../stanzas/stanza.ts';
import { detached } from '../../xml/detached.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';
import type { ItemRecord } from '../../store/node-operations.ts';

/** An item, as far as it matters here. */
export type Bookmark = Pick<ItemRecord, 'id' | 'xml'>;

/** The changes that make the items match a list. */
export interface BookmarkChanges {
  readonly published: readonly Bookmark[];
  readonly retracted: readonly string[];
}

/** The fields of a bookmark that both forms have, normalised for comparison. */
function contentOf(conference: Element): readonly string[] {
  const { name = '', autojoin } = conference.attrs;
  return [name, String(booleanOf(autojoin) ?? false), ownText(conference, 'nick'), ownText(conference, 'password')];
}

function conferenceIn({ xml }: Bookmark): Element | undefined {
  const payload = xml === '' ? undefined : parse(xml);
  return payload?.name === 'conference' && payload.attrs.xmlns === NS.bookmarks ? payload : undefined;
}

const commonAttributes = ['xmlns', 'jid', 'name', 'autojoin'];
const commonChildren = ['nick', 'password'];
const ownAttributesOf = ({ attrs }: Element) =>
  Object.fromEntries(Object.entries(attrs).filter(([name]) => !commonAttributes.includes(name)));
const ownElementsOf = (old: Element): Element[] =>
  childElements(old).filter(({ name, attrs }) => !commonChildren.includes(name) || attrs.xmlns !== undefined);
const isRest = (child: Element | string): child is Element =>
  typeof child !== 'string' && child.name === 'conference' && child.attrs.xmlns === NS.bookmarkStorage;

/** What an entry of a list has beside the fields of both forms, as the extension that keeps it in the item. */
function restOf(old: Element): Element | undefined {
  const attributes = ownAttributesOf(old);
  const rest = new Element('conference', { xmlns: NS.bookmarkStorage, ...attributes });
  rest.children = ownElementsOf(old);
  return Object.keys(attributes).length + rest.children.length === 0 ? undefined : rest;
}

const restIn = (conference: Element): Element | undefined =>
  ownChildren(conference, 'extensions')[0]?.children.find(isRest);

const textOf = (element: Element | undefined): string => (element === undefined ? '' : serialize(element));

/** Whether clients are to enter a bookmark's room at each login; undefined for an item that is no bookmark. */
export function autojoinOf(item: Bookmark): boolean | undefined {
  const conference = conferenceIn(item);
  return conference && (booleanOf(conference.attrs['autojoin']) ?? false);
}

/** The list of all bookmarks; an item that is none is left out.
 *  @param others what the list has beside rooms, such as addresses of pages */
export function listOf(items: readonly Bookmark[], others: readonly Element[] = []): Element {
  const storage = new Element('storage', { xmlns: NS.bookmarkStorage });
  for (const item of items) {
    const conference = conferenceIn(item);
    if (conference === undefined) continue;
    const [name = '', autojoin = '', ...texts] = contentOf(conference);
    const extension = restIn(conference);
    const attributes = extension && ownAttributesOf(extension);
    const old = storage.c('conference', { jid: item.id, ...(name !== '' && { name }), autojoin, ...attributes });
    for (const [at, text] of texts.entries()) if (text !== '') old.c(at === 0 ? 'nick' : 'password').t(text);
    old.children.push(...(extension ? ownElementsOf(extension) : []));
  }
  for (const other of others) storage.cnode(other);
  return storage;
}

/** The children of a list that are not rooms. */
export const othersIn = (storage: Element): readonly Element[] =>
  childElements(storage).filter((child) => child.name !== 'conference' || child.attrs.xmlns !== undefined);

/** Finds the id of the item for an entry of a list; undefined if it names no room. A client may have spelt the id of
 *  an item in any way, and the entry has to find that item again. */
export function idsAmong(items: readonly Bookmark[]): (old: Element) => string | undefined {
  const ids = new Map<string, string>(items.map(({ id }) => [parseJid(id)?.bare ?? id, id]));
  for (const { id } of items) ids.set(id, id);
  return ({ attrs: { jid = '' } }) => {
    const room = parseJid(jid)?.bare;
    return ids.get(jid) ?? (room && (ids.get(room) ?? room));
  };
}

/** An entry may have its nick as the resourcepart of the room's address. */
function entryOf(old: Element, id: string): readonly string[] {
  const [name = '', autojoin = '', nick = '', password = ''] = contentOf(old);
  const { jid = '' } = old.attrs;
  return [name, autojoin, nick === '' && jid !== id ? (parseJid(jid)?.resource ?? '') : nick, password];
}

/** Compares a list with the items. An unchanged room is not published again, or clients would leave and rejoin it.
 *  Extensions of an item, such as pins, are kept. Of two entries for a room the later counts, since clients append. */
export function changesIn(storage: Element, items: readonly Bookmark[]): BookmarkChanges {
  const before = new Map(items.map((item) => [item.id, item]));
  const published: Bookmark[] = [];
  const listed = new Map<string, Element>();
  const idOf = idsAmong(items);
  for (const old of ownChildren(storage, 'conference')) {
    const room = idOf(old);
    if (room !== undefined) listed.set(room, old);
  }
  for (const [room, old] of listed) {
    const item = before.get(room);
    const known = item && conferenceIn(item);
    const [content, rest] = [entryOf(old, room), restOf(old)];
    const isSame = known !== undefined && contentOf(known).every((text, at) => text === content[at]);
    if (isSame && textOf(restIn(known)) === textOf(rest)) continue;
    published.push({ id: detached(room), xml: detached(serialize(conferenceOf(content, rest, known))) });
  }
  return {
    published,
    retracted: items.filter((item) => conferenceIn(item) !== undefined && !listed.has(item.id)).map(({ id }) => id),
  };
}

function conferenceOf(
  [name = '', autojoin = '', nick = '', password = '']: readonly string[],
  rest: Element | undefined,
  known: Element | undefined,
): Element {
  const conference = new Element('conference', { xmlns: NS.bookmarks, ...(name !== '' && { name }), autojoin });
  if (nick !== '') conference.c('nick').t(nick);
  if (password !== '') conference.c('password').t(password);
  for (const child of known === undefined ? [] : childElements(known))
    if (child.name !== 'nick' && child.name !== 'password') conference.cnode(child);
  const extensions = ownChildren(conference, 'extensions')[0] ?? (rest && conference.c('extensions'));
  if (extensions !== undefined)
    extensions.children = [...extensions.children.filter((child) => !isRest(child)), ...(rest ? [rest] : [])];
  return conference;
}
