/** `stepAccount` as the host of an account: what a step asks for becomes an effect. Not here: the step (advance.ts),
 *  the events (draft.ts). @module */
import { StepQueue } from '../engine/queue.ts';
import type { Copy } from '../inbox/state.ts';
import type { ResourceEvent, ResourceObserver } from '../resource/api.ts';
import type { LifecycleEvent, Table } from '../resource/rules.ts';
import { saveResource } from '../resource/saved.ts';
import { stepResource } from '../resource/step.ts';
import { fixedTimers } from '../resource/timers.ts';
import { advanceSession, noteLog, noteSocket } from './advance.ts';
import type { AccountEffect, AccountState } from './api.ts';
import type { Host, Ports, TimerKind } from './contract.ts';
import type { AccountHost, Performer } from './lifecycle.ts';
import { portsOf } from './log-ports.ts';
import type { LogEvent } from './log.ts';
import { isLoginTimer, loginDelayOf } from './logins.ts';
import { timerOf } from './records.ts';
import type { AccountRecord, MessageEntry, SessionRecord } from './records.ts';
import { LogRequests } from './requests.ts';
import { loadLog } from './saved-log.ts';
import { load } from './saved.ts';
import type { Saved } from './saved.ts';

/** Gives the observer of a session's machines, by its id. */
export type ObserverOf = (session: string) => ResourceObserver | undefined;

export class EffectCollector implements AccountHost, Ports {
  readonly steps = new StepQueue();
  readonly effects: AccountEffect[] = [];
  readonly ports = this;
  readonly account: AccountRecord;
  readonly requests = new LogRequests(this);
  observerOf: ObserverOf | undefined;
  /** The sessions that are to be asked for an acknowledgement. */
  readonly unasked = new Set<SessionRecord>();
  /** Each session's next `lastPage`. */
  protected readonly pages = new Map<SessionRecord, number[]>();

  constructor(state: AccountState) {
    this.account = load(state);
    loadLog(state as Saved, this.account, portsOf(this), this.requests);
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
      // A session's copies go when its reader closes.
      releaseQueue() {},
    };
  }

  note(event: LogEvent): void {
    noteLog(this, this.account, event);
  }

  returnToSender({ message, arrival }: MessageEntry): void {
    if (arrival.isReturned)
      this.effects.push({ type: 'drop', message, rule: 'RFC 6120 §8.3.1: an error gets no error' });
    else this.effects.push({ type: 'return', message, isReturned: true });
  }

  /** Marks the sessions that a restart or a stop ends one after the other, and unmarks them afterwards. */
  setEnding(sessions: readonly SessionRecord[], isEnding: boolean): void {
    for (const session of sessions) session.isEnding = isEnding;
  }

  dropUnstorable(message: unknown): void {
    this.effects.push({ type: 'drop', message, rule: 'XEP-0160 §3: it is of no use later' });
  }

  writeCopy(copy: Copy): void {
    const [session, { message }] = [copy.reader.session as SessionRecord, copy.entry as MessageEntry];
    const number = this.writeNumbered(session, message, copy.reason === 'earlier' || copy.repeats > 0);
    if (this.awaitsReceipt(session)) return void session.sent.push({ number, copy });
    const { traits, text, position } = copy.entry;
    if (traits.isStorable && text === 'safe') {
      const page = this.pages.get(session) ?? [];
      this.pages.set(session, page);
      page.push(position);
    }
    this.receive(copy, 'copy.confirmed');
  }

  protected awaitsReceipt(session: SessionRecord): boolean {
    return session.acknowledges;
  }

  protected receive(copy: Copy, type: 'copy.acknowledged' | 'copy.confirmed'): void {
    if (!copy.entry.traits.isStorable) (copy.entry as MessageEntry).isReceived = true;
    this.note({ type, copy });
  }

  protected writeNumbered(session: SessionRecord, message: unknown, isDelayed: boolean): number {
    const number = (session.written += 1);
    this.effects.push({ type: 'write', session: session.id, message, number, isDelayed });
    if (!session.acknowledges) session.received = number;
    else if (number - session.received > this.account.settings.queueLimit) this.dismiss(session);
    else this.requestAck(session);
    if (this.#isFull(session)) noteSocket(this, session, { type: 'window.filled' });
    return number;
  }

  /** To the delivery machine, a full window is a full socket. */
  #isFull({ written, received, read }: SessionRecord): boolean {
    return written - Math.max(received, read) >= this.account.settings.window;
  }

  acknowledge(session: SessionRecord, upTo: number): void {
    const wasFull = this.#isFull(session);
    session.received = upTo;
    const end = session.sent.findIndex(({ number }) => number > upTo);
    for (const { copy } of session.sent.splice(0, end === -1 ? Infinity : end)) this.receive(copy, 'copy.acknowledged');
    if (wasFull && !this.#isFull(session)) noteSocket(this, session, { type: 'socket.drained' });
  }

  /** Opens the window up to a `write` that the client has read. */
  noteRead(session: SessionRecord, upTo: number): void {
    const wasFull = this.#isFull(session);
    session.read = upTo;
    if (wasFull && !this.#isFull(session)) noteSocket(this, session, { type: 'socket.drained' });
  }

  settled(): void {
    const { readers, eligible } = this.account.log;
    if (eligible.length === 0) this.note({ type: 'save.wanted' });
    for (const { session, unsentSize } of readers) {
      // A slow store gets twice the room of a slow client.
      const limit = ((session as SessionRecord).canWrite ? 2 : 1) * this.account.settings.queueLimit;
      if (unsentSize > limit) this.dismiss(session as SessionRecord);
    }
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

  startTimer(session: SessionRecord, kind: TimerKind): void {
    if (isLoginTimer(kind)) return this.beginTimer(timerOf(session, kind), loginDelayOf(session, kind));
    const { settings } = this.account;
    const name = kind === 'formerTimeout' ? 'drainTimeout' : kind;
    this.beginTimer(timerOf(session, kind), fixedTimers.get(name)?.delayMs ?? settings[name as 'drainTimeout']);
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
