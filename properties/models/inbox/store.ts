/** The store of the inbox's world. It keeps texts and one ledger, and takes requests in their order. @module */
import type { Answer, Ledger, Message, Request, Save } from './reference/protocol.ts';
import { union } from './reference/sets.ts';

/** Why a set-aside text goes: too many rows, its age, or the end of its room. */
export type Removal = 'rows' | 'age' | 'room';

export class Store {
  ledger: Ledger = { head: 0, open: [], aside: [], had: [] };
  readonly archive = new Map<number, Message>();
  /** The texts that the archive lacks. */
  readonly rows = new Map<number, Message>();
  /** The set-aside messages before these ids have expired, and the events before this one have lost their room. */
  expiredBefore = 0;
  roomEndedBefore = 0;
  #lasting: number[] = [];
  readonly #limit: number;
  readonly #onRemoved: (message: Message, why: Removal) => void;

  constructor(limit: number, onRemoved: (message: Message, why: Removal) => void) {
    this.#limit = limit;
    this.#onRemoved = onRemoved;
  }

  textAt(p: number): Message | undefined {
    return this.rows.get(p) ?? this.archive.get(p);
  }

  get #positions(): number[] {
    return union([...this.archive.keys()], [...this.rows.keys()]);
  }

  get #open(): number[] {
    return this.#positions.filter((p) => p > this.ledger.head || this.ledger.open.includes(p));
  }

  #openOf(room: Message['room']): number[] {
    return this.#open.filter((p) => this.textAt(p)?.room === room);
  }

  carryOut(request: Request): Answer {
    switch (request.type) {
      case 'load': {
        const [events, invitations] = [this.#openOf('event'), this.#openOf('invitation')];
        return { type: 'load.answered', reply: { ledger: this.ledger, open: this.#open, events, invitations } };
      }
      case 'append':
        return { ...request, type: 'append.answered', reply: this.#append(request.message) };
      case 'archive':
        this.archive.set(request.p, request.message);
        return { ...request, type: 'archive.answered', reply: true };
      case 'read': {
        const found = request.positions.filter((p) => this.textAt(p));
        return { ...request, type: 'read.answered', reply: new Map(found.map((p) => [p, this.textAt(p) as Message])) };
      }
      case 'erase': {
        const found = this.#positions.filter((p) => this.textAt(p)?.id === request.id);
        for (const p of found) this.#delete(p);
        return { ...request, type: 'erase.answered', reply: found };
      }
      case 'save':
        this.#save(request);
        return { type: 'save.answered', request, reply: true };
    }
  }

  #append(message: Message): 'stored' | 'full' {
    if (message.room === 'event' && this.#open.length >= Math.ceil(this.#limit / 2)) return 'full';
    if (message.room === undefined && this.#openOf(undefined).length >= this.#limit) return 'full';
    (message.isArchived ? this.archive : this.rows).set(Math.max(this.ledger.head, ...this.#positions) + 1, message);
    return 'stored';
  }

  #delete(p: number): void {
    this.rows.delete(p);
    this.archive.delete(p);
  }

  #save({ ledger, texts, lasting }: Save): void {
    const { rows, archive } = this;
    this.ledger = ledger;
    this.#lasting = union(this.#lasting, lasting);
    for (const [p, text] of texts) rows.set(p, text);
    for (const p of rows.keys()) if (p <= ledger.head && ![...ledger.open, ...ledger.aside].includes(p)) rows.delete(p);
    const remove = (p: number, why: Removal): void => {
      this.#onRemoved(this.textAt(p) as Message, why);
      this.#delete(p);
    };
    // A set-aside text that the archive lacks costs a row, so only the newest stay. Rooms have their own share.
    const costly = ledger.aside.filter((p) => rows.has(p) && !archive.has(p));
    for (const some of Map.groupBy(costly, (p) => rows.get(p)?.room === undefined).values())
      for (const p of some.slice(0, -this.#limit)) remove(p, 'rows');
    for (const p of ledger.aside) {
      const { id = Infinity, room } = this.textAt(p) ?? {};
      if (room === 'event' && id < this.roomEndedBefore) remove(p, 'room');
      else if (id < this.expiredBefore && !this.#lasting.includes(p)) remove(p, 'age');
    }
  }
}

/** The answer to a request that has failed. */
export const failureOf = (request: Request): Answer =>
  request.type === 'save'
    ? { type: 'save.answered', request }
    : ({ ...request, type: `${request.type}.answered` } as Answer);
