/** The requests for an account's log: data only. A message has a *position*, which is its `sequence` in the other
 *  requests. Its text is in the account's archive, or in a row of its own. One record, the *ledger*, says who needs
 *  which, and whatever lies beyond the ledger's head is unreceived. A store must take an account's requests in their
 *  order, also those that time out.
 *
 *  The other requests for stored messages follow the saved ledger. The core appends only to an account whose ledger it
 *  has not loaded.
 *  Spec: DESIGN D33. Not here: the rules (machines/inbox). @module */
import type { LedgerRecord, LoadedLedger } from '../../../machines/inbox/needs.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { OfflineMessage } from './records.ts';
import type { SharedText } from './shared-operations.ts';

/** A message that the account's archive lacks. `at` is when it was accepted, in milliseconds since the epoch. */
export type UnsavedText = { readonly position: number; readonly at: number } & (
  | {
      readonly xml: string;
      /** The room that has sent it. */
      readonly room?: BareJid;
      /** It is the server's invitation, or a room's notice, so it doesn't count against the limit. */
      readonly isExempt?: true;
    }
  /** A room's event, as for `offline.share`. */
  | { readonly shared: SharedText; readonly hasEnded?: true }
);

/** A message of a log, as it is read. */
export interface LogMessage extends Omit<OfflineMessage, 'aside'> {
  /** The time from which it ages while it is set aside, if a request has given it one. Otherwise that is `at`. */
  readonly asideAt?: number;
  /** The room that has sent it, as its event or as the server's invitation. */
  readonly room?: BareJid;
}

/** Every request, and the reply that belongs to it. */
export interface InboxOperations {
  /** The ledger, brought up to date with what lies beyond its head; null if there is no such account. It reads no text.
   *  The head is never lower than a position that the account has had. `aside` and `had` may have positions without a
   *  text. Before the first save, all of an account's messages are unreceived. */
  'inbox.load': { request: { readonly account: BareJid }; reply: LoadedLedger | null };
  /** The texts at some positions, in their order: as many as have `maxBytes` together, and at least one if there is
   *  one. The answer covers the positions up to `upTo`; one of those without a text has expired or was removed. */
  'inbox.read': {
    request: { readonly account: BareJid; readonly positions: Ranges; readonly maxBytes: number };
    reply: { readonly messages: readonly LogMessage[]; readonly upTo: number };
  };
  /** In one transaction: keeps the ledger and the texts, and deletes the rows up to the head that the ledger lacks. A
   *  text that the store has already stays as it is, since it may have been erased. Nothing is kept for an account that
   *  does not exist. Answers how many set-aside messages it has given up for `aside.limit`. */
  'inbox.save': {
    request: {
      readonly account: BareJid;
      readonly ledger: LedgerRecord;
      readonly texts: readonly UnsavedText[];
      /** These have waited for an absent user. They get `lastingAt` as their `asideAt`, and outlive the archive. */
      readonly lasting: Ranges;
      readonly lastingAt: number;
      /** Of the set-aside rows, the store forgets those that have aged since before `since`, and the events whose room
       *  has gone. Of those whose text the archive lacks, it keeps the newest `limit`, and as many again of rooms.
       *  A position that only the archive has is no row unless it is lasting, so the reader must check its age.
       *  While more than 100 positions are set aside, a store may leave all this to a save that changes a row. */
      readonly aside: { readonly since: number; readonly limit: number };
    };
    reply: number;
  };
}
