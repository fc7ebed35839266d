/** A store for `createAccounts` in memory, whose calls wait until they are answered. @module */
import type { AccountsRecord, AccountsStore } from '../../../machines/index.ts';
import { stepStore } from '../../checker/account/store.ts';
import type { Store, StoreRequest } from '../../checker/account/store.ts';

/** `in doubt`: the store does the work, and reports a failure. `hangs`: it does nothing, and never answers. */
export type Outcome = 'done' | 'failed' | 'in doubt' | 'hangs';

type Ranges = Parameters<AccountsStore<string>['delete']>[1];

export class SlowStore implements AccountsStore<string> {
  readonly records = new Map<string, AccountsRecord>();
  /** Each text that `save` has kept. */
  readonly texts: string[] = [];
  readonly calls: ((outcome: Outcome) => void)[] = [];
  /** The user for whom it takes no more messages. */
  fullFor: string | undefined;
  /** Each write that has this text fails. */
  rejected: string | undefined;
  readonly #stores = new Map<string, Store<string>>();

  rowsOf(user: string): Store<string>['rows'] {
    return this.#stores.get(user)?.rows ?? [];
  }

  /** Ends a call that waits, and lets its caller go on. */
  async answer(outcome: Outcome = 'done', index = 0): Promise<void> {
    this.calls.splice(index, 1)[0]?.(outcome);
    await Promise.resolve();
  }

  async settle(): Promise<void> {
    while (this.calls.length > 0) await this.answer();
  }

  append: AccountsStore<string>['append'] = (user, messages, options) =>
    this.#write(messages, () =>
      messages.map(
        ({ message, had }) =>
          (had !== undefined || user !== this.fullFor || options?.ignoresLimit === true)
          && this.#step(user, { type: 'store', request: 0, message, ...(had && { had }) }),
      ),
    );

  load(user: string, after: number, limit: number) {
    const isLater = ({ sequence }: { readonly sequence: number }): boolean => sequence > after;
    return this.#later(() => this.rowsOf(user).filter(isLater).slice(0, limit), {
      error: '`load`: the store has failed',
    });
  }

  delete(user: string, ranges: Ranges) {
    return this.#later(() => this.#step(user, { type: 'delete', request: 0, ranges }));
  }

  setAside(user: string, ranges: Ranges, resource: string) {
    return this.#later(() => this.#step(user, { type: 'setAside', request: 0, ranges, resource }));
  }

  save: AccountsStore<string>['save'] = (user, records) =>
    this.#write(records, () => {
      for (const { key, text } of records) {
        if (text === undefined) this.records.delete(`${user} ${key}`);
        else this.records.set(`${user} ${key}`, { user, key, text });
        if (text !== undefined) this.texts.push(text);
      }
    });

  restore(): Iterable<AccountsRecord> {
    return [...this.records.values()].reverse();
  }

  #step(user: string, request: StoreRequest<string>): true {
    this.#stores.set(user, stepStore(this.#stores.get(user) ?? { rows: [], lastSequence: 0 }, request)[0]);
    return true;
  }

  #write<Result>(data: unknown, work: () => Result): Promise<Result> {
    const isRejected = this.rejected !== undefined && JSON.stringify(data).includes(this.rejected);
    return this.#later(work, { isRejected });
  }

  #later<Result>(work: () => Result, { isRejected = false, error = 'the store has failed' } = {}): Promise<Result> {
    return new Promise((resolve, reject) =>
      this.calls.push((given) => {
        const outcome = isRejected ? 'failed' : given;
        if (outcome === 'hangs') return;
        if (outcome === 'done') return resolve(work());
        if (outcome === 'in doubt') work();
        reject(new Error(error));
      }),
    );
  }
}
