/** The world of one inbox: it hands events to the inbox, has each effect judged, and keeps the requests for a slow
 *  store that fails. Not here: what clients and senders do (acts.ts). @module */
import { Fact } from './facts.ts';
import type { Client, Saved } from './facts.ts';
import { Judge, check } from './judge.ts';
import { Knowledge } from './knowledge.ts';
import type { Count } from './knowledge.ts';
import type { Effect, Event, Message, Request, SessionEvent } from './reference/protocol.ts';
import { minus } from './reference/sets.ts';
import { Inbox } from './reference/state.ts';
import { advance } from './reference/step.ts';
import { Store, failureOf } from './store.ts';

/** An inbox that is played beside the reference. It throws a `Failure` if its effects are others. */
export type Follower = (event: Event, effects: readonly Effect[], onLine?: (line: string) => void) => void;

export interface WorldOptions {
  readonly count?: Count | undefined;
  readonly onLine?: ((line: string) => void) | undefined;
  /** Takes the place of the reference's step, to show that the judge notices a fault. */
  readonly step?: typeof advance | undefined;
  /** Makes a follower, also after each crash. */
  readonly follow?: ((limit: number) => Follower) | undefined;
}

/** `unknown` is a failure that the store has carried out, and `crash` a request whose answer nobody hears. */
export type Outcome = 'done' | 'refused' | 'unknown' | 'crash';

/** A compact line for an event or an effect. */
const lineOf = (value: Event | Effect): string =>
  JSON.stringify(value, (key, it) => (key === 'request' || it === false ? undefined : key === 'reply' ? !!it : it))
    .replaceAll('"', '')
    .slice('{type:'.length, -1);

export class World {
  readonly limit: number;
  readonly known: Knowledge;
  readonly store: Store;
  inbox: Inbox;
  pending: Request[] = [];
  readonly #judge: Judge;
  readonly #options: WorldOptions;
  #follower: Follower | undefined;
  /** What the judge knew of the receipts at each save. */
  readonly #covered = new Map<Request, readonly Saved[]>();

  constructor(limit: number, options: WorldOptions) {
    [this.limit, this.#options] = [limit, options];
    this.known = new Knowledge(options.count ?? (() => {}));
    this.#judge = new Judge(this.known, limit);
    this.store = new Store(limit, (message, why) => this.#judge.giveUp(this.factOf(message), why));
    this.inbox = new Inbox(limit);
    this.#follower = options.follow?.(limit);
  }

  factOf({ id }: Pick<Message, 'id'>): Fact {
    return this.known.facts[id] as Fact;
  }

  /** Undefined for a position whose text is gone. */
  factAt(p: number): Fact | undefined {
    const message = this.inbox.texts.get(p) ?? this.store.textAt(p);
    return message && this.factOf(message);
  }

  addFact(message: Message, chosen: readonly Client[], owner: Client | undefined): Fact {
    const fact = new Fact(message, this.known.changes);
    [fact.chosen, fact.owed, fact.owner, fact.owners] = [[...chosen], [...chosen], owner, owner ? [owner] : []];
    this.known.facts.push(fact);
    this.known.observe();
    return fact;
  }

  tell({ id }: Client, event: SessionEvent): void {
    this.send({ ...event, session: id });
  }

  /** The same for an event that changes what a client may get. */
  change(client: Client, event: SessionEvent): void {
    const { known } = this;
    known.changes += 1;
    client.hasOptedOutEver ||= client.hasOptedOut;
    client.isWaiting &&= !client.isAvailable;
    if (client.isAvailable) for (const write of client.unreceived) write.isFinal = true;
    for (const fact of client.hasOptedOut ? known.facts : [])
      if (![...fact.owners, ...fact.copied].includes(client)) fact.owed = minus(fact.owed, [client]);
    if (event.type === 'socket.closed') known.clients = minus(known.clients, [client]);
    known.observe();
    this.tell(client, event);
  }

  send(event: Event): void {
    const { onLine, step = advance } = this.#options;
    onLine?.(lineOf(event));
    // A text that is given up leaves memory in the same step.
    const before = event.type === 'save.due' ? new Map(this.inbox.texts) : undefined;
    const effects = step(this.inbox, event);
    for (const effect of effects) onLine?.(`  ${this.#wordsOf(effect)}`);
    this.#follower?.(event, effects, onLine);
    for (const effect of effects) this.#perform(effect, before);
  }

  #wordsOf(effect: Effect): string {
    if (effect.type !== 'write' && effect.type !== 'skip') return `-> ${lineOf(effect)}`;
    return `-> message ${effect.message.id} goes to ${this.#clientOf(effect).name} (${effect.session})`;
  }

  #clientOf({ session }: { readonly session: number }): Client {
    return this.known.clients.find(({ id }) => id === session) as Client;
  }

  #perform(effect: Effect, before?: ReadonlyMap<number, Message>): unknown {
    const judge = this.#judge;
    switch (effect.type) {
      case 'write':
      case 'skip': {
        const { message, type } = effect;
        return judge.write(this.#clientOf(effect), this.factOf(message), message.isArchived, type === 'skip');
      }
      case 'list':
        return (this.#clientOf(effect).listed = effect.positions);
      case 'safe':
        return (this.factOf(effect.message).isAcknowledged = true);
      case 'bounce':
        return judge.bounce(this.factOf(effect.message), effect.reason);
      case 'give-up': {
        const message = before?.get(effect.p) ?? this.store.textAt(effect.p);
        return message && judge.giveUp(this.factOf(message), 'ranges');
      }
      case 'forget':
        return judge.forget(effect.name);
      case 'save': {
        judge.save(effect.ledger);
        const savedOf = ({ receivers, isDone, isCut }: Fact): Saved => ({ receivers: [...receivers], isDone, isCut });
        this.#covered.set(effect, this.known.facts.map(savedOf));
      }
    }
    return this.pending.push(effect);
  }

  /** The store takes its oldest request. An erasure never fails. */
  answer(wanted: Outcome = 'done'): void {
    const request = this.pending.shift() as Request;
    const outcome = request.type === 'erase' && wanted !== 'crash' ? 'done' : wanted;
    const [reply, isDone] = [outcome === 'refused' ? undefined : this.store.carryOut(request), outcome === 'done'];
    if (request.type === 'read') this.known.hasReadFailed = !isDone;
    else if (request.type === 'erase') this.factOf(request).isErased = true;
    else if (request.type === 'save') {
      for (const [, text] of isDone ? request.texts : [])
        Object.assign(this.factOf(text), { isWritten: true, isRewriteDue: false });
      if (reply) this.#covered.get(request)?.forEach((saved, id) => (this.factOf({ id }).saved = saved));
    } else if (request.type !== 'load') {
      const fact = this.factOf(request.message);
      [fact.isAnswered, fact.isWritten] = [true, isDone];
      if (request.type === 'append') fact.mayBeUnread = true;
      else fact.isArchiveFailed = !isDone;
    }
    if (outcome !== 'crash') this.send(reply && isDone ? reply : failureOf(request));
  }

  /** @param carriedOut how many requests still reach the store */
  crash(carriedOut: number): void {
    this.#options.onLine?.('crash');
    for (let left = carriedOut; left > 0 && this.pending.length > 0; left -= 1) this.answer('crash');
    this.known.crash();
    [this.inbox, this.pending] = [new Inbox(this.limit), []];
    this.#follower = this.#options.follow?.(this.limit);
  }

  /** All is delivered and saved. */
  judgeEmpty(): void {
    const { store, inbox } = this;
    for (const text of store.archive.values()) check(!this.factOf(text).isErased, 'an erased text is back');
    const left = store.rows.size + store.ledger.had.length + inbox.texts.size + inbox.addresses.size;
    check(left === 0, 'leak: something is left');
  }
}
