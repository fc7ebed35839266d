/** What the stores have in common for the operations in core/store/backend-operations.ts. @module */
import { recordWith } from './rooms.ts';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { ArchivedRoom } from '../core/store/backend-operations.ts';
import type { RoomRecord } from '../core/store/store.ts';

/** How many expired idempotency keys a claim removes. More than one, so that the table shrinks after a burst.
 *  @internal */
export const expiredPerClaim = 8;

/** The part of a room's record that concerns one account.
 *  @internal */
export const recordFor = (account: BareJid, { room, options, affiliations }: RoomRecord): ArchivedRoom['record'] => ({
  room,
  options,
  affiliations: affiliations.filter(({ jid }) => jid === account || account.endsWith(`@${jid}`)),
});

/** A room as a database gives it. `own` has the account's rows of `room_affiliation`. The numbers are null if its
 *  archive is empty.
 *  @internal */
export type RoomRow = Readonly<{ record: string; own: string | null; first: number | null; last: number | null }>;

/** @internal */
export const archivedRoomsOf = (account: BareJid, rows: readonly RoomRow[]): readonly ArchivedRoom[] =>
  rows.flatMap(({ record, own, first, last }) =>
    first === null || last === null ? [] : { record: recordFor(account, recordWith(record, own)), first, last },
  );

/** The operations that find conversations without their rows.
 *  @internal */
export type ConversationRead = 'conversation.peers' | 'conversation.rooms';
