/** A message of an inbox as the core has it: with its text, its address, and its place in the archive. `R` is the
 *  resource. Not here: its machine and its copies (machines/messages/entry.ts). @module */
import type { Element } from 'ltx';
import type { CopyOf, EntryOf, Recipient } from '../../../machines/messages/entry.ts';
import { invariant } from '../support/invariant.ts';
import type { SharedText } from '../store/shared-operations.ts';
import type { About, InboxMessage, Parcel } from './parcel.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';

/** A message, or a carbon of it, on its way to one session. */
export interface StanzaCopy<R extends Recipient> extends Parcel, Pick<CopyOf<R>, 'session' | 'mark' | 'ignoresOptOut'> {
  readonly entry: StanzaEntry<R>;
}

/** What an inbox knows of a room's event (stanzas/room-event.ts). */
export interface EventOrigin<R> {
  readonly room: BareJid;
  /** The number of its message in the room's archive. */
  readonly number: number | undefined;
  /** The sessions that were in the room. Their copy is the message itself, which `write` writes for a full JID. */
  occupants?: { readonly sessions: readonly R[]; readonly write: (to: string) => string } | undefined;
  /** Its room has left the store since. */
  hasEnded?: boolean;
  /** Its stored form, made once for all subscribers. Without it, the entry's own text is used. */
  sharedText?: () => SharedText | undefined;
}

export interface PendingMessage {
  readonly message: Element;
  /** The same message as text, if the archive has needed that already. */
  readonly xml?: string | undefined;
}

/** The message of an entry that awaits a decision. */
export function pendingOf({ pending }: { readonly pending: PendingMessage | undefined }): PendingMessage {
  invariant(pending !== undefined, 'an entry has its message until it is sent, stored or refused');
  return pending;
}

/** The host makes it (host/entry.ts). */
export interface StanzaEntry<R extends Recipient>
  extends EntryOf<StanzaCopy<R>>, InboxMessage, Pick<Parcel, 'waiters'> {
  readonly account: R['account'];
  /** When it was accepted, in milliseconds since the epoch. */
  readonly at: number;
  /** The parsed message while it awaits a decision: until it is sent, stored or refused. */
  pending: PendingMessage | undefined;
  /** The message, once it is held or sent. */
  xml: string;
  /** False where that text is known to have no `<delay/>`. */
  mayBeDelayed: boolean;
  about: About | undefined;
  archived: number | undefined;
  event: EventOrigin<R> | undefined;
  /** So many are set aside behind it in the same step that the store would forget it at once. */
  isDisplaced: boolean;
  readonly isStorable: boolean;
  readonly isReceived: boolean;
  wasAttended: boolean;
  /** The archive has the message, and so all its siblings, under a number. */
  noteArchived(number: number): void;
  /** For an entry that has left, and that no copy refers to. It may have reached V8's old generation while the archive
   *  took it, and would have its text copied there too. */
  dropText(): void;
}
