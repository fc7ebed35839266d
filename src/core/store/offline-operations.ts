/** The requests that find and change stored messages: data only. Not here: who asks (../erasure). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

/** Names a message that waits or is set aside. */
export interface OfflineKey {
  readonly account: BareJid;
  readonly sequence: number;
}

/** The messages that were appended with a `room`, for one account or for all; or an account's other messages, as far
 *  as its archive lacks them. */
export type OfflineScope =
  { readonly room: BareJid; readonly account?: BareJid } | { readonly room?: undefined; readonly account: BareJid };

/** The operations by which stored messages are erased. */
export interface OfflineOperations {
  /** The messages whose XML contains `part`. Those of one account are in order. */
  'offline.find': { request: OfflineScope & { readonly part: string }; reply: readonly OfflineKey[] };
  /** Gives a message another text; false if it is gone, or if the archive has its text. */
  'offline.replace': { request: OfflineKey & { readonly xml: string }; reply: boolean };
}
