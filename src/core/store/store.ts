/** What the core asks of a store, and what a store answers: data only, so that a request can cross
 *  a thread or a network. A store carries out the requests of one account, or of one room, in the order in which
 *  they were made, and answers a write only when it is durable. @module */
import type { SequenceRange } from '../../../machines/inbox/ranges.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchiveOperations } from './archive-operations.ts';
import type { BackendOperations } from './backend-operations.ts';
import type { ConversationOperations } from './conversation-operations.ts';
import type { EventOperations } from './event-operations.ts';
import type { InboxOperations } from './inbox-operations.ts';
import type { KeyGroup } from './keys.ts';
import type { NodeOperations } from './node-operations.ts';
import type { OfflineOperations } from './offline-operations.ts';
import type {
  AccountPage, AccountRange, AppendOutcome, Credentials, OfflinePage, RoomListing, RoomRecord, RosterRecord,
  RosterSnapshot,
} from './records.ts';
import type { RoomOperations } from './room-operations.ts';
import type { NoteOperations } from './shards.ts';
import type { SharedOperations } from './shared-operations.ts';

export type * from './records.ts';

/** Every request, and the reply that belongs to it. What an account has goes with it; to write a roster, a document or lists for one that
 *  does not exist is refused: the promise rejects. Versions of a roster and sequences of messages grow, and none comes again for the same
 *  address, also when its account was removed and made anew (RFC 6121 §2.6): let a new account go on above the
 *  highest of all removed ones. */
export interface StoreOperations
  extends ArchiveOperations, BackendOperations, ConversationOperations, EventOperations, InboxOperations,
    NodeOperations, NoteOperations, OfflineOperations, RoomOperations, SharedOperations {
  /** The accounts of a domain. With `contact` those alone are wanted whose rosters have it, listed or not; others may be there as well.
   *  The same holds with `beyondAscii` for those whose addresses have a character beyond ASCII, with `among` for
   *  those that it names, and with `naming` for those that have this address in their rosters, at their nodes, or in
   *  privacy lists that allow something. */
  'account.list': {
    request: {
      readonly domain: string;
      readonly contact?: BareJid;
      readonly naming?: BareJid;
      readonly beyondAscii?: true;
      readonly among?: readonly string[];
    };
    reply: readonly BareJid[];
  };
  'account.page': { request: AccountRange; reply: AccountPage };
  /** Creates an account; answers false when there is one already. */
  'account.create': { request: { readonly account: BareJid; readonly credentials: Credentials }; reply: boolean };
  /** Removes an account and everything that is kept for it; answers false when there was none. */
  'account.remove': {
    request: {
      readonly account: BareJid;
      /** The account belongs to a sibling: it is only removed from other owners' nodes, and the reply is false. */
      readonly onlyFromNodes?: true;
    };
    reply: boolean;
  };
  /** Whether the account exists, how many messages wait for it, and whether it is guarded by privacy lists. */
  'account.read': {
    request: { readonly account: BareJid };
    reply: {
      readonly exists: boolean; readonly offline: number; readonly guarded?: true;
      /** How many of those that wait were appended with `isExempt`, if any were. */
      readonly exempt?: number;
    };
  };
  'credentials.read': { request: { readonly account: BareJid }; reply: Credentials | null };
  /** Replaces the credentials; answers false when there is no such account. With `previous`, which is a reply of
   *  `credentials.read`, it writes nothing and answers false if the account has other credentials by now. */
  'credentials.write': {
    request: { readonly account: BareJid; readonly credentials: Credentials; readonly previous?: Credentials };
    reply: boolean;
  };
  /** Counts the accounts of a domain by the shapes of their keys; the groups are in no order. */
  'credentials.survey': { request: { readonly domain: string }; reply: readonly KeyGroup[] };
  'roster.read': { request: { readonly account: BareJid }; reply: RosterSnapshot };
  /** Writes one record; answers the new version. `at` is the time, in milliseconds since the epoch: a version that is at least that never names
   *  two rosters, also when the store is put back to what it was some time ago. One that only counts will do where that can't happen. */
  'roster.write': { request: { readonly account: BareJid; readonly record: RosterRecord; readonly at?: number }; reply: number };
  /** Removes one record; answers the new version, as `roster.write` does. */
  'roster.remove': { request: { readonly account: BareJid; readonly jid: BareJid; readonly at?: number }; reply: number };
  /** Keeps a message at the position after the account's last, unless `limit` messages wait already, or the account
   *  does not exist. For an account that has privacy lists the asker must say that it has asked them (`screened`); it
   *  is answered `guarded` otherwise. With `archived` the account's archive has it under this number, and `xml` is
   *  empty: its text is there. A number that this archive does not have is refused: the promise rejects. */
  'offline.append': {
    request: {
      readonly account: BareJid; readonly at: number; readonly xml: string; readonly limit: number;
      readonly screened?: boolean; readonly archived?: number;
      /** Exempt messages count against this `limit` too. */
      readonly countsExempt?: true;
      /** The message doesn't count against the `limit` of later ones. */
      readonly isExempt?: true;
      /** The room that has sent it, as the server's invitation or as an event. Such messages are counted apart from the
       *  others for `aside.limit` of `inbox.save`. */
      readonly room?: BareJid;
    };
    reply: AppendOutcome;
  };
  /** The messages that wait, oldest first: as many as have `maxBytes` together (UTF-16 code units will
   *  do for bytes), and at least one if there is one. With `after` those behind this number, and what is set aside
   *  among them. */
  'offline.read': {
    request: { readonly account: BareJid; readonly maxBytes: number; readonly after?: number };
    reply: OfflinePage;
  };
  /** Forgets the messages within these ranges that wait or are set aside, and no others. The archive keeps its copies,
   *  without their positions. */
  'offline.remove': { request: { readonly account: BareJid; readonly ranges: readonly SequenceRange[] }; reply: null };
  /** A document that is kept for the account; `space` and `key` name it: `vcard-temp` and an empty key its vCard (XEP-0054),
   *  `jabber:iq:private` and the element's namespace and name, with a blank between, a private one (XEP-0049). Null when there is none. */
  'document.read': { request: { readonly account: BareJid; readonly space: string; readonly key: string }; reply: string | null };
  /** The rooms of a domain. `beyondAscii` is as for `account.list`. */
  'room.list': { request: { readonly domain: string; readonly beyondAscii?: true }; reply: readonly RoomListing[] };
  'room.read': { request: { readonly room: BareJid }; reply: RoomRecord | null };
  /** Keeps a room, in the place of what is kept of it already. */
  'room.write': { request: { readonly record: RoomRecord; readonly listing: RoomListing }; reply: null };
  'room.remove': { request: { readonly room: BareJid }; reply: null };
  /** Keeps a document, in the place of what is kept under its name. */
  'document.write': { request: { readonly account: BareJid; readonly space: string; readonly key: string; readonly xml: string }; reply: null };
  /** The privacy lists of the account (XEP-0016); null when it has none. */
  'privacy.read': { request: { readonly account: BareJid }; reply: string | null };
  /** Replaces them; null: the account is not guarded any more. */
  'privacy.write': { request: { readonly account: BareJid; readonly xml: string | null }; reply: null };
}

/** The name of an operation. */
export type StoreOperation = keyof StoreOperations;

/** A request: its operation's name beside its parameters. */
export type StoreRequest<O extends StoreOperation = StoreOperation> = {
  [Each in O]: { readonly op: Each } & StoreOperations[Each]['request'];
}[O];

/** The reply to an operation. */
export type StoreReply<O extends StoreOperation = StoreOperation> = StoreOperations[O]['reply'];

/** Where a server keeps its data. It answers every operation.
 *  @example
 *  const store: Store = memoryStore();
 *  const account = parseBare('juliet@capulet.lit')!;
 *  (await store.perform({ op: 'account.read', account })).exists; // false
 *  await store.close(); */
export interface Store {
  /** Set this in a store of your own to declare that it answers every operation. The package's stores lack it, so that
   *  a copy of one doesn't inherit it. */
  readonly contract?: 1;
  /** Carries out one request. Rejects when the store fails; then nothing of the request was kept. */
  perform<O extends StoreOperation>(request: { readonly op: O } & StoreOperations[O]['request']): Promise<StoreReply<O>>;
  /** Finishes what was asked for, then lets go of files and threads. */
  close(): Promise<void>;
}
