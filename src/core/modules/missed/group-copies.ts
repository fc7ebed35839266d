/** Finds the copy of a room's message among what is on its way to a session, and tells what becomes of it. A room's
 *  copies have no receipts of their own, since that would make each of them dearer. Spec: XEP-0198 §4; decision 0045.
 *  @module */
import type { Kernel } from '../../kernel/kernel.ts';
import { messageNameOf } from '../../messages/report.ts';
import type { Parcel, Receipt } from '../../state/parcel.ts';
import type { Resource } from '../../state/resources.ts';

/** What tells the copies of one message from those of others. */
export const copyName = (room: string, id: string | undefined): string => `${room} ${id}`;

export function nameIn({ xml }: Pick<Parcel, 'xml'>): string {
  const { from = '', id } = messageNameOf(xml, '');
  return copyName(from.split('/', 1)[0] ?? '', id);
}

/** Whether a session has given up its copies of what rooms say, so that none is found. */
export const isDiscarding = ({ push }: Resource): boolean => push?.state.context.isOverflowed === true;

/** @returns a function that takes the receipt for a session's copy of a message; undefined if none is on its way */
export function findCopy(kernel: Kernel, session: Resource, name: string): ((receipt: Receipt) => void) | undefined {
  const copy = kernel.inboxes.broadcastsTo(session).findLast((each) => nameIn(each) === name);
  return copy && ((receipt) => void (copy.waiters ??= []).push(receipt));
}
