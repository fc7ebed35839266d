/** All that the core may do to an inbox, other than by an event (machines/account/advance.ts): add to it, and ask it.
 *  Nothing here advances a machine. Spec: decision 0043. Not here: how it is done (host/inboxes.ts). @module */
import type { Element } from 'ltx';
import type { LoadedLedger } from '../../../machines/inbox/needs.ts';
import type { Inbox } from '../../../machines/inbox/state.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StreamId } from '../input.ts';
import type { InboxMessage, Parcel } from './parcel.ts';
import type { Account, Resource, Stream } from './resources.ts';

export interface Inboxes {
  /** The resource that each connection has bound, until `stream.lost`. A connection outlives its stream and its route
   *  while it writes. */
  readonly sockets: Map<StreamId, Resource>;
  /** The sessions whose transports are asked for their counts at the end of the input. */
  readonly toAsk: Set<Resource>;
  /** How many messages the store was asked to keep for users who are away. */
  kept: number;
  /** The characters that wait in all logs for their sessions. */
  unsentLength: number;

  createLog(account: Account, ledger: LoadedLedger): Inbox;
  /** A session that is about to be bound. The log counts it from now on. */
  createResource(account: Account, resourcepart: string, stream: Stream): Resource;

  /** Sends a session a stanza; while the session is held back, in its turn. */
  put(resource: Resource, parcel: Parcel): void;
  /** Takes some of the stanzas that wait for a session out of the log. */
  takeParcels(resource: Resource, fits: (parcel: Parcel) => boolean): readonly Parcel[];
  /** Keeps a message that is being written to a client without acknowledgements, until its transport confirms it.
   *  @returns the number by which the transport does that, if it does so by itself */
  awaitSocket(resource: Resource, parcel: Parcel): number | undefined;

  /** Whether a new message would wait behind an earlier one of its sender, or end the wait for earlier ones. */
  isBehind(account: Account, message: Element): boolean;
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
