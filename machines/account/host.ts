/** `stepAccount` as the host of an account: what a step asks for becomes an effect. Not here: the step (advance.ts),
 *  the events (step.ts). @module */
import { StepQueue } from '../engine/queue.ts';
import { settleCopy } from '../messages/copies.ts';
import type { StoredMessage } from '../messages/cursor.ts';
import { advanceEntry, noteRefused } from '../messages/entries.ts';
import { Schedule } from '../messages/host.ts';
import type { Host, Limits, Ports, Read, Removal } from '../messages/host.ts';
import { settleStored, takeReceipt } from '../messages/removals.ts';
import { delayOf } from '../messages/stored.ts';
import type { ResourceEvent, ResourceObserver } from '../resource/api.ts';
import type { LifecycleEvent, Table } from '../resource/rules.ts';
import { saveResource } from '../resource/saved.ts';
import { stepResource } from '../resource/step.ts';
import { fixedTimers } from '../resource/timers.ts';
import { whetherToBare, whetherToFull } from '../whether.ts';
import { advanceSession } from './advance.ts';
import type { AccountEffect, AccountState } from './api.ts';
import type { AccountHost, Performer, TimerKind } from './lifecycle.ts';
import { timerOf } from './records.ts';
import type { AccountRecord, MessageCopy, MessageEntry, Request, SessionRecord } from './records.ts';
import { load } from './saved.ts';

/** Gives the observer of a session's machines, by its id. */
export type ObserverOf = (session: string) => ResourceObserver | undefined;

export class EffectCollector implements AccountHost<undefined>, Ports<undefined> {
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
    this.account = load(state, (...parts) => this.copyOf(...parts));
    const { offlineWait, queueLimit } = this.account.settings;
    this.limits = { offlineWait, held: queueLimit, repeated: Infinity, allHeld: Infinity, slice: Infinity };
  }

  get at(): number {
    return this.account.at;
  }

  readonly transit: Host['transit'] = (_machine, _of, step, state, event) => step(state, event);

  get table(): Table {
    return this.account.table;
  }

  performerOf(session: SessionRecord, event: LifecycleEvent | undefined): Performer {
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

  reachOf({ traits: { routingType }, resource, message }: MessageEntry): ReturnType<Ports['reachOf']> {
    const { resources } = this.account;
    const reach =
      resource === undefined
        ? whetherToBare(routingType, resources.values())
        : whetherToFull(routingType, resources.get(resource), resources.values());
    if (reach.reach === 'bounce') this.effects.push({ type: 'return', message });
    else if (reach.reach === 'drop') this.effects.push({ type: 'drop', message, rule: reach.rule });
    else return reach;
    return undefined;
  }

  wouldStore({ traits }: MessageEntry): boolean {
    return traits.isStorable;
  }

  store(entry: MessageEntry): undefined {
    const { message } = entry;
    if (!entry.traits.isStorable) {
      this.effects.push({ type: 'drop', message, rule: 'XEP-0160 §3: it is of no use later' });
      return noteRefused(this, entry);
    }
    advanceEntry(this, entry, { type: 'store.asked' });
    this.account.inbox.noteStored('unreceived');
    this.effects.push({ type: 'store', request: this.#ask({ type: 'store', entry }), message });
  }

  keep({ message }: MessageEntry): { readonly message: unknown } {
    return { message };
  }

  repeat(entry: MessageEntry, isOutdated: boolean): unknown {
    const { message } = entry;
    entry.isDelayed = true;
    if (!isOutdated) return message;
    this.effects.push({ type: 'drop', message, rule: 'XEP-0198 §5: it was for the moment, and for who has gone' });
    return undefined;
  }

  /** A copy is its message, and whether that is delayed. */
  contentOf({ isDelayed }: MessageEntry): boolean {
    return isDelayed;
  }

  lateContentOf({ message }: MessageEntry): { readonly message: unknown; readonly content: boolean } {
    return { message, content: true };
  }

  copyOf(entry: MessageEntry, route: SessionRecord, isDelayed: boolean, mark?: number): MessageCopy {
    const copy: MessageCopy = {
      entry,
      route,
      isDelayed,
      mark,
      receipt: (isReceived) => settleCopy(this, copy, isReceived),
    };
    return copy;
  }

  write(session: SessionRecord, copy: MessageCopy): void {
    if (session.isDraining) return settleCopy(this, copy, false);
    const number = this.#write(session, copy.entry.message, copy.isDelayed);
    if (session.acknowledges) session.queue.push({ number, copy });
    else settleCopy(this, copy, true);
  }

  writeStored(session: SessionRecord, stored: StoredMessage & { readonly message: unknown }, mark: number): 'written' {
    const number = this.#write(session, stored.message, true);
    if (session.acknowledges) session.queue.push({ number, stored: { sequence: stored.sequence, mark } });
    return 'written';
  }

  #write(session: SessionRecord, message: unknown, isDelayed: boolean): number {
    const number = (session.written += 1);
    this.effects.push({ type: 'write', session: session.id, message, number, isDelayed });
    if (!session.acknowledges) session.received = number;
    else if (number - session.received > this.account.settings.queueLimit) this.dismiss(session);
    else this.requestAck(session);
    return number;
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
    this.effects.push({ type: 'load', request, after: session.cursor.seen, limit: this.account.settings.pageSize });
  }

  awaitReceipt(session: SessionRecord, removal: Removal): void {
    if (session.received === session.written) takeReceipt(this, session, removal, true);
    else session.queue.push({ number: session.written, removal });
    // Each write brings at most a copy and a page, but a client can have empty pages read without end.
    if (session.queue.length > 2 * this.account.settings.queueLimit) this.dismiss(session);
  }

  /** Tells what has waited for the writes up to a number whether they were received. */
  conclude(session: SessionRecord, upTo: number, isReceived: boolean): void {
    const concluded = session.queue.filter(({ number }) => number <= upTo);
    session.queue = session.queue.slice(concluded.length);
    for (const each of concluded) {
      if ('copy' in each) settleCopy(this, each.copy, isReceived);
      else if ('stored' in each) settleStored(this, session, each.stored, isReceived);
      else takeReceipt(this, session, each.removal, isReceived);
    }
  }

  removeStored(session: SessionRecord, removal: Removal): void {
    const { upTo, ranges, isAside = false } = removal;
    const request = this.#ask({ type: 'remove', session, removal });
    const [named, resource] = [{ request, upTo, ...(ranges && { ranges }) }, session.resourcepart];
    this.effects.push(isAside ? { type: 'setAside', ...named, resource } : { type: 'delete', ...named });
  }

  asideOf({ message }: MessageEntry): ReturnType<Ports['asideOf']> {
    return {
      denied: [],
      store: (had) => void this.effects.push({ type: 'store', request: this.#ask({ type: 'aside' }), message, had }),
    };
  }

  #ask(request: Request): number {
    const { account } = this;
    account.requests.set((account.lastRequest += 1), request);
    return account.lastRequest;
  }

  startTimer(session: SessionRecord, kind: TimerKind): void {
    const { settings, timers } = this.account;
    const timer = timerOf(session, kind);
    const name = kind === 'formerTimeout' ? 'drainTimeout' : kind;
    const delayMs =
      fixedTimers.get(name)?.delayMs
      ?? (name === 'drainTimeout' || name === 'resumptionTimeout' ? settings[name] : delayOf(name, this.limits));
    timers.set(timer, delayMs);
    this.effects.push({ type: 'startTimer', timer, delayMs });
  }

  cancelTimer(session: SessionRecord, kind: TimerKind): void {
    const timer = timerOf(session, kind);
    if (this.account.timers.delete(timer)) this.effects.push({ type: 'cancelTimer', timer });
  }
}
