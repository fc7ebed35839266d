/** All that the core may do to an inbox, other than by an event (machines/account/advance.ts): add to it, and ask it.
 *  Nothing here advances a machine. Spec: decision 0043. Not here: how it is done (host/inboxes.ts). @module */
import type { Element } from 'ltx';
import type { LoadedLedger } from '../../../machines/inbox/needs.ts';
import type { Inbox } from '../../../machines/inbox/state.ts';
import type { Schedule } from '../../../machines/messages/host.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StreamId } from '../input.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { InboxMessage, Parcel } from './parcel.ts';
import type { Account, Entry, HeldMessage, Resource, SharedMessage, Stream } from './resources.ts';

/** What is known of a message beside its text. */
export interface Origin {
  /** When it was accepted, in milliseconds since the epoch; now unless given. */
  readonly at?: number;
  /** Behind all others unless given. */
  readonly position?: number | undefined;
  readonly shared?: SharedMessage | undefined;
  readonly receivers?: readonly string[] | undefined;
}

export type HeldProbe = Extract<HeldMessage, { type: 'probe' }>;

export interface Inboxes extends Schedule {
  /** The resource that each connection has bound, until `stream.lost`. A connection outlives its stream and its route
   *  while it writes. */
  readonly sockets: Map<StreamId, Resource>;
  /** How many messages the store was asked to keep for users who are away. */
  kept: number;
  /** A login loads its account's inbox as a log (../messages/log/). */
  readonly keepsLogs: boolean;

  createAccount(jid: BareJid): Account;
  createLog?(account: Account, ledger: LoadedLedger): Inbox;
  /** A session that has read nothing of its account's inbox. */
  createResource(account: Account, resourcepart: string, stream: Stream, generation: number): Resource;

  /** Gives a message its position.
   *  @returns undefined while the account is not in memory: then all of its inbox is in the store */
  admit(message: Element, to: Jid, origin?: Origin): Entry | undefined;
  /** Gives the messages their turns that have waited while the archive took this one. */
  proceedBehind(entry: Entry): void;
  /** Sends a session a stanza; while the session is held back, in its turn. */
  put(resource: Resource, parcel: Parcel): void;
  holdProbe(account: Account, probe: HeldProbe): void;
  /** Takes some of the stanzas that are held for a session out of the backlog. */
  takeParcels(resource: Resource, fits: (parcel: Parcel) => boolean): readonly Parcel[];
  /** Keeps a message that is being written to a client without acknowledgements, until its transport confirms it.
   *  @returns the number by which the transport does that, if it does so by itself */
  awaitSocket(resource: Resource, parcel: Parcel): number | undefined;

  /** Whether a new message would wait behind an earlier one of its sender. */
  isBehind(account: Account, message: Element): boolean;
  /** Whether the store may get a message now, since no earlier one of its sender could follow it there. */
  mayStore(to: Jid, message: Element, position?: number): boolean;

  /** Whether an account may have a message that no client has received, in memory or in the store. */
  mayHaveOpen(account: Account): boolean;
  /** The storable messages in memory that no client has received. Each is unattended or ends, sooner or later. */
  openIn(account: Account): readonly InboxMessage[];
  /** Whether a session may have a message that fits, that is no room's, and that no client has received. */
  mayOwe(session: Resource, fits: (xml: string) => boolean): boolean;
  /** The last messages of rooms that a session has not received, in order. Their `waiters` learn whether it does. */
  broadcastsTo(session: Resource): readonly Pick<Parcel, 'xml' | 'waiters'>[];
  /** Replaces the texts of an account's messages in memory, where a function returns another one. */
  rewrite(account: Account, rewrite: (xml: string, at: number, parsed?: Element) => string | undefined): void;
  /** The stanzas outside its outbox that have a text of their own, and that a session may still be sent. */
  queuedFor(session: Resource): readonly Pick<Parcel, 'xml' | 'kind' | 'at'>[];
  /** Marks the events in memory of a room that has gone, as the store marks those that it has. */
  endEvents(room: BareJid): void;
}
