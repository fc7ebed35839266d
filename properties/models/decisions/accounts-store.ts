/** A store for `createAccounts` in memory, whose calls wait until they are answered. @module */
import { includes } from '../../../machines/inbox/ranges.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import type { AccountStoredMessage, AccountsRecord, AccountsStore } from '../../../machines/index.ts';
import type { LedgerChange, StoredLedger } from '../../../machines/index.ts';

/** `in doubt`: the store does the work, and reports a failure. `hangs`: it does nothing, and never answers. `late`: it
 *  does the work only at {@link SlowStore.endLate}. */
export type Outcome = 'done' | 'failed' | 'in doubt' | 'hangs' | 'late';

/** What a store has of one user. */
export interface StoredUser {
  readonly ledger?: StoredLedger | undefined;
  readonly rows: readonly AccountStoredMessage<string>[];
}

/** @returns undefined if the store refuses the change */
export function changed(user: StoredUser, change: LedgerChange<string>): StoredUser | undefined {
  const { previous, ledger, texts, removed } = change;
  if (user.ledger?.revision !== previous) return undefined;
  const isKept = ({ sequence }: AccountStoredMessage): boolean =>
    !includes(removed, sequence) && !texts.some((text) => text.sequence === sequence);
  return { ledger, rows: [...user.rows.filter(isKept), ...texts].sort((one, other) => one.sequence - other.sequence) };
}

export class SlowStore implements AccountsStore<string> {
  readonly records = new Map<string, AccountsRecord>();
  /** Each message that `saveLedger` has kept. */
  readonly texts: string[] = [];
  readonly calls: ((outcome: Outcome) => void)[] = [];
  /** How many reads for Juliet have no answer. */
  openReads = 0;
  /** Each write that has this text fails. */
  rejected: string | undefined;
  readonly #users = new Map<string, StoredUser>();
  readonly #late: (() => void)[] = [];

  rowsOf(user: string): StoredUser['rows'] {
    return this.#users.get(user)?.rows ?? [];
  }

  /** Ends a call that waits, and lets its caller go on. */
  async answer(outcome: Outcome = 'done', index = 0): Promise<void> {
    this.calls.splice(index, 1)[0]?.(outcome);
    await Promise.resolve();
  }

  async settle(): Promise<void> {
    while (this.calls.length > 0) await this.answer();
  }

  /** Carries out the late changes of ledgers, whose callers never hear of that. */
  endLate(): void {
    for (const work of this.#late.splice(0)) work();
  }

  loadLedger(user: string) {
    return this.#read('loadLedger', user, () => this.#users.get(user)?.ledger);
  }

  readTexts(user: string, ranges: Ranges) {
    const read = () => this.rowsOf(user).filter(({ sequence }) => includes(ranges, sequence));
    return this.#read('readTexts', user, read);
  }

  saveLedger(user: string, change: LedgerChange<string>) {
    const work = (): boolean => {
      const next = changed(this.#users.get(user) ?? { rows: [] }, change);
      if (next === undefined) return false;
      this.#users.set(user, next);
      this.texts.push(...change.texts.map(({ message }) => message));
      return true;
    };
    return this.#later(work, { isRejected: this.#isRejected(change), mayBeLate: true });
  }

  save: AccountsStore<string>['save'] = (user, records) => {
    const work = (): void => {
      for (const { key, text } of records) {
        if (text === undefined) this.records.delete(`${user} ${key}`);
        else this.records.set(`${user} ${key}`, { user, key, text });
      }
    };
    return this.#later(work, { isRejected: this.#isRejected(records) });
  };

  restore(): Iterable<AccountsRecord> {
    return [...this.records.values()].reverse();
  }

  #read<Result>(method: string, user: string, work: () => Result): Promise<Result> {
    const answer = this.#later(work, { error: `\`${method}\`: the store has failed` });
    const count = (change: number) => (): void => void (user === 'juliet' && (this.openReads += change));
    count(1)();
    answer.then(count(-1), count(-1));
    return answer;
  }

  #isRejected(data: unknown): boolean {
    return this.rejected !== undefined && JSON.stringify(data).includes(this.rejected);
  }

  #later<Result>(
    work: () => Result,
    { isRejected = false, mayBeLate = false, error = 'the store has failed' },
  ): Promise<Result> {
    return new Promise((resolve, reject) =>
      this.calls.push((given) => {
        const outcome = isRejected ? 'failed' : given;
        if (outcome === 'late' && mayBeLate) this.#late.push(work);
        if (outcome === 'hangs' || outcome === 'late') return;
        if (outcome === 'done') return resolve(work());
        if (outcome === 'in doubt') work();
        reject(new Error(error));
      }),
    );
  }
}
