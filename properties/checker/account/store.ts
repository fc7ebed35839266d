/** The store that `stepAccount` asks for, as a pure function. @module */
import type { Answer, StoreRequest } from '../../../machines/account/requests.ts';
import type { AccountLedger, AccountStoredMessage } from '../../../machines/index.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';

export type { StoreRequest };

/** The rows are the ledger too: one with `had` is set aside, and any other is open. */
export interface Row<Message> extends AccountStoredMessage<Message> {
  readonly had?: readonly string[] | undefined;
}

export interface Store<Message> {
  readonly rows: readonly Row<Message>[];
  readonly lastSequence: number;
}

export const isWithin = (ranges: Ranges, sequence: number): boolean =>
  ranges.some(({ after, upTo }) => after < sequence && sequence <= upTo);

function ledgerOf({ rows, lastSequence: head }: Store<unknown>): AccountLedger {
  const where = (test: (had: readonly string[] | undefined) => unknown): Ranges =>
    rows.filter(({ had }) => test(had)).map(({ sequence }) => ({ after: sequence - 1, upTo: sequence }));
  const names = [...new Set(rows.flatMap(({ had = [] }) => had))];
  const had = names.map((name) => [name, where((each) => each?.includes(name))] as const);
  return { head, open: where((each) => !each), aside: where((each) => each), had };
}

/** Carries out a request, and returns the next store and its answer. */
export function stepStore<Message>(
  store: Store<Message>,
  effect: StoreRequest<Message>,
): readonly [Store<Message>, Answer<Message>] {
  const [{ rows }, { request }] = [store, effect];
  if (effect.type === 'loadLedger') return [store, { type: 'ledger.loaded', request, ledger: ledgerOf(store) }];
  if (effect.type === 'readTexts') {
    const found = rows.filter(({ sequence }) => isWithin(effect.positions, sequence));
    const messages = found.map(({ sequence, message }) => ({ sequence, message }));
    return [store, { type: 'store.loaded', request, messages, more: false }];
  }
  const { ledger, texts } = effect;
  const added = texts.filter((text) => !rows.some(({ sequence }) => sequence === text.sequence));
  const kept = [...rows, ...added].flatMap(({ sequence, message }): Row<Message>[] => {
    const had = ledger.had.flatMap(([name, ranges]) => (isWithin(ranges, sequence) ? name : [])).sort();
    if (isWithin(ledger.aside, sequence)) return [{ sequence, message, had }];
    return isWithin(ledger.open, sequence) ? [{ sequence, message }] : [];
  });
  const next = { rows: kept.sort((one, other) => one.sequence - other.sequence), lastSequence: ledger.head };
  return [next, { type: 'store.done', request }];
}
