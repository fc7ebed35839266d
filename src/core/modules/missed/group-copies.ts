/** Finds the copy of a room's message among what is on its way to a session, and tells what becomes of it. A room's
 *  copies have no receipts of their own, since that would make each of them dearer. Spec: XEP-0198 §4; decision 0045.
 *  @module */
import { messageNameOf } from '../../messages/report.ts';
import type { Parcel, Receipt } from '../../state/parcel.ts';
import type { Entry, Resource } from '../../state/resources.ts';
import { isReceived } from './chats.ts';

/** So many of the last copies for a session are looked at. A round follows its message within seconds. */
const MOST_SEARCHED = 64;

/** What tells the copies of one message from those of others. */
export const copyName = (room: string, id: string | undefined): string => `${room} ${id}`;

function nameIn({ xml }: Pick<Parcel, 'xml'>): string {
  const { from = '', id } = messageNameOf(xml, '');
  return copyName(from.split('/', 1)[0] ?? '', id);
}

/** Of a transport that doesn't confirm, nothing more is learned than that a copy was written. */
function parcelsOf({ outbox, socket }: Resource): readonly Parcel[] {
  const queues = [socket?.confirms === true ? socket.parcels : [], outbox?.written ?? [], outbox?.waiting ?? []];
  return queues.flatMap((queue) => queue.slice(-MOST_SEARCHED)).filter(({ kind }) => kind.isBroadcast);
}

/** The messages of rooms that wait in the inbox, because a session takes nothing at the moment. */
function entriesOf({ account: { inbox }, resourcepart }: Resource): readonly Entry[] {
  const isHeld = ({ to, traits, xml }: Entry): boolean =>
    to.resource === resourcepart && traits.routingType === 'groupchat' && xml !== '';
  return inbox.isEmpty ? [] : inbox.entries().filter(isHeld).slice(-MOST_SEARCHED);
}

/** Whether a session has given up its copies of what rooms say, so that none is found. */
export const isDiscarding = ({ push }: Resource): boolean => push?.state.context.isOverflowed === true;

/** The names of the last copies that a session has not received. */
export const unreceivedBy = (session: Resource): readonly string[] =>
  [...parcelsOf(session), ...entriesOf(session)].map(nameIn);

/** @returns a function that takes the receipt for a session's copy of a message; undefined if none is on its way */
export function findCopy(session: Resource, name: string): ((receipt: Receipt) => void) | undefined {
  const entry = entriesOf(session).findLast((each) => nameIn(each) === name);
  if (entry !== undefined) return (receipt) => void (entry.onSettled = () => receipt(isReceived(entry)));
  const parcel = parcelsOf(session).findLast((each) => nameIn(each) === name);
  return parcel && ((receipt) => void (parcel.waiters ??= []).push(receipt));
}
