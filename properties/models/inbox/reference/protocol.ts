/** What goes into the reference of an inbox, and what comes out. `p` is a position. @module */

/** A `chat` is stored for an absent user. A `state` is a chat state, and a `signal` is presence or an iq. */
export type Kind = 'chat' | 'state' | 'headline' | 'signal';

export interface Message {
  readonly id: number;
  readonly from: string;
  /** The resourcepart that it names. */
  readonly to?: string | undefined;
  readonly kind: Kind;
  readonly isArchived: boolean;
  readonly room?: 'event' | 'invitation' | undefined;
  /** The sessions that are in the room of an event. */
  readonly occupants?: readonly number[] | undefined;
  /** What the stanzas of one message have in common. */
  readonly key?: number | undefined;
}

/** A `full` socket takes nothing, and a `stalled` one has also been overtaken by another client. */
export type Link = 'open' | 'full' | 'stalled' | 'detached' | 'draining' | 'ended';

/** The record that the store keeps of an account. */
export interface Ledger {
  readonly head: number;
  readonly open: readonly number[];
  readonly aside: readonly number[];
  readonly had: readonly (readonly [name: string, positions: readonly number[]])[];
}

/** The store deletes the rows up to the head that the ledger lacks. */
export interface Save {
  readonly type: 'save';
  readonly ledger: Ledger;
  readonly texts: readonly (readonly [p: number, message: Message])[];
  /** These have waited for an absent user, so they don't expire. */
  readonly lasting: readonly number[];
}

export type Request =
  | Save
  | { readonly type: 'load' }
  | { readonly type: 'append'; readonly message: Message }
  | { readonly type: 'archive'; readonly p: number; readonly message: Message }
  | { readonly type: 'read'; readonly positions: readonly number[] }
  | { readonly type: 'erase'; readonly id: number };

/** The answer to `load`. The three lists have only positions that still have a text. */
export interface Loaded {
  readonly ledger: Ledger;
  readonly open: readonly number[];
  readonly events: readonly number[];
  readonly invitations: readonly number[];
}

/** An answer without a `reply` is a failure, which the store may have carried out all the same. */
export type Answer =
  | { readonly type: 'load.answered'; readonly reply?: Loaded }
  | { readonly type: 'append.answered'; readonly message: Message; readonly reply?: 'stored' | 'full' }
  | { readonly type: 'archive.answered'; readonly p: number; readonly message: Message; readonly reply?: true }
  | { readonly type: 'save.answered'; readonly request: Save; readonly reply?: true }
  | { readonly type: 'read.answered'; readonly positions: readonly number[]; readonly reply?: Map<number, Message> }
  | { readonly type: 'erase.answered'; readonly id: number; readonly reply?: readonly number[] };

export type AccountEvent =
  | Answer
  | { readonly type: 'message.accepted'; readonly message: Message }
  | { readonly type: 'session.bound'; readonly session: number; name: string; hasCarbons: boolean; acks: boolean }
  /** No further stanza of a message will come. */
  | { readonly type: 'shared.expired'; readonly key: number }
  | { readonly type: 'erasure.begun'; readonly id: number }
  | { readonly type: 'login.begun' | 'save.due' | 'read.late' | 'retry.due' | 'memory.short' };

export type SessionEvent =
  | { readonly type: 'signal.accepted'; readonly message: Message }
  | { readonly type: 'presence.changed'; readonly priority: number | null }
  | { readonly type: 'list.changed'; readonly denies: readonly string[] }
  /** `client.left` is the closing tag or a FIN, even after the server has ended the session. */
  | { readonly type: 'link.changed' | 'client.left'; readonly link: Link }
  /** The kernel has taken so many writes, or the client has acknowledged them. */
  | { readonly type: 'copies.confirmed' | 'copies.acknowledged'; readonly count: number }
  /** `isSilent`: no closing tag, FIN or reset was heard. */
  | { readonly type: 'socket.closed'; readonly isSilent: boolean }
  | { readonly type: 'fetch.removed' | 'archive.fetched'; readonly positions: readonly number[] }
  /** `client.heard` is any element but `<session/>` and `<enable/>`. `login.deaf` is `<session/>` as the first. */
  | { readonly type: 'client.heard' | 'login.deaf' | 'login.expired' | 'acks.enabled' }
  | { readonly type: 'wait.ended' | 'margin.passed' | 'fetch.requested' };

export type Event = AccountEvent | (SessionEvent & { readonly session: number });

export type Effect =
  | Request
  /** With `skip`, a result of the archive stands in for the copy. */
  | { readonly type: 'write' | 'skip'; readonly session: number; readonly message: Message }
  /** A crash can't lose the message any more, so its sender may have an acknowledgement. A reopening may repeat it. */
  | { readonly type: 'safe'; readonly message: Message }
  | { readonly type: 'bounce'; readonly message: Message; readonly reason: 'list' | 'limit' | 'store' }
  | { readonly type: 'list'; readonly session: number; readonly positions: readonly number[] }
  | { readonly type: 'give-up'; readonly p: number }
  | { readonly type: 'forget'; readonly name: string };

/** How many writes may lack a receipt, how many texts are read at a time, and how many names the ledger has. */
export const WINDOW = 4;
export const PAGE = 2;
export const NAMES = 2;
