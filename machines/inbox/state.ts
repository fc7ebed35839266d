/** The part of an account's log that is in memory, and its contract with a host. The rules never see a stanza: they
 *  work on its entry, and the host's subclass of the entry has the text. Spec: DESIGN D33. @module */
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import type { Step, Stepper, TimerEvent } from '../engine/step.ts';
import type { Eligibility } from '../whether.ts';
import type { PresenceView } from '../which.ts';
import type { MessageType } from '../vocabulary.ts';
import { PositionQueue } from './position-queue.ts';
import type { Ranges } from './ranges.ts';
import { stepLedger } from './ledger.ts';
import { Needs } from './needs.ts';
import type { LedgerRecord, LoadedLedger } from './needs.ts';
import { RangeSet } from './range-set.ts';
import { stepReader } from './reader.ts';
import { stepTexts } from './texts.ts';

/** What the rules read of one login. The host calls `noteSessionChanged` after each change. */
export interface Session extends Eligibility, PresenceView {
  readonly resourcepart: string;
  /** As it is in the `senders` of its own messages, of which it gets no carbons. */
  readonly jid?: string;
  readonly isClosed: boolean;
  readonly isDetached: boolean;
  readonly isStalled: boolean;
  readonly hasCarbons: boolean;
}

export interface Traits {
  /** Presence and iq have none. */
  readonly routingType?: MessageType;
  /** It waits for an absent user. */
  readonly isStorable: boolean;
  /** It is never stored, and ends with the connected session that it names. */
  readonly isForTheMoment: boolean;
  /** A session with carbons gets it whatever its rank. */
  readonly hasCarbons: boolean;
  readonly room?: 'event' | 'invitation' | undefined;
}

/** One stanza of the log, while its text is in memory. */
export class Entry {
  position = 0;
  readonly traits: Traits;
  /** The keys under which it stays in order with others (`sendersOf`). */
  readonly senders: readonly string[];
  /** The resourcepart that it names, until it is stored. */
  address: string | undefined;
  isArchived: boolean;
  /** Whether a crash could lose the text. Its sender has an acknowledgement once it is `safe`. */
  text: 'archiving' | 'unsaved' | 'safe' = 'safe';
  /** The archive has yet to answer for it, or for an earlier message of its sender. */
  isBlocked = false;
  /** It is open and a session holds it, so it doesn't count against the limit. */
  isHeld = false;
  copies: readonly Copy[] = [];
  /** In the host's unit, for its limits. It must not change. */
  size = 1;

  constructor(traits: Traits, senders: readonly string[], address: string | undefined, isArchived: boolean) {
    this.traits = traits;
    this.senders = senders;
    this.address = address;
    this.isArchived = isArchived;
  }
}

/** A stanza on its way to one session. */
export interface Copy {
  readonly position: number;
  readonly entry: Entry;
  readonly reader: Reader;
  /** `held` is blocked, or hidden by the session's filter. Only a login keeps a copy that is `confirmed`. */
  stage: 'held' | 'queued' | 'sent' | 'confirmed' | 'gone';
  /** The stanza names the session, which so reserves it; presence has chosen the session; the session only gets a
   *  carbon; or it takes an earlier message. */
  readonly reason: 'named' | 'chosen' | 'copied' | 'earlier';
  /** How often it was written before, to a client that was deaf. */
  repeats: number;
  /** The session has carbons, or is in the room, so it gets the message at any priority. */
  readonly isCopied: boolean;
  /** Its client had opted out at the write, so its receipt takes nothing from the others. */
  isSpare: boolean;
  /** Its receipt ends the message, and doesn't set it aside. */
  isFinal: boolean;
}

/** One session's view of the log. It outlives the session until the socket is gone. */
export class Reader {
  readonly inbox: Inbox;
  readonly session: Session;
  state = stepReader.initial;
  /** The session at its last change, and what the choice among sessions knows of it. */
  wasAvailable = false;
  hadOptedOut = false;
  rank = '';

  /** The copies that it was chosen for, and that may be written; and the size of all that are not written yet. */
  readonly queue = new PositionQueue<Copy>();
  unsentSize = 0;
  /** The whole positions that it has not been tested for since they, or the sessions, have changed. */
  untested = new RangeSet();
  /** The same for the entries that no range tells of: those that are never stored, and those that name it. */
  offered = new PositionQueue<Entry>();

  /** The head when presence last chose the session; and for a sender, the same among the sessions that admit it. */
  horizon = 0;
  horizons: Map<string, number> | undefined;
  /** The highest of `horizons`. */
  furthest = 0;
  /** The head when it logged in, opted in or became available. */
  since: number;
  /** The last message for the user that its resourcepart was given (DESIGN D19). */
  place = 0;
  /** The texts that have left memory, and were not for it. */
  hidden = new RangeSet();
  /** What its requests have counted, listed or returned (XEP-0013). */
  shown = new RangeSet();

  /** What the kernel has confirmed since shortly before the last sign of life; the same when the margin last passed,
   *  and the time before. */
  recent = new RangeSet();
  aging = new RangeSet();
  aged = new RangeSet();
  hasMarginTimer = false;
  /** While its login is in doubt (DESIGN D22), all copies that the kernel has confirmed. */
  login: Copy[] | undefined;
  /** The size of those. */
  loginSize = 0;
  /** Its client has sent an element during that login, and has not enabled acknowledgements. */
  isListening = false;
  /** Such copies after the line was lost. The first acknowledgement covers them. */
  uncounted: Copy[] = [];

  constructor(inbox: Inbox, session: Session, isInDoubt: boolean) {
    this.inbox = inbox;
    this.session = session;
    this.since = inbox.needs.head;
    this.login = isInDoubt ? [] : undefined;
  }
}

/** One transaction of the store, which also deletes the texts up to the head that the ledger lacks. */
export interface Save {
  readonly ledger: LedgerRecord;
  /** The needed messages that the store lacks. */
  readonly entries: readonly Entry[];
  /** These have waited for an absent user, so they don't expire while they are set aside (DESIGN D19). */
  readonly lasting: Ranges;
}

export type InboxTimer = 'saveDelay' | 'readTimeout' | 'storeRetry';
/** `margin` is how long a write may travel after the kernel has confirmed it. */
export type ReaderTimer = 'offlineWait' | 'offlineWaitLimit' | 'margin';

export interface Limits {
  /** How many messages may wait while no session takes a new one; otherwise twice as many. */
  readonly waiting: number;
  /** Whether a room's event has all of that, and not half. The host then has no notice of an overflow to give. */
  readonly hasOneLimit?: boolean;
  /** How many resourceparts the ledger remembers, unless more have sessions. */
  readonly names: number;
  /** How many texts are read at a time. */
  readonly page: number;
  /** The size of the texts that a login keeps. Of further ones, only the archived can be written again. */
  readonly login?: number;
  /** Otherwise a client without presence uses a message up. */
  readonly setsAside: boolean;
}

/** All that the rules ask of a host. Only `write` may call back, and only with receipts. */
export interface Ports {
  readonly limits: Limits;
  /** Whether a session's socket, window and login take another stanza. A draining session is not asked. */
  canWrite(session: Session): boolean;
  /** Whether it also takes an earlier message, of which there may be far more than a session can hold. */
  canCatchUp(session: Session): boolean;
  /** Tests a message against the session's own privacy list; undefined if it has none. */
  filterOf(session: Session): ((entry: Entry) => boolean) | undefined;
  /** Whether a session gets a new message at any priority: as a carbon, or as an occupant of its room. */
  isCopiedTo(session: Session, entry: Entry): boolean;
  /** Sends a copy. Answered by `confirmCopy` or `acknowledgeCopy`, unless the session ends first. */
  write(copy: Copy): void;
  /** Answered by `takeTexts`. */
  read(inbox: Inbox, positions: RangeSet): void;
  /** Answered by `takeSaved`. */
  save(inbox: Inbox, save: Save): void;
  /** A crash can't lose a message any more: it is archived, saved, or needed by nobody. A reopening repeats this. */
  secured(entry: Entry): void;
  /** A stanza has left memory. If somebody still needs it, the store has it. */
  left(entry: Entry): void;
  /** Advances a machine of the log in sight of observers. Only a reader has a session. */
  transit?<M extends AnyStateMachine>(
    machine: 'ledger' | 'reader' | 'texts',
    step: Stepper<M>,
    state: SnapshotFrom<M>,
    event: EventFrom<M> | TimerEvent,
    session?: Session,
  ): Step<M>;
  /** The receipt of a login's copy is taken back. */
  withdrawn?(copy: Copy): void;
  /** Bounces a message that the store has refused, or whose only addressee has gone. */
  returnToSender(entry: Entry): void;
  /** Reports set-aside messages, or a resourcepart's receipts, that the ledger has no room for. */
  gaveUp(inbox: Inbox, positions: RangeSet): void;
  forgot?(inbox: Inbox, resourcepart: string): void;
  /** Answered by `expire`. */
  startTimer(subject: Inbox | Reader, timer: InboxTimer | ReaderTimer): void;
  cancelTimer(subject: Inbox | Reader, timer: InboxTimer | ReaderTimer): void;
}

export class Inbox {
  readonly ports: Ports;
  readonly needs: Needs;
  ledger = stepLedger.initial;
  texts = stepTexts.initial;
  /** Every eligible session may take the messages up to here, whatever its rank. */
  storedUpTo: number;
  /** The positions of the messages of which further stanzas may come. The host takes them out. */
  readonly shared = new RangeSet();

  /** All readers, those whose sessions take messages for the user, and those of them that presence chooses. */
  readers: readonly Reader[] = [];
  eligible: readonly Reader[] = [];
  chosen: readonly Reader[] = [];

  readonly entries = new Map<number, Entry>();
  /** The blocked entries of each sender. */
  readonly blocked = new Map<string, PositionQueue<Entry>>();
  readonly unsaved = new Set<Entry>();
  /** The positions that were read last. Their texts stay until the next read. */
  page = new RangeSet();
  lasting = new RangeSet();
  /** How many entries are `isHeld`: all, and those of rooms. */
  held = 0;
  heldOfRooms = 0;

  /** What is left to do before the step ends (settle.ts): choose again for all messages, offer some entries to the
   *  sessions that have no copy, and see whether others may leave memory. */
  isChoiceDue = false;
  readonly toOffer: Entry[] = [];
  readonly toCollect: Entry[] = [];

  constructor(ports: Ports, ledger: LoadedLedger) {
    this.ports = ports;
    this.needs = new Needs(ledger);
    this.storedUpTo = ledger.head;
  }
}
