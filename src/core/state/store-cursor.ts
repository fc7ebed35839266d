/** How far one resource has come in its account's offline store: data. Not here: the reading (messages/delivery.ts).
 *  @module */
import type { Fetched } from '../archive/fetched.ts';
import type { Recent } from '../recent.ts';

const NO_PAGES: readonly never[] = [];

export class StoreCursor {
  /** The number of the last stored message that was sent to the resource. */
  seen = 0;
  /** What `kept` of the account was when all that was stored had been sent. */
  upTo = 0;
  /** How often the resource has become available for stored messages. */
  takeovers = 0;
  /** Until when the store is not asked again; in milliseconds since the epoch. */
  retryAt = 0;
  /** The texts of stored messages that were sent and are still in the store, page by page. A socket that gives one of
   *  them back has lost nothing. */
  pages: readonly ReadonlySet<string>[] = NO_PAGES;
  /** Messages that were set aside for others, and reach this resource by another way than the store. */
  had: Recent<true> | undefined;
  /** The number of the first of these that may not have reached it yet: the store keeps it, and all behind it. */
  coming: number | undefined;
  /** Archived messages that the resource is not sent again: it has had a carbon of them while it took no messages, or
   *  has had them while they were set aside. */
  copied: Recent<true> | undefined;
  /** What the resource has read of the archive. */
  fetched: Fetched | undefined;
}
