/** Merges the lists of several homes into one. Each home gives its first rows, and the first rows of the whole are
 *  among them. @module */
import type { MessageRow } from '../views/message.ts';
import type { Subject } from '../record/subject.ts';
import { most, orderOf } from '../views/view.ts';
import type { List, Opened, Query, Row } from '../views/view.ts';

export interface ViewQuery {
  readonly query: Query;
  /** The subject that is open on the page: its messages have their fates at other homes. */
  readonly about: Pick<Subject, 'name' | 'kind'> | undefined;
}

export interface View {
  readonly list: List;
  readonly opened: Opened | undefined;
  /** The messages of the subject that is open. */
  readonly concerned: readonly MessageRow[];
}

const newestFirst = (a: MessageRow, b: MessageRow): number => b.at - a.at;

export function merged(views: readonly View[], { sort, offset, limit, open }: Query): View {
  const lists = views.map(({ list }) => list);
  const facets = Map.groupBy(
    lists.flatMap((list) => list.facets),
    ({ state }) => state,
  );
  return {
    list: {
      ...summed({ matched: 0 }, lists),
      counts: summed(
        { session: 0, room: 0, link: 0, account: 0, actor: 0, message: 0 },
        lists.map(({ counts }) => counts),
      ),
      dropped: summed(
        { messages: 0, unlisted: 0, faults: 0 },
        lists.map(({ dropped }) => dropped),
      ),
      rows: lists
        .flatMap(({ rows }) => rows)
        .sort(orderOf<Row>(sort, ({ waiting }) => waiting))
        .slice(offset, offset + limit),
      messages: lists
        .flatMap(({ messages }) => messages)
        .sort(newestFirst)
        .slice(offset, offset + limit),
      facets: [...facets]
        .map(([state, all]) => ({ state, ...summed({ count: 0 }, all) }))
        .sort((a, b) => a.state.localeCompare(b.state)),
      ...(open?.startsWith('message ') === true && { message: lists.find(({ message }) => message)?.message ?? null }),
    },
    opened: views.find(({ opened }) => opened)?.opened,
    concerned: views
      .flatMap(({ concerned }) => concerned)
      .sort(newestFirst)
      .slice(0, most.messages),
  };
}

/** Adds up the fields that `zero` has. */
export function summed<K extends string>(
  zero: Readonly<Record<K, number>>,
  parts: readonly Readonly<Record<NoInfer<K>, number>>[],
): Record<K, number> {
  const sum: Record<K, number> = { ...zero };
  for (const part of parts) for (const key of Object.keys(zero) as K[]) sum[key] += part[key];
  return sum;
}
