/** A session's cursor in its account's inbox, with the stored messages that it has had in another way: as carbons, or
 *  from the archive. Spec: XEP-0280 §6, XEP-0313 §6.3. Not here: the cursor itself (machines/messages/cursor.ts).
 *  @module */
import { StoreCursor } from '../../../machines/messages/cursor.ts';
import type { CursorState, Stored } from '../../../machines/messages/cursor.ts';
import type { Session } from '../../../machines/messages/host.ts';
import { prefixEndOf } from '../../../machines/messages/ranges.ts';
import { hasJoined } from '../../../machines/messages/joining.ts';
import { Fetched } from '../archive/fetched.ts';
import { Recent } from '../recent.ts';
import type { OfflineMessage } from '../store/store.ts';

type Names = readonly (readonly [name: string, true])[];

/** A cursor on its way to another home. What it lacks costs at most another read, or a repetition. */
export interface SavedCursor {
  /** These two end before the first message that the session has not had, since a node of 0.5.0 deletes all up
   *  to them. */
  readonly seen: number;
  readonly seenAvailable?: number;
  /** Their whole values, where there is such a message. */
  readonly sparse?: Pick<CursorState, 'seen' | 'seenAvailable' | 'had'>;
  readonly lastHad?: number | undefined;
  /** The session has been sent all that is stored. Without this its next message would wait for another read. */
  readonly isUpToDate?: boolean;
  /** Absent or -1 where the session has not joined. */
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
  save(session: Session, renumber: (position: number) => number): SavedCursor {
    const { seen, seenAvailable, upTo, since = 0, lastSent, had, lastHad } = this.state;
    const end = prefixEndOf(this.had);
    return {
      seen: end,
      seenAvailable: Math.min(end, seenAvailable),
      ...(had && { sparse: { seen, seenAvailable, had } }),
      lastHad,
      isUpToDate: upTo === session.account.inbox.storedVersion && !session.isHeldBack,
      since: hasJoined(session) ? renumber(since) : undefined,
      lastSent: renumber(lastSent),
      copied: this.#copied?.entries(),
      fetched: this.#fetched?.range,
    };
  }

  restore({ storedVersion }: Stored, saved: SavedCursor, offlineLimit: number): void {
    const { seen, seenAvailable = 0, isUpToDate = false, since, lastSent = 0, lastHad, sparse } = saved;
    const upTo = isUpToDate ? storedVersion : 0;
    this.state = { ...this.state, seen, seenAvailable, upTo, since, lastSent, lastHad, ...sparse };
    for (const [name] of [...(saved.had ?? []), ...(saved.copied ?? [])]) this.#remember(name, offlineLimit);
    if (saved.fetched !== undefined) this.noteFetched(...saved.fetched);
  }

  #remember(name: string, offlineLimit: number): void {
    (this.#copied ??= new Recent(2 * offlineLimit)).set(name, true);
  }
}
