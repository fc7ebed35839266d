/** `stepAccount` as the host of an account: what a step asks for becomes an effect. Not here: the step (advance.ts),
 *  the events (draft.ts). @module */
import { StepQueue } from '../engine/queue.ts';
import { settleCopy } from '../messages/routing/copies.ts';
import type { StoredMessage } from '../messages/offline/cursor.ts';
import { isLoginTimer, loginDelayOf, recordEarly, recordReceiver } from '../messages/sessions/early.ts';
import { advanceEntry, noteRefused } from '../messages/routing/entries.ts';
import { Schedule } from '../messages/host.ts';
import type { EarlyMessage, Host, Limits, Ports, Read, Removal } from '../messages/host.ts';
import { settleStored, takeReceipt } from '../messages/offline/removals.ts';
import { prefix } from '../messages/ranges.ts';
import { noteDrained } from '../messages/sessions/socket.ts';
import { advanceDelivery, delayOf } from '../messages/stored.ts';
import type { ResourceEvent, ResourceObserver } from '../resource/api.ts';
import type { LifecycleEvent, Table } from '../resource/rules.ts';
import { saveResource } from '../resource/saved.ts';
import { stepResource } from '../resource/step.ts';
import { fixedTimers } from '../resource/timers.ts';
import { whetherToBare, whetherToFull } from '../whether.ts';
import type { Reach } from '../whether.ts';
import { advanceSession, noteCopy, noteSession } from './advance.ts';
import type { AccountEffect, AccountState } from './api.ts';
import { DefaultPorts } from './default-ports.ts';
import type { AccountHost, Performer, TimerKind } from './lifecycle.ts';
import { MessageEntry, retryTimerOf, timerOf } from './records.ts';
import type { AccountRecord, AsideRequest, MessageCopy, Request, SessionRecord, WrittenMessage } from './records.ts';
import { load } from './saved.ts';

/** Gives the observer of a session's machines, by its id. */
export type ObserverOf = (session: string) => ResourceObserver | undefined;

type Routed = Exclude<Reach<SessionRecord>, { reach: 'bounce' | 'drop' }> | undefined;

/** The store doesn't say who has sent a message, so those that come back from it share one order. */
export const fromStore = {
  senders: [''],
  traits: { isStorable: true, isForTheMoment: false, routingType: 'chat' },
} as const;

/** A login remembers at least so many messages: a low `queueLimit` must not lose what its client has missed. */
const MIN_EARLY = 1_000;

export class EffectCollector extends DefaultPorts implements AccountHost<undefined>, Ports<undefined> {
  readonly steps = new StepQueue();
  readonly effects: AccountEffect[] = [];
  readonly inboxes = new Schedule();
  readonly ports = this;
  readonly account: AccountRecord;
  readonly limits: Limits;
  observerOf: ObserverOf | undefined;
  /** The sessions that are to be asked for an acknowledgement. */
  readonly unasked = new Set<SessionRecord>();

  constructor(state: AccountState) {
    super();
    this.account = load(state, (...parts) => this.createCopy(...parts));
    const { offlineWait, queueLimit } = this.account.settings;
    const early = Math.max(queueLimit, MIN_EARLY);
    this.limits = { offlineWait, held: queueLimit, early, repeated: Infinity, allHeld: Infinity, slice: Infinity };
  }

  get at(): number {
    return this.account.at;
  }

  readonly transit: Host['transit'] = (_machine, _of, step, state, event) => step(state, event);

  get table(): Table {
    return this.account.table;
  }

  createPerformer(session: SessionRecord, event: LifecycleEvent | undefined): Performer {
    const observer = event && this.observerOf?.(session.id);
    // An observer gets the step as JSON, which nobody else needs.
    if (observer !== undefined) stepResource(saveResource(session, this.table), event as ResourceEvent, observer);
    return {
      perform: (effect) => {
        if (effect.type !== 'redistributeQueue') this.effects.push({ ...effect, session: session.id });
        if (effect.type === 'deliverQueue') this.requestAck(session);
      },
      releaseQueue: () => this.conclude(session, Infinity, false),
    };
  }

  routeOrRefuse(entry: MessageEntry): Routed {
    return this.reachOf(entry);
  }

  protected reachOf(entry: Pick<MessageEntry, 'message' | 'traits' | 'resourcepart'>): Routed {
    const { traits, resourcepart, message } = entry;
    const sessions = [...this.account.resources.values()].filter((each) => !each.isEnding);
    const named = sessions.find((session) => session.resourcepart === resourcepart);
    const type = traits.routingType;
    const reach = resourcepart === undefined ? whetherToBare(type, sessions) : whetherToFull(type, named, sessions);
    if (reach.reach === 'bounce') this.returnToSender(entry);
    else if (reach.reach === 'drop') this.effects.push({ type: 'drop', message, rule: reach.rule });
    else return reach;
    return undefined;
  }

  returnToSender({ message, traits }: Pick<MessageEntry, 'message' | 'traits'>): void {
    if (traits.isReturned)
      this.effects.push({ type: 'drop', message, rule: 'RFC 6120 §8.3.1: an error gets no error' });
    else this.effects.push({ type: 'return', message, isReturned: true });
  }

  /** Marks the sessions that a restart or a stop ends one after the other, and unmarks them afterwards. */
  setEnding(sessions: readonly SessionRecord[], isEnding: boolean): void {
    for (const session of sessions) session.isEnding = isEnding;
    this.inboxes.isStopping = isEnding && sessions.length > 0;
  }

  store(entry: MessageEntry): undefined {
    const { message } = entry;
    if (!entry.traits.isStorable) {
      this.dropUnstorable(message);
      return noteRefused(this, entry);
    }
    advanceEntry(this, entry, { type: 'store.asked' });
    this.account.inbox.noteStored();
    this.effects.push({ type: 'store', request: this.#ask({ type: 'store', entry }), message });
  }

  dropUnstorable(message: unknown): void {
    this.effects.push({ type: 'drop', message, rule: 'XEP-0160 §3: it is of no use later' });
  }

  /** Repeats a request, if it is one to store a message. */
  storeAgain(request: number): void {
    const { requests, inbox } = this.account;
    const asked = requests.get(request);
    if (asked === undefined || 'session' in asked) return;
    const { message, had }: Omit<AsideRequest, 'type'> = asked.type === 'store' ? asked.entry : asked;
    this.endTimer(retryTimerOf(request));
    requests.delete(request);
    if (message === undefined) return;
    inbox.noteStored();
    this.effects.push({ type: 'store', request: this.#ask(asked), message, ...(had && { had }) });
  }

  /** The sessions may have read the store before it got such a message. */
  offerStored(): void {
    for (const each of this.account.resources.values()) noteSession(this, each, { type: 'messages.stored' });
  }

  prepareRedelivery(entry: MessageEntry, isOutdated: boolean): boolean {
    const { message } = entry;
    entry.isDelayed = true;
    if (!isOutdated) return true;
    this.effects.push({ type: 'drop', message, rule: 'XEP-0198 §5: it was for the moment, and for who has gone' });
    return false;
  }

  createCopies(entry: MessageEntry, chosen: readonly SessionRecord[]): readonly MessageCopy[] {
    return chosen.map((session) => this.createCopy(entry, session, entry.isDelayed));
  }

  createDelayedCopies(entry: MessageEntry, chosen: readonly SessionRecord[]): readonly MessageCopy[] {
    return chosen.map((session) => this.createCopy(entry, session, true));
  }

  createCopy(entry: MessageEntry, session: SessionRecord, isDelayed: boolean, mark?: number): MessageCopy {
    const copy: MessageCopy = {
      entry,
      session,
      isDelayed,
      mark,
      receipt: (isReceived) => noteCopy(this, copy, { type: 'copy.settled', isReceived }),
    };
    return copy;
  }

  write(session: SessionRecord, copy: MessageCopy): void {
    if (session.isDraining) return settleCopy(this, copy, false);
    const { resourcepart: resource, senders, traits } = copy.entry;
    const { message = copy.entry.message } = copy;
    if (session.early !== undefined) {
      const arrival = { senders, traits, ...(resource !== undefined && { resource }) };
      recordEarly(session, { message, arrival }, 1, copy.entry);
    }
    const number = this.writeNumbered(session, message, copy.isDelayed);
    if (session.acknowledges) session.queue.push({ number, copy });
    else copy.receipt?.(true);
  }

  writeStored(session: SessionRecord, stored: StoredMessage & { readonly message: unknown }, mark: number): 'written' {
    recordEarly(session, { message: stored.message }, 1);
    const number = this.writeNumbered(session, stored.message, true);
    if (session.acknowledges) session.queue.push({ number, stored: { sequence: stored.sequence, mark } });
    return 'written';
  }

  writeAgain(session: SessionRecord, { message: written }: EarlyMessage<WrittenMessage>): number {
    recordEarly(session, written, 1);
    const number = this.writeNumbered(session, written.message, true);
    return session.acknowledges ? number : 0;
  }

  requeueEarly({ account }: SessionRecord, early: EarlyMessage<WrittenMessage>): void {
    const [{ position, receivers }, { message, arrival = fromStore }] = [early, early.message];
    const resourcepart = early.message.arrival?.resource;
    const entry = new MessageEntry(account, position, message, { ...arrival, resourcepart, receivers });
    entry.isRedirected = early.isRedirected === true;
    advanceEntry(this, account.inbox.add(entry), { type: 'copy.lost' });
  }

  protected writeNumbered(session: SessionRecord, message: unknown, isDelayed: boolean): number {
    const number = (session.written += 1);
    this.effects.push({ type: 'write', session: session.id, message, number, isDelayed });
    if (!session.acknowledges) session.received = number;
    else if (number - session.received > this.account.settings.queueLimit) this.dismiss(session);
    else this.requestAck(session);
    if (this.#isFull(session)) advanceDelivery(this, session, { type: 'socket.congested' });
    return number;
  }

  /** To the delivery machine, a full window is a full socket. */
  #isFull({ written, received, read }: SessionRecord): boolean {
    return written - Math.max(received, read) >= this.account.settings.window;
  }

  acknowledge(session: SessionRecord, upTo: number): void {
    const wasFull = this.#isFull(session);
    session.received = upTo;
    this.conclude(session, upTo, true);
    if (!wasFull || this.#isFull(session)) return;
    noteDrained(this, session);
    if (this.#isFull(session)) advanceDelivery(this, session, { type: 'socket.congested' });
  }

  /** Opens the window and releases the page up to a `write` that the client has read. */
  noteRead(session: SessionRecord, upTo: number): void {
    const wasFull = this.#isFull(session);
    session.read = upTo;
    if (wasFull && !this.#isFull(session)) noteSession(this, session, { type: 'socket.drained' });
    // Held messages that are older than the stored ones may have filled the window again.
    if (this.#isFull(session)) noteSession(this, session, { type: 'window.filled' });
    this.#releaseReadPage(session);
  }

  #releaseReadPage(session: SessionRecord): void {
    const page = session.read > session.received ? session.queue.findLast((each) => 'removal' in each) : undefined;
    if (page !== undefined && page.number <= session.read)
      this.steps.defer(() => noteSession(this, session, { type: 'page.read' }));
  }

  sizeOf(): number {
    return 1;
  }

  requestAck(session: SessionRecord): void {
    this.unasked.add(session);
  }

  dismiss(session: SessionRecord): void {
    this.steps.defer(() => {
      if (session.isDraining) return;
      this.effects.push({ type: 'reportOverflow', session: session.id });
      advanceSession(this, session, { type: 'stream.ended' });
    });
  }

  readStored(session: SessionRecord, read: Read): void {
    const request = this.#ask({ type: 'load', session, read });
    const { pageSize, window } = this.account.settings;
    this.effects.push({ type: 'load', request, after: session.cursor.seen, limit: Math.min(pageSize, window) });
  }

  awaitReceipt(session: SessionRecord, removal: Removal): void {
    const { received, written, login, queue } = session;
    if (received === written && !login.hasTag('awaitsAck')) takeReceipt(this, session, removal, true);
    else queue.push({ number: written, removal });
    this.#releaseReadPage(session);
    // Each write brings at most one page, but a client can have empty pages read without end.
    const pages = queue.filter((each) => 'removal' in each).length;
    if (written - received + pages > 2 * this.account.settings.queueLimit) this.dismiss(session);
  }

  /** Tells what has waited for the writes up to a number whether they were received. */
  conclude(session: SessionRecord, upTo: number, isReceived: boolean): void {
    const end = session.queue.findIndex(({ number }) => number > upTo);
    const concluded = session.queue.splice(0, end === -1 ? Infinity : end);
    for (const each of concluded) {
      if ('copy' in each) settleCopy(this, each.copy, isReceived);
      else if ('stored' in each) settleStored(this, session, each.stored, isReceived);
      else if ('removal' in each) takeReceipt(this, session, each.removal, isReceived);
      else if (isReceived) recordReceiver(session, { position: each.origin });
    }
  }

  removeStored(session: SessionRecord, removal: Removal): void {
    const { upTo, ranges = prefix(upTo), isAside = false } = removal;
    const request = this.#ask({ type: 'remove', session, removal });
    const resource = session.resourcepart;
    this.effects.push(isAside ? { type: 'setAside', request, ranges, resource } : { type: 'delete', request, ranges });
  }

  setAside({ message }: MessageEntry, had: readonly string[]): true {
    this.effects.push({ type: 'store', request: this.#ask({ type: 'aside', message, had }), message, had });
    return true;
  }

  #ask(request: Request): number {
    const { account } = this;
    account.requests.set((account.lastRequest += 1), request);
    return account.lastRequest;
  }

  startTimer(session: SessionRecord, kind: TimerKind): void {
    if (isLoginTimer(kind)) return this.beginTimer(timerOf(session, kind), loginDelayOf(session, kind));
    const { settings } = this.account;
    const name = kind === 'formerTimeout' ? 'drainTimeout' : kind;
    const delayMs =
      fixedTimers.get(name)?.delayMs
      ?? (name === 'drainTimeout' || name === 'resumptionTimeout' ? settings[name] : delayOf(name, this.limits));
    this.beginTimer(timerOf(session, kind), delayMs);
  }

  beginTimer(timer: string, delayMs: number): void {
    this.account.timers.set(timer, delayMs);
    this.effects.push({ type: 'startTimer', timer, delayMs });
  }

  cancelTimer(session: SessionRecord, kind: TimerKind): void {
    this.endTimer(timerOf(session, kind));
  }

  endTimer(timer: string): void {
    if (this.account.timers.delete(timer)) this.effects.push({ type: 'cancelTimer', timer });
  }
}
