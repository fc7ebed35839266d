/** What a server's account has beyond the state of `stepAccount`, as JSON: sockets, places in the archive, and work
 *  that is due. A message is its position. Not here: the step (server-step.ts). @module */
import type { EffectCollector } from '../../../machines/account/host.ts';
import type { MessageCopy, MessageEntry, SessionRecord } from '../../../machines/account/records.ts';
import type { Parcel } from '../../../machines/messages/entry.ts';
import type { Account, Host, Session } from '../../../machines/messages/host.ts';
import { SocketQueue } from '../../../machines/sessions/socket-queue.ts';
import { stepStall } from '../../../machines/sessions/stall.ts';
import { resolve } from '../../../machines/resource/saved.ts';

interface SavedSocket {
  readonly session: string;
  readonly confirms: boolean;
  readonly isLost: boolean;
  readonly stall: SocketQueue['stall']['value'];
  readonly counts: SocketQueue['counts'];
  /** One without a position is no copy of a message that is still owed. */
  readonly parcels: readonly (Pick<Parcel, 'sequence'> & { position?: number; mark?: number | undefined })[];
}

export interface ServerPart {
  readonly canSetAside: boolean;
  /** Stored messages go out after a wait (DESIGN D17). */
  readonly hasWait: boolean;
  readonly isOfferDue: boolean;
  /** The messages that can't wait for an ended session's socket. */
  readonly urgent: readonly number[];
  readonly hasTurn: boolean;
  readonly archived: readonly number[];
  readonly archiving: readonly number[];
  readonly leftBehind: readonly (readonly [position: number, isAwaited: boolean])[];
  readonly sockets: readonly SavedSocket[];
}

/** Reads that part of the account of any host.
 *  @param sessions by their ids */
export function saveServerPart(host: Host, account: Account, sessions: ReadonlyMap<string, Session>): ServerPart {
  const { inbox, canSetAside } = account;
  return {
    canSetAside,
    hasWait: host.ports.limits.offlineWait !== undefined,
    isOfferDue: inbox.isOfferDue,
    urgent: inbox.entries().flatMap((entry) => (host.ports.mayWait(entry) ? [] : entry.position)),
    hasTurn: host.inboxes.due.get(account)?.hasTurn === true,
    archived: inbox.entries().flatMap(({ isArchived, position }) => (isArchived ? position : [])),
    archiving: inbox.waiting.all().flatMap(({ type, position }) => (type === 'archiving' ? position : [])),
    leftBehind: inbox.orphans.map(([{ position }, isAwaited]) => [position, isAwaited]),
    sockets: [...sessions].flatMap(([id, { socket }]) => (socket === undefined ? [] : saveSocket(id, socket))),
  };
}

const saveSocket = (session: string, { confirms, isLost, stall, counts, parcels }: SocketQueue): SavedSocket => ({
  session,
  confirms,
  isLost,
  stall: stall.value,
  counts,
  parcels: (parcels as readonly MessageCopy[]).map((copy) => {
    const { sequence, entry, mark } = copy as Partial<MessageCopy>;
    return entry?.copies.includes(copy) === true ? { sequence, position: entry.position, mark } : { sequence };
  }),
});

export const entryAt = ({ account }: EffectCollector, position: number): MessageEntry =>
  account.inbox.entries().find((entry) => entry.position === position) as MessageEntry;

/** Adds that part to an account that has just been loaded. */
export function loadServerPart(host: EffectCollector, part: ServerPart): void {
  const { account } = host;
  const { inbox } = Object.assign(account, { canSetAside: part.canSetAside });
  if (!part.hasWait) Object.assign(host.limits, { offlineWait: undefined });
  if (part.hasTurn) host.inboxes.dueIn(account).hasTurn = true;
  inbox.isOfferDue = part.isOfferDue;
  for (const entry of inbox.entries()) {
    const { position, senders } = Object.assign(entry, { isArchived: part.archived.includes(entry.position) });
    if (part.archiving.includes(position)) inbox.hold({ type: 'archiving', position, length: 0, senders, entry });
  }
  for (const saved of part.sockets) loadSocket(host, saved);
  inbox.orphans = part.leftBehind.map(([position, isAwaited]) => [entryAt(host, position), isAwaited]);
}

function loadSocket(host: EffectCollector, saved: SavedSocket): void {
  const session = host.account.sessions.get(saved.session) as SessionRecord;
  const socket = (session.socket = new SocketQueue(saved.session, saved.confirms, host));
  for (const { sequence = 0, position, mark } of saved.parcels) {
    const copy = position === undefined ? undefined : host.createCopy(entryAt(host, position), session, false, mark);
    copy?.entry.restore(copy.entry.state, [...copy.entry.copies, copy]);
    socket.counts = [sequence, 0];
    socket.attach(copy ?? { receipt: undefined });
  }
  [socket.counts, socket.isLost] = [saved.counts, saved.isLost];
  socket.stall = resolve(stepStall, { value: saved.stall, context: {} });
}
