/** Counts the bytes of each account where the core looks for them, when it is asked for a slot: in a document of the
 *  account. A file counts from its first byte on, so that many at a time can't be more than there may be. Not here: the
 *  document (src/core/modules/features/upload/upload-usage.ts). @module */
import { hash } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../../core/accounts/disabled.ts';
import { generationOf } from '../../core/accounts/grant.ts';
import {
  countReservations,
  fitsFrom,
  isDeleted,
  usageDocument,
  withFile,
  withReservation,
} from '../../core/modules/features/upload/upload-usage.ts';
import type { Allowance } from '../../core/modules/features/upload/upload-usage.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Store } from '../../core/store/store.ts';
import { AccountQueue } from '../account-queue.ts';

/** How long an upload counts without a renewal, and so how long the bytes of a killed process stay taken. */
export const reservationMs = 600_000;

/** Uploads of one account at a time. Each makes its document longer. */
export const mostUploads = 100;

/** A file, as it counts towards its account's quota. */
interface Counted {
  readonly id: string;
  readonly account: BareJid;
  readonly size: number;
  readonly day: number;
}

/** The core gives a slot for a domain only to a component, which has no account and no quota. */
const isComponent = ({ account }: Counted): boolean => !account.includes('@');

/** Whoever knows the id of a file can read it, and a trace may have the document. */
const reservationOf = (file: Counted): Counted => ({ ...file, id: hash('sha256', file.id).slice(0, 32) });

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

  /** Reserves the bytes of an upload that begins.
   *  @param generation of the account that has asked for the slot
   *  @returns the reason, if the file can't be taken */
  reserve(
    file: Counted,
    generation?: string,
  ): Promise<'no account' | 'disabled' | 'deleted' | 'busy' | 'full' | undefined> {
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
      // An earlier attempt with the same slot may have ended in a crash.
      const others = withReservation(document, reservationOf(file), at);
      if (countReservations(others, at) >= mostUploads) return 'busy';
      if (fitsFrom(others, size, at, this.#allowance) > at) return 'full';
      return this.#write(file, withReservation(document, reservationOf(file), at, at + reservationMs));
    });
  }

  renew(file: Counted): Promise<void> {
    return this.#change(file, (document, at) => withReservation(document, reservationOf(file), at, at + reservationMs));
  }

  /** Ends the reservation of an upload. A file that is kept counts from then on. */
  settle(file: Counted, outcome: 'kept' | 'failed'): Promise<void> {
    const size = outcome === 'kept' ? file.size : 0;
    return this.#change(file, (document, at) =>
      withFile(withReservation(document, reservationOf(file), at), size, file.day, at, this.#allowance),
    );
  }

  /** Subtracts a file that is being deleted. Deletions that overlap subtract it once. */
  remove(file: Counted): Promise<void> {
    const { id, size, day } = file;
    return this.#change(file, (document, at) =>
      isDeleted(document, id, at) ? document : withFile(document, -size, day, at, this.#allowance, id),
    );
  }

  #change(file: Counted, changed: (document: string, at: number) => string): Promise<void> {
    if (isComponent(file)) return Promise.resolve();
    return this.#changes.run(file.account, async () => {
      const document = await this.#store.perform({ op: 'document.read', account: file.account, ...usageDocument });
      // An account that was removed meanwhile has no usage.
      if (document !== null) await this.#write(file, changed(document, this.#clock()));
    });
  }

  async #write({ account }: Counted, xml: string): Promise<undefined> {
    await this.#store.perform({ op: 'document.write', account, ...usageDocument, xml });
  }
}
