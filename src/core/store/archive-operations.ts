/** The requests for archives (XEP-0313): data only. Not here: who asks, and what is archived (../archive). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

/** One message for the archive of one account or room. */
export interface ArchiveEntry {
  /** Whose archive: an account, or a room that is stored. */
  readonly owner: BareJid;
  /** With whom: the other side's bare or full JID; in a room the address of the occupant. */
  readonly peer: string;
  /** When it was accepted, in milliseconds since the epoch. */
  readonly at: number;
  readonly xml: string;
  /** Who has really said it in a room; kept apart from the text, since not everybody may see it. */
  readonly sender?: BareJid;
  /** The id that an imported message had on its former server, by which clients know it. It is unique in its archive,
   *  and has at most 256 characters. A store may ignore it: the message then gets an id of this server. */
  readonly formerId?: string;
  /** The event for webhooks, which is kept if and only if the entry is. */
  readonly eventJson?: string;
  /** Its place in the account's log, which the asker has in memory (inbox-operations.ts). It never comes with
   *  `offline`, and is above all that the store knows of. `room` is that of the server's exempt invitation. */
  readonly log?: { readonly position: number; readonly room?: BareJid };
  /** It waits for the account as well, as `offline.append` has it. Its text is kept once. With `required` the entry
   *  is not archived either when `limit` messages wait already. */
  readonly offline?: {
    readonly limit: number;
    readonly screened?: boolean;
    readonly required?: boolean;
    readonly isExempt?: true;
    readonly room?: BareJid;
  };
}

/** What became of an entry: its number, and whether it waits for the account where that was asked for; or why it was
 *  not kept. One that finds too many waiting is archived all the same, unless it has `offline.required`: then its `id`
 *  is 0, which no message has. */
export type ArchiveOutcome = { readonly id: number; readonly waits?: boolean } | 'no-owner' | 'guarded';

/** Which messages of an archive are wanted. All conditions hold together. */
export interface ArchiveQuery {
  readonly owner: BareJid;
  /** Only with this peer: a bare JID stands for all its resources, a full one for itself. */
  readonly with?: string;
  /** From this time to that, both included; in milliseconds since the epoch. */
  readonly start?: number;
  readonly end?: number;
  /** Behind this number, and before that one. A number that the archive does not have, with whomever, is answered with
   *  null. */
  readonly after?: number;
  readonly before?: number;
  /** Only these; null when the archive lacks one. */
  readonly ids?: readonly number[];
  /** Only the message with this former id. The core gives no other condition with it. */
  readonly formerId?: string;
  /** The newest of them that fit on the page, instead of the oldest. */
  readonly isLast: boolean;
  /** The most messages, and UTF-16 code units, of one page; one message at least, unless `limit` is 0. */
  readonly limit: number;
  readonly maxLength: number;
  /** Count as well what all these conditions leave, whether it is on the page or not. Up to this number: more are
   *  answered with one more. */
  readonly countTo?: number;
}

/** One message as it is kept. `id` is a whole number above 0 and below 2^53. It grows with each message of an archive,
 *  is that of no other message in the whole store, and never comes again. `at` is the time of the entry; a store may
 *  give a message the time of the one before it when the clock has gone back. The package's stores do that only for a
 *  few seconds, so that a clock that was ahead does not change the times of later messages. */
export interface ArchivedMessage extends Pick<ArchiveEntry, 'peer' | 'at' | 'xml' | 'sender' | 'formerId'> {
  readonly id: number;
}

/** Messages in the order of their numbers. */
export interface ArchivePage {
  readonly messages: readonly ArchivedMessage[];
  /** There are others, behind these or, with `isLast`, before them. */
  readonly more: boolean;
  readonly count?: number;
}

/** Every request, and the reply that belongs to it. With an account goes its archive (`account.remove`), and with a
 *  room its own (`room.remove`): nobody reads it any more. A store may need time to clear a big one, and do so in
 *  `archive.expire`. */
export interface ArchiveOperations {
  /** Keeps messages in one transaction; answers for each, in their order. */
  'archive.append': { request: { readonly entries: readonly ArchiveEntry[] }; reply: readonly ArchiveOutcome[] };
  'archive.read': { request: ArchiveQuery; reply: ArchivePage | null };
  /** Puts another text in the place of a message (XEP-0424 §4); answers false when it is not there. */
  'archive.replace': {
    request: { readonly owner: BareJid; readonly id: number; readonly xml: string };
    reply: boolean;
  };
  /** Removes messages that are older than a time in milliseconds since the epoch, the oldest first, at most so many;
   *  answers how many. As many as `limit` mean that there may be more. What waits for an account goes on waiting, with
   *  its text and without `archived`. Others wait meanwhile: SQLite needs some 30 ms for 250 messages. */
  'archive.expire': { request: { readonly before: number; readonly limit: number }; reply: number };
}
