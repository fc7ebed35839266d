/** The values that the core makes from its secrets. Not here: how they are made, by a server and in a replay
 *  (../secrets.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchiveIds } from '../archive/ids.ts';

/** A check compares what a peer has sent with one of these values, and never asks whether this is a replay. */
export interface Secrets {
  /** The dialback key of a pair of domains on the stream with this id (XEP-0185 §2). */
  dialbackKey(secret: string, pair: { readonly from: string; readonly to: string }, id: string): string;
  /** The handshake of a component on the stream with this id (XEP-0114 §3). */
  handshake(secret: string, id: string): string;
  /** The ids of the archive of an account or a room (XEP-0313 §3). */
  archiveIds(secret: string, owner: BareJid): ArchiveIds;
  /** The id of a room's message that is not archived (XEP-0359 §3).
   *  @param number how many ids the room has given */
  stanzaId(key: Uint8Array, at: number, number: number): string;
}
