/** An accepted message, with what the host must know until a client or the stored messages have it. @module */
import { sendersOf } from '../../machines/inbox/senders.ts';
import { keyOf, orderOf } from './journal.ts';
import type { SavedMessage } from './journal.ts';

/** The account holds this in place of the embedder's message. One from the store has only `message`. */
export interface Tracked {
  readonly message: unknown;
  readonly key: string;
  /** Its place among the messages that a restart restores. */
  readonly order: number;
  /** Whose order it keeps. */
  readonly sender: string | undefined;
  /** It is the error for a returned message. */
  readonly isReturned: boolean;
  /** Its record, until it is saved. */
  text: string | undefined;
  /** How many still need it: the inbox, a request to the store, the error that returns it. */
  users: number;
  /** Its sender may have been told that it is safe; for an error, the sender of the returned message. */
  isOwed: boolean;
  onSafe: (() => void) | undefined;
  /** What the ids of its appends begin with, from the first one on. */
  appendId: string | undefined;
  /** How many calls of `append` with it have timed out and not ended. Each may still write it. */
  openAppends: number;
  /** The id under which the store has taken it after a timeout. */
  takenAs: string | undefined;
  /** An `append` with it has failed. */
  hasFailed: boolean;
  /** How often the store has failed at it alone, and then taken another write. */
  rejections: number;
}

export function track(saved: SavedMessage, isOwed: boolean, text?: string, onSafe?: () => void): Tracked {
  const { message, from, messageType: type = 'normal', isReturned } = saved.event;
  return {
    message,
    key: keyOf(saved),
    order: orderOf(saved),
    sender: sendersOf({ from, type })[0],
    isReturned: type === 'error' && isReturned === true,
    text,
    users: 1,
    isOwed,
    onSafe,
    appendId: undefined,
    openAppends: 0,
    takenAs: undefined,
    hasFailed: false,
    rejections: 0,
  };
}
