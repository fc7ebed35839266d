/** What the stores have in common for an account's log. A ledger is kept as it was saved. A position whose text has
 *  gone stays in it as a hole, so whatever is counted or listed is a text within its ranges. Not here: what the
 *  requests mean (core/store/inbox-operations.ts). @module */
import type { LedgerRecord, LoadedLedger } from '../../machines/inbox/needs.ts';
import { includes, intersection, lastOf, rangesOf, union, type Ranges } from '../../machines/inbox/ranges.ts';
import type { LogMessage } from '../core/store/inbox-operations.ts';
import type { OfflineMessage, OfflinePage, StoreOperations, StoreReply } from '../core/store/store.ts';
import { pageOf } from './operations.ts';

/** @internal */
export type Save = StoreOperations['inbox.save']['request'];

/** So many set-aside messages are checked for holes at most, since the archived ones have no limit.
 *  @internal */
export const mostChecked = 1_000;

/** @internal */
export const behind = (after: number): Ranges => [{ after, upTo: Number.MAX_SAFE_INTEGER }];

/** The positions that no client has received.
 *  @internal */
export const openIn = ({ head, open }: LedgerRecord): Ranges => union([...open, ...behind(head)]);

/** @internal */
export const neededIn = (ledger: LedgerRecord): Ranges => union([...openIn(ledger), ...ledger.aside]);

/** The texts and the lasting positions of a save, as far as its ledger lists them.
 *  @internal */
export function listedIn({ ledger, texts, lasting }: Save): Pick<Save, 'texts' | 'lasting'> {
  if (texts.length + lasting.length === 0) return { texts, lasting };
  const listed = union([...ledger.open, ...ledger.aside]);
  return { texts: texts.filter(({ position }) => includes(listed, position)), lasting: intersection(lasting, listed) };
}

/** Whether a save that changes no row may leave the bounds on set-aside rows to a later one. To apply them takes a look
 *  at each row, and a user without presence may have thousands.
 *  @internal */
export const mayDeferBounds = ({ aside }: LedgerRecord): boolean =>
  aside.reduce((size, { after, upTo }) => size + upTo - after, 0) > 100;

/** The position up to which two ledgers agree on what is open and what is set aside.
 *  @internal */
export function agreedUpTo(first: LedgerRecord, second: LedgerRecord): number {
  const upTo = (...sets: Ranges[]): number => {
    const [own = [], other = []] = sets.map((ranges) => ranges.flatMap(({ after, upTo: last }) => [after, last]));
    let index = 0;
    while (index < own.length && own[index] === other[index]) index += 1;
    return Math.min(own[index] ?? Number.MAX_SAFE_INTEGER, other[index] ?? Number.MAX_SAFE_INTEGER);
  };
  return Math.min(upTo(openIn(first), openIn(second)), upTo(first.aside, second.aside));
}

/** The positions that have a text, in their order; of `aside` the first {@link mostChecked}.
 *  @internal */
export type Found = Readonly<Record<'open' | 'aside' | 'events' | 'invitations', readonly number[]>>;

/** The reply to `inbox.load`.
 *  @param head the account's last position
 *  @internal */
export function loadedLedger(ledger: Pick<LedgerRecord, 'aside' | 'had'>, head: number, found: Found): LoadedLedger {
  const unchecked = found.aside.length < mostChecked ? [] : behind(found.aside.at(-1) as number);
  const aside = union([...rangesOf(found.aside), ...intersection(ledger.aside, unchecked)]);
  const had = ledger.had.map(([name, positions]) => [name, intersection(positions, aside)] as const);
  return {
    head,
    open: rangesOf(found.open),
    aside,
    had: had.filter(([, positions]) => positions.length > 0),
    events: rangesOf(found.events),
    invitations: rangesOf(found.invitations),
  };
}

/** The reply to `inbox.read`.
 *  @internal */
export function logPage(all: Iterable<LogMessage>, positions: Ranges, maxBytes: number): StoreReply<'inbox.read'> {
  const { messages, more } = pageOf(all, maxBytes);
  return { messages, upTo: more ? (messages.at(-1) as LogMessage).sequence : lastOf(positions) };
}

/** The positions that `offline.read` asks for.
 *  @internal */
export const wantedIn = (ledger: LedgerRecord, after: number | undefined): Ranges =>
  after === undefined ? openIn(ledger) : intersection(neededIn(ledger), behind(after));

/** The reply to `offline.read`.
 *  @internal */
export function offlinePage(all: Iterable<LogMessage>, ledger: LedgerRecord, maxBytes: number): OfflinePage {
  const { messages, more } = pageOf(all, maxBytes);
  const plain = ({ asideAt, ...message }: LogMessage): OfflineMessage => {
    delete message.room;
    if (!includes(ledger.aside, message.sequence)) return message;
    const had = ledger.had.filter(([, positions]) => includes(positions, message.sequence)).map(([name]) => name);
    return { ...message, aside: { had, at: asideAt ?? message.at } };
  };
  return { messages: messages.map(plain), more };
}

/** All but the newest `limit` of some positions in their order.
 *  @internal */
export const surplusOf = (positions: readonly number[], limit: number): readonly number[] =>
  positions.slice(0, Math.max(0, positions.length - limit));

/** The positions up to the head that nobody needs.
 *  @internal */
export const gapsIn = (ledger: LedgerRecord): Ranges =>
  union(neededIn(ledger).map(({ after }, index, all) => ({ after: all[index - 1]?.upTo ?? 0, upTo: after })));

/** A ledger as a database has it.
 *  @internal */
export type LedgerRow = { readonly head: number } & Readonly<Record<'open' | 'aside' | 'had', string>>;

/** @internal */
export function rowOf({ head, open, aside, had }: LedgerRecord): LedgerRow {
  return { head, open: JSON.stringify(open), aside: JSON.stringify(aside), had: JSON.stringify(had) };
}

/** The ledger of an account that has saved none: all its messages lie beyond the head.
 *  @internal */
export const emptyLedger: LedgerRecord = { head: 0, open: [], aside: [], had: [] };

/** @internal */
export const ledgerIn = ({ head, open, aside, had }: LedgerRow): LedgerRecord =>
  JSON.parse(`{"head":${head},"open":${open},"aside":${aside},"had":${had}}`) as LedgerRecord;
