/** The model of who has a message, who may still get it, and what observers are told meanwhile. Spec:
 *  docs/reference/delivery.md, docs/reference/reasons.md. Not here: its histories (dead-socket.ts). @module */
import { chosenOf } from '../delivery/verdict.ts';

/** A session of the account. */
export interface Holder {
  readonly jid: string;
  priority: number | undefined;
  readonly acknowledges: boolean;
  readonly hasCarbons: boolean;
  isStalled: boolean;
  /** What has been written to it and not read. Without a message, nothing depends on it. */
  readonly unread: { readonly label: string; readonly message?: Message; readonly isStored?: boolean }[];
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

export class Receipts {
  readonly messages: Message[] = [];
  readonly holders = new Set<Holder>();
  #stored: Message[] = [];
  /** The sessions that have been sent the stored messages. */
  readonly #caughtUp = new Set<Holder>();
  /** Those that don't acknowledge, and have read nothing since another has logged in. */
  readonly #superseded = new Set<Holder>();
  /** Those whose sockets have been found full with a message. */
  readonly #blocked = new Set<Holder>();
  readonly #isAway = (holder: Holder): boolean => this.#superseded.has(holder) && this.#blocked.has(holder);
  /** Those that presence has kept a message from. One that is never stored goes on only to them. */
  readonly #fallbacks = new Map<Message, readonly Holder[]>();

  send(id: string, kind: Message['kind'], to: string): void {
    const message = { id, kind, to, receivers: new Set<Holder>(), open: new Set<Holder>(), reports: [] };
    this.messages.push(message);
    this.#decide(message, '');
  }

  bind(holder: Holder): void {
    for (const other of this.holders) if (other.isStalled && !other.acknowledges) this.#superseded.add(other);
    this.holders.add(holder);
  }

  announce(holder: Holder, priority: number): void {
    holder.priority = priority;
    this.#catchUp(holder);
    this.#offerAll();
  }

  /** What is stored stays so until a session has read it. */
  #catchUp(holder: Holder): void {
    if (this.#caughtUp.has(holder)) return;
    this.#caughtUp.add(holder);
    holder.unread.push(...this.#stored.map(({ id }) => ({ label: `${id} delayed`, isStored: true })));
  }

  /** Whether the next message may stall a session. */
  get mayStall(): boolean {
    return [...this.#superseded].some((holder) => this.holders.has(holder) && !this.#blocked.has(holder));
  }

  /** The sockets are written to, and some are found full. */
  flush(): void {
    const full = [...this.holders].find((each) => each.isStalled && each.unread.length > 0 && !this.#blocked.has(each));
    if (full === undefined) return;
    this.#blocked.add(full);
    if (this.#isAway(full)) for (const message of this.messages) this.#offer(message, true);
    this.flush();
  }

  /** A session ends, and its socket lives on. */
  end(holder: Holder): void {
    this.holders.delete(holder);
    this.#offerAll();
  }

  #offerAll(): void {
    for (const message of this.messages) this.#offer(message);
  }

  /** A text that no client has read goes to the sessions that its address leads to now.
   *  @param isAtOnce the server has no receipt yet, even of a client that reads */
  #offer(message: Message, isAtOnce = false): void {
    const { id, kind, to, receivers, open } = message;
    const keepers = [...receivers, ...open];
    const isUnread = ({ isStalled, unread }: Holder): boolean =>
      (isAtOnce || isStalled) && unread.some((each) => each.message === message);
    if (keepers.length === 0 || !keepers.every(isUnread)) return;
    const isStranded = keepers.every((keeper) => this.#isAway(keeper) || !this.holders.has(keeper));
    if (kind !== 'text') {
      const left = this.#fallbacks.get(message)?.filter((each) => this.holders.has(each) && !keepers.includes(each));
      for (const holder of isStranded ? this.#chosen(kind, left ?? []) : [])
        this.#give(message, holder, `${id} delayed`);
      return;
    }
    const named = [...this.holders].filter((holder) => holder.jid === to);
    const others = named.every(this.#isAway) ? this.#chosen(kind) : [];
    for (const holder of named.length > 0 ? [...named, ...others.filter((each) => !this.#isAway(each))] : others)
      if (!keepers.includes(holder)) this.#give(message, holder, `${id} delayed`);
  }

  #chosen(kind: Message['kind'], among = [...this.holders]): readonly Holder[] {
    const best = chosenOf(among, kind);
    const present = among.filter((holder) => !this.#isAway(holder));
    return best.every(this.#isAway) ? [...best, ...chosenOf(present, kind)] : best;
  }

  /** A session reads, and acknowledges if it does that.
   *  @returns the labels of what it reads */
  read(holder: Holder): string[] {
    this.#superseded.delete(holder);
    this.#blocked.delete(holder);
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
      else if (message.kind === 'headline' && this.holders.size === 0) reports.push('dropped session-ended');
      else this.#decide(message, ' delayed');
    }
  }

  #decide(message: Message, delay: string): void {
    const { id, kind, to, reports } = message;
    const all = [...this.holders];
    const named = all.filter(({ jid }) => jid === to);
    const chosen = named.length > 0 ? named : this.#chosen(kind);
    this.#fallbacks.set(message, named.length > 0 ? [] : all.filter((holder) => !chosen.includes(holder)));
    if (chosen.length === 0) {
      if (kind === 'text') this.#stored.push(message);
      return void reports.push(kind === 'text' ? 'stored offline' : 'dropped not-storable');
    }
    for (const holder of all) {
      const isCopy = !chosen.includes(holder);
      if (isCopy && (!holder.hasCarbons || kind === 'headline')) continue;
      this.#give(message, holder, `${id}${isCopy ? ' copy' : ''}${delay}`);
    }
    if (named.some(this.#isAway)) this.#offer(message, true);
  }

  #give(message: Message, holder: Holder, label: string): void {
    this.#catchUp(holder);
    holder.unread.push({ label, message });
    if (holder.acknowledges) message.open.add(holder);
    else this.#receive(message, holder, 'written');
  }

  #receive({ receivers, reports }: Message, holder: Holder, reason: string): void {
    if (receivers.size === 0) reports.push(`delivered ${reason}`);
    receivers.add(holder);
  }
}
