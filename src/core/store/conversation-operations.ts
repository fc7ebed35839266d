/** The requests that spare a server from reading or writing all conversations of an account: data only. A store has
 *  one row for each account and conversation. A row is current until something changes from which its summary follows;
 *  then the store marks it as stale, once, and the next list renews it. Spec: decision 0054. Not here: who asks
 *  (src/server/conversations/rows.ts, ../missed/storage.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { RoomRecord } from './records.ts';

/** A document with all that an account has missed. It is never written: where one exists, it is converted to rows. */
export const missedDocument = { space: 'urn:waystate:missed:0', key: '' } as const;

/** A stored room. Of the affiliations, it has only those of one account and of its domain. */
export type RoomExcerpt = Pick<RoomRecord, 'room' | 'options' | 'affiliations'>;

/** What a store knows of one conversation of an account. */
export interface ConversationFacts {
  readonly address: BareJid;
  /** If the address is that of a stored room. */
  readonly record: RoomExcerpt | null;
  /** The numbers of the oldest entry of its archive, and of its own newest one; null where there is none. */
  readonly first: number | null;
  readonly last: number | null;
  /** The payload of the last read position that she has published (XEP-0490), even if its node has dropped it. */
  readonly position: string | null;
  /** It differs whenever one of the above does. */
  readonly version: string;
  /** As it was last saved. */
  readonly summary: string | null;
}

/** What a list has found out about a conversation. */
export interface ConversationRow {
  readonly address: BareJid;
  /** That of the facts. If they have changed since, the row stays stale. */
  readonly version: string;
  /** Its place in the list, in ASCII; null if it is not listed. */
  readonly rank: string | null;
  readonly summary: string | null;
  /** The time of the oldest entry that the summary depends on, in milliseconds since the epoch. */
  readonly since: number | null;
  /** A read position that only her node had. It replaces that of the facts, unless they have changed since. */
  readonly position?: string;
  /** `stale` if the row also depends on something that the store doesn't know; `gone` removes it. */
  readonly state: 'current' | 'stale' | 'gone';
}

/** A page of an account's saved conversations, and those that have changed since. */
export interface ConversationPage {
  /** No list was saved with these `terms`, so all conversations are due. */
  readonly isFirst: boolean;
  /** The number in the account's archive up to which `due` has its peers. */
  readonly upTo: number;
  /** The conversations without a current row, and those of `also` without a rank, in no order. */
  readonly due: readonly BareJid[];
  /** The first `limit` of the others behind the rank `after`, and how many of the others are listed at all. */
  readonly rows: readonly { readonly address: BareJid; readonly rank: string; readonly summary: string }[];
  readonly total: number;
}

/** The operations on the rows of conversations. */
export interface ConversationOperations {
  /** `terms` names the settings on which the rows depend. `also` has rooms that count without an affiliation. Null if
   *  there is no such account. */
  'conversation.page': {
    request: {
      readonly account: BareJid;
      readonly terms: string;
      readonly also: readonly string[];
      readonly after: string;
      readonly limit: number;
    };
    reply: ConversationPage | null;
  };
  /** In the order of the addresses. */
  'conversation.find': {
    request: { readonly account: BareJid; readonly addresses: readonly BareJid[] };
    reply: readonly ConversationFacts[];
  };
  /** The `position` of the facts alone. Replies to a core go into traces, and a `version` may have a password. */
  'conversation.position': { request: { readonly account: BareJid; readonly address: BareJid }; reply: string | null };
  /** Answers false if it has left out a row that another node has locked. Otherwise `list` is saved too, which says
   *  that all due conversations of a page have their rows. */
  'conversation.save': {
    request: {
      readonly account: BareJid;
      readonly rows: readonly ConversationRow[];
      readonly list?: { readonly terms: string; readonly upTo: number };
    };
    reply: boolean;
  };
  /** The first `limit` rows behind the key `after`, in an order of the store's own; and the account's document with
   *  the space `urn:waystate:missed:0` and the empty key. */
  'missed.read': {
    request: { readonly account: BareJid; readonly after?: string; readonly limit: number };
    reply: { readonly rows: readonly (readonly [key: string, state: string])[]; readonly document: string | null };
  };
  /** Writes rows, removes those whose state is null, and removes the document. It answers true. */
  'missed.write': {
    request: { readonly account: BareJid; readonly rows: readonly (readonly [key: string, state: string | null])[] };
    reply: boolean;
  };
}
