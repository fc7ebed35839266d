/** One message of an inbox, with its machine (inbox.ts) and its copies. A host's subclass has the message itself. Spec:
 *  DESIGN D10, D11. Not here: the order of the messages, and the invariants (account-inbox.ts). @module */
import { stepInbox } from './inbox.ts';
import type { InboxEvent } from './inbox.ts';
import type { Step } from '../engine/step.ts';
import type { MessageType } from '../vocabulary.ts';
import { invariant } from '../engine/invariant.ts';

/** What an inbox knows of a session. */
export interface Recipient {
  readonly resourcepart: string;
  readonly account: { readonly resources: ReadonlyMap<string, unknown> };
  /** Its transport confirms nothing by itself, so what is written to it counts as received. */
  readonly presumesReceipt: boolean;
  readonly isDraining: boolean;
  readonly isAvailable: boolean;
  readonly hasOptedOut: boolean;
  readonly cursor: { readonly takeovers: number };
}

/** Called once for a stanza, with whether the client has acknowledged it. Without XEP-0198, a write counts instead. */
export type Receipt = (isReceived: boolean) => void;

/** A stanza on its way to one session. */
export interface Parcel {
  /** Undefined if nobody needs to know whether the stanza arrives. */
  receipt: Receipt | undefined;
  /** The message of which it is a copy. */
  readonly entry?: { readonly position: number };
  /** Its number in the socket's queue, from its write until it is confirmed or lost. */
  sequence?: number | undefined;
  /** Callbacks that wait for the receipt of this stanza and all before it, such as the removal of a page. */
  waiters?: Receipt[];
}

/** A message, or a carbon of it, on its way to one session. */
export interface CopyOf<R extends Recipient = Recipient> extends Parcel {
  readonly session: R;
  /** Set by `addCopy` for a session without available presence. Its receipt then sets the message aside, unless the
   *  session has become available meanwhile (`markAvailability`, DESIGN D10). */
  mark: number | undefined;
  /** It is for its session at any priority, as a room's message is for an occupant. */
  ignoresOptOut?: true;
}

/** One message that comes as a stanza for each of several sessions, as a room's private message does. */
export interface SharedMessageOf<E> {
  /** Its number in the archive, once it is archived. */
  number?: number;
  /** Its position in a log. */
  position?: number;
  readonly entries: E[];
}

/** Who still needs a message of an inbox. */
export type Need =
  /** No client has received it. */
  | 'any-client'
  /** Only clients without available presence have received it (DESIGN D10). */
  | 'available-client'
  /** Only ended sessions have copies, so the message may still have to be stored. */
  | 'next-session'
  | 'nobody';

/** What is known of a message of an inbox from its acceptance on. */
export interface MessageTraits {
  /** The message is stored if the user has no eligible session. */
  readonly isStorable: boolean;
  /** The message is of no use later, like a chat state. It is dropped when its last copy is lost, unless presence chose
   *  its recipients and another session is eligible (XEP-0198 §5, DESIGN D20). */
  readonly isForTheMoment: boolean;
  readonly routingType: MessageType;
  /** The message is the error for a bounced message. It is routed like chat, and is never bounced itself. */
  readonly isReturned?: boolean;
  /** Each eligible session gets the message, whatever its presence. A room's event is such a message: it has no
   *  carbons, and the client that presence would choose may not understand it (DESIGN D25). */
  readonly isForEverySession?: boolean;
}

/** What is known of a message when it enters. */
export interface Arrival {
  /** The resourcepart that it is addressed to, if any. */
  readonly resourcepart: string | undefined;
  /** The keys under which the message stays in order with others (`sendersOf`). */
  readonly senders: readonly string[];
  readonly traits: MessageTraits;
  readonly shared?: SharedMessageOf<unknown> | undefined;
  /** The resourceparts that have already received the message. */
  readonly receivers?: readonly string[] | undefined;
}

export type InboxStep = Step<typeof stepInbox.machine>;

const NONE: readonly never[] = [];

/** Whether a session's receipt deletes a stored message. A negative priority doesn't count as available here, so that
 *  the message remains for a client that wants it (decision 0022). */
export const isAvailableForStored = (session: Recipient): boolean => session.isAvailable && !session.hasOptedOut;

/** The mark of a session that is available. */
export const AVAILABLE = -1;

/** Records a session's availability, so that `wasAvailable` can later tell whether it has been available since. A
 *  session may become available and unavailable again before its receipt arrives, and that must still count. */
export const markAvailability = (session: Recipient): number =>
  isAvailableForStored(session) ? AVAILABLE : session.cursor.takeovers;

export const wasAvailable = (session: Recipient, mark: number): boolean =>
  isAvailableForStored(session) || session.cursor.takeovers !== mark;

/** Whether the receipt of a copy would set its message aside for an available client, instead of ending it
 *  (DESIGN D10). */
export const isWithoutPresence = ({ session, mark }: CopyOf): boolean =>
  mark !== undefined && !wasAvailable(session, mark);

/** Removes a copy. `filter` would allocate spare capacity, which adds up over thousands of entries. */
function without<C>(copies: readonly C[], copy: C): readonly C[] {
  if (!copies.includes(copy)) return copies;
  return copies.length === 1 ? NONE : copies.toSpliced(copies.indexOf(copy), 1);
}

/** One message of an inbox. */
export abstract class EntryOf<C extends CopyOf = CopyOf> {
  readonly position: number;
  readonly resourcepart: string | undefined;
  readonly senders: readonly string[];
  readonly traits: MessageTraits;
  /** The name of the entry's machine in traces. */
  name: string | undefined;
  /** The message is `isForTheMoment` and names a session that didn't exist, so presence chose its recipients. */
  isRedirected = false;
  /** For a message that is never stored: the resourceparts of the eligible sessions that presence didn't choose. They
   *  get the message if no chosen client reads it. */
  fallbacks: readonly string[] = NONE;
  protected readonly shared: SharedMessageOf<this> | undefined;
  /** The inbox links its entries through these. A `Set` would retain removed entries in its old hash tables. */
  previous: this | undefined;
  next: this | undefined;
  #state = stepInbox.initial;
  #copies: readonly C[] = NONE;
  #receivers: readonly string[];

  /** The size that counts against the limits of the backlog. */
  abstract readonly size: number;
  /** The message is in the user's archive, so any of her sessions may get it. */
  abstract readonly isArchived: boolean;

  constructor(position: number, { resourcepart, senders, traits, shared, receivers = NONE }: Arrival) {
    this.position = position;
    this.resourcepart = resourcepart;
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

  /** Restores an entry that its host has saved as JSON. */
  restore(state: InboxStep['state'], copies: readonly C[]): void {
    this.#state = state;
    this.#copies = copies;
  }

  /** Whether the message is yet to be set aside behind an earlier one (order/storing.ts). Its machine then counts one
   *  copy more, which is the inbox's own. */
  get isPostponed(): boolean {
    return this.#state.context.copies > this.#copies.length && !this.isSettled;
  }

  /** Whether no other session may get it when its copies are lost. */
  get isForOneSession(): boolean {
    return this.traits.isForTheMoment && this.resourcepart !== undefined && !this.isRedirected;
  }

  /** Whether neither the store nor the archive takes the message. It then has no stanza id. */
  get isNeverStored(): boolean {
    return !this.traits.isStorable && !this.isArchived;
  }

  get isSettled(): boolean {
    return this.#state.status === 'done';
  }

  /** The copies that are neither received nor lost. */
  get copies(): readonly C[] {
    return this.#copies;
  }

  /** The resourceparts that have received the message without available presence. For a shared message, and for one
   *  that stays for a login (routing/copies.ts), all that have received it. */
  get receivers(): readonly string[] {
    return this.#receivers;
  }

  /** Takes back a receipt that has proved doubtful. After the last one, the machine must get `receipt.withdrawn`. */
  forgetReceiver(resourcepart: string): void {
    this.#receivers = this.#receivers.filter((name) => name !== resourcepart);
  }

  /** Whether a session has no copy of the message, and has received none. */
  isNewTo(session: Recipient): boolean {
    return [this, ...this.siblings].every(
      ({ copies, receivers }) =>
        copies.every((copy) => copy.session !== session) && !receivers.includes(session.resourcepart),
    );
  }

  /** Who still needs the message. Every choice of a further session, and every wait for the message, asks this. */
  get neededBy(): Need {
    let isSeen = false;
    for (const entry of this.shared?.entries ?? [this]) {
      const presumed = entry.#copies.filter(
        ({ sequence, session }) => sequence !== undefined && session.presumesReceipt,
      );
      if (entry.#state.hasTag('received') || !presumed.every(isWithoutPresence)) return 'nobody';
      isSeen ||= entry.#receivers.length + presumed.length > 0;
    }
    const copies = this.#copies;
    // These copies can lead to the store after their route has closed. All others are settled before it closes.
    const lingers = (copy: C): boolean => isSeen || copy.sequence !== undefined || isWithoutPresence(copy);
    const isLeft = copies.every(({ session }) => session.isDraining) && (copies.some(lingers) || this.isPostponed);
    if (this.traits.isStorable && isLeft) return 'next-session';
    return isSeen ? 'available-client' : 'any-client';
  }

  /** Applies a step of the entry's machine. Only the inbox calls this. */
  follow({ type }: InboxEvent, { state, ignored }: InboxStep, copy: C | undefined): void {
    invariant(!ignored, 'a message of an inbox has an answer to each of its events');
    const isOwnCopy = copy === undefined && (type === 'copy.sent' || type === 'copy.lost');
    const own = (isOwnCopy ? type === 'copy.sent' : this.isPostponed) ? 1 : 0;
    this.#state = state;
    if (copy !== undefined && type === 'copy.sent') {
      for (const { session } of this.#copies)
        invariant(session !== copy.session, 'a session has one copy of a message');
      this.#copies = this.#copies === NONE ? [copy] : this.#copies.concat(copy);
    } else if (copy !== undefined && type !== 'copy.written') {
      const isReceiver = type === 'copy.seen' || (type === 'copy.received' && this.siblings !== NONE);
      if (isReceiver && !this.#receivers.includes(copy.session.resourcepart))
        this.#receivers = this.#receivers.concat(copy.session.resourcepart);
      if (!this.isSettled) this.#copies = without(this.#copies, copy);
    }
    // A detached session's copy refers to this entry, which must not retain the other sessions.
    if (this.isSettled) this.#copies = NONE;
    else invariant(this.#copies.length + own === state.context.copies, 'a message counts its copies');
  }
}
