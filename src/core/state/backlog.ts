/** What is held back for an account: data. `R` is the resource, which refers to its account's backlog in turn.
 *  Not here: holding and releasing (messages/held.ts). @module */
import type { Receipt } from './outbox.ts';
import type { Jid } from '../stanzas/jid.ts';

/** A stanza for one resource, behind what is stored. */
export interface HeldStanzaOf<R> {
  readonly resource: R;
  readonly length: number;
  readonly xml: string;
  /** Told what came of it, once its turn has come. */
  readonly done: Receipt | undefined;
}

/** A message that is decided about when its turn comes. */
export interface HeldMessage {
  /** A full JID, as it stands in `from`; for what is said in a room, that of the room, too. */
  readonly senders: readonly string[];
  readonly length: number;
  /** For observers: the message, and since when it has been on its way, in milliseconds since the epoch. */
  readonly shown?: { readonly xml: string; readonly at: number };
  /** How many messages for the account must have arrived before. */
  readonly behind?: number | undefined;
  /** Decides, and delivers it; holds it back anew if it must go on waiting. */
  readonly decide: () => void;
  /** What another home needs to do that. */
  readonly to: Jid;
  readonly written: () => string;
}

/** What is held back for an account (RFC 6120 §10.1). */
export interface BacklogOf<R> {
  /** In the order in which they came. */
  entries: (HeldMessage | HeldStanzaOf<R>)[];
  length: number;
  /** Of the messages among them. */
  senders: Set<string>;
  /** The `behind` of each message that is the first of its sender. */
  awaited: Set<number>;
  isResuming: boolean;
  /** Something has changed since it was last gone through. */
  isStale: boolean;
  /** While it is gone through: the entries whose turn has not come, the next one last. */
  releasing?: (HeldMessage | HeldStanzaOf<R>)[] | undefined;
  /** Present while its messages are released in slices. */
  pace?: Pace;
}

/** How a long backlog is released over several steps. */
export interface Pace {
  /** The characters that made it long. */
  readonly length: number;
  /** How many more messages the slice at hand may have. */
  allowance: number;
  /** The request to the store is pending whose reply begins the next slice. */
  isWaiting: boolean;
}
