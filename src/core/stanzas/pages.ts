/** Answers that are lists, in pages. The link to another server asks for a shorter page if an answer doesn't fit, since
 *  only it knows that server's limits. Spec: XEP-0059 §2. Not here: archives, whose results are stanzas of their own
 *  (archive/query.ts). @module */
import { Element } from 'ltx';
import { NS } from '../xml/namespaces.ts';
import { StanzaError } from './error.ts';
import { childElements, childIn, ownChildren } from './stanza.ts';

/** Makes an answer anew with fewer of its entries. */
export interface Pager {
  /** How many entries the answer has. */
  readonly length: number;
  pageOf(length: number): Element;
}

const pagers = new WeakMap<Element, Pager>();

/** The pager of the payload of a result; undefined where that is no list of this server. */
export const pagerOf = (payload: Element): Pager | undefined => pagers.get(payload);

/** The payload with all entries of a pager, which {@link pagerOf} then knows. */
export function pageable(pager: Pager): Element {
  const payload = pager.pageOf(pager.length);
  pagers.set(payload, pager);
  return payload;
}

/** The page that a request asks for. */
export interface AskedPage {
  /** The request has a `<set/>`, so its answer has one. */
  readonly isPaged: boolean;
  /** The request asks for the last entries of the list, or for the last ones before a given entry. */
  readonly isLast: boolean;
  /** The request has an `<after/>`, even an empty one. */
  readonly hasAfter: boolean;
  readonly max: number | undefined;
  readonly bounds: { readonly after?: string; readonly before?: string };
}

/** Reads the `<set/>` in the payload of a request. */
export function pageAskedIn(payload: Element): AskedPage | StanzaError {
  const set = childIn(payload, 'set', NS.resultSets);
  const [max = '', after, before] = ['max', 'after', 'before'].map(
    (name) => set && ownChildren(set, name)[0]?.getText(),
  );
  if (!/^\d*$/.test(max.trim())) return new StanzaError('bad-request', 'How many items are wanted is a number.');
  return {
    isPaged: set !== undefined,
    isLast: before !== undefined,
    hasAfter: after !== undefined,
    max: max.trim() === '' ? undefined : Number(max),
    bounds: { ...(after && { after }), ...(before && { before }) },
  };
}

/** A part of a list. */
export interface Page extends Pick<AskedPage, 'isPaged' | 'isLast'> {
  /** An entry without an element, such as an expired item, only takes its place in the list. */
  readonly entries: readonly { readonly id: string; readonly element: Element | undefined }[];
  /** How many entries of the list are before the page, if that is known; and how many the list has. */
  readonly index: number | undefined;
  readonly count: number;
}

/** The payload for a page. If the page must be shortened, it keeps its last entries with `isLast`, else its first.
 *  @param wrap makes the payload around entries; the `<set/>` becomes its last child */
export function payloadOf(page: Page, wrap: (entries: Element[]) => Element): Element {
  const { entries: all, isPaged, isLast, index, count } = page;
  const pageOf = (length: number): Element => {
    const start = isLast ? all.length - length : 0;
    const entries = all.slice(start, start + length);
    const payload = wrap(entries.flatMap(({ element }) => element ?? []));
    if (!isPaged && length === all.length) return payload;
    const set = payload.c('set', { xmlns: NS.resultSets });
    const [first, last] = [entries[0], entries.at(-1)];
    if (first !== undefined && last !== undefined) {
      set.c('first', index === undefined ? {} : { index: String(index + start) }).t(first.id);
      set.c('last').t(last.id);
    }
    set.c('count').t(String(count));
    return payload;
  };
  // A single entry that was asked for without `<set/>` is not pageable: an error serves better than a part of it.
  return isPaged || all.length > 1 ? pageable({ length: all.length, pageOf }) : pageOf(all.length);
}

/** A copy of an element with other children. */
export function withEntries({ name, attrs }: Element, entries: readonly Element[]): Element {
  const copy = new Element(name, attrs);
  for (const entry of entries) copy.cnode(entry);
  return copy;
}

/** The asked page of a list that is built whole.
 *  @param request the payload of the request
 *  @param list has the entries; it is the payload of the answer, or the only child of that
 *  @param keys the attributes that tell the entries apart */
export function paged(request: Element, list: Element, ...keys: readonly string[]): Element | StanzaError {
  const asked = pageAskedIn(request);
  if (asked instanceof StanzaError) return asked;
  const all = childElements(list).map((element) => ({
    id: keys.flatMap((key) => element.attrs[key] ?? []).join(' '),
    element,
  }));
  const { max = Infinity } = asked;
  const { after, before } = asked.bounds;
  const [previous, next] = [after, before].map((id) => all.findIndex((entry) => entry.id === id)) as [number, number];
  if ((after !== undefined && previous < 0) || (before !== undefined && next < 0))
    return new StanzaError('item-not-found'); // §2.4
  const end = before === undefined ? all.length : next;
  const index = asked.isLast ? Math.max(previous + 1, end - max) : previous + 1;
  const entries = all.slice(index, Math.min(end, index + max));
  const { parent } = list;
  return payloadOf({ ...asked, entries, index, count: all.length }, (elements) =>
    parent ? withEntries(parent, [withEntries(list, elements)]) : withEntries(list, elements),
  );
}
