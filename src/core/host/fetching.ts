/** What the rules of delivery say of the stored messages that a client fetches itself. Spec: XEP-0013, DESIGN D10, D19.
 *  Not here: the protocol, and the reading of the store (features/retrieval/). @module */
import { isAvailableForStored } from '../../../machines/messages/entry.ts';
import { isNamedIn, isOwedWithoutPresence } from '../../../machines/messages/offline/pages.ts';
import { union } from '../../../machines/messages/ranges.ts';
import type { Ranges } from '../../../machines/messages/ranges.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { asideOfStored } from '../messages/stored.ts';
import type { Resource } from '../state/resources.ts';
import type { Retrieval } from '../state/retrieval.ts';
import type { Aside, OfflineMessage } from '../store/store.ts';

export type Filter = (message: OfflineMessage) => boolean;

/** The kept messages that a session's name has had. */
export const hadByName =
  (session: Resource): Filter =>
  (message) =>
    isNamedIn(message, session);

/** What was pushed to a session before its first request is removed by its receipt, and needn't come again. */
export const hasHad = (session: Resource, message: OfflineMessage): boolean =>
  isNamedIn(message, session) || session.cursor.covers(message);

/** The messages that a session is owed with the presence that it has now. */
export function owedTo(session: Resource): Filter {
  const lastHad = session.retrieval?.lastHad ?? 0;
  const isAvailable = isAvailableForStored(session);
  return (message) => isAvailable || isOwedWithoutPresence(message, lastHad);
}

/** A client knows of these messages, so its later presence doesn't bring them unasked. */
export function noteShown(state: Retrieval, ranges: Ranges): void {
  state.shown = union([...(state.shown ?? []), ...ranges]);
}

/** How the messages that a session removes are kept; undefined if they are deleted. */
export const asideOfFetched = (kernel: Kernel, session: Resource): Aside | undefined =>
  isAvailableForStored(session) ? undefined : asideOfStored(kernel, session);
