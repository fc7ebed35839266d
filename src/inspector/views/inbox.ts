/** The inboxes of a core as a page shows them. They are read from the core, so nothing is kept of a message that has
 *  left. Not here: the stored messages themselves (../record/store-view.ts). @module */
import { stepLedger } from '../../../machines/inbox/ledger.ts';
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import { stepTexts } from '../../../machines/inbox/texts.ts';
import type { Core } from '../../core/server.ts';
import { inboxPlacesOf, isLedgerPlace, isMessagePlace } from '../../core/watching/standing.ts';
import type { InboxMessage, LedgerPlace } from '../../core/watching/standing.ts';
import type { StoredCount } from '../record/store-view.ts';

/** One account's inbox. */
export interface Inbox extends Pick<LedgerPlace, 'size' | 'undelivered' | 'aside'> {
  readonly account: string;
  /** By machine: `ledger` and `texts`. */
  readonly states: Record<string, string>;
  /** The first messages in memory, in order, each with the state of its machine. */
  readonly messages: (InboxMessage & { readonly state: string })[];
  /** What waits in the store besides, once that is known. */
  readonly stored?: StoredCount;
}

/** The inbox of an account of which a core lists nothing. */
export function inboxAtRest(account: string): Inbox {
  const states = { ledger: stepLedger.initial.value, texts: stepTexts.initial.value };
  return { account, size: 0, undelivered: 0, aside: 0, states, messages: [] };
}

/** Whether an inbox has a message that no client has received, or that is still in memory. */
export const isOwed = ({ size = 0, stored }: Partial<Inbox> = {}): boolean => size + (stored?.count ?? 0) > 0;

/** The inboxes that are not at rest, by bare JID.
 *  @param longestId how many characters of a message's id are shown */
export function inboxesOf(core: Core, longestId = Infinity): ReadonlyMap<string, Inbox> {
  const inboxes = new Map<string, Inbox>();
  for (const place of inboxPlacesOf(core.places())) {
    if (isLedgerPlace(place)) {
      const { of, size, undelivered, aside } = place;
      const stored = { count: new RangeSet(place.stored).size, hasMore: false };
      inboxes.set(of, { ...inboxAtRest(of), size, undelivered, aside, stored });
    }
    const [inbox, state] = [inboxes.get(isMessagePlace(place) ? place.account : place.of), String(place.state)];
    if (inbox === undefined) continue;
    if (!isMessagePlace(place)) inbox.states[place.machine] = state;
    else inbox.messages.push({ ...place.message, id: place.message.id?.slice(0, longestId), state });
  }
  return inboxes;
}
