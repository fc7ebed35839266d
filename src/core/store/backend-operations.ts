/** The idempotency keys of an application's backend: data only. Not here: who asks (../backend/submit.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

/** What is kept under an idempotency key. */
export interface Claim {
  /** The `id` of the message, and the time of the first attempt in milliseconds since the epoch. */
  readonly id: string;
  readonly at: number;
  /** Null until the message is accepted. Then its number in the recipient's archive, or 0 if it has none. */
  readonly archived: number | null;
}

/** The operations for idempotency keys. */
export interface BackendOperations {
  /** Claims a key of an account, and answers the claim that holds it: this one, or an earlier one with the same
   *  `digest`. Claims from before `since` have expired, and each request removes some of them. */
  'idempotency.claim': {
    request: Pick<Claim, 'id' | 'at'> & {
      readonly account: BareJid;
      readonly key: string;
      readonly digest: string;
      readonly since: number;
    };
    reply: (Claim & { readonly isNew: boolean }) | 'conflict' | 'no-account';
  };
  'idempotency.complete': {
    request: { readonly account: BareJid; readonly key: string; readonly archived: number };
    reply: null;
  };
}
