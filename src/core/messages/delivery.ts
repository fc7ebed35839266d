/** Runs the delivery machine of a resource: sends it its stored messages page by page, and releases what was held back
 *  behind them. Spec: XEP-0160, RFC 6120 §10.1, DESIGN D8, D10. Not here: the states (machines/delivery.ts), storing
 *  (offline.ts), what is held (held.ts), full and dead sockets (congested.ts). @module */
import { parse } from 'ltx';
import { stepDelivery } from '../../../machines/delivery.ts';
import { isWaiting } from '../stanzas/time.ts';
import type { DeliveryEvent } from '../../../machines/delivery.ts';
import { release } from '../accounts/account.ts';
import { textOf } from '../archive/marked.ts';
import { pageLengthOf } from '../config.ts';
import type { StreamId } from '../input.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { itemAgainst } from '../privacy/filter.ts';
import type { Resource } from '../state/resources.ts';
import type { Aside, OfflineMessage, OfflinePage } from '../store/store.ts';
import { advanceOutbox, whenReceived, write } from '../kernel/write.ts';
import { Recent } from '../recent.ts';
import { STORE_RETRY_MS } from '../store/task.ts';
import { resume } from './held.ts';
import { followUp } from './report.ts';

/** Unconfirmed pages that a resource remembers. Mostly there is one; messages of an older one may come twice. */
const MOST_PAGES = 4;

/** Advances the delivery to a resource by one event and carries out what follows. */
export function advanceDelivery(kernel: Kernel, resource: Resource, event: DeliveryEvent): void {
  // The full JID may belong to another session by now, to which observers would attribute the step.
  if (resource.delivery.value === 'closed') return;
  const { state, effects } = kernel.transit('delivery', resource.jid, stepDelivery, resource.delivery, event);
  resource.delivery = state;
  if (state.value === 'closed') kernel.cancelTimer(timerOf(resource));
  for (const { type } of effects) {
    if (type === 'readPage') readPage(kernel, resource);
    else if (type === 'releaseHeld') resume(kernel, resource.account);
  }
}

/** Whether the store may have messages that a resource has not had, and may be asked for them now. */
export const isBehind = (kernel: Kernel, { account: { inbox }, cursor }: Resource): boolean =>
  inbox.hasStoredBeyond(cursor.upTo) && !isWaiting(kernel.at, cursor.retryAt, STORE_RETRY_MS);

/** Sends a resource the stored messages that it has not had, before anything newer (THEOREMS T4). Each resource reads
 *  the store by itself, so one that does not read is in nobody's way. */
export function flush(kernel: Kernel, resource: Resource): void {
  if (resource.isHeldBack || !isBehind(kernel, resource)) return;
  advanceDelivery(kernel, resource, { type: 'messages.stored' });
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
export function awaitStored(kernel: Kernel, resource: Resource): void {
  const { account, cursor, isHeldBack } = resource;
  if (cursor.seen === 0 || !account.inbox.mayHaveStored) return isHeldBack ? endReading(kernel, resource) : undefined;
  if (cursor.seenAvailable !== 0 && !isAvailableForStored(resource))
    forget(kernel, resource, cursor.seenAvailable, 0, () => true);
  forget(kernel, resource, cursor.seen, isHeldBack ? undefined : 0);
}

const endReading = (kernel: Kernel, resource: Resource): void =>
  advanceDelivery(kernel, resource, { type: 'reading.ended' });

/** Whether stored messages may go out on a route: it takes messages, and its client has not opted out. */
const canFlush = (resource: Resource): boolean => !resource.isDraining && !resource.hasOptedOut && resource.isReachable;

/** Reads the oldest messages. Only one page is on its way at a time, so a full store does not fill the memory. */
function readPage(kernel: Kernel, resource: Resource): void {
  const { account, cursor } = resource;
  const request = { asked: account.inbox.storedVersion, wasAvailable: watchAvailability(resource) };
  const replied = (page?: OfflinePage): void => {
    // After a failure the held messages go out without another attempt, or each would wait for the store again.
    if (page === undefined) cursor.retryAt = kernel.at + 1;
    if (page === undefined && canFlush(resource)) readLater(kernel, resource);
    if (page !== undefined && canFlush(resource)) sendPage(kernel, resource, page, request);
    else endReading(kernel, resource);
    release(kernel, account);
  };
  account.users += 1;
  const range = { maxBytes: pageLengthOf(kernel.config), ...(account.canSetAside && { after: cursor.seen }) };
  kernel.ask({ op: 'offline.read', account: account.jid, ...range }, replied, () => replied());
}

/** The store has failed, and no later message may come that would have it read again. */
function readLater(kernel: Kernel, resource: Resource): void {
  kernel.cancelTimer(timerOf(resource));
  kernel.startTimer(timerOf(resource), '', () => void (canFlush(resource) && flush(kernel, resource)), STORE_RETRY_MS);
}

const timerOf = ({ generation }: Resource): string => `stored ${generation}`;

interface PageRequest {
  /** The version of the stored part when the page was asked for. */
  readonly asked: number;
  /** Whether the resource has been available since. */
  readonly wasAvailable: () => boolean;
}

function sendPage(kernel: Kernel, resource: Resource, { messages, more }: OfflinePage, request: PageRequest): void {
  const { asked, wasAvailable } = request;
  const { account, cursor } = resource;
  const texts = messages.map((message) => textOf(kernel, account.jid, message));
  if (resource.outbox === undefined) cursor.pages = [...cursor.pages.slice(1 - MOST_PAGES), new Set(texts)];
  for (const [at, message] of messages.entries()) {
    if (!isOwed(kernel, resource, message)) continue;
    followUp(kernel, texts[at] ?? '', account.jid, { code: 'sent-from-store', session: resource.jid });
    write(kernel, resource, texts[at] ?? '');
    // A write that overflows the queue ends the session, and the emptied queue would pass for a receipt.
    if (!canFlush(resource)) return endReading(kernel, resource);
  }
  // Nothing new: what was set aside when this resource had it is still there, and may be its own by now.
  const upTo = messages.at(-1)?.sequence ?? (account.canSetAside ? cursor.seen : 0);
  cursor.seen = Math.max(cursor.seen, upTo);
  if (wasAvailable()) cursor.seenAvailable = cursor.seen;
  if (upTo === 0) account.inbox.noteEmptied(asked);
  else forget(kernel, resource, upTo, more ? undefined : asked, wasAvailable);
  if (more) {
    advanceDelivery(kernel, resource, { type: 'page.sent' });
    return requestPageAck(kernel, resource);
  }
  cursor.upTo = asked;
  advanceDelivery(kernel, resource, {
    type: asked === account.inbox.storedVersion ? 'reading.ended' : 'page.outdated',
  });
}

/** The next page waits for the acknowledgement of this one, so that is requested without the usual delay. */
export function requestPageAck(kernel: Kernel, resource: Resource): void {
  if (resource.delivery.value === 'confirming' && resource.outbox?.state.value === 'due')
    advanceOutbox(kernel, resource, { type: 'ack.wanted' });
}

/** Whether a resource has not had a message yet, also when it was here before, and may have it. */
function isOwed(kernel: Kernel, resource: Resource, message: OfflineMessage): boolean {
  const { sequence, xml, aside, archived } = message;
  const { seen, copied, fetched } = resource.cursor;
  if (sequence <= seen || fetched?.has(archived) === true) return false;
  if (archived !== undefined && copied?.has(nameOf(archived)) === true) return false;
  if (aside !== undefined && (aside.at < oldest(kernel) || aside.had.includes(resource.resourcepart))) return false;
  // What is stored is asked about once more: its sender may have been blocked since (XEP-0191 §3.3).
  const item = resource.account.privacy && itemAgainst(kernel, resource, parse(xml));
  if (item) followUp(kernel, xml, resource.account.jid, { code: 'blocked-in-store', session: resource.jid, item });
  return item === undefined;
}

/** Has the store forget messages once they have been received, or set them aside unless the resource was available.
 *  If they do not leave, or are not forgotten, they are sent to another resource a second time rather than lost.
 *  @param all the version of the stored part when these were all there were; undefined when another page follows */
function forget(
  kernel: Kernel,
  resource: Resource,
  upTo: number,
  all: number | undefined,
  wasAvailable = watchAvailability(resource),
): void {
  const { account, cursor } = resource;
  const { pages } = cursor;
  let aside: Aside | undefined;
  account.users += 1;
  const turnPage = (goesOn: boolean): void =>
    advanceDelivery(kernel, resource, { type: goesOn ? 'page.confirmed' : 'reading.ended' });
  const forgotten = (): void => {
    cursor.pages = cursor.pages.filter((page) => !pages.includes(page));
    if (all === undefined) turnPage(canFlush(resource));
    else if (aside === undefined) account.inbox.noteEmptied(all);
    release(kernel, account);
  };
  const failed = (): void => {
    // On a full disk the store can still be read. The next resource that reads it has these messages forgotten.
    cursor.upTo = 0;
    const goesOn = all === undefined && account.canSetAside && canFlush(resource);
    if (!goesOn) cursor.retryAt = kernel.at + STORE_RETRY_MS;
    if (!goesOn && !resource.isDraining && resource.isReachable) readLater(kernel, resource);
    if (all === undefined) turnPage(goesOn);
    release(kernel, account);
  };
  const remove = (after?: StreamId): void => {
    aside = account.canSetAside && !wasAvailable() ? asideOf(kernel, [resource.resourcepart]) : undefined;
    kernel.ask({ op: 'offline.remove', account: account.jid, upTo, ...(aside && { aside }) }, forgotten, failed, after);
  };
  // A client that acknowledges has them when it says so; of others no more is known than that they were written.
  if (resource.outbox === undefined) remove(resource.stream.id);
  else whenReceived(resource, (isReceived) => (isReceived ? remove() : failed()));
}

/** Room for the names of all that the store can have for an account. */
export const noneCopied = ({ config }: Kernel): Recent<true> => new Recent(2 * config.offlineLimit);

/** An archived message as a resource remembers it; a handoff carries these names. */
export const nameOf = (archived: number): string => `archived ${archived}`;

/** Who has had what is to be set aside, and how long it is kept. */
export const asideOf = (kernel: Kernel, had: readonly string[]): Aside => ({
  had,
  at: kernel.at,
  since: oldest(kernel),
  limit: kernel.config.offlineLimit,
});

/** What was set aside before this time is out of date. */
const oldest = ({ at, config: { asideTime = 0 } }: Kernel): number => at - asideTime;
