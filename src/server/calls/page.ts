/** The paging of every list. A page begins behind a key, so that additions and removals between two pages neither
 *  repeat nor skip an item. @module */
import { integer, listOf, object, text, type Schema } from './schema.ts';

export const defaultPageLength = 50;

/** The optional members of a list's input. */
export const paging = {
  after: text('Where the page begins: the value of "next" in the page before it.'),
  limit: integer('The most items of a page.', { minimum: 1, maximum: 1_000, default: defaultPageLength }),
};

export interface Page<T> {
  readonly items: readonly T[];
  readonly total: number;
  readonly next?: string | undefined;
}

/** The schema of a list's output. */
export const pageOf = <T>(item: Schema<T>): Schema<Page<T>> =>
  object(
    { items: listOf('The items of this page.', item), total: integer('How many items all pages have together.') },
    { next: text('The value of "after" for the next page. The last page has none.') },
  );

/** Cuts one page out of all items, in the order of their keys, which must be unique. */
export function cutPage<T>(
  all: readonly T[],
  keyOf: (item: T) => string,
  { after, limit = defaultPageLength }: { readonly after?: string | undefined; readonly limit?: number | undefined },
): Page<T> {
  const rest = all
    .map((item) => ({ item, key: keyOf(item) }))
    .filter(({ key }) => after === undefined || key > after)
    .sort((one, other) => (one.key < other.key ? -1 : 1));
  const page = rest.slice(0, limit);
  const next = rest.length > limit ? page.at(-1)?.key : undefined;
  return { items: page.map(({ item }) => item), total: all.length, ...(next !== undefined && { next }) };
}
