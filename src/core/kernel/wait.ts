/** Where a message waits that has no fate yet, as data. Not here: finding such messages (watching/waiting.ts).
 *  @module */
import type { MessageName } from './observer.ts';

/** What a message waits for. Times are in milliseconds since the epoch. Later releases may add codes. */
export type Wait =
  /** Earlier stanzas of its sender's stream. */
  | { readonly code: 'sender-queue' }
  /** The store, which is writing it to the archive or to the offline messages. */
  | { readonly code: 'store' }
  /** The home of its recipient on another node or worker, to answer for it. */
  | { readonly code: 'other-home' }
  /** Its room, which waits for the store. */
  | { readonly code: 'room' }
  /** The link to another server, which is in `state`. */
  | { readonly code: 'link'; readonly domain: string; readonly state: string }
  /** Another server, to acknowledge it. */
  | { readonly code: 'server-acknowledgement'; readonly domain: string }
  /** Earlier messages of its sender to the same account. */
  | { readonly code: 'earlier-message' }
  /** A session, to receive its stored messages first. */
  | { readonly code: 'stored-first'; readonly session: string }
  /** A session that has come after the message, to take earlier messages (DESIGN D17). */
  | { readonly code: 'offline-wait'; readonly session: string }
  /** The full socket of a session, to drain. */
  | { readonly code: 'slow-reader'; readonly session: string }
  /** The first presence of a session, which has arrived and is not processed yet. With `isLoggingIn` the session has
   *  just been bound, and any other element or a short time ends the wait too (DESIGN D22). */
  | { readonly code: 'first-presence'; readonly session: string; readonly isLoggingIn?: true }
  /** An inactive client, to become active (XEP-0352). Only chat states wait for that. */
  | { readonly code: 'inactive-client'; readonly session: string }
  /** A client, to acknowledge it (XEP-0198). */
  | { readonly code: 'acknowledgement'; readonly session: string }
  /** A detached session, to be resumed before `expiresAt`. Otherwise the message is decided about again, unless it is
   *  of a kind that goes to no other session: then it is `dropped`. */
  | {
      readonly code: 'resumption';
      readonly session: string;
      readonly detachedAt: number;
      readonly expiresAt: number;
      readonly otherwise: 'decided-again' | 'dropped';
      /** Its device is registered with a push service. */
      readonly hasPush: boolean;
    };

/** A message, and one thing that it waits for. One that several sessions are sent is listed for each. */
export interface WaitingMessage extends MessageName {
  /** When the server accepted it, in milliseconds since the epoch; undefined where that is not kept. */
  readonly since: number | undefined;
  readonly wait: Wait;
}
