/** The store that `stepAccount` asks for, as a pure function. @module */
import type { AccountEffect, AccountEvent, AccountStoredMessage } from '../../../machines/index.ts';

export type StoreRequest<Message> = Extract<AccountEffect<Message>, { request: number }>;

export interface Store<Message> {
  readonly rows: readonly AccountStoredMessage<Message>[];
  readonly lastSequence: number;
}

/** Carries out a request, and returns the next store and its answer. */
export function stepStore<Message>(
  store: Store<Message>,
  effect: StoreRequest<Message>,
): readonly [Store<Message>, AccountEvent<Message>] {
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
    if (!effect.ranges.some(({ after, upTo }) => after < row.sequence && row.sequence <= upTo)) return row;
    return effect.type === 'delete' ? [] : { ...row, had: [...new Set([...(row.had ?? []), effect.resource])] };
  });
  return [{ rows: changed, lastSequence }, done];
}
