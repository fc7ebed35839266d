/** A history that has come to its end, as it is judged: what each client heard, and what became of each message. Not here: how
 *  it is played, on a core (world.ts) or on another server (conformance/server/play.ts). @module */
import type { Element } from 'ltx';
import type { Census } from '../../../src/core/server.ts';

/** When a client read its archive: how much it had heard before, and once it had all pages. */
export interface Reading {
  readonly from: number;
  until?: number;
}

/** One session of a client, and what it heard, in order. */
export interface Session {
  readonly jid: string;
  readonly heard: readonly (Element | 'closed')[];
  readonly readings?: readonly Reading[];
}

/** A message at the time it was sent. */
export interface SentMessage {
  readonly by: string;
  readonly to: string;
  readonly type: string;
  /** It has no words, and is kept nowhere. */
  readonly isTyping?: boolean;
}

/** What became of a message. */
export interface MessageFate {
  /** Its place among those that were sent, from 1; other messages, errors above all, have what they have. */
  readonly id: string | undefined;
  readonly type: string;
  readonly fate: 'delivered' | 'stored' | 'bounced' | 'dropped' | 'routed';
}

/** What was shown to one session, as text; `</stream:stream>` when its stream was closed. */
export interface Shown {
  readonly to: string;
  readonly what: string;
}

/** What was seen of the archives (XEP-0313). */
export interface Archived {
  /** The sessions that were there at the end, one of each user at least, as they were then: the last that each has done is to read its archive. */
  readonly readers: readonly Session[];
  /** Identifiers that a client was told before the archive had the message. */
  readonly tooEarly: readonly string[];
}

/** What was seen of nodes (XEP-0163). */
export interface Published {
  /** That somebody has learnt of an item who may not read it, in words. */
  readonly leaks: readonly string[];
  /** That a client has not heard what it wants to hear of, or not as it was published. */
  readonly misheard: readonly string[];
  /** How often a client was told of an item. */
  readonly notices: number;
}

/** A history that has come to its end. */
export interface Run {
  readonly sessions: readonly Session[];
  /** The last session to end; it has heard all the others go. */
  readonly last: Session | undefined;
  readonly fates: readonly MessageFate[];
  /** What was sent, in order; the id of a message is its place, from 1. */
  readonly messages: readonly SentMessage[];
  /** What each act brought, in order, and then what the end did. */
  readonly steps: readonly (readonly Shown[])[];
  /** What the end did, in words, for each of its steps; on a server that is checked from outside. */
  readonly endLabels?: readonly string[];
  /** Where there are archives. */
  readonly archived?: Archived;
  /** What the rooms on another server have heard, where there is one. */
  readonly rooms?: readonly Session[];
  /** Where people may publish. */
  readonly published?: Published;
  /** What is left in the memory of a core; of another server it is not known. */
  readonly census?: Census;
}
