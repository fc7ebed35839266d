/** An accepted message, with what the host must know until it is safe. @module */
import type { Acceptance } from './journal.ts';

/** The account holds this in place of the embedder's message. One from the store has only `message`. */
export interface Tracked {
  readonly message: unknown;
  readonly event: Acceptance;
  /** It is the error for a returned message. */
  readonly isReturned: boolean;
  /** That of its record in the journal, if it has one. */
  key?: string;
  /** The log has yet to secure it. */
  isEntering: boolean;
  /** How many keep it from being safe: the log, and the error that returns it. */
  users: number;
  /** Its sender may have been told that it is safe; for an error, the sender of the returned message. */
  isOwed: boolean;
  onSafe: (() => void) | undefined;
  /** A save with it has timed out, so the store may have it. */
  isInDoubt?: true;
  /** Present once a save with it has failed: how often the store has then failed at it alone. */
  rejections?: number;
}

export function track(event: Acceptance, isOwed: boolean, onSafe?: () => void): Tracked {
  const isReturned = event.messageType === 'error' && event.isReturned === true;
  return { message: event.message, event, isReturned, isEntering: true, users: 1, isOwed, onSafe };
}
