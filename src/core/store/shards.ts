/** Accounts and rooms are spread over shards, and each shard has one home: a core, in some process. This file maps
 *  addresses to shards, and declares the store operations for notes. Not here: what homes ask each other
 *  (shard-request.ts), where they are (src/cluster/node). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

/** Which part of a server a core is. */
export interface HomeConfig {
  /** The number of shards of the server. */
  readonly shards: number;
  /** The core's shard, from 0; {@link PRE_AUTH} for a core that is nobody's home. */
  readonly shard: number;
  /** The home's epoch: greater than that of every earlier home of the shard. */
  readonly epoch: number;
}

/** The shard number of the pre-authentication core, with which a client negotiates until SASL has identified its
 *  account. Each node has one. */
export const PRE_AUTH = -1;

/** The shard that also has what exists only once: links to other servers, components, the services of extensions. */
export const FIRST_SHARD = 0;

/** The shard of an account or a room. Stored notes are filed by it, so it never changes: FNV-1a over
 *  UTF-16 code units, with the high bits folded in, since its lowest depend on few others. */
export function shardOf(bare: string, shards: number): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < bare.length; at += 1) hash = Math.imul(hash ^ bare.charCodeAt(at), 0x01000193);
  return ((hash ^ (hash >>> 16)) >>> 0) % shards;
}

/** A record that a core stores for the one that will serve its shard next, after a restart or on another node. */
export interface Note {
  /** The account or room that the note is about. */
  readonly owner: BareJid;
  /** The note's name among those of the owner; at most 100 characters. */
  readonly key: string;
  /** The note's content: JSON that the store does not interpret. */
  readonly text: string;
}

/** The key of the notes in which sessions and rooms move (homes/handoff-state.ts). Their text is as secret as the
 *  sessions. */
export const HANDOFF_KEY = 'luggage';

/** Notes outlive the process that wrote them. The store carries out the requests about a note in one order with all
 *  other requests about its owner. */
export interface NoteOperations {
  /** Stores a note, replacing one with the same owner and key. The owner need not be stored. `mayLag` is for the
   *  node, not the store: other homes may hear of the step before the note is durable. */
  'note.write': { request: { readonly shard: number; readonly mayLag?: true } & Note; reply: null };
  'note.remove': { request: { readonly shard: number } & Omit<Note, 'text'>; reply: null };
  /** Lists a shard's notes, in any order. */
  'note.list': { request: { readonly shard: number }; reply: readonly Note[] };
  /** Lists the shards that have notes, in any order. */
  'note.shards': { request: object; reply: readonly number[] };
}
