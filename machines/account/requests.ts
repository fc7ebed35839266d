/** Turns a log's reads and saves into requests to the store, and their answers into events of the log. The first of
 *  them loads the ledger. Spec: DESIGN D15, D33. Not here: when a read or a save is due (../inbox/). @module */
import { RangeSet } from '../inbox/range-set.ts';
import type { Inbox, Save } from '../inbox/state.ts';
import { noteChanged } from '../inbox/steps.ts';
import type { LedgerRecord } from '../inbox/needs.ts';
import type { Ranges } from '../inbox/ranges.ts';
import { STORE_RETRY_MS } from '../resource/clock.ts';
import type { AccountEffect, AccountEvent } from './api.ts';
import type { LogEvent } from './log.ts';
import { mergeLedger, shiftLedger, shiftRanges } from './positions.ts';
import { MessageEntry, fromStore } from './records.ts';
import type { AccountRecord } from './records.ts';

export type StoreRequest<Message = unknown> = Extract<AccountEffect<Message>, { request: number }>;
export type Answer<Message = unknown> = Extract<AccountEvent<Message>, { request: number }>;

/** The pause after a save has failed for now. */
export const SAVE_RETRY = 'writeRetry log';

const answerTo = { loadLedger: 'ledger.loaded', readTexts: 'store.loaded', saveLedger: 'store.done' } as const;

export interface RequestHost {
  readonly account: AccountRecord;
  readonly effects: AccountEffect[];
  note(event: LogEvent): void;
  beginTimer(timer: string, delayMs: number): void;
  endTimer(timer: string): void;
}

export class LogRequests {
  /** What is added to a position of the store to get that in memory; undefined until the ledger is loaded. */
  offset: number | undefined;
  /** What the log has asked for, and has no answer to. */
  reading: Ranges | undefined;
  saving: Omit<Save, 'ledger'> | undefined;
  /** What the store has not answered. */
  readonly asked = new Map<number, StoreRequest['type']>();
  readonly #host: RequestHost;

  constructor(host: RequestHost) {
    this.#host = host;
  }

  read(positions: Ranges): void {
    this.reading = positions;
    if (this.offset === undefined) return this.#load();
    this.#ask({ type: 'readTexts', request: this.#next(), positions: shiftRanges(positions, -this.offset) });
  }

  save({ ledger, entries, lasting }: Save): void {
    const { offset } = this;
    this.saving = { entries, lasting };
    if (offset === undefined) return this.#load();
    const texts = (entries as readonly MessageEntry[])
      .map(({ position, message }) => ({ sequence: position - offset, message }))
      .sort((one, other) => one.sequence - other.sequence);
    this.#ask({ type: 'saveLedger', request: this.#next(), ledger: shiftLedger(ledger, -offset), texts });
  }

  /** Has the log make its save anew, since the one that it waits for will get no answer. */
  saveAgain(): void {
    if (this.saving === undefined) return;
    this.#host.endTimer(SAVE_RETRY);
    this.saving = { entries: [], lasting: [] };
    noteChanged(this.#log);
    this.#answerSave(true);
    this.#host.note({ type: 'save.wanted' });
  }

  /** Repeats the requests of a process that is gone. */
  repeat(): void {
    this.asked.clear();
    if (this.reading !== undefined) this.read(this.reading);
    this.saveAgain();
  }

  /** @returns whether the answer is to a request
   *  @throws TypeError for one of the wrong kind */
  take(answer: Answer): boolean {
    const type = this.asked.get(answer.request);
    if (type === undefined) return false;
    if (answer.type !== 'store.failed' && answer.type !== answerTo[type])
      throw new TypeError(`Answer '${type}' with '${answerTo[type]}'.`);
    this.asked.delete(answer.request);
    if (answer.type === 'ledger.loaded') this.#takeLedger(answer.ledger);
    else if (answer.type === 'store.loaded') this.#takeTexts(answer);
    else if (answer.type === 'store.done') this.#answerSave(true);
    else this.#takeFailure(type, answer.isTemporary === true);
    return true;
  }

  #takeFailure(type: StoreRequest['type'], isTemporary: boolean): void {
    const isOfSave = type !== 'readTexts' && this.saving !== undefined;
    if (type !== 'saveLedger') this.#answerRead([], undefined);
    if (isOfSave && isTemporary) this.#host.beginTimer(SAVE_RETRY, STORE_RETRY_MS);
    else if (isOfSave) this.#answerSave(false);
  }

  get #log(): Inbox {
    return this.#host.account.log;
  }

  #load(): void {
    if (this.asked.size === 0) this.#ask({ type: 'loadLedger', request: this.#next() });
  }

  #takeLedger(ledger: LedgerRecord): void {
    const isSaveDue = this.saving !== undefined;
    this.offset = mergeLedger(this.#log.needs, ledger);
    this.#returnSurplus();
    this.#log.isChoiceDue = true;
    if (this.reading === undefined) this.#host.note({ type: 'log.unblocked' });
    else this.#answerRead([], []);
    if (isSaveDue) this.saveAgain();
  }

  /** Returns the newest of the messages that have come meanwhile, as far as they are beyond the limit. */
  #returnSurplus(): void {
    const { needs, held, unsaved, ports } = this.#log;
    const uncounted = ([...unsaved] as MessageEntry[]).filter(({ isUncounted }) => isUncounted);
    for (const entry of uncounted) entry.isUncounted = false;
    const surplus = needs.open.size - held - ports.limits.waiting;
    const waiting = uncounted.filter(({ position, copies }) => needs.isOpen(position) && copies.length === 0);
    for (const entry of surplus > 0 ? waiting.slice(-surplus) : []) {
      needs.advance(entry.position, { type: 'sessions.gone' });
      ports.returnToSender(entry);
    }
  }

  #takeTexts({ messages, more }: Extract<Answer, { type: 'store.loaded' }>): void {
    const [offset, asked] = [this.offset as number, new RangeSet(this.reading)];
    const entryOf = ({ sequence, message }: (typeof messages)[number]): MessageEntry =>
      Object.assign(new MessageEntry(message, fromStore.traits, fromStore.senders), { position: sequence + offset });
    const found = messages.map(entryOf).filter(({ position }) => asked.has(position));
    this.#answerRead((more ? asked.intersection(RangeSet.upTo(found.at(-1)?.position ?? 0)) : asked).ranges, found);
  }

  #answerRead(positions: Ranges, found: readonly MessageEntry[] | undefined): void {
    if (this.reading === undefined) return;
    this.reading = undefined;
    this.#host.note({ type: 'read.answered', positions: new RangeSet(positions), found });
  }

  #answerSave(isDone: boolean): void {
    const save = this.saving as Save;
    this.#host.endTimer(SAVE_RETRY);
    this.saving = undefined;
    this.#host.note({ type: 'save.answered', save, isDone });
  }

  #next(): number {
    return (this.#host.account.lastRequest += 1);
  }

  #ask(request: StoreRequest): void {
    this.asked.set(request.request, request.type);
    this.#host.effects.push(request);
  }
}
