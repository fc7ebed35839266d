/** Runs the delivery machine of a resource: when it reads its stored messages, and when what was held back behind them
 *  is released. Spec: XEP-0160, RFC 6120 §10.1, DESIGN D8, D10, D17, D19. Not here: the states
 *  (machines/messages/delivery.ts), the pages (pages.ts), their receipts (removals.ts), what is held (held.ts).
 *  @module */
import { delaysIn, runsIn } from '../engine/delays.ts';
import { stepDelivery } from './delivery.ts';
import type { AnyDeliveryEvent } from './delivery.ts';
import { MAX_DELAY_MS, STORE_RETRY_MS } from '../resource/clock.ts';
import type { TimerEvent } from '../engine/step.ts';
import { isAvailableForStored, markAvailability } from './entry.ts';
import { schedule } from './held.ts';
import type { Entry, Host, Limits, Read, Session, SessionTimer } from './host.ts';
import { awaitsFetch, hasJoined, passesOverKept } from './joining.ts';

/** Advances the delivery to a resource by one event and carries out what follows. */
export function advanceDelivery(host: Host, resource: Session, event: AnyDeliveryEvent | TimerEvent): void {
  // The full JID may belong to another session by now, to which observers would attribute the step.
  if (resource.delivery.hasTag('closed')) return;
  host.steps.assertRunning(resource.account);
  const { state, effects } = host.transit('delivery', resource.jid, stepDelivery, resource.delivery, event);
  resource.delivery = state;
  const { ports } = host;
  if (state.hasTag('closed')) ports.cancelTimer(resource, 'storeRetry');
  for (const { type } of effects) {
    if (type === 'readPage') readPage(host, resource);
    else if (type === 'releaseHeld') schedule(host, resource.account);
    else if (type === 'requestAck') ports.requestAck(resource);
    else if (type === 'deliverUnreceived') host.inboxes.add('toCatchUp', resource);
    else if (type === 'cancelTimer' || type === 'startTimer') ports[type](resource, 'offlineWait');
    else if (type === 'startLimit') ports.startTimer(resource, 'offlineWaitLimit');
    else if (type === 'cancelLimit') ports.cancelTimer(resource, 'offlineWaitLimit');
  }
}

/** Reading the store takes the place of the wait, so the session is then offered what is in memory too (DESIGN D17). */
function readPage({ ports, inboxes }: Host, resource: Session): void {
  ports.readStored(resource, readOf(resource));
  const isAlone = resource.account.resources.size === 1;
  if (ports.limits.offlineWait !== undefined && !isAlone && !hasJoined(resource)) inboxes.add('toCatchUp', resource);
}

function readOf(resource: Session): Read {
  const { seen: after, lastHad } = resource.cursor;
  // Once the session knows its place, the store might not: that message may have been deleted since.
  const maySkip = passesOverKept(resource) && lastHad === 0;
  const version = resource.account.inbox.storedVersion;
  return { version, mark: markAvailability(resource), after, ...(maySkip && { maySkip }) };
}

/** In milliseconds. The limit begins within the wait's first length, so the wait takes ten lengths at most. */
export function delayOf(timer: SessionTimer, { offlineWait = 0 }: Limits): number {
  if (timer === 'storeRetry') return STORE_RETRY_MS;
  return timer === 'offlineWait' ? offlineWait : Math.min(9 * offlineWait, MAX_DELAY_MS);
}

const waits = delaysIn(stepDelivery.machine);

/** A timer of a session has run out. */
export function expire(host: Host, resource: Session, timer: SessionTimer): void {
  if (timer === 'offlineWait') {
    const wait = waits.find((each) => runsIn(stepDelivery.machine, each, resource.delivery));
    if (wait !== undefined) advanceDelivery(host, resource, wait.event);
  } else if (timer === 'offlineWaitLimit') advanceDelivery(host, resource, { type: 'limit.reached' });
  else if (canFlush(resource)) flush(host, resource);
}

/** Begins the wait after which a resource gets its earlier messages, with or without presence (DESIGN D17). To
 *  be called whenever the resource may have come to take messages, or to lack one. One that is held back needs no wait:
 *  it reads the store to its end in any case. */
export function beginWait(host: Host, resource: Session): void {
  const { account, cursor, delivery } = resource;
  if (host.ports.limits.offlineWait === undefined || !delivery.hasTag('live') || !canFlush(resource)) return;
  const { inbox, hasRanges } = account;
  // Without ranges, kept messages start no wait, or a script with a new name would get them at every login.
  const lacksStored = cursor.lacksStored && (hasRanges || inbox.mayHaveUnreceivedStored) && !awaitsFetch(resource);
  if (lacksStored || (!hasJoined(resource) && (hasRanges ? !inbox.isEmpty : inbox.hasUnreceivedEntry)))
    advanceDelivery(host, resource, { type: 'messages.unreceived' });
}

/** A client has sent a request other than a ping, so it may still be logging in (DESIGN D19).
 *  @returns whether that postpones anything */
export function postponeWait(host: Host, resource: Session): boolean {
  if (resource.isWaiting) advanceDelivery(host, resource, { type: 'request.received' });
  return resource.isWaiting;
}

/** Ends the wait, if there is one. */
export function endWait(host: Host, resource: Session): void {
  if (resource.isWaiting) advanceDelivery(host, resource, { type: 'wait.ended' });
}

/** Whether a session is to read the store before it gets anything newer. */
export const isBehindStore = (host: Host, resource: Session): boolean =>
  resource.cursor.isDue(host.at) && !awaitsFetch(resource);

/** Sends a resource the stored messages that it has not had, before anything newer (THEOREMS T4). Each resource reads
 *  the store by itself, so one that does not read is in nobody's way. */
export function flush(host: Host, resource: Session): void {
  if (resource.isHeldBack || !isBehindStore(host, resource)) return;
  advanceDelivery(host, resource, { type: 'messages.stored' });
}

/** The store may have more for a session that has read it already: an available one reads now, another after a wait. */
export function offerStored(host: Host, resource: Session): void {
  if (isAvailableForStored(resource) && !resource.isDraining) flush(host, resource);
  else beginWait(host, resource);
}

export const endReading = (host: Host, resource: Session): void =>
  advanceDelivery(host, resource, { type: 'reading.ended' });

/** Whether stored messages may go out on a route: it takes messages, and its client has not opted out. */
export const canFlush = (resource: Session): boolean =>
  !resource.isDraining && !resource.hasOptedOut && resource.isReachable;

/** The store has failed, and no later message may come that would have it read again. */
export function readLater({ ports }: Host, resource: Session): void {
  ports.cancelTimer(resource, 'storeRetry');
  ports.startTimer(resource, 'storeRetry');
}

/** Has the store keep a message for the first client that becomes available. Nobody waits for the store: the message is
 *  delivered, whatever becomes of this. */
export function setAside(host: Host, entry: Entry): void {
  const { account, receivers } = entry;
  const aside = host.ports.asideOf(entry);
  if (aside === undefined) return;
  // With ranges, a session whose filter denies the message leaves it alone when it reads the store.
  const had = account.hasRanges ? receivers : [...aside.denied, ...receivers];
  const sessions = [...account.resources.values()];
  // Those that have had all before it have had all with it, and need not read the store.
  const isUpToDate = ({ isHeldBack, cursor }: Session): boolean => !isHeldBack && !cursor.lacksStored;
  const upToDate = sessions.filter((session) => receivers.includes(session.resourcepart) && isUpToDate(session));
  account.inbox.noteStored('aside');
  for (const { cursor } of upToDate) cursor.noteRead(account.inbox.storedVersion);
  aside.store(had);
  for (const other of sessions) if (!had.includes(other.resourcepart)) offerStored(host, other);
}
