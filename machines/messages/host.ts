/** What the rules of delivery know of sessions and accounts, and what they ask of their host. The core and
 *  `stepAccount` are hosts. To the rules a message is opaque, and whatever takes time is a request that the host
 *  answers by a later call. Spec: DESIGN D8, D10, D11, D17, D18. @module */
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import type { stepDelivery } from './delivery.ts';
import type { stepLogin } from './login.ts';
import type { StepQueue } from '../engine/queue.ts';
import type { stepReceiver } from './receiver.ts';
import type { Step, Stepper, TimerEvent } from '../engine/step.ts';
import type { Eligibility, Reach } from '../whether.ts';
import type { PresenceView } from '../which.ts';
import type { HeldMessageOf, HeldStanzaOf } from './backlog.ts';
import type { StoreCursor, StoredMessage } from './cursor.ts';
import type { CopyOf, EntryOf, Parcel, Recipient } from './entry.ts';
import type { InboxOf } from './account-inbox.ts';
import type { Ranges, SequenceRange } from './ranges.ts';
import type { SocketQueue } from './socket-queue.ts';

/** A resource, from its binding on. */
export interface Session extends Recipient, Eligibility, PresenceView {
  /** What observers call it. */
  readonly jid: string;
  readonly account: Account;
  readonly cursor: StoreCursor;
  delivery: typeof stepDelivery.initial;
  receiver: typeof stepReceiver.initial;
  login: typeof stepLogin.initial;
  /** Present while its login is under way. */
  early: EarlyMessages | undefined;
  /** The count that its client has acknowledged last. */
  readonly received: number;
  /** Its delivery machine or its login machine holds stanzas back. */
  readonly isHeldBack: boolean;
  readonly isWaiting: boolean;
  readonly socket: SocketQueue | undefined;
  readonly isCongested: boolean;
  readonly canCongest: boolean;
  readonly isStalled: boolean;
  readonly isClosed: boolean;
  readonly isDetached: boolean;
  /** Its client seems to read nothing: it is detached, or its socket is stalled. */
  readonly isAway: boolean;
  readonly isReachable: boolean;
  /** Its client has enabled carbons (XEP-0280). */
  readonly hasCarbons?: boolean;
  /** Where its client fetches stored messages (XEP-0013): those that its requests have counted, listed or sent. */
  readonly retrieval?: { readonly shown?: Ranges | undefined } | undefined;
  /** Present while messages wait for presence that it has sent, and that is not processed yet. */
  readonly awaited?: unknown;
}

/** A message that was written during a login (DESIGN D22), in its host's form. */
export interface EarlyMessage<Message = unknown> {
  readonly position: number;
  readonly message: Message;
  /** Where the user had other sessions: the position of the entry of which it was a copy. */
  readonly origin?: number | undefined;
  /** The resourceparts of the other sessions that have received that entry. */
  readonly receivers?: readonly string[];
}

export interface EarlyMessages<Message = unknown> {
  /** From the server's last features to the client's request to bind. */
  readonly roundTripMs: number;
  messages: EarlyMessage<Message>[];
  /** The size that further ones may have together. */
  room: number;
  /** The least count that covers those that were written again. */
  awaitedCount: number;
}

export interface Account {
  readonly jid: string;
  readonly inbox: InboxOf<Entry, HeldMessage, HeldStanza>;
  /** By resourcepart; draining ones included, closed ones not. */
  readonly resources: Map<string, Session>;
  /** Whether the store sets aside what only resources without available presence have had. */
  readonly canSetAside: boolean;
  /** Whether the store can delete or set aside ranges of messages, and not only all up to a number. */
  readonly hasRanges: boolean;
}

export interface Entry extends EntryOf<Copy> {
  readonly account: Account;
  /** Frees the message, once its last copy is confirmed. */
  dropText?(): void;
}

export interface Copy extends CopyOf<Session> {
  readonly entry: Entry;
}

export type HeldMessage = HeldMessageOf<Entry, unknown, object>;
export type HeldStanza = HeldStanzaOf<Session, Parcel>;

/** `offlineWait` is the wait of DESIGN D17, `offlineWaitLimit` ends it where requests keep postponing it, and
 *  `storeRetry` is the pause after a failure of the store. */
export type SessionTimer = 'offlineWait' | 'offlineWaitLimit' | 'storeRetry';

/** The delays of the login machine. */
export type LoginTimer = 'loginWait' | 'loginTimeout';

/** A request for the stored messages that a session has not read. */
export interface Read {
  /** The version of the stored part when it was made. */
  readonly version: number;
  /** The session's availability then (`markAvailability`). */
  readonly mark: number;
  /** The last message that the session had read then; a saved state may lack it. */
  readonly after?: number;
  /** The store may leave out the kept messages up to the last that the session's name has had, or all kept ones
   *  if it has had none. */
  readonly maySkip?: true;
}

/** A stored message on its way to a session. */
export interface StoredCopy {
  readonly sequence: number;
  readonly mark: number;
}

/** Stored messages that were written to a session, and that the store is to give up once they are received. */
export interface Removal {
  readonly upTo: number;
  /** Present where not all up to that number are meant. */
  readonly ranges?: Ranges;
  /** The version of the stored part when these were all there were, or else 0; absent when another page follows. */
  readonly all?: number | undefined;
  readonly mark: number;
  /** Set at the receipt: they are set aside, and not deleted. */
  readonly isAside?: boolean;
  /** They are only a part of their page, whose own receipt is still to come. */
  readonly isPartial?: true;
}

/** Sizes are in the host's unit, such as characters. */
export interface Limits {
  /** In milliseconds; undefined where stored messages wait for presence or a live message. */
  readonly offlineWait: number | undefined;
  /** How much may be held back for an account of which a resource does not read what is stored for it; twice as much
   *  while it is the store that is awaited. */
  readonly held: number;
  /** How much of what ended sessions have left behind does not count against that. */
  readonly repeated: number;
  /** How much may be held back for all accounts together before those are slowed down who cause it. */
  readonly allHeld: number;
  /** How many repeated messages are decided about before `awaitSlice`. */
  readonly slice: number;
}

/** What a copy consists of, and whom it is for. */
export interface Carbon {
  readonly route: Session;
}

/** The optional ones serve what only the core has: carbons, privacy lists, push, the archive and slow sockets.
 *  @typeParam Work what storing a message leaves to do */
export interface Ports<Work = unknown> {
  readonly limits: Limits;

  /** Whether a message is delivered or stored as things stand. The host itself returns or drops any other. */
  reachOf(entry: Entry, message: unknown): Exclude<Reach<Session>, { reach: 'bounce' | 'drop' }> | undefined;
  /** Whether `store` would ask the store, and not drop the message. */
  wouldStore(entry: Entry, message: unknown): boolean;
  /** The message's machine is to hear of it by `store.asked`, and then of the outcome. */
  store(entry: Entry, message: unknown): Work;
  /** Goes on with what `store` has left to do, where no sender waits for it. */
  run?(work: Work): void;
  /** A message has to wait.
   *  @returns the form in which it does, and what is to be called after its turn */
  keep(entry: Entry, message: unknown): { readonly message: unknown; readonly onTurn?: (() => void) | undefined };
  /** A message whose copies are all lost, stamped with its time; undefined if the host has ended it instead.
   *  @param isOutdated the host is to drop it */
  repeat(entry: Entry, isOutdated: boolean): unknown;
  /** A message is about to go to sessions for the first time.
   *  @returns what their copies consist of */
  contentOf(entry: Entry, message: unknown, holders: readonly Session[], isForAnybody: boolean): unknown;
  /** The same for further sessions, which get it stamped with its time. */
  lateContentOf(entry: Entry): { readonly message: unknown; readonly content: unknown };
  /** Makes a copy, whose receipt is to reach `settleCopy`. */
  copyOf(entry: Entry, route: Session, content: unknown, mark: number | undefined): Copy;
  write(session: Session, parcel: Parcel): void;
  sizeOf(parcel: Parcel): number;
  requestAck(session: Session): void;
  /** Ends a session after this step, because too much waits for it. */
  dismiss(session: Session): void;

  /** Answered by `takePage`. */
  readStored(session: Session, read: Read): void;
  /** Answered by `settleStored`, where the client acknowledges.
   *  @returns `withheld` if this session's filter denies the message, and `dropped` if no session is to get it */
  writeStored(session: Session, message: StoredMessage, mark: number): 'written' | 'withheld' | 'dropped';
  /** Answered by `takeReceipt`, once all that was written to the session so far is received or lost. */
  awaitReceipt(session: Session, removal: Removal): void;
  /** Answered by `endRemoval`. */
  removeStored(session: Session, removal: Removal): void;
  /** Prepares to store a message for the first client that becomes available; undefined if it won't.
   *  @returns the resources that are not to get it, and the function that stores it */
  asideOf(entry: Entry): { readonly denied: readonly string[]; store(had: readonly string[]): void } | undefined;

  /** Writes a message that was given to `recordEarly`.
   *  @returns the count that acknowledges it; 0 if the client does not count it */
  writeAgain(session: Session, message: unknown): number;
  /** Has such a message enter the inbox at its position, with the event `copy.lost`. */
  requeueEarly(session: Session, early: EarlyMessage): void;

  /** Answered by `expire` or `expireLogin`. */
  startTimer(session: Session, timer: SessionTimer | LoginTimer): void;
  cancelTimer(session: Session, timer: SessionTimer | LoginTimer): void;

  decided?(entry: Entry, message: unknown, reach: Reach<Session>): void;
  /** A message has left its inbox. */
  left?(entry: Entry): void;
  /** Whether a session is about to become available. If so, the host schedules the account afterwards. */
  isAnyComing?(account: Account): boolean;
  /** The other sessions that get a carbon. Each result is the content of its copy too.
   *  @param text as it was given to `decide` */
  carbonsOf?(
    entry: Entry,
    message: unknown,
    routes: readonly Session[],
    isForAnybody: boolean,
    text: string | undefined,
  ): readonly Carbon[];
  /** Whether the user's filter lets the store keep a message. */
  mayKeep?(entry: Entry, message: unknown): boolean;
  /** The sessions that a message may go to, where the user has a filter. */
  filterOf?(entry: Entry): ((session: Session) => boolean) | undefined;
  /** Whether a session's queue is too long to take what is for the moment. */
  isOverflowed?(session: Session): boolean;
  /** Whether a session's connection is gone for good, though its route is still open. */
  isDisconnected?(session: Session): boolean;
  /** A copy is about to be put on its route.
   *  @returns false if the host has seen to its receipt in another way */
  sending?(copy: Copy, isLate: boolean): boolean;
  /** Whether the host takes a held message out of the inbox, to accept it anew. */
  takeBack?(entry: Entry, message: unknown): boolean;
  /** Takes what a session's filter denies out of the host's own queues.
   *  @returns whether the filter admits a stanza */
  screen?(session: Session): (parcel: Parcel) => boolean;
  /** Gives an account the sessions and messages that another host has saved.
   *  @param at in milliseconds, and not before they were saved */
  restore?(account: Account, saved: object, at: number): void;
  /** Gives a session its `socket` before the first write, if its transport confirms writes. */
  openSocket?(session: Session): SocketQueue | undefined;
  /** A message is in a socket that doesn't confirm by itself, and so is presumed to be received. */
  presumed?(entry: Entry): void;
  /** A dead socket has not sent these stanzas.
   *  @returns those that are to take another turn */
  reportUnsent?(session: Session, parcels: readonly Parcel[]): readonly Parcel[];
  /** Whether the host sees to one of these itself, since no inbox in use has its message. */
  readmit?(session: Session, parcel: Parcel): boolean;
  /** Asks a transport of `toAsk` for its count. */
  askSocket?(session: Session): void;
  /** Lets other users be served, and then sends `slice.due`. */
  awaitSlice?(account: Account): void;
  throttle?(isOn: boolean): void;
  /** Whether all sessions are ending, one after the other. */
  isStopping?(): boolean;
}

/** What is left to do in an account. */
export interface Due {
  /** Something in its backlog may be able to go on. */
  hasTurn: boolean;
  /** The sessions whose transports are to be asked for their counts. */
  toAsk?: Set<Session>;
  /** The sessions whose wait for earlier messages is over. */
  toCatchUp?: Set<Session>;
  /** The stored messages that clients have acknowledged in this step, and that the store has not been told of. */
  toRemove?: Map<Session, { readonly ranges: SequenceRange[]; readonly mark: number }>;
}

/** What the inboxes of a host share: the work that is due, and the totals for their limits. */
export class Schedule {
  readonly due = new Map<Account, Due>();
  /** A backlog is being gone through. */
  isReleasing = false;
  /** How many messages and stanzas are held back for all accounts together, and their size. */
  heldCount = 0;
  heldLength = 0;

  of(account: Account): Due {
    const due = this.due.get(account) ?? { hasTurn: false };
    this.due.set(account, due);
    return due;
  }

  add(work: 'toAsk' | 'toCatchUp', session: Session): void {
    (this.of(session.account)[work] ??= new Set()).add(session);
  }
}

export interface Host<Work = unknown> {
  /** In milliseconds. */
  readonly at: number;
  readonly steps: StepQueue;
  readonly inboxes: Schedule;
  readonly ports: Ports<Work>;
  /** Steps a machine, in sight of the host's observers. */
  transit<M extends AnyStateMachine>(
    machine: string,
    of: string,
    step: Stepper<M>,
    state: SnapshotFrom<M>,
    event: EventFrom<M> | TimerEvent,
  ): Step<M>;
}
