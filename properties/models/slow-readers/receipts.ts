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
  /** A socket has given back a message behind a newer one. The server may know no other order than that socket's. */
  isOrderLost = false;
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
    this.holders.add(holder);
    holder.unread.push(...this.#stored.map(({ id }) => ({ label: `${id} delayed`, isStored: true })));
    this.offer();
  }

  /** The sessions have changed: a text that nobody has goes to those that are chosen now, unless its own has it. */
  offer(): void {
    for (const message of this.messages) this.#offer(message);
  }

  #offer(message: Message): void {
    const { id, kind, to, receivers, open } = message;
    if (kind !== 'text' || receivers.size > 0 || open.size === 0 || [...open].some(({ jid }) => jid === to)) return;
    for (const holder of chosenOf([...this.holders]))
      if (!open.has(holder) && !this.#hasLater(holder, message)) this.#give(message, holder, `${id} delayed`);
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
    const places = [...unread].flatMap((message) => (message ? this.messages.indexOf(message) : []));
    this.isOrderLost ||= !holder.acknowledges && places.some((place, at) => place < (places[at - 1] ?? 0));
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
    const chosen = named.length > 0 ? named : chosenOf(all, kind);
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
