/** One user of `createAccounts`: her account, changed in place, with its timers, its requests and its journal. Not
 *  here: the rules of delivery (machines/account/). @module */
import type { AccountEffect, AccountEvent, AccountState } from '../../machines/account/api.ts';
import { AccountDraft } from '../../machines/account/draft.ts';
import type { Performer } from '../../machines/account/lifecycle.ts';
import type { MessageEntry, SessionRecord, WrittenMessage } from '../../machines/account/records.ts';
import type { StepQueue } from '../../machines/engine/queue.ts';
import type { EarlyMessage } from '../../machines/messages/host.ts';
import type { LifecycleEvent } from '../../machines/resource/rules.ts';
import type { AccountsOptions } from './api.ts';
import { Journal } from './journal.ts';
import type { Acceptance, Seen } from './journal.ts';
import { StoreQueue, isPromise } from './store-queue.ts';
import type { Surroundings } from './store-queue.ts';

/** The most messages in one call of `append`. */
const BATCH = 1_000;

/** An accepted message, as the account has it. One from the store has only `message`. */
export interface Tracked {
  readonly message: unknown;
  readonly key: string;
  /** Its record, until it is saved. */
  text: string | undefined;
  /** How many still need it: the inbox, a request to the store, the error that returns it. */
  users: number;
  onSafe: (() => void) | undefined;
}

/** What all users share. */
export interface Shared extends Surroundings {
  readonly options: AccountsOptions<unknown, unknown>;
  readonly initial: AccountState;
  readonly events: StepQueue;
  /** While a `return` is carried out: keeps its message until the function that it gives is called. */
  retainReturned: (() => () => void) | undefined;
  /** Gives a message its number and its record. */
  track(event: Acceptance): Tracked;
  /** The store has no call of a user left. */
  rested(user: User): void;
}

type Effect = AccountEffect<Tracked>;
type Append = Extract<Effect, { type: 'store' }>;

export class User extends AccountDraft {
  readonly name: string;
  readonly queue: StoreQueue;
  readonly journal: Journal;
  readonly timers = new Map<string, unknown>();
  /** How many of her returned messages await their errors. */
  returning = 0;
  readonly #shared: Shared;
  /** Of the step at hand: the messages that have left the inbox, and whose presence or room has changed. */
  readonly #left: Tracked[] = [];
  readonly #moved: (readonly [SessionRecord, string | undefined])[] = [];
  /** The last request to the store, while further messages can join it. */
  #batch: Append[] | undefined;

  constructor(shared: Shared, name: string) {
    super(shared.initial);
    this.#shared = shared;
    this.name = name;
    this.queue = new StoreQueue(shared, () => shared.rested(this));
    this.journal = new Journal(name, shared.options.store, this.queue);
    this.observerOf = (session) => shared.options.observerOf?.(name, session);
  }

  /** Takes an event within a step of `events`. The store is called once that has ended. */
  advance(event: AccountEvent, cause?: unknown): boolean {
    this.#shared.events.defer(() => this.queue.proceed());
    const sessions = new Map(this.account.sessions);
    const effects = this.step(event) as readonly Effect[] | undefined;
    for (const effect of effects ?? []) this.#guarded(() => this.#perform(effect, sessions, cause));
    for (const [session, room] of this.#moved.splice(0)) this.journal.noteSession(session, room);
    const left = this.#left.splice(0);
    if (event.type === 'message.accepted') {
      const tracked = event.message as Tracked;
      const isStored = effects?.some((each) => each.type === 'store' && each.message === tracked) === true;
      if (tracked.text !== undefined && !isStored && !left.includes(tracked))
        this.journal.set(tracked.key, { text: () => tracked.text, onSaved: () => this.#noteSafe(tracked) });
    }
    for (const tracked of left) this.#release(tracked);
    return effects !== undefined;
  }

  /** The port that is told when a message has left the inbox. */
  left({ message }: MessageEntry): void {
    this.#left.push(message as Tracked);
  }

  /** The message has lost its record when it left the inbox, and gets a new one. */
  override requeueEarly(session: SessionRecord, { position, message: written }: EarlyMessage<WrittenMessage>): void {
    const { senders: [from = ''] = [], resource, traits } = written.arrival ?? {};
    const known = { from, resource, messageType: traits?.routingType, isStorable: traits?.isStorable };
    const tracked = this.#shared.track({
      type: 'message.accepted',
      message: (written.message as Tracked).message,
      ...known,
    });
    this.journal.set(tracked.key, { text: () => tracked.text, onSaved: () => this.#noteSafe(tracked) });
    super.requeueEarly(session, { position, message: { ...written, message: tracked } });
  }

  override performerOf(session: SessionRecord, event: LifecycleEvent | undefined): Performer {
    return { ...super.performerOf(session, event), moved: ({ room }) => this.#moved.push([session, room]) };
  }

  /** Brings back a session of the last process, without a word to anybody, so that the restart ends it. */
  restore({ session, resource, room }: Seen): void {
    if (!this.account.sessions.has(session)) this.step({ type: 'resource.bound', session, resource });
    // With this priority it asks for no stored messages.
    if (room === undefined) this.step({ type: 'presence.available', session, priority: -1 });
    else this.step({ type: 'directed.available', session, room });
  }

  /** @param sessions those before the step, which may have forgotten some */
  #perform(effect: Effect, sessions: ReadonlyMap<string, SessionRecord>, cause: unknown): unknown {
    const { clock, options, isClosed } = this.#shared;
    if (effect.type === 'store') return this.#append(effect);
    if ('request' in effect) return this.#ask(effect);
    if ('timer' in effect) {
      const { timer } = effect;
      if (this.timers.has(timer)) clock.clearTimeout(this.timers.get(timer));
      if (effect.type === 'cancelTimer' || isClosed) return this.timers.delete(timer);
      const expire = () => (this.timers.delete(timer), this.#answer({ type: 'timer.expired', timer }));
      return this.timers.set(timer, clock.setTimeout(expire, effect.delayMs));
    }
    const session = 'session' in effect && (sessions.get(effect.session) ?? this.account.sessions.get(effect.session));
    const own = {
      ...effect,
      ...(session && { resource: session.resourcepart }),
      ...('message' in effect && { message: effect.message.message }),
    };
    const perform = () => options.perform(this.name, own as never, cause);
    const result = effect.type === 'return' ? this.#return(effect.message, perform) : perform();
    return isPromise(result) && result.then(undefined, (error) => this.#shared.report(error));
  }

  /** If the error can't be sent, the message stays as it is: saved for the next start, or never safe. */
  #return(tracked: Tracked, perform: () => unknown): unknown {
    const retain = (): (() => void) => {
      tracked.users += 1;
      this.returning += 1;
      return () => {
        this.returning -= 1;
        this.#release(tracked);
        this.#shared.events.defer(() => this.queue.proceed());
      };
    };
    const release = retain();
    this.#shared.retainReturned = retain;
    try {
      const result = perform();
      return isPromise(result) ? result.then(release) : release();
    } finally {
      this.#shared.retainReturned = undefined;
    }
  }

  #append(effect: Append): void {
    effect.message.users += 1;
    if (this.#batch !== undefined && this.#batch.length < BATCH) return void this.#batch.push(effect);
    const batch = (this.#batch = [effect]);
    this.queue.add({
      begin: () => {
        if (this.#batch === batch) this.#batch = undefined;
        const messages = batch.map(({ message: { message }, had }) => ({ message, ...(had && { had }) }));
        return this.#shared.options.store.append(this.name, messages);
      },
      done: (taken: readonly boolean[] | undefined) =>
        batch.forEach(({ request, message }, index) => {
          this.#answer({ type: taken?.[index] === false ? 'store.failed' : 'store.done', request });
          this.#release(message);
        }),
    });
  }

  #ask(effect: Extract<Effect, { type: 'load' | 'delete' | 'setAside' }>): void {
    const [{ name }, { store }, { request }] = [this, this.#shared.options, effect];
    const failed = (): void => this.#answer({ type: 'store.failed', request });
    this.#batch = undefined;
    if (effect.type !== 'load') {
      const { ranges = [{ after: 0, upTo: effect.upTo }] } = effect;
      const begin = () =>
        effect.type === 'delete' ? store.delete(name, ranges) : store.setAside(name, ranges, effect.resource);
      return this.queue.add({ begin, done: () => this.#answer({ type: 'store.done', request }), failed });
    }
    this.queue.add({
      // One more tells whether another page follows.
      begin: () => store.load(name, effect.after, effect.limit + 1),
      done: (rows) => {
        const messages = rows.slice(0, effect.limit).map(({ sequence, message, had }) => {
          return { sequence, message: message === undefined ? undefined : { message }, had: had ?? undefined };
        });
        this.#answer({ type: 'store.loaded', request, messages, more: rows.length > effect.limit });
      },
      failed,
    });
  }

  /** After `close` nothing more is written to a client, whose socket may be gone. */
  #answer(event: AccountEvent): void {
    if (!this.#shared.isClosed) this.#shared.events.run(this, event, () => this.advance(event));
  }

  #release(tracked: Tracked): void {
    if ((tracked.users -= 1) > 0) return;
    this.journal.delete(tracked.key);
    this.#noteSafe(tracked);
  }

  #noteSafe(tracked: Tracked): void {
    const { onSafe } = tracked;
    tracked.text = tracked.onSafe = undefined;
    if (onSafe !== undefined) this.#guarded(onSafe);
  }

  #guarded(run: () => unknown): void {
    try {
      run();
    } catch (error) {
      this.#shared.report(error);
    }
  }
}
