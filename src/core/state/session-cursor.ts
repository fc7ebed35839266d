/** A session's cursor in its account's inbox, with the stored messages that it has had in another way: as carbons, or
 *  from the archive. Spec: XEP-0280 §6, XEP-0313 §6.3. Not here: the cursor itself (machines/messages/cursor.ts).
 *  @module */
import { StoreCursor } from '../../../machines/messages/cursor.ts';
import type { Stored } from '../../../machines/messages/cursor.ts';
import { Fetched } from '../archive/fetched.ts';
import { Recent } from '../recent.ts';
import type { OfflineMessage } from '../store/store.ts';

type Names = readonly (readonly [name: string, true])[];

/** A cursor on its way to another home. What it lacks costs at most another read, or a repetition. */
export interface SavedCursor {
  readonly seen: number;
  readonly seenAvailable?: number;
  /** The session has been sent all that is stored. Without this its next message would wait for another read. */
  readonly isUpToDate?: boolean;
  /** -1 stands for -Infinity. */
  readonly since?: number | undefined;
  readonly lastSent?: number;
  /** Of former releases only: more names like those of `copied`. */
  readonly had?: Names;
  readonly copied: Names | undefined;
  readonly fetched: Fetched['range'];
}

const nameOf = (archived: number): string => `archived ${archived}`;

export class SessionCursor extends StoreCursor {
  /** Stored messages of which it has had a carbon while it took no messages. */
  #copied: Recent<true> | undefined;
  #fetched: Fetched | undefined;

  override hasHad(message: OfflineMessage): boolean {
    const { archived } = message;
    if (super.hasHad(message) || this.hasFetched(archived)) return true;
    return archived !== undefined && this.#copied?.has(nameOf(archived)) === true;
  }

  hasFetched(archived: number | undefined): boolean {
    return this.#fetched?.has(archived) === true;
  }

  /** @param offlineLimit the store has so many messages at most, and as many that are set aside */
  noteCarbon(archived: number, offlineLimit: number): void {
    this.#remember(nameOf(archived), offlineLimit);
  }

  /** The client has read the archive behind one number and up to another. */
  noteFetched(after: number, upTo: number): void {
    (this.#fetched ??= new Fetched()).add(after, upTo);
  }

  /** @param renumber gives what a position is in the next inbox */
  save({ storedVersion }: Stored, isHeldBack: boolean, renumber: (position: number) => number): SavedCursor {
    const { seen, seenAvailable, upTo, since, lastSent } = this.state;
    return {
      seen,
      seenAvailable,
      isUpToDate: upTo === storedVersion && !isHeldBack,
      since: since === undefined || since === -1 ? since : renumber(since),
      lastSent: renumber(lastSent),
      copied: this.#copied?.entries(),
      fetched: this.#fetched?.range,
    };
  }

  restore({ storedVersion }: Stored, saved: SavedCursor, offlineLimit: number): void {
    const { seen, seenAvailable = 0, isUpToDate = false, since, lastSent = 0 } = saved;
    this.state = { ...this.state, seen, seenAvailable, upTo: isUpToDate ? storedVersion : 0, since, lastSent };
    for (const [name] of [...(saved.had ?? []), ...(saved.copied ?? [])]) this.#remember(name, offlineLimit);
    if (saved.fetched !== undefined) this.noteFetched(...saved.fetched);
  }

  #remember(name: string, offlineLimit: number): void {
    (this.#copied ??= new Recent(2 * offlineLimit)).set(name, true);
  }
}
