/** Bookmarks in their two forms: one item for each room, and the single list of older clients. The items are
 *  authoritative; the list is converted from and to them. Spec: XEP-0402 §5, XEP-0048. Not here: where lists come in
 *  and go out (features/bookmarks.ts). @module */
import { Element, parse } from 'ltx';
import { booleanOf } from '../stanzas/forms.ts';
import { parseJid } from '../stanzas/jid.ts';
import { childElements, ownChildren, ownText } from '../stanzas/stanza.ts';
import { detached } from '../xml/detached.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import type { ItemRecord } from '../store/node-operations.ts';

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
    const old = storage.c('conference', { jid: item.id, ...(name !== '' && { name }), autojoin });
    for (const [at, text] of texts.entries()) if (text !== '') old.c(at === 0 ? 'nick' : 'password').t(text);
  }
  for (const other of others) storage.cnode(other);
  return storage;
}

/** The children of a list that are not rooms. */
export const othersIn = (storage: Element): readonly Element[] =>
  childElements(storage).filter((child) => child.name !== 'conference');

/** Compares a list with the items. An unchanged room is not published again, or clients would leave and rejoin it.
 *  Extensions of an item, such as pins, are kept. Of two entries for a room the later counts, since clients append. */
export function changesIn(storage: Element, items: readonly Bookmark[]): BookmarkChanges {
  const before = new Map(items.map((item) => [item.id, item]));
  const published: Bookmark[] = [];
  const listed = new Map<string, Element>();
  for (const old of ownChildren(storage, 'conference')) {
    const room = parseJid(old.attrs.jid ?? '')?.bare;
    if (room !== undefined) listed.set(room, old);
  }
  for (const [room, old] of listed) {
    const item = before.get(room);
    const known = item && conferenceIn(item);
    const content = contentOf(old);
    if (known !== undefined && contentOf(known).every((text, at) => text === content[at])) continue;
    published.push({ id: detached(room), xml: detached(serialize(conferenceOf(content, known))) });
  }
  return {
    published,
    retracted: items.filter((item) => conferenceIn(item) !== undefined && !listed.has(item.id)).map(({ id }) => id),
  };
}

function conferenceOf(
  [name = '', autojoin = '', nick = '', password = '']: readonly string[],
  known: Element | undefined,
): Element {
  const conference = new Element('conference', { xmlns: NS.bookmarks, ...(name !== '' && { name }), autojoin });
  if (nick !== '') conference.c('nick').t(nick);
  if (password !== '') conference.c('password').t(password);
  for (const child of known === undefined ? [] : childElements(known))
    if (child.name !== 'nick' && child.name !== 'password') conference.cnode(child);
  return conference;
}
