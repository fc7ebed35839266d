/** What the messages and conversations of an application's backend need of a store: data only. Not here: who asks
 *  (../backend/submit.ts, src/server/conversations). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { RoomRecord, StoreRequest } from './store.ts';
import type { Task } from './task.ts';

/** What is kept under an idempotency key. */
export interface Claim {
  /** The `id` of the message, and the time of the first attempt in milliseconds since the epoch. */
  readonly id: string;
  readonly at: number;
  /** Null until the message is accepted. Then its number in the recipient's archive, or 0 if it has none. */
  readonly archived: number | null;
}

/** A stored room that has archived messages. */
export interface ArchivedRoom {
  /** Of the affiliations, it has only those of the account that was asked about and of its domain. */
  readonly record: Pick<RoomRecord, 'room' | 'options' | 'affiliations'>;
  /** The numbers of its oldest and newest message. */
  readonly first: number;
  readonly last: number;
}

/** What a store answers if it has `servesBackends: true`. */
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
  /** The bare addresses with which an archive has messages behind the number `after`, in no order, each with the
   *  number of its newest. `first` is the oldest number of the whole archive; null if that is empty. */
  'conversation.peers': {
    request: { readonly owner: BareJid; readonly after: number };
    reply: {
      readonly first: number | null;
      readonly peers: readonly { readonly peer: BareJid; readonly last: number }[];
    };
  };
  /** The rooms in which an account has an affiliation, and those in `also`, in no order. */
  'conversation.rooms': {
    request: { readonly account: BareJid; readonly also: readonly string[] };
    reply: readonly ArchivedRoom[];
  };
}

/** Asks such a store, inside a task. */
export function* askBackendStore<O extends keyof BackendOperations>(
  request: { readonly op: O } & BackendOperations[O]['request'],
): Task<BackendOperations[O]['reply']> {
  return (yield request as unknown as StoreRequest) as BackendOperations[O]['reply'];
}
