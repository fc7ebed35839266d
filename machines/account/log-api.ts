/** The effects and events of `stepAccount` where the inbox is a log. They are internal while that is an option. A
 *  message's position is its `sequence`. Spec: DESIGN D33. Not here: all others (api.ts). @module */
import type { LedgerRecord } from '../inbox/needs.ts';
import type { Ranges } from '../inbox/ranges.ts';
import type { AccountEffect, AccountEvent } from './api.ts';

/** These stand in for `store`, `load`, `delete` and `setAside`. Any of them may be answered by `store.failed`. */
export type LogRequest<Message = unknown> =
  /** Answered by `ledger.loaded`. */
  | { readonly type: 'loadLedger'; readonly request: number }
  /** Answered by `store.loaded`. A missing text has expired, unless it is behind the last and there is `more`. */
  | { readonly type: 'readTexts'; readonly request: number; readonly positions: Ranges }
  /** In one transaction: keep the ledger and the texts, and delete the texts that the ledger lacks. Answered by
   *  `store.done`. */
  | {
      readonly type: 'saveLedger';
      readonly request: number;
      readonly ledger: LedgerRecord;
      readonly texts: readonly { readonly sequence: number; readonly message: Message }[];
    };

export interface LedgerLoaded {
  readonly type: 'ledger.loaded';
  readonly request: number;
  readonly ledger: LedgerRecord;
}

export type LogAccountEffect<Message = unknown> = AccountEffect<Message> | LogRequest<Message>;
export type LogAccountEvent<Message = unknown> = AccountEvent<Message> | LedgerLoaded;
