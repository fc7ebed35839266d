/** Puts saved messages back into an inbox, within the step of `account.restored`. Spec: XEP-0198 §5, DESIGN D10, D11.
 *  Not here: their format (homes/moved-stanzas.ts). @module */
import type { Element } from 'ltx';
import { addCopy } from '../../../machines/messages/routing/copies.ts';
import { wait } from '../../../machines/messages/routing/decide.ts';
import { advanceEntry } from '../../../machines/messages/routing/entries.ts';
import { isWithoutPresence, markAvailability } from '../../../machines/messages/entry.ts';
import { hold } from '../../../machines/messages/order/held.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { createCopy } from '../messages/receipts.ts';
import { awaitAcknowledgement } from '../messages/stored.ts';
import type { Parcel } from '../state/parcel.ts';
import type { Copy, Entry, Resource } from '../state/resources.ts';

/** A parcel, with what is saved of it if it is a copy. */
export type SavedParcel = Parcel & Pick<Copy, 'ignoresOptOut'> & { readonly isForAside?: boolean };

/** Whether the receipt of any copy of a message would leave it to an available client. */
export const isAnyForAside = (copies: readonly Copy[]): boolean => copies.some(isWithoutPresence);

/** Gives a message its copies and its earlier receipts.
 *  @param isForAside stands in for the copies' own flags, where the saved state has none
 *  @returns each parcel with the copy that takes its place */
export function restoreCopies(
  kernel: Kernel,
  entry: Entry,
  parcels: ReadonlyMap<Resource, SavedParcel>,
  isForAside: boolean,
): readonly (readonly [Parcel, Copy])[] {
  const copies = [...parcels].map(([session, parcel]) => {
    const copy = createCopy(kernel, entry, session, parcel);
    if (parcel.ignoresOptOut === true) copy.ignoresOptOut = true;
    // The saved flag decides, because the session's presence may have changed since the copy was sent.
    if (parcel.isForAside === true) copy.mark = markAvailability(session);
    addCopy(kernel, copy, isForAside && parcel.isForAside === undefined);
    return [parcel, copy] as const;
  });
  if (entry.receivers.length > 0) advanceEntry(kernel, entry, { type: 'receipt.restored' });
  return copies;
}

/** An unacknowledged parcel carries the stored message with this number. */
export function restoreStored(kernel: Kernel, session: Resource, parcel: Parcel, sequence: number): void {
  awaitAcknowledgement(kernel, session, parcel, { sequence, mark: markAvailability(session) });
}

/** A message waits for its first turn again. */
export function restoreQueued(kernel: Kernel, entry: Entry, message: Element): void {
  entry.pending = { message };
  wait(kernel, entry);
}

/** A stanza is held for its session again. */
export function restoreHeld(kernel: Kernel, session: Resource, parcel: Parcel): void {
  const { account } = session;
  const position = account.inbox.nextPosition();
  hold(kernel, account, { type: 'stanza', position, length: parcel.xml.length, session, parcel });
}
