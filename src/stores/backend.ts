/** What the stores have in common for the operations in core/store/backend-operations.ts. @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { RoomExcerpt } from '../core/store/conversation-operations.ts';
import type { RoomRecord } from '../core/store/store.ts';

/** How many expired idempotency keys a claim removes. More than one, so that the table shrinks after a burst.
 *  @internal */
export const expiredPerClaim = 8;

/** The part of a room's record that concerns one account.
 *  @internal */
export const recordFor = (account: BareJid, { room, options, affiliations }: RoomRecord): RoomExcerpt => ({
  room,
  options,
  affiliations: affiliations.filter(({ jid }) => jid === account || account.endsWith(`@${jid}`)),
});

/** The bare addresses with which an archive has messages behind the number `after`, in no order, each with the number
 *  of its newest.
 *  @internal */
export type PeerFinder = (
  owner: BareJid,
  after: number,
) => readonly { readonly peer: BareJid; readonly last: number }[];
