/** The record of a stanza on its way to one session: data. The same object waits in the log, among the deferred
 *  stanzas, and in the outbox or the socket's queue. Spec: XEP-0198 §4; decision 0045. @module */
import type { Element } from 'ltx';
import type { OutboxStanza } from '../../../machines/resource/outbox.ts';
import type { Receipt } from '../../../machines/sessions/socket-queue.ts';
import type { MessageType, StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { StanzaKind } from '../stanzas/kind.ts';
import { kindOf } from '../stanzas/kind.ts';
import { serialize } from '../xml/writer.ts';

export type { Receipt };

/** What observers know a message by, beside its recipient. */
export interface MessageHead {
  readonly type: MessageType;
  readonly id: string | undefined;
  readonly from: string | undefined;
}

/** What a fate says of its message. */
export interface About extends MessageHead {
  readonly archived?: string;
  readonly copies?: readonly string[];
  readonly condition?: StanzaErrorCondition;
}

/** What is kept of a message that counts as unread (../missed). */
export interface Unread {
  readonly type: 'chat' | 'groupchat';
  /** The sender's bare JID, the room, or the occupant who has written a private message. */
  readonly conversation: string;
  readonly from?: string | undefined;
  readonly id?: string | undefined;
  readonly archiveId?: string | undefined;
  /** In a chat, its origin id (XEP-0359) if that differs from its `id`. A retraction may name it by either. */
  readonly originId?: string | undefined;
}

/** A read position, or the message of a receipt or retraction: by its `id`, its number in the archive, or both. */
export interface Position {
  readonly id?: string | undefined;
  readonly number?: number | undefined;
}

/** One message that is worth a notification. It stays with the message, so that no device is notified of it twice. */
export interface Notice {
  /** Its message, for observers; absent for a request, and for the end of a session. */
  readonly message?: MessageHead & { readonly to: string };
  /** Absent where it doesn't count, or has been counted. */
  readonly unread?: Unread | undefined;
  readonly isCall: boolean;
  /** There is nothing for a person to read: only the app has to act. */
  readonly isSilent: boolean;
  /** Who has sent it, and how it begins unless it is erased; only where push services may learn that. */
  readonly sender: string | undefined;
  text: string | undefined;
  /** The devices that have acknowledged it or been notified, by name, and the nodes that were notified. */
  readonly settled: Set<string>;
}

/** A message of an inbox, as modules see it. They can key their marks by it: it stays the same object until the message
 *  has ended or is left to the store. One that passes no inbox in memory has only its address. */
export interface InboxMessage {
  readonly to: Jid;
  /** Empty while the text is not at hand. */
  readonly xml: string;
  /** Absent until a session has been given it. */
  readonly about?: MessageHead | undefined;
  /** Its number in the account's archive. */
  readonly archived?: number | undefined;
  /** For a room's event, the number of its message in the room's archive. */
  readonly event?: { readonly number: number | undefined } | undefined;
  readonly isStorable?: boolean;
  /** A client has received it, with or without presence. */
  readonly isReceived?: boolean;
  /** A connected client was to get it, so its `message.sent` may not have named the user as absent. */
  readonly wasAttended?: boolean;
}

export interface Parcel extends OutboxStanza {
  xml: string;
  readonly kind: StanzaKind;
  /** Nothing more is done about a stanza without one. */
  receipt: Receipt | undefined;
  /** The message of which it is a copy. */
  readonly entry?: InboxMessage & { readonly position: number };
  /** Its number in the socket's queue, from its write until it is confirmed or lost. */
  sequence?: number | undefined;
  /** Those who wait for the acknowledgement of all that was written up to it. */
  waiters?: Receipt[] | undefined;
  /** Called if the client turns out to have read it, although its count falls short. */
  onRead?: (() => void)[];
  /** When a message was accepted or first queued, in milliseconds since the epoch. */
  at?: number | undefined;
}

/** The parcel of an element. */
export const parcelOf = (stanza: Element, receipt?: Receipt): Parcel =>
  parcelAs(kindOf(stanza), serialize(stanza), receipt);

/** The parcel of a stanza that is written already. */
export const parcelAs = (kind: StanzaKind, xml: string, receipt?: Receipt): Parcel => ({
  xml,
  kind,
  receipt,
  at: undefined,
});
