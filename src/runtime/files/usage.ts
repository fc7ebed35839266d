/** Counts the bytes of each account where the core looks for them, when it is asked for a slot: in a document of the
 *  account. A file counts from its first byte on, so that many at a time can't be more than there may be. Not here: the
 *  document (src/core/modules/features/upload/upload-usage.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../../core/accounts/disabled.ts';
import { generationOf } from '../../core/accounts/grant.ts';
import { fitsFrom, isDeleted, usageDocument, withFile } from '../../core/modules/features/upload/upload-usage.ts';
import type { Allowance } from '../../core/modules/features/upload/upload-usage.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Store } from '../../core/store/store.ts';
import { AccountQueue } from '../account-queue.ts';

/** A file, as it counts towards its account's quota. */
interface Counted {
  readonly id: string;
  readonly account: BareJid;
  readonly size: number;
  readonly day: number;
}

/** The core gives a slot for a domain only to a component, which has no account and no quota. */
const isComponent = ({ account }: Counted): boolean => !account.includes('@');

/** The bytes of all accounts. */
export class Usage {
  readonly #store: Store;
  readonly #allowance: Allowance;
  readonly #clock: () => number;
  readonly #changes: AccountQueue;

  constructor(store: Store, allowance: Allowance, clock: () => number) {
    this.#store = store;
    this.#changes = new AccountQueue(store);
    this.#allowance = allowance;
    this.#clock = clock;
  }

  /** Adds a file to its account's usage.
   *  @param generation of the account that has asked for the slot
   *  @returns the reason, if the file can't be added */
  add(file: Counted, generation?: string): Promise<'no account' | 'disabled' | 'deleted' | 'full' | undefined> {
    if (isComponent(file)) return Promise.resolve(undefined);
    return this.#changes.run(file.account, async () => {
      const { account, size } = file;
      if (!(await this.#store.perform({ op: 'account.read', account })).exists) return 'no account';
      if (generation !== undefined && generation !== (await runTask(this.#store, generationOf(account))))
        return 'no account';
      if (isDisabledMark(await this.#store.perform(readDisabled(account)))) return 'disabled';
      const document = await this.#store.perform({ op: 'document.read', account, ...usageDocument });
      const at = this.#clock();
      if (isDeleted(document, file.id, at)) return 'deleted';
      if (fitsFrom(document, size, at, this.#allowance) > at) return 'full';
      return this.#write(file, document, size);
    });
  }

  /** Subtracts a file whose upload has failed, or that is being deleted. Deletions that overlap subtract it once. */
  remove(file: Counted, cause: 'failed' | 'deleted'): Promise<void> {
    if (isComponent(file)) return Promise.resolve();
    return this.#changes.run(file.account, async () => {
      const document = await this.#store.perform({ op: 'document.read', account: file.account, ...usageDocument });
      // An account that was removed meanwhile has no usage.
      if (document === null || isDeleted(document, file.id, this.#clock())) return;
      await this.#write(file, document, -file.size, cause === 'deleted' ? file.id : undefined);
    });
  }

  async #write({ account, day }: Counted, document: string | null, size: number, deleted?: string): Promise<undefined> {
    const xml = withFile(document, size, day, this.#clock(), this.#allowance, deleted);
    await this.#store.perform({ op: 'document.write', account, ...usageDocument, xml });
  }
}
