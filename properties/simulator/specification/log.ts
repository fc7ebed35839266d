/** The log of one history, which is all that the specification sees. It has no XML and names no transport. A server
 *  says only what its accounts knew, and when. Not here: who records it (../environment/recorder.ts).
 *  @module */
import type { Failure, Failures } from '../failures.ts';

/** One connection of a server. */
export interface Connection {
  /** The domain of the server. */
  readonly site: string;
  readonly peer: 'client' | 'server' | 'component' | 'program';
}

/** A message as its sender has meant it. */
export interface Message {
  readonly id: string;
  /** For the sentence of a fault. */
  readonly name: string;
  /** The bare JID of the sender. */
  readonly from: string;
  readonly to: string;
  /** The servers of the sender and of the recipient. */
  readonly origin: string;
  readonly home: string;
  readonly target: 'account' | 'room' | 'occupant';
  /** The type by which it is routed: a receipt goes the way of `chat`. */
  readonly type: string;
  readonly isChatState: boolean;
  /** It waits for an absent user, or is answered with an error (RFC 6121 §8.5, XEP-0160). */
  readonly isDurable: boolean;
  /** It is of a kind that is archived (XEP-0313 §6.1.1). */
  readonly isLasting: boolean;
  /** It is of a kind that has carbons; undefined where the server may choose (XEP-0280 §6.1). */
  readonly isCopied?: boolean | undefined;
  readonly isFromProgram: boolean;
  readonly sentAt: number;
}

/** A message, or the error that returns it. */
export interface Stanza {
  readonly message: Message;
  readonly isError: boolean;
}

/** One of these on a connection: itself, as a carbon for its recipient, or as a result of the archive or a fetch. */
export interface MessageItem extends Stanza {
  readonly is: 'message';
  readonly form: 'itself' | 'carbon' | 'result';
  readonly to: string;
  readonly isDelayed: boolean;
  readonly stanzaId: string | undefined;
}

/** What a client logs in with. */
export interface Credential {
  readonly account: string;
  /** For a login token (XEP-0484): its device, and when that has read it. */
  readonly token?: { readonly device: string; readonly readAt: number } | undefined;
  /** When it expires, by the clock of its server. */
  readonly validUntil?: number | undefined;
  /** The login ends then too, as one by a JWT does. */
  readonly endsLogin?: boolean | undefined;
}

/** A stanza by which somebody tries a name. Whatever it causes has its `id`. */
export interface Claim extends Connection {
  readonly id: string;
  /** What its sender really has: an account, the secret of a component's domain, or a certificate for domains. */
  readonly names: readonly string[];
  readonly from: string;
  /** Whose right its effect is: that of any sender, of an administrator, or of the server itself. */
  readonly needs: 'sender' | 'administrator' | 'server';
}

/** What passes over a connection, as far as the specification cares. */
export type Item =
  | MessageItem
  /** A client's own broadcast presence, or its echo; no priority for unavailable presence. */
  | { readonly is: 'presence'; readonly priority: number | undefined }
  /** A client asks to enter or to leave a room, or is told that it has, and whether as a member or an admin. */
  | { readonly is: 'visit'; readonly room: string; readonly isInside: boolean; readonly isAppointed?: boolean }
  /** A client's stanza in another's name, for which the server ends its stream (RFC 6120 §8.1.2.1). */
  | { readonly is: 'invalid from' }
  /** The effect of a claim. */
  | { readonly is: 'claim'; readonly id: string }
  /** A client enables push for a node; a push service gets a notification, which may name a sender (XEP-0357). */
  | { readonly is: 'registration'; readonly node: string }
  | { readonly is: 'notification'; readonly node: string; readonly isTelling: boolean }
  /** A client asks for its stored messages (XEP-0013). */
  | { readonly is: 'retrieval' }
  /** A client asks for a session (RFC 3921 §3), or says how many stanzas it has (XEP-0198 §4). */
  | { readonly is: 'session request' | 'count' }
  | { readonly is: 'visibility'; readonly isInvisible: boolean }
  | { readonly is: 'client state'; readonly isActive: boolean }
  | { readonly is: 'carbons'; readonly hasCarbons: boolean }
  | { readonly is: 'sent carbon'; readonly message: Message }
  | { readonly is: 'bound'; readonly jid: string }
  /** Stream management (XEP-0198). A session without a token can't be resumed. */
  | { readonly is: 'enabled' | 'resumed'; readonly token: string | undefined }
  | { readonly is: 'closing tag' | 'stream error' | 'other' };

/** What an account knows of a session that has not ended. One that a start has restored has no connection. */
export interface Known {
  readonly jid: string;
  readonly connection: Connection | undefined;
  readonly priority: number | undefined;
  readonly hasCarbons: boolean;
  readonly isDetached: boolean;
  readonly isStalled: boolean;
}

/** How a client has read a connection, at its worst. */
export type Pace = 'prompt' | 'slow' | 'stopped';

/** The last that a server has heard of a connection: a closing tag or a FIN, a reset, or nothing. */
export type LineEnd = 'orderly' | 'reset' | 'silence';

/** Where a history stands at a rest. `healed`: nothing fails any more, and all deadlines have passed. `last login`:
 *  every account has had a new, available client since. `archives`: these have read their archives. `empty`: everybody
 *  has left. */
export type Phase = 'acts' | 'healed' | 'last login' | 'archives' | 'empty';

export type Event =
  /** A client or a program has sent a message; it has learned that the server has it. */
  | { readonly type: 'sent' | 'accepted'; readonly message: Message }
  /** A server has taken an item in, or has put one out; a client has read one. */
  | { readonly type: 'consumed' | 'written' | 'read'; readonly connection: Connection; readonly item: Item }
  /** An event has changed what an account knows of its sessions. The account decides where a message goes. */
  | { readonly type: 'known'; readonly account: string; readonly sessions: readonly Known[] }
  | { readonly type: 'decided'; readonly message: Message }
  /** A server has consumed a client's acknowledgement of all messages that were written to it. */
  | { readonly type: 'acknowledged'; readonly connection: Connection }
  /** A server has consumed a client's request other than a ping, or has had a sign of life that is no element. */
  | { readonly type: 'requested' | 'heard'; readonly connection: Connection }
  /** These have left the process, towards a client that doesn't acknowledge. */
  | { readonly type: 'flushed'; readonly connection: Connection; readonly stanzas: readonly Stanza[] }
  /** The next one can't leave, since that client takes nothing. The socket takes no more; it does again. */
  | { readonly type: 'blocked' | 'congested' | 'relieved'; readonly connection: Connection }
  /** A socket has not taken these whole. Its client may have read the first few all the same: they are of the write
   *  that was under way. */
  | {
      readonly type: 'returned';
      readonly connection: Connection;
      readonly stanzas: readonly Stanza[];
      readonly inDoubt: number;
    }
  /** A server has no more use for a connection. */
  | { readonly type: 'released'; readonly connection: Connection; readonly end?: LineEnd | undefined }
  /** More than `limits.maxQueuedBytes` wait for a client. */
  | { readonly type: 'overrun'; readonly connection: Connection }
  /** A client has begun to read slowly, or has stopped. Its connection has ended, perhaps under it. */
  | { readonly type: 'slowed'; readonly connection: Connection; readonly pace: Pace }
  | { readonly type: 'disconnected'; readonly connection: Connection; readonly isCut?: boolean }
  /** A store keeps a stanza for an absent user or for one with presence, or there is no room for it. `logged` says
   *  nothing of who is there: a log has each message that the archive or a save has taken. */
  | {
      readonly type: 'committed';
      readonly site: string;
      readonly stanza: Stanza;
      readonly as: 'offline' | 'aside' | 'logged' | 'full';
    }
  /** A failure has destroyed the copies of these stanzas in one place: a write to the store, the memory of a server,
   *  or a socket. */
  | {
      readonly type: 'destroyed';
      readonly failure: Failure;
      readonly stanzas: readonly Stanza[];
      readonly socket?: Connection;
    }
  /** A server waits for no answer of its store, so all that it has consumed has taken effect. It begins to stop. Its
   *  process has ended. */
  | { readonly type: 'idle' | 'stopping' | 'exited'; readonly site: string }
  /** Somebody has sent a claim. */
  | { readonly type: 'claimed'; readonly claim: Claim }
  /** A client has read that its login has succeeded. It began at `since`, which was `clock` for its server. */
  | {
      readonly type: 'authenticated';
      readonly connection: Connection;
      readonly credential: Credential;
      readonly since: number;
      readonly clock: number;
    }
  /** A store has removed an account. The operator has been told that the tokens which a device had are revoked. */
  | { readonly type: 'removed'; readonly account: string }
  | { readonly type: 'revoked'; readonly account: string; readonly device: string; readonly since: number }
  /** A room's server has taken in a request that may grant an affiliation there. */
  | { readonly type: 'administered'; readonly room: string }
  /** Nothing is under way, but to the clients that don't read. */
  | { readonly type: 'rest'; readonly phase: Phase; readonly stalled: ReadonlySet<Connection> };

/** A place in the log. */
export interface Moment {
  /** Counts the steps of the servers, so it orders what happens within a millisecond. */
  readonly step: number;
  /** Milliseconds since the history began. */
  readonly at: number;
}

export type Entry = Event & Moment;

/** What the operator, the users and the environment have decided. */
export interface Premises {
  readonly accounts: readonly string[];
  /** Those that the configuration may name as administrators. */
  readonly admins: readonly string[];
  readonly hasArchive: boolean;
  readonly savesSessions: boolean;
  readonly drainTimeoutMs: number;
  readonly lingerMs: number;
  /** How long stored messages wait for a client without presence; Infinity where that is switched off. */
  readonly offlineWaitMs: number;
  /** How many messages may wait for an absent user. */
  readonly offlineLimit: number;
  /** How late a timer of a server may fire. */
  readonly timerLatenessMs: number;
  /** The injected failures, with the time that the servers have to recover from each. */
  readonly failures: Pick<Failures, 'find' | 'isHealed'>;
  /** Whether the store keeps as many messages for an account as by default, and as long. */
  hasRoomFor(account: string): boolean;
  /** How long a session of an account lasts at most without a connection. */
  longestAbsenceMs(account: string): number;
  /** Whether a limit, the operator or a new password gives the server a reason to end a session of an account. */
  mayBeDismissed(account: string, since: number): boolean;
  mayBlock(owner: string, contact: string, since: number): boolean;
  wasRemoved(account: string, since: number): boolean;
}

export const bareOf = (jid: string): string => jid.split('/', 1)[0] as string;
