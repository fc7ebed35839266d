/** Carries out the requests of one user's log as calls of the store. After a save has failed, each of its texts goes
 *  alone, so that one which the store rejects holds up no other. Spec: DESIGN D7, D15, D33. Not here: what a save
 *  contains (stored-log.ts). @module */
import type { AccountEvent } from '../../machines/account/api.ts';
import type { EffectCollector } from '../../machines/account/host.ts';
import type { MessageEntry } from '../../machines/account/records.ts';
import type { StoreRequest } from '../../machines/account/requests.ts';
import { RangeSet } from '../../machines/inbox/range-set.ts';
import { loseText, secure } from '../../machines/inbox/storage.ts';
import type { AccountsStore, StoredLedger } from './api.ts';
import { rangeOf } from './sequences.ts';
import type { StoreQueue } from './store-queue.ts';
import { REFUSED, checkedAnswer, checkedLedger, checkedSequence } from './store-answers.ts';
import { EMPTY_LEDGER, StoredLog } from './stored-log.ts';
import type { Attempt } from './stored-log.ts';
import type { Tracked } from './tracked.ts';

export interface LogSurroundings {
  readonly store: AccountsStore<unknown>;
  readonly storeAttempts: number;
  /** A text that no other call and no other process gets. */
  nextId(): string;
}

interface Owner extends Pick<EffectCollector, 'account' | 'requests'> {
  readonly name: string;
  readonly queue: StoreQueue;
  answer(event: AccountEvent): void;
  /** Changes the log in a step of its own. */
  change(act: () => void): void;
  /** Ends a message that the store will never have. */
  refuse(entry: MessageEntry): void;
}

const trackedOf = ({ message }: MessageEntry): Tracked => message as Tracked;

const isTemporary = (error: unknown): boolean => (error as { isTemporary?: unknown } | undefined)?.isTemporary === true;

export class LogCalls {
  readonly #shared: LogSurroundings;
  readonly #owner: Owner;
  #stored: StoredLog | undefined;

  constructor(shared: LogSurroundings, owner: Owner) {
    [this.#shared, this.#owner] = [shared, owner];
  }

  /** An idle log is replaced by one that has yet to load its ledger. */
  get #current(): StoredLog | undefined {
    return this.#stored?.log === this.#owner.account.log ? this.#stored : undefined;
  }

  ask(effect: StoreRequest): void {
    const [{ name, queue, account, requests }, { store }, { request }] = [this.#owner, this.#shared, effect];
    // Only `refuse` returns messages, since a failure of the store must not.
    const failed = (): void => this.#owner.answer({ type: 'store.failed', request, isTemporary: true });
    const stored = this.#stored as StoredLog;
    if (effect.type === 'saveLedger') return this.#save(stored, request, failed);
    if (effect.type === 'loadLedger') {
      const done = (ledger: StoredLedger | undefined): void => {
        this.#stored = new StoredLog(account.log, checkedLedger(ledger), this.#shared.nextId());
        this.#owner.answer({ type: 'ledger.loaded', request, ledger: ledger ?? EMPTY_LEDGER });
      };
      return queue.add({ method: 'loadLedger', isRead: true, begin: () => store.loadLedger(name), done, failed });
    }
    const [{ sequences }, { reading = [], offset = 0 }] = [stored, requests];
    queue.add({
      method: 'readTexts',
      isRead: true,
      begin: () => store.readTexts(name, sequences.sequencesOf(reading).ranges),
      done: (rows) => {
        const messages = rows.flatMap(({ sequence, message }) => {
          const held = message === undefined ? undefined : { message };
          return [...sequences.positionsOf([rangeOf(checkedSequence(sequence) - 1)])].map((position) => {
            return { sequence: position - offset, message: held };
          });
        });
        messages.sort((one, other) => one.sequence - other.sequence);
        this.#owner.answer({ type: 'store.loaded', request, messages, more: false });
      },
      failed,
    });
  }

  /** Looks for the messages that another process has stored since the ledger was loaded. */
  refresh(): void {
    const stored = this.#current;
    if (stored !== undefined) this.#follow(stored, () => {});
  }

  #follow(stored: StoredLog, done: (ledger: StoredLedger | undefined) => void, failed = (): void => {}): void {
    const { name, queue } = this.#owner;
    const take = (given: StoredLedger | undefined): void => {
      const ledger = checkedLedger(given);
      if (stored === this.#current) this.#owner.change(() => stored.follow(ledger));
      done(ledger);
    };
    queue.add({ method: 'loadLedger', begin: () => this.#shared.store.loadLedger(name), done: take, failed });
  }

  /** Saves the ledger with the new texts. If that works the store is there, and a text that then fails is rejected. */
  #save(stored: StoredLog, request: number, failed: () => void): void {
    const unsaved = (): MessageEntry[] => [...stored.log.unsaved] as MessageEntry[];
    const hasFailed = (entry: MessageEntry): boolean => trackedOf(entry).rejections !== undefined;
    const saveAlone = (rest: MessageEntry[]): void => {
      const entry = rest.pop();
      if (entry === undefined) return unsaved().some(hasFailed) ? failed() : this.#endSave(request);
      const [tracked, next] = [trackedOf(entry), (): void => saveAlone(rest)];
      const count = (): void => void ((tracked.rejections = (tracked.rejections ?? 0) + 1), next());
      this.#write(stored, () => [entry], next, count, failed);
    };
    const goOn = (): void => {
      for (const entry of unsaved()) if (this.#isRejected(entry)) this.#owner.change(() => this.#owner.refuse(entry));
      saveAlone(unsaved().filter(hasFailed).reverse());
    };
    const onRejected = (entries: readonly MessageEntry[]): void => {
      for (const entry of entries) trackedOf(entry).rejections ??= 0;
      failed();
    };
    const fresh = (): MessageEntry[] => unsaved().filter((entry) => !hasFailed(entry));
    this.#write(stored, fresh, goOn, onRejected, failed);
  }

  /** Nobody can be told that an error was refused (RFC 6120 §8.3.1), and a session may yet receive its copy. */
  #isRejected(entry: MessageEntry): boolean {
    const { rejections = 0, isReturned } = trackedOf(entry);
    return rejections >= this.#shared.storeAttempts && !isReturned && !entry.isHeld;
  }

  /** The calls have secured their own texts, which may be others than the request had. */
  #endSave(request: number): void {
    this.#owner.requests.saving = { entries: [], lasting: [] };
    this.#owner.answer({ type: 'store.done', request });
  }

  /** @param select gives the entries whose texts are to be saved, when the call begins
   *  @param rejected is called for a failure that one of them may have caused, and `failed` for any other */
  #write(
    stored: StoredLog,
    select: () => readonly MessageEntry[],
    done: () => void,
    rejected: (entries: readonly MessageEntry[]) => void,
    failed: () => void,
  ): void {
    const [{ name, queue }, { log }] = [this.#owner, stored];
    let [entries, lasting, attempt]: [readonly MessageEntry[], RangeSet, Attempt?] = [[], log.lasting];
    const again = (ledger: StoredLedger | undefined): void => {
      if (ledger?.revision === attempt?.change?.previous) throw new Error(REFUSED);
      this.#write(stored, select, done, rejected, failed);
    };
    queue.add({
      method: 'saveLedger',
      begin: () => {
        [entries, lasting] = [select().filter((entry) => log.unsaved.has(entry)), new RangeSet(log.lasting.ranges)];
        const { change } = (attempt = stored.attempt(entries));
        return change === undefined || this.#shared.store.saveLedger(name, change);
      },
      done: (isSaved) => {
        if (!checkedAnswer(isSaved)) return this.#follow(stored, again, failed);
        attempt?.confirm();
        log.lasting = log.lasting.difference(lasting);
        if (entries.length > 0)
          this.#owner.change(() => entries.forEach((entry) => (secure(log, entry), log.toCollect.push(entry))));
        done();
      },
      failed: (error, isOpen) => {
        if (isOpen) for (const entry of entries) trackedOf(entry).isInDoubt = true;
        return isOpen || isTemporary(error) ? failed() : rejected(entries);
      },
      // With this, the queue tells a removal that the save may still come.
      endedLate() {},
    });
  }

  /** Empties the log, within a step, after a removal has left this ledger in the store. */
  forget(ledger: StoredLedger | undefined): void {
    const stored = this.#current;
    if (stored === undefined) return;
    const { log } = stored;
    for (const position of log.needs.open.union(log.needs.aside)) loseText(log, position);
    stored.follow(ledger);
  }
}
