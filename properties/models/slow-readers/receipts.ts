/** The model of who has a message, who may still get it, and what observers are told meanwhile. Spec:
 *  docs/explanation/delivery.md, docs/reference/reasons.md. Not here: its histories (dead-socket.ts). @module */
import { chosenOf } from '../delivery/verdict.ts';

/** An available session of the account. */
export interface Holder {
  readonly jid: string;
  readonly priority: number;
  readonly acknowledges: boolean;
  readonly hasCarbons: boolean;
  isStalled: boolean;
  /** What has been written to it and not read. Without a message, nothing depends on it. */
  readonly unread: {
    readonly label: string;
    readonly message?: Message;
    readonly isStored?: boolean;
    isOverdue?: true;
  }[];
}

export interface Message {
  readonly id: string;
  readonly kind: 'text' | 'no-store' | 'headline';
  /** A full or a bare JID. */
  readonly to: string;
  /** The sessions that have acknowledged it, or don't acknowledge and have it in their sockets. */
  readonly receivers: Set<Holder>;
  /** The sessions that have yet to acknowledge it. */
  readonly open: Set<Holder>;
  /** Its fates and returns, in their order. */
  readonly reports: string[];
}

/** Whether the socket of a session still has a message from before another session's login. */
const isAway = ({ unread }: Holder): boolean => unread.some(({ isOverdue }) => isOverdue);

export class Receipts {
  readonly messages: Message[] = [];
  readonly holders = new Set<Holder>();
  #stored: Message[] = [];
  /** The index of the newest text that was decided for each session. */
  readonly #lastText = new Map<Holder, number>();

  send(id: string, kind: Message['kind'], to: string): void {
    const message = { id, kind, to, receivers: new Set<Holder>(), open: new Set<Holder>(), reports: [] };
    this.messages.push(message);
    this.#decide(message, '');
  }

  /** A session becomes available. What is stored stays so until one has read it. */
  add(holder: Holder): void {
    for (const other of this.holders)
      for (const each of other.isStalled && !other.acknowledges ? other.unread : []) each.isOverdue = true;
    this.holders.add(holder);
    holder.unread.push(...this.#stored.map(({ id }) => ({ label: `${id} delayed`, isStored: true })));
    this.#offerAll();
  }

  /** A session ends, and its socket lives on. */
  end(holder: Holder): void {
    this.holders.delete(holder);
    this.#offerAll();
  }

  #offerAll(): void {
    for (const message of this.messages) this.#offer(message);
  }

  /** A text that no client has read goes to the sessions that its address leads to now. */
  #offer(message: Message): void {
    const { id, kind, to, receivers, open } = message;
    const keepers = [...receivers, ...open];
    const isUnread = ({ isStalled, unread }: Holder): boolean =>
      isStalled && unread.some((each) => each.message === message);
    if (kind !== 'text' || keepers.length === 0 || !keepers.every(isUnread)) return;
    const isStranded = keepers.every((keeper) => isAway(keeper) || !this.holders.has(keeper));
    const named = [...this.holders].filter((holder) => holder.jid === to);
    for (const holder of named.length > 0 ? named : this.#chosen(kind)) {
      const isInTime = isStranded || !this.#hasLater(holder, message);
      if (isInTime && !keepers.includes(holder)) this.#give(message, holder, `${id} delayed`);
    }
  }

  #chosen(kind: Message['kind']): readonly Holder[] {
    const best = chosenOf([...this.holders], kind);
    const present = [...this.holders].filter((holder) => !isAway(holder));
    return best.every(isAway) ? [...best, ...chosenOf(present, kind)] : best;
  }

  #hasLater(holder: Holder, message: Message): boolean {
    return (this.#lastText.get(holder) ?? -1) > this.messages.indexOf(message);
  }

  /** A session reads, and acknowledges if it does that.
   *  @returns the labels of what it reads */
  read(holder: Holder): string[] {
    return holder.unread.splice(0).map(({ label, message, isStored }) => {
      if (isStored === true) this.#stored = [];
      if (message?.open.delete(holder) === true) this.#receive(message, holder, 'acknowledged');
      return label;
    });
  }

  /** What a session has not read comes back. A message is decided about again when nobody has it, and nobody will. */
  giveBack(holder: Holder): void {
    const unread = new Set(holder.unread.splice(0).map(({ message }) => message));
    this.holders.delete(holder);
    for (const message of this.messages) {
      const { receivers, open, reports } = message;
      const isBack = unread.has(message);
      open.delete(holder);
      if (isBack && receivers.delete(holder))
        reports.push(`returned by ${holder.jid}${receivers.size > 0 ? '' : ', withdrawn'}`);
      if (!isBack || receivers.size + open.size > 0) this.#offer(message);
      else if (message.kind === 'headline') reports.push('dropped session-ended');
      else this.#decide(message, ' delayed');
    }
  }

  #decide(message: Message, delay: string): void {
    const { id, kind, to, reports } = message;
    const all = [...this.holders];
    const named = all.filter(({ jid }) => jid === to);
    const chosen = named.length > 0 ? named : this.#chosen(kind);
    if (chosen.length === 0) {
      if (kind === 'text') this.#stored.push(message);
      return void reports.push(kind === 'text' ? 'stored offline' : 'dropped not-storable');
    }
    for (const holder of all) {
      const isCopy = !chosen.includes(holder);
      if (isCopy && (!holder.hasCarbons || kind === 'headline')) continue;
      if (kind === 'text' && !this.#hasLater(holder, message))
        this.#lastText.set(holder, this.messages.indexOf(message));
      this.#give(message, holder, `${id}${isCopy ? ' copy' : ''}${delay}`);
    }
  }

  #give(message: Message, holder: Holder, label: string): void {
    holder.unread.push({ label, message });
    if (holder.acknowledges) message.open.add(holder);
    else this.#receive(message, holder, 'written');
  }

  #receive({ receivers, reports }: Message, holder: Holder, reason: string): void {
    if (receivers.size === 0) reports.push(`delivered ${reason}`);
    receivers.add(holder);
  }
}
