/** One message of an inbox, with its machine (machines/inbox.ts) and its copies. Spec: DESIGN D10, D11. `R` is the
 *  resource. Not here: the order of the messages, and the invariants (inbox.ts). @module */
import { stepInbox } from '../../../machines/inbox.ts';
import type { AnyInboxEvent } from '../../../machines/inbox.ts';
import type { Step } from '../../../machines/step.ts';
import { invariant } from '../invariant.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { About, MessageTraits, Need, Notice, OwedMessage, Parcel } from './parcel.ts';

/** What an inbox knows of a session. */
export interface Recipient {
  readonly account: unknown;
  readonly resourcepart: string;
  readonly presumesReceipt: boolean;
  readonly isDraining: boolean;
}

/** A message, or a carbon of it, on its way to one session. */
export interface CopyOf<R extends Recipient> extends Parcel {
  readonly entry: EntryOf<R>;
  readonly route: R;
  /** Present where the client's receipt counts only once it has been available: tells whether it has (DESIGN D10). */
  readonly wasAvailable: (() => boolean) | undefined;
}

/** One message that comes as a stanza for each of several sessions, as a room's private message does. */
export interface SharedMessageOf<R extends Recipient> {
  /** Its number in the archive, once it is archived. */
  number?: number;
  readonly entries: EntryOf<R>[];
}

/** What is known of a message when it enters. */
export interface Arrival<R extends Recipient> {
  readonly to: Jid;
  /** In milliseconds since the epoch. */
  readonly at: number;
  /** Those whose order it keeps (`sendersOf`). */
  readonly senders: readonly string[];
  readonly traits: MessageTraits;
  readonly shared: SharedMessageOf<R> | undefined;
  /** The clients that have received it at a former home. */
  readonly receivers: readonly string[] | undefined;
}

export type InboxStep = Step<typeof stepInbox.machine>;

const NONE: readonly never[] = [];

/** Whether the receipt of a copy would leave its message to an available client (DESIGN D10). */
export const isWithoutPresence = ({ wasAvailable }: Pick<CopyOf<Recipient>, 'wasAvailable'>): boolean =>
  wasAvailable?.() === false;

/** One message of an inbox. */
export class EntryOf<R extends Recipient> implements OwedMessage {
  readonly account: R['account'];
  readonly position: number;
  readonly to: Jid;
  readonly at: number;
  readonly senders: readonly string[];
  readonly traits: MessageTraits;
  /** The message, once it is held or sent. */
  xml = '';
  /** What observers call its machine. */
  name: string | undefined;
  about: About | undefined;
  notice: Notice | undefined;
  /** Its number in the account's archive. */
  archived: number | undefined;
  readonly #shared: SharedMessageOf<R> | undefined;
  /** Its neighbours, which only the inbox sets. A `Set` would keep entries alive in its outgrown tables. */
  previous: EntryOf<R> | undefined;
  next: EntryOf<R> | undefined;
  #state = stepInbox.initial;
  #copies: readonly CopyOf<R>[] = NONE;
  #receivers: readonly string[];

  constructor(account: R['account'], position: number, arrival: Arrival<R>) {
    const { to, at, senders, traits, shared, receivers = NONE } = arrival;
    this.account = account;
    this.position = position;
    this.to = to;
    this.at = at;
    this.senders = senders;
    this.traits = traits;
    this.#receivers = receivers;
    this.#shared = shared;
  }

  get state(): InboxStep['state'] {
    return this.#state;
  }

  /** The entries of a shared message, this one included. They share their receipts. */
  get siblings(): readonly EntryOf<R>[] {
    return this.#shared?.entries ?? NONE;
  }

  /** The archive has the message, and so all its siblings, under a number. */
  noteArchived(number: number): void {
    this.archived = number;
    if (this.#shared !== undefined) this.#shared.number = number;
    for (const sibling of this.siblings) sibling.archived = number;
  }

  /** For an entry that has left, and that no copy refers to. It may have reached V8's old generation while the archive
   *  took it, and would have its text copied there too. */
  dropText(): void {
    this.xml = '';
    this.name = this.about = this.notice = undefined;
  }

  get hasLeft(): boolean {
    return this.#state.status === 'done';
  }

  /** Those that are neither received nor lost. */
  get copies(): readonly CopyOf<R>[] {
    return this.#copies;
  }

  /** The resourceparts of the clients that have seen it; of a shared message also those that have received it. */
  get receivers(): readonly string[] {
    return this.#receivers;
  }

  /** Who still needs the message. Every choice of a further session, and every wait for the message, asks this. */
  get neededBy(): Need {
    let isSeen = false;
    for (const entry of this.#shared?.entries ?? [this]) {
      const presumed = entry.#copies.filter(({ sequence, route }) => sequence !== undefined && route.presumesReceipt);
      if (entry.#state.value === 'received' || !presumed.every(isWithoutPresence)) return 'nobody';
      isSeen ||= entry.#receivers.length + presumed.length > 0;
    }
    const copies = this.#copies;
    // Any other copy of an ended session is received or lost before its route closes.
    const lingers = (copy: CopyOf<R>): boolean => isSeen || copy.sequence !== undefined || isWithoutPresence(copy);
    if (this.traits.isStorable && copies.some(lingers) && copies.every(({ route }) => route.isDraining))
      return 'next-session';
    return isSeen ? 'available-client' : 'any-client';
  }

  /** Takes over a step of the machine. Only the inbox calls it. */
  follow({ type }: AnyInboxEvent, { state, ignored }: InboxStep, copy: CopyOf<R> | undefined): void {
    invariant(!ignored, 'a message of an inbox has an answer to each of its events');
    this.#state = state;
    if (copy !== undefined && type === 'copy.sent') {
      for (const { route } of this.#copies) invariant(route !== copy.route, 'a session has one copy of a message');
      this.#copies = this.#copies === NONE ? [copy] : [...this.#copies, copy];
    } else if (copy !== undefined && type !== 'copy.written') {
      if (type === 'copy.seen' || (type === 'copy.received' && this.siblings !== NONE))
        this.#receivers = [...this.#receivers, copy.route.resourcepart];
      if (!this.hasLeft) this.#copies = this.#copies.filter((each) => each !== copy);
    }
    // A copy in a sleeping session must not keep the other sessions in memory.
    if (this.hasLeft) this.#copies = NONE;
    else invariant(this.#copies.length === state.context.copies, 'a message counts its copies');
  }
}
