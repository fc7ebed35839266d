/** Extends the cursor of the rules by carbons and the archive, and saves it for another home. Not here: what the rest
 *  of the core may ask of it (state/session-cursor.ts). @module */
import { StoreCursor } from '../../../machines/messages/offline/cursor.ts';
import type { Stored } from '../../../machines/messages/offline/cursor.ts';
import type { Session } from '../../../machines/messages/host.ts';
import { hasJoined } from '../../../machines/messages/sessions/joining.ts';
import { Fetched } from '../archive/fetched.ts';
import { Recent } from '../support/recent.ts';
import type { SavedCursor, SessionCursor } from '../state/session-cursor.ts';
import type { OfflineMessage } from '../store/store.ts';
import { messageNameOf } from '../messages/report.ts';

const nameOf = (archived: number): string => `archived ${archived}`;
const eventNameOf = (room = '', id = ''): string => `event ${room} ${id}`;

export class CoreCursor extends StoreCursor implements SessionCursor {
  /** Stored messages of which it has had a carbon while it took no messages. */
  #copied: Recent<true> | undefined;
  #fetched: Fetched | undefined;

  override hasHad(message: OfflineMessage): boolean {
    const { archived } = message;
    if (super.hasHad(message) || this.hasFetched(archived)) return true;
    if (this.#copied === undefined) return false;
    if (archived !== undefined) return this.#copied.has(nameOf(archived));
    const { from, id } = messageNameOf(message.xml, '');
    return this.#copied.has(eventNameOf(from, id));
  }

  hasFetched(archived: number | undefined): boolean {
    return this.#fetched?.has(archived) === true;
  }

  noteCarbon(archived: number, offlineLimit: number): void {
    this.#remember(nameOf(archived), offlineLimit);
  }

  noteEvent(room: string, id: string | undefined, offlineLimit: number): void {
    this.#remember(eventNameOf(room, id), offlineLimit);
  }

  noteFetched(after: number, upTo: number): void {
    (this.#fetched ??= new Fetched()).add(after, upTo);
  }

  save(session: Session, renumber: (position: number) => number): SavedCursor {
    const { seen, seenAvailable, upTo, since = 0, had, lastHad } = this.state;
    return {
      seen,
      seenAvailable,
      ...(had && { sparse: { had } }),
      lastHad,
      ...(this.firstPageAt !== undefined && { firstPageAt: this.firstPageAt }),
      isUpToDate: upTo === session.account.inbox.storedVersion && !session.isHeldBack,
      since: hasJoined(session) ? renumber(since) : undefined,
      copied: this.#copied?.entries(),
      fetched: this.#fetched?.range,
    };
  }

  restore({ storedVersion }: Stored, saved: SavedCursor, offlineLimit: number): void {
    const { seen, seenAvailable = 0, isUpToDate = false, since, lastHad, sparse } = saved;
    const upTo = isUpToDate ? storedVersion : 0;
    this.state = { ...this.state, seen, seenAvailable, upTo, since, lastHad, ...sparse };
    this.firstPageAt = saved.firstPageAt;
    for (const [name] of [...(saved.had ?? []), ...(saved.copied ?? [])]) this.#remember(name, offlineLimit);
    if (saved.fetched !== undefined) this.noteFetched(...saved.fetched);
  }

  #remember(name: string, offlineLimit: number): void {
    (this.#copied ??= new Recent(2 * offlineLimit)).set(name, true);
  }
}
