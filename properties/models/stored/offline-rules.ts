/** The rules for one account's offline messages, where each thing is over before the next begins. Spec: XEP-0160,
 *  XEP-0016 §2.2, DESIGN D17, D19, D20, docs/explanation/delivery.md, decision 0022. Not here: the histories
 *  (offline.ts). @module */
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
  readonly number: number;
  /** The sessions whose lists have withheld it since the last change of a list. */
  readonly withheldBy: Set<Client>;
  /** Those that have passed it over since then. */
  readonly passedBy: Set<Client>;
  /** Since when its time runs, if it is set aside, and the names of the clients that have had it. */
  aside?: { readonly at: number; readonly had: Set<string> };
}

const summaryOf = ({ id, isArchived }: Message): string => (isArchived ? `${id} identified` : id);

export class OfflineRules {
  readonly clients = new Set<Client>();
  /** Whether the default privacy list denies the nurse. */
  deniesNurse = false;
  stored: Stored[] = [];
  /** The caller counts its steps here. */
  step = 0;
  /** What follows, for the caller to take: what clients and senders read, and what observers are told. */
  readonly reads: (readonly [reader: Client | 'sender', summary: string])[] = [];
  readonly followUps: string[] = [];
  /** The clients that get what is stored when their wait is over, in its order, with the step in which it began. */
  readonly #waiting = new Map<Client, number>();
  /** The number behind which a session gets what is set aside: 0 once it has been available, none for a new name. */
  readonly #goesOnBehind = new Map<Client, number>();
  /** The sessions that have read the store, and have had all that was added since. They don't read it again. */
  readonly #upToDate = new Set<Client>();
  readonly #limit: number;
  readonly #asideMs: number;
  readonly #expiresStored: boolean;
  #now = 0;
  #count = 0;

  /** @param expiresStored a message that has waited for an absent user expires too, once it is set aside */
  constructor(limit: number, asideMs: number, expiresStored: boolean) {
    this.#expiresStored = expiresStored;
    this.#limit = limit;
    this.#asideMs = asideMs;
  }

  pass(ms: number): void {
    this.#now += ms;
  }

  get unexpired(): Stored[] {
    return this.stored.filter((message) => !this.#isExpired(message));
  }

  /** Such a message is sent to nobody. It keeps the place of the names that have had it until the store drops it. */
  #isExpired({ aside }: Stored): boolean {
    return aside !== undefined && aside.at < this.#now - this.#asideMs;
  }

  connect(client: Client): void {
    this.clients.add(client);
    this.#beginWait(client);
  }

  setPriority(client: Client, priority: number | undefined): void {
    const hadOptedOut = hasOptedOut(client);
    client.priority = priority;
    if (priority === 0) {
      this.#goesOnBehind.set(client, 0);
      this.#upToDate.delete(client);
      for (const { withheldBy } of this.stored) withheldBy.delete(client);
    }
    if (priority === 0) this.#sendStored([client]);
    else if (hasOptedOut(client)) this.#waiting.delete(client);
    else if (hadOptedOut) this.#beginWait(client);
  }

  /** A request starts a client's wait anew. */
  request(client: Client): void {
    if (this.#waiting.delete(client)) this.#waiting.set(client, this.step);
  }

  /** A list has changed, so each client is offered again what was withheld from it. */
  reviewWithheld(): void {
    const clients = new Set(this.stored.flatMap(({ withheldBy, passedBy }) => [...withheldBy, ...passedBy]));
    for (const { withheldBy, passedBy } of this.stored) for (const each of [withheldBy, passedBy]) each.clear();
    for (const client of this.clients) if (clients.has(client)) this.#offer(client);
  }

  /** The waits of all clients run out. Those that began together read the store together. */
  endWaits(): void {
    for (const step of new Set(this.#waiting.values()))
      this.#sendStored([...this.clients].filter((client) => this.#waiting.get(client) === step));
  }

  #beginWait(client: Client): void {
    if (this.stored.length > 0 && !this.#upToDate.has(client) && !this.#waiting.has(client))
      this.#waiting.set(client, this.step);
  }

  #offer(client: Client): void {
    this.#upToDate.delete(client);
    if (hasOptedOut(client)) return;
    if (isAvailable(client)) this.#sendStored([client]);
    else this.#beginWait(client);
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
    this.#setAside(this.#append(message), receivers, this.#now);
    this.#trim();
    for (const client of this.clients) if (!receivers.includes(client)) this.#offer(client);
  }

  #append(message: Message): Stored {
    this.stored.push({ ...message, number: (this.#count += 1), withheldBy: new Set(), passedBy: new Set() });
    return this.stored.at(-1) as Stored;
  }

  #store(message: Message): void {
    const isFull = this.stored.filter(({ aside }) => aside === undefined).length >= this.#limit;
    if (!message.isStored || isFull || this.#denies(undefined, message)) return this.#refuse(message);
    this.#append(message);
    this.#upToDate.clear();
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
    // Those who get a copy read one request later, so a receipt that waits for no write comes before them.
    const [only] = recipients.length === 1 ? recipients : [];
    if (only !== undefined && !hasOptedOut(only) && this.stored.every(({ id }) => only.has.has(id)))
      this.#sendStored([only]);
    this.#sendStored(receivers.filter((each) => !hasOptedOut(each)));
    for (const client of recipients) this.reads.push([client, summaryOf(message)]);
    for (const client of others) this.reads.push([client, `${message.id} copied`]);
    return receivers;
  }

  /** Each receipt covers what its client has had, and nothing else. */
  #sendStored(readers: readonly Client[]): void {
    const receipts = readers.map((client) => [client, this.#read(client)] as const);
    for (const [client, had] of receipts) {
      if (isAvailable(client)) this.stored = this.stored.filter((message) => !had.includes(message));
      else for (const message of had) this.#setAside(message, [client], this.#expiresStored ? this.#now : Infinity);
    }
    if (receipts.some(([client, had]) => had.length > 0 && !isAvailable(client))) this.#trim();
  }

  /** @returns the messages that the client has had then */
  #read(client: Client): Stored[] {
    this.#waiting.delete(client);
    if (this.#upToDate.has(client)) return [];
    this.#upToDate.add(client);
    const isNamed = ({ aside }: Stored): boolean => aside?.had.has(client.name) === true;
    const known = this.#goesOnBehind.get(client);
    const behind = known === 0 ? 0 : (this.stored.findLast(isNamed)?.number ?? known ?? Infinity);
    const had = this.stored.filter((message) => {
      if (isNamed(message)) return true;
      if (message.aside !== undefined && message.number <= behind) message.passedBy.add(client);
      if ((known !== 0 && message.passedBy.has(client)) || message.withheldBy.has(client)) return false;
      return client.has.has(message.id) || this.#isExpired(message) || this.#write(client, message);
    });
    const last = had.at(-1);
    if (known !== 0 && last !== undefined) this.#goesOnBehind.set(client, last.number);
    return had;
  }

  /** @returns false if only the client's own list denies the message, which then stays for others */
  #write(client: Client, message: Stored): boolean {
    const isDenied = this.#denies(client, message);
    this.followUps.push(`${message.id} ${isDenied ? 'blocked-in-store' : 'sent-from-store'} ${client.name}`);
    if (!isDenied) this.reads.push([client, `${summaryOf(message)} delayed`]);
    else if (!this.#denies(undefined, message)) message.withheldBy.add(client);
    return !message.withheldBy.has(client);
  }

  #setAside(message: Stored, had: readonly Client[], at: number): void {
    message.aside ??= { at, had: new Set() };
    for (const { name } of had) message.aside.had.add(name);
  }

  /** Only the newest of what is set aside stay. */
  #trim(): void {
    this.stored = this.unexpired;
    const newestFirst = this.stored.filter(({ aside }) => aside !== undefined).reverse();
    const surplus = newestFirst.slice(this.#asideMs > 0 ? this.#limit : 0);
    this.stored = this.stored.filter((message) => !surplus.includes(message));
  }

  /** @param client undefined for the account itself */
  #denies(client: Client | undefined, { isFromNurse }: Message): boolean {
    return isFromNurse && (client?.deniesNurse ?? this.deniesNurse);
  }
}
