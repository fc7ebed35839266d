/** An embedder's account whose inbox is a log. Its sessions take their events as in any draft. Spec: DESIGN D33. Not
 *  here: the rules (../../inbox/, ../log.ts), the store (requests.ts), the JSON (saved.ts). @module */
import { reopen } from '../../inbox/receipts.ts';
import { Inbox } from '../../inbox/state.ts';
import type { Copy, InboxTimer, Ports, Reader } from '../../inbox/state.ts';
import { isIdle } from '../../inbox/storage.ts';
import { noteLog } from '../advance.ts';
import type { AccountEffect, AccountEvent, AccountState } from '../api.ts';
import { AccountDraft, arrivalOf } from '../draft.ts';
import type { LogEvent } from '../log.ts';
import type { SessionRecord } from '../records.ts';
import { restart } from '../restart.ts';
import type { LogAccountEvent } from './api.ts';
import { logTimerOf, portsOf } from './ports.ts';
import { unloadedLedger } from './positions.ts';
import { LogEntry } from './records.ts';
import { LogRequests, SAVE_RETRY } from './requests.ts';
import { loadLog, saveWithLog, withoutLog } from './saved.ts';
import type { SavedWithLog } from './saved.ts';

export class LogDraft extends AccountDraft {
  readonly #requests = new LogRequests(this);
  readonly #ports: Ports = portsOf(this, this.#requests, (copy) => this.writeCopy(copy));
  /** Each session's next `lastPage`. */
  readonly #pages = new Map<SessionRecord, number[]>();
  /** The log has just been loaded, and has yet to derive what its JSON leaves out. */
  #isRestored = true;

  constructor(state: AccountState) {
    super(withoutLog(state));
    loadLog(state as SavedWithLog, this.account, this.#ports, this.#requests);
  }

  get #log(): Inbox {
    return this.account.log as Inbox;
  }

  override get isIdle(): boolean {
    return this.account.sessions.size === 0 && this.#isLogIdle;
  }

  get #isLogIdle(): boolean {
    return isIdle(this.#log) && this.#requests.asked.size === 0;
  }

  override toState(): AccountState {
    return saveWithLog(this.account, this.#requests);
  }

  override step(event: LogAccountEvent): readonly AccountEffect[] | undefined {
    this.derive();
    return super.step(event as AccountEvent);
  }

  protected derive(): void {
    if (this.#isRestored) this.note({ type: 'log.unblocked' });
    this.#isRestored = false;
  }

  protected note(event: LogEvent): void {
    noteLog(this, this.account, event);
  }

  protected override takeEvent(event: LogAccountEvent): boolean {
    switch (event.type) {
      case 'message.accepted':
        return this.#accept(event);
      case 'ledger.loaded':
      case 'store.loaded':
      case 'store.done':
      case 'store.failed':
        return this.#requests.take(event);
      case 'timer.expired':
        return this.#expire(event.timer) || super.takeEvent(event);
      case 'server.restarted':
        restart(this, event.resumable ?? [], () => this.#recover());
        return true;
      default:
        return super.takeEvent(event);
    }
  }

  /** A host keeps a state before it carries out the effects, so the last writes may not have left the process. */
  #recover(): void {
    for (const { reader, lastPage } of this.account.sessions.values()) {
      if (reader === undefined || lastPage.length === 0) continue;
      for (const position of lastPage) reader.recent.add(position);
      reopen(reader);
    }
    this.#requests.repeat();
  }

  #accept(event: Extract<AccountEvent, { type: 'message.accepted' }>): true {
    const [{ message }, { traits, senders, resourcepart }] = [event, arrivalOf(event)];
    const reach = this.reachOf({ message, traits, resourcepart });
    if (reach?.reach === 'store' && !traits.isStorable) this.dropUnstorable(message);
    else if (reach !== undefined)
      this.note({ type: 'message.accepted', entry: new LogEntry(message, traits, senders, resourcepart), reach });
    return true;
  }

  /** @returns whether the timer is one of the log, and runs */
  #expire(name: string): boolean {
    const { timers, sessions } = this.account;
    const timer = name.slice(0, name.indexOf(' '));
    const isOfReader = timer === 'offlineWait' || timer === 'offlineWaitLimit';
    const isOfLog = ['saveDelay', 'readTimeout', 'storeRetry', 'writeRetry'].map(logTimerOf).includes(name);
    if (!(isOfReader || isOfLog) || !timers.delete(name)) return false;
    const reader = isOfReader ? sessions.get(name.slice(timer.length + 1))?.reader : undefined;
    if (name === SAVE_RETRY) this.#requests.saveAgain();
    else this.note({ type: 'timer.expired', timer: timer as InboxTimer, reader });
    return true;
  }

  protected writeCopy(copy: Copy): void {
    const [session, { message }] = [copy.reader.session as SessionRecord, copy.entry as LogEntry];
    const number = this.writeNumbered(session, message, copy.reason === 'earlier' || copy.repeats > 0);
    if (this.awaitsReceipt(session)) return void session.sent.push({ number, copy });
    const { traits, text, position } = copy.entry;
    if (traits.isStorable && text === 'safe') {
      const page = this.#pages.get(session) ?? [];
      this.#pages.set(session, page);
      page.push(position);
    }
    this.receive(copy, 'copy.confirmed');
  }

  protected awaitsReceipt(session: SessionRecord): boolean {
    return session.acknowledges;
  }

  protected receive(copy: Copy, type: 'copy.acknowledged' | 'copy.confirmed'): void {
    if (!copy.entry.traits.isStorable) (copy.entry as LogEntry).isReceived = true;
    this.note({ type, copy });
  }

  /** A session's other copies go when its reader closes. */
  override conclude(session: SessionRecord, upTo: number, isReceived: boolean): void {
    if (!isReceived) return;
    const end = session.sent.findIndex(({ number }) => number > upTo);
    for (const { copy } of session.sent.splice(0, end === -1 ? Infinity : end)) this.receive(copy, 'copy.acknowledged');
  }

  settled(): void {
    const { readers, eligible } = this.#log;
    if (eligible.length === 0) this.note({ type: 'save.wanted' });
    for (const { session, unsentSize } of readers) {
      // A slow store gets twice the room of a slow client.
      const limit = ((session as SessionRecord).canWrite ? 2 : 1) * this.limits.held;
      if (unsentSize > limit) this.dismiss(session as SessionRecord);
    }
  }

  /** A socket outlives its route. */
  protected override isKept(session: SessionRecord): boolean {
    return session.reader !== undefined || super.isKept(session);
  }

  protected override finish(): readonly AccountEffect[] {
    const { account } = this;
    for (const session of account.sessions.values()) {
      session.lastPage = this.#pages.get(session) ?? [];
      if (!this.#log.readers.includes(session.reader as Reader)) [session.reader, session.sent] = [undefined, []];
    }
    this.#pages.clear();
    // A host may forget an idle state, and one that keeps it must see the store's changes as well.
    if (this.#isLogIdle) {
      this.endTimer(logTimerOf('storeRetry'));
      [account.log, this.#requests.offset] = [new Inbox(this.#ports, unloadedLedger), undefined];
    }
    return super.finish();
  }
}
