/** Merges the lists of several homes into one. Each home gives its first rows, and the first rows of the whole are
 *  among them. @module */
import { preparedBareOf } from '../record/message-entry.ts';
import { answeredBy } from '../views/message.ts';
import type { MessageRow } from '../views/message.ts';
import type { Subject } from '../record/subject.ts';
import { most, orderOf } from '../views/view.ts';
import type { List, Opened, Query, Row } from '../views/view.ts';
import { answerSteps, wayBack } from '../views/why.ts';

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

/** Joins messages and their errors. A message has its fate at the home of its recipient, and its error at that of its
 *  sender. */
function joined(rows: readonly MessageRow[]): MessageRow[] {
  const keyOf = ({ id, from, to }: MessageRow): string => JSON.stringify([id, from, preparedBareOf(to)]);
  // One row stands for a room's message, until all homes have added theirs (stories.ts).
  const newest = [...Map.groupBy(rows.toSorted(newestFirst), (row) => row.story?.key ?? row).values()].map(
    (parts) => parts.at(-1) as MessageRow,
  );
  const errors = Map.groupBy(
    newest.filter(({ onlyError }) => onlyError !== undefined),
    keyOf,
  );
  const used = new Set<MessageRow>();
  const all = newest.sort(newestFirst).map((row) => {
    const mayHaveError = row.onlyError === undefined && (row.id !== '' || row.fate === 'bounced');
    const isOpen =
      mayHaveError && !row.story && !row.type.startsWith('iq') && !row.why.some(({ step }) => step === 'error');
    const answer = isOpen ? errors.get(keyOf(row))?.shift() : undefined;
    if (answer?.onlyError === undefined) return row;
    used.add(answer);
    if (row.fate === 'bounced') return { ...row, why: [...row.why, wayBack(answer.onlyError)] };
    return { ...row, ...answeredBy(answer.onlyError), why: [...row.why, ...answerSteps(answer.onlyError)] };
  });
  return all.filter((row) => !used.has(row));
}

export function merged(views: readonly View[], { sort, offset, limit, open }: Query): View {
  const lists = views.map(({ list }) => list);
  const listed = lists.flatMap(({ messages }) => messages);
  const messages = joined(listed);
  const concerned = joined(views.flatMap((view) => view.concerned));
  const message = lists.find((list) => list.message)?.message;
  const counts = summed(
    { session: 0, room: 0, link: 0, account: 0, actor: 0, message: 0 },
    lists.map((list) => list.counts),
  );
  // A joined message was counted at two homes.
  const doubles = listed.length - messages.length;
  const having = (rows: readonly MessageRow[], state: string): number =>
    rows.filter(({ fate, story }) => story === undefined && `fate:${fate}` === state).length;
  const gain = (state: string): number => having(messages, state) - having(listed, state);
  const latest = (kind: keyof List['knownSince']): number => Math.max(0, ...lists.map((list) => list.knownSince[kind]));
  const facets = Map.groupBy(
    lists.flatMap((list) => list.facets),
    ({ state }) => state,
  );
  return {
    list: {
      matched: summed({ matched: 0 }, lists).matched - doubles,
      counts: { ...counts, message: counts.message - doubles },
      knownSince: { failures: latest('failures'), stored: latest('stored'), others: latest('others') },
      hasMoreWaiting: lists.some(({ hasMoreWaiting }) => hasMoreWaiting),
      dropped: summed(
        { messages: 0, unlisted: 0, faults: 0 },
        lists.map(({ dropped }) => dropped),
      ),
      rows: lists
        .flatMap(({ rows }) => rows)
        .sort(orderOf<Row>(sort, ({ waiting }) => waiting))
        .slice(offset, offset + limit),
      messages: messages.slice(offset, offset + limit),
      facets: [...facets]
        .map(([state, all]) => ({ state, count: summed({ count: 0 }, all).count + gain(state) }))
        .filter(({ count }) => count > 0)
        .sort((a, b) => a.state.localeCompare(b.state)),
      ...(open?.startsWith('message ') === true && {
        message: (message?.story ? undefined : concerned.find(({ n }) => n === message?.n)) ?? message ?? null,
      }),
    },
    opened: views.find(({ opened }) => opened)?.opened,
    concerned: concerned.slice(0, most.messages),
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
