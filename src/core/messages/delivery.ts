/** Runs the delivery machine of a resource: sends it its stored messages page by page, and releases what was held back
 *  behind them. Spec: XEP-0160, RFC 6120 §10.1, DESIGN D8, D10, D17. Not here: the states (machines/delivery.ts),
 *  storing (offline.ts), what is held (held.ts), full and dead sockets (congested.ts). @module */
import { parse } from 'ltx';
import { stepDelivery } from '../../../machines/delivery.ts';
import type { AnyDeliveryEvent } from '../../../machines/delivery.ts';
import type { TimerEvent } from '../../../machines/step.ts';
import { release } from '../accounts/account.ts';
import { textOf } from '../archive/marked.ts';
import { pageLengthOf } from '../config.ts';
import type { StreamId } from '../input.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { itemAgainst } from '../privacy/filter.ts';
import type { Resource } from '../state/resources.ts';
import type { Aside, OfflineMessage, OfflinePage } from '../store/store.ts';
import { advanceOutbox, whenReceived, write } from '../kernel/write.ts';
import { kinds } from '../stanzas/kind.ts';
import { parcelAs } from '../state/parcel.ts';
import { STORE_RETRY_MS } from '../store/task.ts';
import { schedule } from './held.ts';
import { followUp } from './report.ts';

/** Advances the delivery to a resource by one event and carries out what follows. */
export function advanceDelivery(host: InboxHost, resource: Resource, event: AnyDeliveryEvent | TimerEvent): void {
  // The full JID may belong to another session by now, to which observers would attribute the step.
  if (resource.delivery.value === 'closed') return;
  const { state, effects } = host.transit('delivery', resource.jid, stepDelivery, resource.delivery, event);
  resource.delivery = state;
  if (state.value === 'closed') host.cancelTimer(timerOf(resource));
  for (const effect of effects) {
    if (effect.type === 'readPage') readPage(host, resource);
    else if (effect.type === 'releaseHeld') schedule(host, resource.account);
    else if (effect.type === 'requestAck') advanceOutbox(host, resource, { type: 'ack.wanted' });
    else if (effect.type === 'deliverUnreceived') host.inboxes.toCatchUp.add(resource);
    else if (effect.type === 'cancelTimer') host.cancelTimer(waitOf(resource));
    else if (effect.type === 'startTimer') {
      const fired = (): void => advanceDelivery(host, resource, { type: effect.params.timer });
      host.startTimer(waitOf(resource), effect.params.delay, fired, host.config.offlineWait);
    }
  }
}

const waitOf = ({ generation }: Resource): string => `wait ${generation}`;

/** Begins the wait after which a resource gets what no client has received, with or without presence (DESIGN D17). To
 *  be called whenever the resource may have come to take messages, or to lack one. One that is held back needs no wait:
 *  it reads the store to its end in any case. */
export function beginWait(host: InboxHost, resource: Resource): void {
  const { account, cursor, delivery } = resource;
  if (host.config.offlineWait === undefined || delivery.value !== 'live' || !canFlush(resource)) return;
  const lacksStored = cursor.lacksStored && account.inbox.mayHaveUnreceivedStored;
  if (lacksStored || (!cursor.hasJoined && account.inbox.hasUnreceivedEntry))
    advanceDelivery(host, resource, { type: 'messages.unreceived' });
}

/** Ends that wait, if there is one. */
export function endWait(host: InboxHost, resource: Resource): void {
  if (resource.delivery.value === 'waiting') advanceDelivery(host, resource, { type: 'wait.ended' });
}

/** Sends a resource the stored messages that it has not had, before anything newer (THEOREMS T4). Each resource reads
 *  the store by itself, so one that does not read is in nobody's way. */
export function flush(host: InboxHost, resource: Resource): void {
  if (resource.isHeldBack || !resource.cursor.isDue(host.at)) return;
  advanceDelivery(host, resource, { type: 'messages.stored' });
}

/** A resource that has opted out takes nothing away from one that becomes available later (decision 0022). */
const isAvailableForStored = (resource: Resource): boolean => resource.isAvailable && !resource.hasOptedOut;

/** Tells later whether a resource has been available at any time since this call. It may be unavailable again before
 *  the store or its client has answered, and has had its messages all the same. */
export function watchAvailability(resource: Resource): () => boolean {
  const isAvailable = isAvailableForStored(resource);
  const { cursor } = resource;
  const { takeovers } = cursor;
  return () => isAvailable || isAvailableForStored(resource) || cursor.takeovers !== takeovers;
}

/** A session has come from another home: the stored messages that it was sent there are forgotten once it has them,
 *  and the next page follows. */
export function awaitStored(host: InboxHost, resource: Resource): void {
  const { account, cursor, isHeldBack } = resource;
  if (cursor.seen === 0 || !account.inbox.mayHaveStored) return isHeldBack ? endReading(host, resource) : undefined;
  if (cursor.seenAvailable !== 0 && !isAvailableForStored(resource))
    forget(host, resource, cursor.seenAvailable, 0, () => true);
  forget(host, resource, cursor.seen, isHeldBack ? undefined : 0);
}

const endReading = (host: InboxHost, resource: Resource): void =>
  advanceDelivery(host, resource, { type: 'reading.ended' });

/** Whether stored messages may go out on a route: it takes messages, and its client has not opted out. */
export const canFlush = (resource: Resource): boolean =>
  !resource.isDraining && !resource.hasOptedOut && resource.isReachable;

/** Reads the oldest messages. Only one page is on its way at a time, so a full store does not fill the memory. */
function readPage(host: InboxHost, resource: Resource): void {
  const { account, cursor } = resource;
  const request = { asked: account.inbox.storedVersion, wasAvailable: watchAvailability(resource) };
  const replied = (page?: OfflinePage): void => {
    // After a failure the held messages go out without another attempt, or each would wait for the store again.
    if (page === undefined) cursor.backOff(host.at + 1);
    if (page === undefined && canFlush(resource)) readLater(host, resource);
    if (page !== undefined && canFlush(resource)) sendPage(host, resource, page, request);
    else endReading(host, resource);
    release(host, account);
  };
  account.users += 1;
  const range = { maxBytes: pageLengthOf(host.config), ...(account.canSetAside && { after: cursor.seen }) };
  host.ask({ op: 'offline.read', account: account.jid, ...range }, replied, () => replied());
}

/** The store has failed, and no later message may come that would have it read again. */
function readLater(host: InboxHost, resource: Resource): void {
  host.cancelTimer(timerOf(resource));
  host.startTimer(timerOf(resource), '', () => void (canFlush(resource) && flush(host, resource)), STORE_RETRY_MS);
}

const timerOf = ({ generation }: Resource): string => `stored ${generation}`;

interface PageRequest {
  /** The version of the stored part when the page was asked for. */
  readonly asked: number;
  /** Whether the resource has been available since. */
  readonly wasAvailable: () => boolean;
}

function sendPage(host: InboxHost, resource: Resource, { messages, more }: OfflinePage, request: PageRequest): void {
  const { asked, wasAvailable } = request;
  const { account, cursor } = resource;
  for (const message of messages) {
    if (!isOwed(host, resource, message)) continue;
    const xml = textOf(host, account.jid, message);
    followUp(host, xml, account.jid, { code: 'sent-from-store', session: resource.jid });
    write(host, resource, parcelAs(kinds.stored, xml));
    // A write that overflows the queue ends the session, and the emptied queue would pass for a receipt.
    if (!canFlush(resource)) return endReading(host, resource);
  }
  // Nothing new: what was set aside when this resource had it is still there, and may be its own by now.
  const upTo = messages.at(-1)?.sequence ?? (account.canSetAside ? cursor.seen : 0);
  cursor.notePage(upTo, wasAvailable());
  if (upTo === 0) account.inbox.noteEmptied(asked);
  else forget(host, resource, upTo, more ? undefined : asked, wasAvailable);
  if (more) {
    advanceDelivery(host, resource, { type: 'page.sent' });
    return reportAckDelay(host, resource);
  }
  cursor.noteRead(asked);
  advanceDelivery(host, resource, {
    type: asked === account.inbox.storedVersion ? 'reading.ended' : 'page.outdated',
  });
}

/** Tells the delivery machine if the outbox waits before it requests an acknowledgement. */
export function reportAckDelay(host: InboxHost, resource: Resource): void {
  if (resource.isHeldBack && resource.outbox?.state.value === 'due')
    advanceDelivery(host, resource, { type: 'ack.delayed' });
}

/** Whether a resource has not had a message yet, also when it was here before, and may have it. */
function isOwed(host: InboxHost, resource: Resource, message: OfflineMessage): boolean {
  const { xml, aside } = message;
  if (resource.cursor.hasHad(message)) return false;
  if (aside !== undefined && (aside.at < oldest(host) || aside.had.includes(resource.resourcepart))) return false;
  // What is stored is asked about once more: its sender may have been blocked since (XEP-0191 §3.3).
  const item = resource.account.privacy && itemAgainst(host, resource, parse(xml));
  if (item) followUp(host, xml, resource.account.jid, { code: 'blocked-in-store', session: resource.jid, item });
  return item === undefined;
}

/** Has the store forget messages once they have been received, or set them aside unless the resource was available.
 *  If they do not leave, or are not forgotten, they are sent to another resource a second time rather than lost.
 *  @param all the version of the stored part when these were all there were; undefined when another page follows */
function forget(
  host: InboxHost,
  resource: Resource,
  upTo: number,
  all: number | undefined,
  wasAvailable = watchAvailability(resource),
): void {
  const { account, cursor } = resource;
  let aside: Aside | undefined;
  account.users += 1;
  const turnPage = (goesOn: boolean): void =>
    advanceDelivery(host, resource, { type: goesOn ? 'page.confirmed' : 'reading.ended' });
  const forgotten = (): void => {
    if (all === undefined) turnPage(canFlush(resource));
    else if (aside === undefined) account.inbox.noteEmptied(all);
    else account.inbox.noteSetAside(all);
    release(host, account);
  };
  const failed = (): void => {
    // On a full disk the store can still be read. The next resource that reads it has these messages forgotten.
    cursor.invalidate();
    const goesOn = all === undefined && account.canSetAside && canFlush(resource);
    if (!goesOn) cursor.backOff(host.at + STORE_RETRY_MS);
    if (!goesOn && !resource.isDraining && resource.isReachable) readLater(host, resource);
    if (all === undefined) turnPage(goesOn);
    release(host, account);
  };
  const remove = (after?: StreamId): void => {
    aside = account.canSetAside && !wasAvailable() ? asideOf(host, [resource.resourcepart]) : undefined;
    host.ask({ op: 'offline.remove', account: account.jid, upTo, ...(aside && { aside }) }, forgotten, failed, after);
  };
  // A client that acknowledges has them when it says so; of others no more is known than that they were written.
  if (resource.outbox === undefined) remove(resource.stream.id);
  else whenReceived(resource, (isReceived) => (isReceived ? remove() : failed()));
}

/** Who has had what is to be set aside, and how long it is kept. */
export const asideOf = (host: InboxHost, had: readonly string[]): Aside => ({
  had,
  at: host.at,
  since: oldest(host),
  limit: host.config.offlineLimit,
});

/** What was set aside before this time is out of date. */
const oldest = ({ at, config: { asideTime = 0 } }: InboxHost): number => at - asideTime;
