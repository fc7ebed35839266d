/** The rules for one account's offline messages, where each thing is over before the next begins. Spec: XEP-0160,
 *  XEP-0016 §2.2, DESIGN D17, docs/explanation/delivery.md, decision 0022. Not here: the histories (offline.ts).
 *  @module */
import { chosenOf, hasOptedOut, isAvailable } from '../delivery/verdict.ts';

/** A session of the account. */
export interface Client {
  readonly name: string;
  /** Undefined without available presence. While it is negative, the client asks for copies (XEP-0280). */
  priority: number | undefined;
  /** It asks for copies whatever its presence is. */
  readonly wantsCopies: boolean;
  /** Whether its active privacy list denies the nurse; undefined while the default list applies. */
  deniesNurse: boolean | undefined;
  /** The archived messages that it has had as a copy or from the archive. */
  readonly has: Set<string>;
}

export interface Message {
  readonly id: string;
  readonly isFromNurse: boolean;
  readonly isStored: boolean;
  readonly isArchived: boolean;
  readonly isCopied: boolean;
}

interface Stored extends Message {
  /** Since when it is set aside, and the names of the clients that are not to get it. */
  aside?: { readonly at: number; readonly had: Set<string> };
}

const summaryOf = ({ id, isArchived }: Message): string => (isArchived ? `${id} identified` : id);

export class OfflineRules {
  readonly clients = new Set<Client>();
  /** Whether the default privacy list denies the nurse. */
  deniesNurse = false;
  stored: Stored[] = [];
  /** What follows, for the caller to take: what clients and senders read, and what observers are told. */
  readonly reads: (readonly [reader: Client | 'sender', summary: string])[] = [];
  readonly followUps: string[] = [];
  /** The clients that get what is stored when their wait is over, in the order in which it began. */
  readonly #waiting = new Set<Client>();
  readonly #limit: number;
  readonly #asideMs: number;
  #now = 0;

  constructor(limit: number, asideMs: number) {
    this.#limit = limit;
    this.#asideMs = asideMs;
  }

  pass(ms: number): void {
    this.#now += ms;
    this.stored = this.stored.filter(({ aside }) => aside === undefined || aside.at >= this.#now - this.#asideMs);
  }

  connect(client: Client): void {
    this.clients.add(client);
    this.#beginWait(client);
  }

  setPriority(client: Client, priority: number | undefined): void {
    const hadOptedOut = hasOptedOut(client);
    client.priority = priority;
    if (priority === 0) this.#sendStored([client]);
    else if (hasOptedOut(client)) this.#waiting.delete(client);
    else if (hadOptedOut) this.#beginWait(client);
  }

  /** The waits of all clients run out. */
  endWaits(): void {
    for (const client of this.#waiting) if (this.clients.has(client)) this.#sendStored([client]);
  }

  #beginWait(client: Client): void {
    if (this.stored.some(({ aside }) => aside === undefined)) this.#waiting.add(client);
  }

  readArchive(client: Client): void {
    for (const { id, isArchived } of this.stored) if (isArchived) client.has.add(id);
  }

  /** @param to undefined for the bare JID */
  accept(message: Message, to: Client | undefined): void {
    const eligible = to === undefined ? [...this.clients].filter((each) => !hasOptedOut(each)) : [to];
    if (eligible.length === 0) return this.#store(message);
    const admitting = eligible.filter((each) => !this.#denies(each, message));
    if (admitting.length === 0) return this.#refuse(message);
    const receivers = this.#send(message, chosenOf(admitting));
    if (to !== undefined || receivers.some(isAvailable) || !message.isStored || this.#denies(undefined, message))
      return;
    const denying = [...this.clients].filter((each) => this.#denies(each, message));
    const entry = { ...message };
    this.stored.push(entry);
    this.#setAside([entry], [...receivers, ...denying]);
  }

  #store(message: Message): void {
    const isFull = this.stored.filter(({ aside }) => aside === undefined).length >= this.#limit;
    if (!message.isStored || isFull || this.#denies(undefined, message)) return this.#refuse(message);
    this.stored.push({ ...message });
    for (const client of this.#send(message, [])) if (message.isArchived) client.has.add(message.id);
  }

  /** The sender of a message that would not be stored is told nothing. */
  #refuse({ id, isStored }: Message): void {
    if (isStored) this.reads.push(['sender', `${id} service-unavailable`]);
  }

  /** All who get a message or a copy of it read the store at the same time, and before that.
   *  @returns these clients */
  #send(message: Message, recipients: readonly Client[]): Client[] {
    const others = [...this.clients].filter((each) => {
      const asks = each.wantsCopies || hasOptedOut(each);
      return message.isCopied && asks && !recipients.includes(each) && !this.#denies(each, message);
    });
    const receivers = [...recipients, ...others];
    this.#sendStored(receivers.filter((each) => !hasOptedOut(each)));
    for (const client of recipients) this.reads.push([client, summaryOf(message)]);
    for (const client of others) this.reads.push([client, `${message.id} copied`]);
    return receivers;
  }

  #sendStored(readers: readonly Client[]): void {
    for (const client of readers) {
      this.#waiting.delete(client);
      for (const message of this.stored) {
        if (client.has.has(message.id) || message.aside?.had.has(client.name) === true) continue;
        const isDenied = this.#denies(client, message);
        this.followUps.push(`${message.id} ${isDenied ? 'blocked-in-store' : 'sent-from-store'} ${client.name}`);
        if (!isDenied) this.reads.push([client, `${summaryOf(message)} delayed`]);
      }
    }
    if (readers.some(isAvailable)) this.stored = [];
    else if (readers.length > 0) this.#setAside(this.stored, readers);
  }

  /** Only the newest of what is set aside stay. */
  #setAside(messages: readonly Stored[], had: readonly Client[]): void {
    for (const message of messages) {
      message.aside ??= { at: this.#now, had: new Set() };
      for (const { name } of had) message.aside.had.add(name);
    }
    const newestFirst = this.stored.filter(({ aside }) => aside !== undefined).reverse();
    const surplus = newestFirst.slice(this.#asideMs > 0 ? this.#limit : 0);
    this.stored = this.stored.filter((message) => !surplus.includes(message));
  }

  /** @param client undefined for the account itself */
  #denies(client: Client | undefined, { isFromNurse }: Message): boolean {
    return isFromNurse && (client?.deniesNurse ?? this.deniesNurse);
  }
}
