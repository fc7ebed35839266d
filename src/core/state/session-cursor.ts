/** A session's cursor in its account's inbox, with the stored messages that it has had in another way: as carbons, or
 *  from the archive. Spec: XEP-0280 §6, XEP-0313 §6.3. Not here: the cursor itself
 *  (machines/messages/offline/cursor.ts). @module */
import type { CursorState, StoreCursor, Stored } from '../../../machines/messages/offline/cursor.ts';
import type { Session } from '../../../machines/messages/host.ts';
import type { Fetched } from '../archive/fetched.ts';

type Names = readonly (readonly [name: string, true])[];

/** A cursor on its way to another home. What it lacks costs at most another read, or a repetition. */
export interface SavedCursor {
  readonly seen: number;
  readonly seenAvailable?: number;
  /** Present if the session has not had some message before `seen`. Its members replace those above. */
  readonly sparse?: Partial<Pick<CursorState, 'seen' | 'seenAvailable' | 'had'>>;
  readonly lastHad?: number | undefined;
  readonly firstPageAt?: number;
  /** The session has been sent all that is stored. Without this its next message would wait for another read. */
  readonly isUpToDate?: boolean;
  /** Absent or -1 where the session has not joined. */
  readonly since?: number | undefined;
  /** Only read: more names like those of `copied`. */
  readonly had?: Names;
  readonly copied: Names | undefined;
  readonly fetched: Fetched['range'];
}

/** The host makes it (host/cursor.ts). */
export interface SessionCursor extends StoreCursor {
  hasFetched(archived: number | undefined): boolean;
  /** @param offlineLimit the store has so many messages at most, and as many that are set aside */
  noteCarbon(archived: number, offlineLimit: number): void;
  /** The same for a room's event, whose message it has read as an occupant. */
  noteEvent(room: string, id: string | undefined, offlineLimit: number): void;
  /** The client has read the archive behind one number and up to another. */
  noteFetched(after: number, upTo: number): void;
  /** @param renumber gives what a position is in the next inbox */
  save(session: Session, renumber: (position: number) => number): SavedCursor;
  restore(stored: Stored, saved: SavedCursor, offlineLimit: number): void;
}
