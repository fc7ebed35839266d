/** One message of an inbox, with its machine (inbox.ts) and its copies. A host's subclass has the message itself. Spec:
 *  DESIGN D10, D11. Not here: the order of the messages, and the invariants (account-inbox.ts). @module */
import { stepInbox } from './inbox.ts';
import type { AnyInboxEvent } from './inbox.ts';
import type { Step } from '../engine/step.ts';
import type { MessageType } from '../vocabulary.ts';
import { invariant } from '../engine/invariant.ts';

/** What an inbox knows of a session. */
export interface Recipient {
  readonly resourcepart: string;
  /** Its transport confirms nothing by itself, so what is written to it counts as received. */
  readonly presumesReceipt: boolean;
  readonly isDraining: boolean;
  readonly isAvailable: boolean;
  readonly hasOptedOut: boolean;
  readonly cursor: { readonly takeovers: number };
}

/** Told once whether a stanza has been acknowledged, where the client does that, or else written. */
export type Receipt = (isReceived: boolean) => void;

/** A stanza on its way to one session. */
export interface Parcel {
  /** Nothing more is done about a stanza without one. */
  receipt: Receipt | undefined;
  /** The message of which it is a copy. */
  readonly entry?: { readonly position: number };
  /** Its number in the socket's queue, from its write until it is confirmed or lost. */
  sequence?: number | undefined;
  /** Those who wait for the receipt of all that was written up to it. */
  waiters?: Receipt[];
}

/** A message, or a carbon of it, on its way to one session. */
export interface CopyOf<R extends Recipient = Recipient> extends Parcel {
  readonly route: R;
  /** Present where the client's receipt counts only once it has been available (`markAvailability`, DESIGN D10). */
  readonly mark: number | undefined;
}

/** One message that comes as a stanza for each of several sessions, as a room's private message does. */
export interface SharedMessageOf<E> {
  /** Its number in the archive, once it is archived. */
  number?: number;
  readonly entries: E[];
}

/** Who still needs a message of an inbox. */
export type Need =
  /** No client has received it. */
  | 'any-client'
  /** Only clients without available presence have (DESIGN D10). */
  | 'available-client'
  /** Only ended sessions have copies, so the store may yet get it. */
  | 'next-session'
  | 'nobody';

/** What is known of a message of an inbox from its acceptance on. */
export interface MessageTraits {
  /** It would wait for a user who is away. */
  readonly isStorable: boolean;
  /** It is dropped with its last copy, unless presence has chosen the sessions for it (XEP-0198 §5, DESIGN D20). */
  readonly isForTheMoment: boolean;
  readonly routingType: MessageType;
  /** It is an error that goes the way of a chat message, and is answered by no other. */
  readonly isReturned?: boolean;
}

/** What is known of a message when it enters. */
export interface Arrival {
  /** The resourcepart that it is addressed to, if any. */
  readonly resource: string | undefined;
  /** Those whose order it keeps (`sendersOf`). */
  readonly senders: readonly string[];
  readonly traits: MessageTraits;
  readonly shared?: SharedMessageOf<unknown> | undefined;
  /** The clients that have received it already. */
  readonly receivers?: readonly string[] | undefined;
}

export type InboxStep = Step<typeof stepInbox.machine>;

const NONE: readonly never[] = [];

/** Who says something: for what is said to all in a room that is the room, too, since all hear it in one order
 *  (XEP-0045 §7.4). Errors have an order of their own, or an answer would wait for another client's full socket. */
export function sendersOf({ from = '', type }: { readonly from?: string; readonly type?: string }): readonly string[] {
  if (type === 'error') return [`error ${from}`];
  return type === 'groupchat' && from.includes('/') ? [from, from.slice(0, from.indexOf('/'))] : [from];
}

/** A resource that has opted out takes nothing away from one that becomes available later (decision 0022). */
export const isAvailableForStored = (session: Recipient): boolean => session.isAvailable && !session.hasOptedOut;

/** The mark of a session that is available. */
export const AVAILABLE = -1;

/** A number by which {@link wasAvailable} tells later whether a session has been available at any time since. It may
 *  be unavailable again before the store or its client has answered, and has had its messages all the same. */
export const markAvailability = (session: Recipient): number =>
  isAvailableForStored(session) ? AVAILABLE : session.cursor.takeovers;

export const wasAvailable = (session: Recipient, mark: number): boolean =>
  isAvailableForStored(session) || session.cursor.takeovers !== mark;

/** Whether the receipt of a copy would leave its message to an available client (DESIGN D10). */
export const isWithoutPresence = ({ route, mark }: CopyOf): boolean => mark !== undefined && !wasAvailable(route, mark);

/** Unlike `filter`, this reserves no room for more. */
function without<C>(copies: readonly C[], copy: C): readonly C[] {
  if (!copies.includes(copy)) return copies;
  return copies.length === 1 ? NONE : copies.toSpliced(copies.indexOf(copy), 1);
}

/** One message of an inbox. */
export abstract class EntryOf<C extends CopyOf = CopyOf> {
  readonly position: number;
  readonly resource: string | undefined;
  readonly senders: readonly string[];
  readonly traits: MessageTraits;
  /** What observers call its machine. */
  name: string | undefined;
  /** It is for the moment, and has gone to chosen sessions because its full JID had no route. */
  isRedirected = false;
  /** Of a message that is never stored: the resourceparts of the sessions that only presence has kept it from. */
  fallbacks: readonly string[] = NONE;
  protected readonly shared: SharedMessageOf<this> | undefined;
  /** Its neighbours, which only the inbox sets. A `Set` would keep entries alive in its outgrown tables. */
  previous: this | undefined;
  next: this | undefined;
  #state = stepInbox.initial;
  #copies: readonly C[] = NONE;
  #receivers: readonly string[];

  /** What it counts against the limits of what is held back. */
  abstract readonly size: number;
  /** The user's archive has it, so it may go to any session. */
  abstract readonly isArchived: boolean;

  constructor(position: number, { resource, senders, traits, shared, receivers = NONE }: Arrival) {
    this.position = position;
    this.resource = resource;
    this.senders = senders;
    this.traits = traits;
    this.#receivers = receivers;
    this.shared = shared as SharedMessageOf<this> | undefined;
    this.shared?.entries.push(this);
  }

  get state(): InboxStep['state'] {
    return this.#state;
  }

  /** The entries of a shared message, this one included. They share their receipts. */
  get siblings(): readonly this[] {
    return this.shared?.entries ?? NONE;
  }

  /** For a host that keeps its entries as data. */
  restore(state: InboxStep['state'], copies: readonly C[]): void {
    this.#state = state;
    this.#copies = copies;
  }

  /** Whether no other session may get it when its copies are lost. */
  get isForOneSession(): boolean {
    return this.traits.isForTheMoment && this.resource !== undefined && !this.isRedirected;
  }

  get hasLeft(): boolean {
    return this.#state.status === 'done';
  }

  /** Those that are neither received nor lost. */
  get copies(): readonly C[] {
    return this.#copies;
  }

  /** The resourceparts of the clients that have seen it; of a shared message also those that have received it. */
  get receivers(): readonly string[] {
    return this.#receivers;
  }

  /** Whether a session has no copy of the message, and has received none. */
  isNewTo(session: Recipient): boolean {
    return [this, ...this.siblings].every(
      ({ copies, receivers }) =>
        copies.every(({ route }) => route !== session) && !receivers.includes(session.resourcepart),
    );
  }

  /** Who still needs the message. Every choice of a further session, and every wait for the message, asks this. */
  get neededBy(): Need {
    let isSeen = false;
    for (const entry of this.shared?.entries ?? [this]) {
      const presumed = entry.#copies.filter(({ sequence, route }) => sequence !== undefined && route.presumesReceipt);
      if (entry.#state.hasTag('received') || !presumed.every(isWithoutPresence)) return 'nobody';
      isSeen ||= entry.#receivers.length + presumed.length > 0;
    }
    const copies = this.#copies;
    // Any other copy of an ended session is received or lost before its route closes.
    const lingers = (copy: C): boolean => isSeen || copy.sequence !== undefined || isWithoutPresence(copy);
    if (this.traits.isStorable && copies.some(lingers) && copies.every(({ route }) => route.isDraining))
      return 'next-session';
    return isSeen ? 'available-client' : 'any-client';
  }

  /** Takes over a step of the machine. Only the inbox calls it. */
  follow({ type }: AnyInboxEvent, { state, ignored }: InboxStep, copy: C | undefined): void {
    invariant(!ignored, 'a message of an inbox has an answer to each of its events');
    this.#state = state;
    if (copy !== undefined && type === 'copy.sent') {
      for (const { route } of this.#copies) invariant(route !== copy.route, 'a session has one copy of a message');
      this.#copies = this.#copies === NONE ? [copy] : this.#copies.concat(copy);
    } else if (copy !== undefined && type !== 'copy.written') {
      const isReceiver = type === 'copy.seen' || (type === 'copy.received' && this.siblings !== NONE);
      if (isReceiver && !this.#receivers.includes(copy.route.resourcepart))
        this.#receivers = this.#receivers.concat(copy.route.resourcepart);
      if (!this.hasLeft) this.#copies = without(this.#copies, copy);
    }
    // A copy in a sleeping session must not keep the other sessions in memory.
    if (this.hasLeft) this.#copies = NONE;
    else invariant(this.#copies.length === state.context.copies, 'a message counts its copies');
  }
}
