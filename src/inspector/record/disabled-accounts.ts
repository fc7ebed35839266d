/** Finds out whether the accounts for which messages were stored are disabled. The core stores a message without
 *  asking that, so the inspector asks the store, and only while a page is open. @module */
import type { FateEntry } from './message-entry.ts';

/** So many accounts are asked about at a time. */
const MOST_AT_ONCE = 20;

export class DisabledAccounts {
  readonly #isDisabled: (account: string) => Promise<boolean>;
  readonly #checked = new WeakSet<FateEntry>();
  #open = 0;

  constructor(isDisabled: (account: string) => Promise<boolean>) {
    this.#isDisabled = isDisabled;
  }

  /** Marks those of some entries whose account is disabled.
   *  @param changed called after a mark */
  check(entries: readonly FateEntry[], changed: () => void): void {
    const unchecked = entries.filter((each) => each.fate.reason?.code === 'offline' && !this.#checked.has(each));
    const accounts = [...Map.groupBy(unchecked.reverse(), ({ fate }) => fate.to.split('/', 1)[0] ?? '')];
    for (const [account, group] of accounts.slice(0, MOST_AT_ONCE - this.#open)) {
      for (const entry of group) this.#checked.add(entry);
      this.#open += 1;
      const mark = (isDisabled: boolean): void => {
        this.#open -= 1;
        if (!isDisabled) return;
        for (const entry of group) entry.isForDisabled = true;
        changed();
      };
      // If the store fails, the message reads as one for an account that is offline.
      this.#isDisabled(account).then(mark, () => mark(false));
    }
  }
}
