/** Every operation that the core can ask of a store: the basic ones, those of archives, and those of nodes. @module */
import type { ArchivingOperations, ArchivingStore } from './archive-operations.ts';
import type { NodeOperations, NodeStore } from './node-operations.ts';

/** All that the core can ask. */
export interface AllOperations extends ArchivingOperations, NodeOperations {}

/** A request: its operation's name beside its parameters. */
export type AnyRequest = {
  [O in keyof AllOperations]: { readonly op: O } & AllOperations[O]['request'];
}[keyof AllOperations];

/** A store that can be asked all of it. */
export interface FullStore extends ArchivingStore, NodeStore {
  /** True if the store also answers `credentials.survey` (`SurveyOperations`). */
  readonly surveysKeys?: true;
  /** True if the store also keeps idempotency keys, and finds the conversations of an account. */
  readonly servesBackends?: true;
  /** True if the store also answers `account.page`, which lists a part of the accounts. A wrapper doesn't
   *  inherit this: it sets the flag itself, or is asked for `account.list`. */
  readonly pagesAccounts?: true;
  /** True if the store also counts rooms, lists a part of them, and finds those of a user. A wrapper doesn't
   *  inherit this: it sets the flag itself, or is asked for `room.list` and `room.read`. */
  readonly indexesRooms?: true;
  /** True if the store also keeps a row for each conversation of an account and for each member of a large room, and
   *  follows `isExempt`. A wrapper doesn't inherit this: it sets the flag itself, or is asked for whole documents. */
  readonly indexesConversations?: true;
  /** True if the store also finds and replaces stored messages, and follows the `room` of `offline.append`. A wrapper
   *  doesn't inherit this: it sets the flag itself. */
  readonly indexesOffline?: true;
  /** True if the store also has one text of a room's event for all its subscribers, and writes for many of them in one
   *  request. A wrapper doesn't inherit this: it sets the flag itself. */
  readonly sharesEvents?: true;
  /** True if the store follows the `ranges` of `offline.remove`. */
  readonly offlineRanges?: true;
  /** True if the store also answers `origin.read`, which tells the defaults that it was created with. */
  readonly keepsOrigin?: true;
  /** The package's own stores also keep the notes from which a server recovers its messages after a restart. */
  readonly keepsRecoveryNotes?: true;
  /** They also keep the events that wait for a webhook. */
  readonly keepsEvents?: true;
  perform<O extends keyof AllOperations>(
    request: { readonly op: O } & AllOperations[O]['request'],
  ): Promise<AllOperations[O]['reply']>;
}
