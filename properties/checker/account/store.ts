/** The store that `stepAccount` asks for, as a pure function. @module */
import type { LogAccountEffect, LogAccountEvent, LogRequest } from '../../../machines/account/log-api.ts';
import type { AccountEvent, AccountStoredMessage } from '../../../machines/index.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';

export type StoreRequest<Message> = Extract<LogAccountEffect<Message>, { request: number }>;

export interface Store<Message> {
  readonly rows: readonly AccountStoredMessage<Message>[];
  readonly lastSequence: number;
}

/** Whether the account repeats a request that has failed for now. */
export const mayFailForNow = (request: StoreRequest<number>): boolean => request.type === 'store' || isOfLog(request);

export const isOfLog = <Message>(request: StoreRequest<Message>): request is LogRequest<Message> =>
  request.type === 'loadLedger' || request.type === 'readTexts' || request.type === 'saveLedger';

const isWithin = (ranges: Ranges, { sequence }: AccountStoredMessage): boolean =>
  ranges.some(({ after, upTo }) => after < sequence && sequence <= upTo);

/** Carries out a request, and returns the next store and its answer. */
export function stepStore<Message>(
  store: Store<Message>,
  effect: StoreRequest<Message>,
): readonly [Store<Message>, AccountEvent<Message>] {
  // The public type of the step lacks a log's events.
  if (isOfLog(effect)) return stepForLog(store, effect) as readonly [Store<Message>, AccountEvent<Message>];
  const [{ rows, lastSequence }, { request }] = [store, effect];
  if (effect.type === 'load') {
    const rest = rows.filter(({ sequence }) => sequence > effect.after);
    const messages = rest.slice(0, effect.limit);
    return [store, { type: 'store.loaded', request, messages, more: rest.length > messages.length }];
  }
  const done = { type: 'store.done', request } as const;
  if (effect.type === 'store') {
    const row = { sequence: lastSequence + 1, message: effect.message, had: effect.had };
    return [{ rows: [...rows, row], lastSequence: row.sequence }, done];
  }
  const changed = rows.flatMap((row) => {
    if (!isWithin(effect.ranges, row)) return row;
    return effect.type === 'delete' ? [] : { ...row, had: [...new Set([...(row.had ?? []), effect.resource])] };
  });
  return [{ rows: changed, lastSequence }, done];
}

/** The rows are the ledger too: one with `had` is set aside, and any other is open. */
function stepForLog<Message>(
  store: Store<Message>,
  effect: LogRequest<Message>,
): readonly [Store<Message>, LogAccountEvent<Message>] {
  const [{ rows, lastSequence: head }, { request }] = [store, effect];
  if (effect.type === 'readTexts') {
    const messages = rows.filter((row) => isWithin(effect.positions, row));
    return [store, { type: 'store.loaded', request, messages, more: false }];
  }
  if (effect.type === 'loadLedger') {
    const where = (test: (had: readonly string[] | undefined) => unknown): Ranges =>
      rows.filter(({ had }) => test(had)).map(({ sequence }) => ({ after: sequence - 1, upTo: sequence }));
    const names = [...new Set(rows.flatMap(({ had = [] }) => had))];
    const had = names.map((name) => [name, where((each) => each?.includes(name))] as const);
    const ledger = { head, open: where((each) => !each), aside: where((each) => each), had };
    return [store, { type: 'ledger.loaded', request, ledger }];
  }
  const { ledger, texts } = effect;
  const added = texts.filter((text) => !rows.some(({ sequence }) => sequence === text.sequence));
  const kept = [...rows, ...added].flatMap(({ sequence, message }): AccountStoredMessage<Message>[] => {
    const row = { sequence, message };
    const had = ledger.had.flatMap(([name, ranges]) => (isWithin(ranges, row) ? name : [])).sort();
    return isWithin(ledger.aside, row) ? [{ ...row, had }] : isWithin(ledger.open, row) ? [row] : [];
  });
  const next = { rows: kept.sort((one, other) => one.sequence - other.sequence), lastSequence: ledger.head };
  return [next, { type: 'store.done', request }];
}
