/** The state of the reference, and what follows from it directly. @module */
import type { Effect, Kind, Link, Message } from './protocol.ts';

export interface Copy {
  readonly p: number;
  readonly from: string;
  readonly kind: Kind;
  /** The message names the session. */
  readonly isOwn: boolean;
  /** The session has carbons, or is in the room, so it gets the message at any priority. */
  readonly isCopied: boolean;
}

export interface SentCopy extends Copy {
  readonly isArchived: boolean;
  /** Its client has opted out, so its receipt takes nothing from the others. */
  readonly isSpare: boolean;
  /** Its receipt ends the message, and doesn't set it aside. */
  isFinal: boolean;
}

export class Session {
  readonly id: number;
  readonly name: string;
  readonly hasCarbons: boolean;
  acks: boolean;
  link: Link = 'open';
  priority: number | null = null;
  denies: readonly string[] = [];
  isWaiting = true;
  /** What it was chosen for, and what was written to it without a receipt. */
  queue: Copy[] = [];
  sent: SentCopy[] = [];
  /** The head when presence last chose the session; and for a sender, the same among those that admit it. */
  horizon = 0;
  readonly horizons = new Map<string, number>();
  /** The head when it logged in or became available. */
  since: number;
  /** The last message for the user that its resourcepart was given (DESIGN D19). */
  place = 0;
  /** The texts that have left memory, and were not for it. */
  hidden: number[] = [];
  /** How many of `sent` lie before `<enabled/>`. */
  uncounted = 0;
  /** What the kernel has confirmed since shortly before the last sign of life; the same when the margin last passed,
   *  and the time before. */
  recent: number[] = [];
  aging: number[] = [];
  aged: number[] = [];
  /** The login is in doubt (DESIGN D22), and has all copies that the kernel has confirmed meanwhile. */
  isNew: boolean;
  login: SentCopy[] = [];
  /** Its client fetches the stored messages, and was shown these (XEP-0013). */
  isFetching = false;
  shown: number[] = [];
  /** What it has read in the archive. */
  fetched: number[] = [];

  constructor(given: { session: number; name: string; hasCarbons: boolean; acks: boolean }, head: number) {
    [this.id, this.name, this.hasCarbons, this.acks] = [given.session, given.name, given.hasCarbons, given.acks];
    [this.since, this.isNew] = [head, !given.acks];
  }
}

export class Inbox {
  readonly limit: number;
  phase: 'absent' | 'loading' | 'loaded' = 'absent';
  /** The messages that came while the ledger was loading. */
  readonly arrivals: Message[] = [];

  /** The ledger, which alone says who needs what: the last position, those that no client has received, and those
   *  that only clients without presence have. */
  head = 0;
  open: number[] = [];
  aside: number[] = [];
  /** For each resourcepart, what it has received. */
  had = new Map<string, number[]>();
  /** Which of `open` are from rooms. They have limits of their own. */
  events: number[] = [];
  invitations: number[] = [];

  /** Every eligible session may take the messages up to here, whatever its rank. */
  storedUpTo = 0;
  /** The resourcepart that a position names, until it is stored. */
  readonly addresses = new Map<number, string>();
  /** By their keys, the positions of the messages of which further stanzas may come. */
  readonly shared = new Map<number, number>();
  sessions: Session[] = [];

  readonly texts = new Map<number, Message>();
  /** The positions that were read last. */
  page: readonly number[] = [];
  archiving: number[] = [];
  unsaved: number[] = [];
  lasting: number[] = [];
  isDirty = false;
  isSaving = false;
  isReading = false;
  hasReadFailed = false;
  /** The effects of the step that is running. */
  effects: Effect[] = [];

  constructor(limit: number) {
    this.limit = limit;
  }
}

/** What is never stored lies between two whole positions, so it splits no range. */
export const TICK = 2 ** -16;
export const isStorable: (p: number) => boolean = Number.isInteger;
export const positionsOf = (copies: readonly { readonly p: number }[]): number[] => copies.map(({ p }) => p);

type Peer = Pick<Session, 'link' | 'priority'>;
export const isLive = ({ link }: Peer): boolean => link !== 'ended' && link !== 'draining';
export const isAway = ({ link }: Peer): boolean => link === 'stalled' || link === 'detached';
export const hasOptedOut = ({ priority }: Peer): boolean => priority !== null && priority < 0;
export const isAvailable = ({ priority }: Peer): boolean => priority !== null && priority >= 0;

export const named = ({ sessions }: Inbox, name: string | undefined): Session | undefined =>
  sessions.find((session) => session.name === name && isLive(session));
export const eligibleIn = ({ sessions }: Inbox): Session[] =>
  sessions.filter((session) => isLive(session) && !hasOptedOut(session));
export const admitting = (sessions: readonly Session[], from: string): Session[] =>
  sessions.filter(({ denies }) => !denies.includes(from));

export const hadBy = ({ had }: Inbox, { name }: Session): number[] => had.get(name) ?? [];
export const heldBy = ({ queue, sent }: Session): number[] => positionsOf([...queue, ...sent]);
export const isStored = ({ storedUpTo, aside }: Inbox, p: number): boolean =>
  isStorable(p) && (p <= storedUpTo || aside.includes(p));
export const neededIn = ({ open, aside }: Inbox): number[] => [...open, ...aside];
export const textAt = ({ texts }: Inbox, p: number): Message => texts.get(p) as Message;
