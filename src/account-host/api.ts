/** What `createAccounts` takes and gives. @module */
import type {
  AccountEffect,
  AccountEvent,
  AccountOptions,
  AccountSession,
  AccountSettings,
  AccountStoredMessage,
} from '../../machines/account/api.ts';
import type { SequenceRange } from '../../machines/messages/ranges.ts';
import type { ResourceObserver } from '../../machines/resource/api.ts';
import type { HubClock } from '../hub/platform.ts';

/** Your database. Each method answers at once or with a promise, when its change is durable. It gets one call for a
 *  user at a time, and a call that fails is made again. */
export interface AccountsStore<Message> {
  /** Adds messages behind the user's stored ones, each with the next `sequence`.
   *  @returns for each whether it was taken; one that finds the store full is returned to its sender */
  append(
    user: string,
    messages: readonly Omit<AccountStoredMessage<Message>, 'sequence'>[],
  ): readonly boolean[] | PromiseLike<readonly boolean[]>;
  /** Reads the oldest `limit` messages whose `sequence` is above `after`. */
  load(
    user: string,
    after: number,
    limit: number,
  ): readonly AccountStoredMessage<Message>[] | PromiseLike<readonly AccountStoredMessage<Message>[]>;
  /** Deletes the messages above `after` and up to `upTo` of each range. */
  delete(user: string, ranges: readonly SequenceRange[]): unknown;
  /** Adds a resource to `had` of those messages. */
  setAside(user: string, ranges: readonly SequenceRange[], resource: string): unknown;
  /** Keeps the texts that a restart needs under their keys, and deletes those without a text, all or none. */
  save(user: string, records: readonly { readonly key: string; readonly text: string | undefined }[]): unknown;
  /** Reads all that `save` has kept, in any order. */
  restore(): Iterable<AccountsRecord> | PromiseLike<Iterable<AccountsRecord>>;
}

/** A text that `AccountsStore.save` has kept. */
export interface AccountsRecord {
  readonly user: string;
  readonly key: string;
  readonly text: string;
}

/** What your server tells the accounts: the events of `stepAccount`, but for those of store, timers and restart. */
export type AccountsEvent<Message> = Exclude<
  AccountEvent<Message>,
  { type: `store.${string}` | 'timer.expired' | 'server.restarted' }
>;

/** What your server writes: the effects of `stepAccount`, but for those of store and timers. After a restart, an effect
 *  may name a session of the last process; its `resource` tells you whose goodbye to send. */
export type AccountsEffect<Message> =
  | (Extract<AccountEffect<Message>, { session: string }> & { readonly resource: string })
  | Extract<AccountEffect<Message>, { type: 'return' | 'drop' }>;

/** The parts that are yours.
 *  @typeParam Cause what an event passes on to its effects, such as the client's presence */
export interface AccountsOptions<Message, Cause = undefined> {
  readonly store: AccountsStore<Message>;
  /** Carries out an effect. It may call `send`. A message in `return` stays saved until the error that you `send` for
   *  it is safe, and until a promise that you return is fulfilled. */
  perform(user: string, effect: AccountsEffect<Message>, cause: Cause | undefined): unknown;
  /** As for `initialAccount`, but `window` is 100, `queueLimit` is 10,000 and `storeRanges` is true unless given. */
  readonly settings?: Partial<AccountSettings> & AccountOptions;
  /** Real time unless given. */
  readonly clock?: Pick<HubClock, 'setTimeout' | 'clearTimeout'>;
  /** Gives the observer of a session's machines; see `inspectResource`. */
  observerOf?(user: string, session: string): ResourceObserver | undefined;
  /** Told what the store, `perform` or a queued event has thrown; the console unless given. */
  readonly onError?: (error: unknown) => void;
}

/** The accounts of one server process. */
export interface Accounts<Message, Cause = undefined> {
  /** Takes over what the last process has left: its sessions end, and their messages go to the store. Call it once,
   *  before any `send`. It rejects with what `restore` throws, and may then be called again. */
  start(): Promise<void>;
  /** Advances a user by an event, and carries out the effects; from within `perform`, behind the step at hand.
   *  `onSafe` is called once no crash can lose the event's message, and you may acknowledge it; for other events after
   *  their step.
   *  @returns whether the event means anything; undefined if it has to wait
   *  @throws TypeError for a malformed event, or a message that JSON can't hold
   *  @throws Error before `start` has finished, and after `close` */
  send(
    user: string,
    event: AccountsEvent<Message>,
    options?: { readonly cause?: Cause | undefined; readonly onSafe?: (() => void) | undefined },
  ): boolean | undefined;
  /** The user's sessions, such as for `hearsPresence`. It takes time for each of their rooms. */
  sessionsOf(user: string): readonly AccountSession[];
  /** Stops the timers, and waits for the store to finish or to fail. What is safe stays so, for the next `start`. */
  close(): Promise<void>;
}
