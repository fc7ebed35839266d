/** How far one resource has come in its account's inbox: data. Not here: the reading (messages/delivery.ts).
 *  @module */
import type { Fetched } from '../archive/fetched.ts';
import type { Recent } from '../recent.ts';

const NO_PAGES: readonly never[] = [];

export class StoreCursor {
  /** The number of the last stored message that was sent to the resource. */
  seen = 0;
  /** That of the last one that it has had while it was available, or before it became so. These are not set aside. */
  seenAvailable = 0;
  /** The version of the stored part when all that was stored had been sent. */
  upTo = 0;
  /** How often the resource has become available for stored messages. */
  takeovers = 0;
  /** Until when the store is not asked again; in milliseconds since the epoch. */
  retryAt = 0;
  /** The texts of stored messages that were sent and are still in the store, page by page. A socket that gives one of
   *  them back has lost nothing. */
  pages: readonly ReadonlySet<string>[] = NO_PAGES;
  /** The last position of the inbox when the resource became available, or got its first message for the bare JID;
   *  -Infinity after one for its full JID only. */
  since: number | undefined;
  /** The position of the last message of a person that it was sent beside other sessions. */
  lastSent = -Infinity;
  /** Those of the last messages that left the inbox when they were written to its socket. */
  unrecorded: number[] | undefined;
  /** Stored messages that the resource is not sent: it has had a carbon of them while it took no messages. */
  copied: Recent<true> | undefined;
  /** What the resource has read of the archive. */
  fetched: Fetched | undefined;
}
