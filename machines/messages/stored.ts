/** Runs the delivery machine of a resource: sends it its stored messages page by page, and releases what was held back
 *  behind them. Spec: XEP-0160, RFC 6120 §10.1, DESIGN D8, D10, D17. Not here: the states (machines/delivery.ts),
 *  what is held (held.ts), the store and the sockets (the host). @module */
import { stepDelivery } from '../delivery.ts';
import type { AnyDeliveryEvent } from '../delivery.ts';
import type { TimerEvent } from '../step.ts';
import { STORE_RETRY_MS } from './cursor.ts';
import type { StoredMessage } from './cursor.ts';
import { AVAILABLE, isAvailableForStored, markAvailability, wasAvailable } from './entry.ts';
import { schedule } from './held.ts';
import type { Entry, Host, Read, Removal, Session, SessionTimer } from './host.ts';

/** Whether a delivery machine holds stanzas back. */
export const holdsBack = ({ value }: Session['delivery']): boolean =>
  value !== 'live' && value !== 'waiting' && value !== 'closed';

/** Advances the delivery to a resource by one event and carries out what follows. */
export function advanceDelivery(host: Host, resource: Session, event: AnyDeliveryEvent | TimerEvent): void {
  // The full JID may belong to another session by now, to which observers would attribute the step.
  if (resource.delivery.value === 'closed') return;
  const { state, effects } = host.transit('delivery', resource.jid, stepDelivery, resource.delivery, event);
  resource.delivery = state;
  const { ports } = host;
  if (state.value === 'closed') ports.cancelTimer(resource, 'storeRetry');
  for (const { type } of effects) {
    if (type === 'readPage') {
      ports.readStored(resource, { version: resource.account.inbox.storedVersion, mark: markAvailability(resource) });
    } else if (type === 'releaseHeld') schedule(host, resource.account);
    else if (type === 'requestAck') ports.requestAck(resource);
    else if (type === 'deliverUnreceived') host.inboxes.toCatchUp.add(resource);
    else if (type === 'cancelTimer' || type === 'startTimer') ports[type](resource, 'offlineWait');
  }
}

const waitOver = { type: 'xstate.after.offlineWait.delivery.waiting' } as const;

/** A timer of a session has run out. */
export function expire(host: Host, resource: Session, timer: SessionTimer): void {
  if (timer === 'offlineWait') advanceDelivery(host, resource, waitOver);
  else if (canFlush(resource)) flush(host, resource);
}

/** Begins the wait after which a resource gets what no client has received, with or without presence (DESIGN D17). To
 *  be called whenever the resource may have come to take messages, or to lack one. One that is held back needs no wait:
 *  it reads the store to its end in any case. */
export function beginWait(host: Host, resource: Session): void {
  const { account, cursor, delivery } = resource;
  if (host.ports.limits.offlineWait === undefined || delivery.value !== 'live' || !canFlush(resource)) return;
  const lacksStored = cursor.lacksStored && account.inbox.mayHaveUnreceivedStored;
  if (lacksStored || (!cursor.hasJoined && account.inbox.hasUnreceivedEntry))
    advanceDelivery(host, resource, { type: 'messages.unreceived' });
}

/** Ends that wait, if there is one. */
export function endWait(host: Host, resource: Session): void {
  if (resource.delivery.value === 'waiting') advanceDelivery(host, resource, { type: 'wait.ended' });
}

/** Sends a resource the stored messages that it has not had, before anything newer (THEOREMS T4). Each resource reads
 *  the store by itself, so one that does not read is in nobody's way. */
export function flush(host: Host, resource: Session): void {
  if (resource.isHeldBack || !resource.cursor.isDue(host.at)) return;
  advanceDelivery(host, resource, { type: 'messages.stored' });
}

/** A session has come from another home: the stored messages that it was sent there are forgotten once it has them,
 *  and the next page follows. */
export function awaitStored(host: Host, resource: Session): void {
  const { account, cursor, isHeldBack } = resource;
  if (cursor.seen === 0 || !account.inbox.mayHaveStored) return isHeldBack ? endReading(host, resource) : undefined;
  if (cursor.seenAvailable !== 0 && !isAvailableForStored(resource))
    host.ports.awaitReceipt(resource, { upTo: cursor.seenAvailable, all: 0, mark: AVAILABLE });
  const all = isHeldBack ? undefined : 0;
  host.ports.awaitReceipt(resource, { upTo: cursor.seen, all, mark: markAvailability(resource) });
}

const endReading = (host: Host, resource: Session): void => advanceDelivery(host, resource, { type: 'reading.ended' });

/** Whether stored messages may go out on a route: it takes messages, and its client has not opted out. */
export const canFlush = (resource: Session): boolean =>
  !resource.isDraining && !resource.hasOptedOut && resource.isReachable;

/** The oldest stored messages that a session has not read, and whether there are others. */
export interface Page {
  readonly messages: readonly StoredMessage[];
  readonly more: boolean;
}

/** Takes the answer to `readStored`. Only one page is on its way at a time, so a full store does not fill the memory.
 *  @param page undefined if the store has failed */
export function takePage(host: Host, resource: Session, read: Read, page: Page | undefined): void {
  // After a failure the held messages go out without another attempt, or each would wait for the store again.
  if (page === undefined) resource.cursor.backOff(host.at + 1);
  if (page === undefined && canFlush(resource)) readLater(host, resource);
  if (page !== undefined && canFlush(resource)) sendPage(host, resource, page, read);
  else endReading(host, resource);
}

/** The store has failed, and no later message may come that would have it read again. */
function readLater({ ports }: Host, resource: Session): void {
  ports.cancelTimer(resource, 'storeRetry');
  ports.startTimer(resource, 'storeRetry');
}

function sendPage(host: Host, resource: Session, { messages, more }: Page, { version, mark }: Read): void {
  const { account, cursor, resourcepart } = resource;
  for (const message of messages) {
    // The resource may have had it in an earlier session, too.
    if (cursor.hasHad(message) || message.aside?.had.includes(resourcepart) === true) continue;
    host.ports.writeStored(resource, message);
    // A write that overflows the queue ends the session, and the emptied queue would pass for a receipt.
    if (!canFlush(resource)) return endReading(host, resource);
  }
  // Nothing new: what was set aside when this resource had it is still there, and may be its own by now.
  const upTo = messages.at(-1)?.sequence ?? (account.canSetAside ? cursor.seen : 0);
  cursor.notePage(upTo, wasAvailable(resource, mark));
  if (upTo === 0) account.inbox.noteEmptied(version);
  else host.ports.awaitReceipt(resource, { upTo, ...(!more && { all: version }), mark });
  if (more) return advanceDelivery(host, resource, { type: 'page.sent' });
  cursor.noteRead(version);
  const isOutdated = version !== account.inbox.storedVersion;
  advanceDelivery(host, resource, { type: isOutdated ? 'page.outdated' : 'reading.ended' });
}

/** Takes the answer to `awaitReceipt`: the store forgets what was received, or sets it aside unless the resource was
 *  available. What is not received, or not forgotten, is sent to another resource a second time rather than lost. */
export function takeReceipt(host: Host, resource: Session, removal: Removal, isReceived: boolean): void {
  if (!isReceived) return endRemoval(host, resource, removal, false);
  const isAside = resource.account.canSetAside && !wasAvailable(resource, removal.mark);
  host.ports.removeStored(resource, { ...removal, isAside });
}

/** Takes the answer to `removeStored`. */
export function endRemoval(host: Host, resource: Session, { all, isAside }: Removal, isDone: boolean): void {
  const { account, cursor } = resource;
  const goesOn = all === undefined && (isDone || account.canSetAside) && canFlush(resource);
  if (!isDone) {
    // On a full disk the store can still be read. The next resource that reads it has these messages forgotten.
    cursor.invalidate();
    if (!goesOn) cursor.backOff(host.at + STORE_RETRY_MS);
    if (!goesOn && !resource.isDraining && resource.isReachable) readLater(host, resource);
  }
  if (all === undefined) advanceDelivery(host, resource, { type: goesOn ? 'page.confirmed' : 'reading.ended' });
  else if (isDone && isAside === true) account.inbox.noteSetAside(all);
  else if (isDone) account.inbox.noteEmptied(all);
}

/** Has the store keep a message for the first client that becomes available. Nobody waits for the store: the message is
 *  delivered, whatever becomes of this. */
export function setAside(host: Host, entry: Entry): void {
  const { account, receivers } = entry;
  const aside = host.ports.asideOf(entry);
  if (aside === undefined) return;
  const had = [...aside.denied, ...receivers];
  const sessions = [...account.resources.values()];
  // Those that have had all before it have had all with it, and need not read the store.
  const isUpToDate = ({ isHeldBack, cursor }: Session): boolean => !isHeldBack && !cursor.lacksStored;
  const upToDate = sessions.filter((session) => receivers.includes(session.resourcepart) && isUpToDate(session));
  account.inbox.noteStored('aside');
  for (const { cursor } of upToDate) cursor.noteRead(account.inbox.storedVersion);
  aside.store(had);
  for (const other of sessions)
    if (!had.includes(other.resourcepart) && isAvailableForStored(other)) flush(host, other);
}
