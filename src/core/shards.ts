/** Accounts and rooms are spread over shards, and each shard has one home: a core, in some process. This is which shard has what, and what a home asks of its
 *  store beside what every core does. Not here: what homes ask each other (shard-request.ts), where they are (src/cluster). @module */
import type { BareJid } from '../../machines/vocabulary.ts';

/** Which part of a server a core is. */
export interface HomeConfig {
  /** How many shards the server has. */
  readonly shards: number;
  /** From 0; {@link PRE_AUTH} for a core that is nobody's home. */
  readonly shard: number;
  /** Greater than that of each home that the shard has had before. */
  readonly epoch: number;
}

/** The core that a client speaks with until it is known whose it is. Each node has one. */
export const PRE_AUTH = -1;

/** The shard that also has what exists only once: links to other servers, components, the services of extensions. */
export const FIRST_SHARD = 0;

/** The shard of an account or a room. Nodes of different releases must agree on it, so it never changes: FNV-1a over UTF-16 code units, with the high bits
 *  folded in, since its lowest depend on few others. */
export function shardOf(bare: string, shards: number): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < bare.length; at += 1) hash = Math.imul(hash ^ bare.charCodeAt(at), 0x01000193);
  return ((hash ^ (hash >>> 16)) >>> 0) % shards;
}

/** What a home leaves for the next one of its shard. */
export interface Note {
  /** The account or room that it is about. */
  readonly owner: BareJid;
  /** Its name among those of the owner; at most 100 characters. */
  readonly key: string;
  /** JSON, which the store does not look into. */
  readonly text: string;
}

/** The key of the notes in which sessions and rooms move (homes/handoff-state.ts). Their text is as secret as the sessions. */
export const HANDOFF_KEY = 'luggage';

/** Notes outlive any one process that has homes. They are carried out in one order with all other requests of the same home. */
export interface NoteOperations {
  /** Keeps a note, in the place of what has its owner and key. The owner need not be stored. */
  'note.write': { request: { readonly shard: number } & Note; reply: null };
  'note.remove': { request: { readonly shard: number } & Omit<Note, 'text'>; reply: null };
  /** In any order. */
  'note.list': { request: { readonly shard: number }; reply: readonly Note[] };
}

/** A request about notes: its operation's name beside its parameters. */
export type NoteRequest = { [O in keyof NoteOperations]: { readonly op: O } & NoteOperations[O]['request'] }[keyof NoteOperations];
