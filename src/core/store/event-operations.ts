/** The store's outbox for webhooks: data only. Cores append events, and one sender moves them into batches, which stay
 *  until the endpoint has accepted them (decision 0049). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

/** An event that is in no batch yet. */
export interface StoredEvent {
  /** Later events have higher numbers, though with nodes a lower one may be committed later. */
  readonly number: number;
  /** The account or room that it is about, which need not be stored. */
  readonly owner: BareJid;
  /** In milliseconds since the epoch. */
  readonly at: number;
  /** The number of its message in the owner's archive. */
  readonly archived: number | null;
  /** A `ChatEvent`, with `data` as its last member. */
  readonly json: string;
}

/** What is known of a batch without its body. */
export interface BatchSummary {
  readonly id: string;
  /** The time of its first event, in milliseconds since the epoch. */
  readonly at: number;
  readonly events: number;
  readonly bytes: number;
}

/** The events of one request. */
export interface EventBatch extends BatchSummary {
  readonly body: string;
}

/** What a store answers if it has `keepsEvents: true`. It also keeps the `eventJson` of each entry that it archives,
 *  and `archive.expire` removes events and batches as it does messages. */
export interface EventOperations {
  'event.append': { request: Pick<StoredEvent, 'owner' | 'at' | 'json'>; reply: null };
  /** The oldest events: at most `limit`, and none behind the one with which they reach `maxLength` characters. */
  'event.read': { request: { readonly limit: number; readonly maxLength: number }; reply: readonly StoredEvent[] };
  /** Removes events and batches, and adds batches, in one transaction. A batch that is there already stays. */
  'batch.replace': {
    request: {
      readonly events: readonly number[];
      readonly batches: readonly string[];
      readonly by: readonly EventBatch[];
    };
    reply: null;
  };
  /** All batches, the oldest first. */
  'batch.list': { request: object; reply: readonly BatchSummary[] };
  /** The body of a batch. */
  'batch.read': { request: { readonly id: string }; reply: string | null };
}

/** A store that keeps events, as the package's own stores do. */
export interface EventStore {
  readonly keepsEvents: true;
  perform<O extends keyof EventOperations>(
    request: { readonly op: O } & EventOperations[O]['request'],
  ): Promise<EventOperations[O]['reply']>;
}

/** Whether a store keeps events. */
export const keepsEvents = <S extends object>(store: S): store is S & EventStore =>
  'keepsEvents' in store && store.keepsEvents === true;
