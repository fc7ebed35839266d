/** What backend code asks of a core and waits for, as data: the order `call.made`, and its result. All of it is JSON,
 *  since a cluster carries a call to the home of its address. Not here: how a call is carried out (backend/), the
 *  promises around it (src/embedded). @module */
import type { BareJid, StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import type { SiblingCall } from './sibling-call.ts';

/** The calls that carry one stanza or name one thing. */
export type PlainCall =
  /** Sends the message in `xml` to `address`. The value is its `Fate`, or null if it has none after `timeoutMs`. */
  | { readonly type: 'message.send'; readonly address: string; readonly xml: string; readonly timeoutMs: number }
  /** Sends the IQ in `xml` to a room, in the server's name. The value is the result's payload as XML, or null. */
  | { readonly type: 'room.request'; readonly address: BareJid; readonly xml: string }
  /** Carries out the roster set in `xml` for an account (RFC 6121 §2.1.5). The value is null. */
  | { readonly type: 'roster.set'; readonly address: BareJid; readonly xml: string }
  /** Sends a subscription stanza in the name of an account (RFC 6121 §3). The value is null. */
  | {
      readonly type: 'subscription.send';
      readonly address: BareJid;
      readonly contact: BareJid;
      readonly kind: 'subscribe' | 'subscribed';
    }
  /** The value has an account's sessions, and its roster items if asked for; it is null without such an account. */
  | { readonly type: 'account.describe'; readonly address: BareJid; readonly withContacts: boolean }
  /** Runs the `<query/>` in `xml` on the archive of an account or a room. The value has `messages` and `more`. */
  | { readonly type: 'archive.read'; readonly address: BareJid; readonly xml: string }
  /** Sends the `<body/>` in `xml` to every session, as a headline. `address` is the domain. The value is null. */
  | { readonly type: 'announcement.send'; readonly address: string; readonly xml: string }
  /** Ends the session of the full JID in `address`. The value is false if there is none. */
  | { readonly type: 'session.end'; readonly address: string }
  /** Ends the sessions and push notifications of one device of an account. The value is false if it had no session. */
  | { readonly type: 'device.revoke'; readonly address: BareJid; readonly device: string }
  /** Pings the other server of the domain in `address`. The value is a `LinkTest`. */
  | { readonly type: 'link.test'; readonly address: string }
  /** The value lists all rooms. `address` is the server's domain. */
  | { readonly type: 'rooms.list'; readonly address: string }
  /** The value lists the accounts that have a session. `address` is the domain. */
  | { readonly type: 'accounts.online'; readonly address: string };

/** The call of the operation `messages.send`. */
export interface Submission {
  readonly type: 'message.submit';
  /** Whose home carries it out: the room that the message is for, or else its sender. */
  readonly address: BareJid;
  readonly from: BareJid;
  /** The message, with an `id` that no other message has, and that XML writes as it is. */
  readonly xml: string;
  /** Given exactly for a message to a room. */
  readonly nick?: string;
  /** The nick spells the sender's e-mail address, so a room that hides addresses shows another. */
  readonly isNickPrivate?: boolean;
  /** Hashes of the idempotency key, and of the content. */
  readonly idempotency?: { readonly key: string; readonly digest: string };
}

/** The value of a {@link Submission}. */
export interface Submitted {
  readonly id: string;
  readonly archiveId?: string;
  readonly isDuplicate: boolean;
}

/** The call of the operation `conversations.markRead`. The value is null. */
export interface ReadPosition {
  readonly type: 'position.publish';
  /** Who has read. */
  readonly address: BareJid;
  /** The other user, or the room. */
  readonly with: BareJid;
  /** Whose archive has the last message that she has read, under this stanza id and this number. */
  readonly owner: BareJid;
  readonly archiveId: string;
  readonly number: number;
}

/** A question about all rooms. `address` is the server's domain. */
export type RoomsCall =
  /** The value has the first `limit` rooms behind the address `after` as `listings`, and the `total` of all pages.
   *  With `search` it may lack rooms that don't contain this text, and then says in `next` where to go on. */
  | {
      readonly type: 'rooms.page';
      readonly address: string;
      readonly after: string;
      readonly limit: number;
      readonly search?: string;
    }
  /** The value counts the `rooms` that `limits.rooms` applies to, and the `remote` ones among them. */
  | { readonly type: 'rooms.count'; readonly address: string };

/** The calls of the operation `messages.erase` about what waits for the account `address`, and is not in its archive.
 *  They mean the messages of `from` that have or correct one of `ids`, or that correct one of `corrected`. With the
 *  `address` of a room, they mean the events that wait for its subscribers. */
export type WaitingCall = {
  readonly address: BareJid;
  readonly from: BareJid;
  readonly ids: readonly string[];
  readonly corrected: readonly string[];
} & (
  | { readonly type: 'waiting.find' }
  /** `retraction` is the id of that stanza; `number` is the message's in the archive. With `numbers`, it is about the
   *  copies in memory of these archived messages. The value is null. */
  | {
      readonly type: 'waiting.erase';
      readonly retraction: string;
      readonly number?: number | undefined;
      readonly numbers?: readonly number[];
    }
);

/** The value of `waiting.find` is a list of these. `at` is in milliseconds since the epoch. */
export interface WaitingVersion {
  readonly at: number;
  readonly xml: string;
  /** For a room's message, the id that the room has given it. */
  readonly stanzaId?: string;
}

/** The value lists what a new account of this name would inherit. `address` is the server's domain. */
export interface NameCall {
  readonly type: 'name.find';
  readonly address: string;
  readonly account: BareJid;
}

/** A request of backend code. `createServer` offers each as a method. */
export type Call = PlainCall | Submission | ReadPosition | RoomsCall | WaitingCall | NameCall | SiblingCall;

/** What has come of a {@link Call}: its value, or why it was refused. */
export type CallResult =
  { readonly value: unknown } | { readonly condition: StanzaErrorCondition; readonly text?: string | undefined };
