/** The inboxes of a core as a page shows them. They are read from the core, so nothing is kept of a message that has
 *  left. Not here: the stored part, which is not in memory. @module */
import type { Core } from '../../core/server.ts';
import { isInboxPlace } from '../../core/watching/standing.ts';
import type { InboxMessage, InboxPlace } from '../../core/watching/standing.ts';
import type { StoredCount } from '../record/store-view.ts';

/** The part in memory of one account's inbox. */
export interface Inbox extends Pick<InboxPlace, 'account' | 'size' | 'undelivered'> {
  /** The first messages, in order, each with the state of its machine. */
  readonly messages: (InboxMessage & { readonly state: string })[];
  /** What waits in the store besides, once that is read. */
  readonly stored?: StoredCount;
}

/** The inboxes that are not empty, by bare JID.
 *  @param longestId how many characters of a message's id are shown */
export function inboxesOf(core: Core, longestId = Infinity): ReadonlyMap<string, Inbox> {
  const inboxes = new Map<string, Inbox>();
  for (const place of core.places()) {
    // A core lists its inboxes first, and the other machines are many.
    if (!isInboxPlace(place)) break;
    const { account, size, undelivered, message, state } = place;
    const inbox = inboxes.getOrInsertComputed(account, () => ({ account, size, undelivered, messages: [] }));
    inbox.messages.push({ ...message, id: message.id?.slice(0, longestId), state: String(state) });
  }
  return inboxes;
}
