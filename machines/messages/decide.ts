/** Decides where a message of an inbox goes, or has it wait for its turn. Spec: RFC 6121 §8, RFC 6120 §10.1, DESIGN D3,
 *  D7. Not here: the tables (whether.ts, which.ts), what waits (held.ts). @module */
import { chosenIn } from '../which.ts';
import { isOutdated, isWaitedFor } from './choose.ts';
import { addCopy, isForAside, isUrgent, sendCopies } from './copies.ts';
import { advanceEntry, noteRefused } from './entries.ts';
import { hold, schedule } from './held.ts';
import type { Entry, Host, Session } from './host.ts';
import { catchUp, noteTakers } from './offer.ts';

const NONE: readonly never[] = [];

/** Decides about a message, or has it wait for its turn.
 *  @param text the message, where the host has written it already
 *  @returns what the host's `store` has returned, if the message goes there */
export function decide<Work>(host: Host<Work>, entry: Entry, message: unknown, text?: string): Work | undefined {
  const { ports } = host;
  const { account, senders, position } = entry;
  if (account.inbox.isBehind(senders, position)) return waitBehind(host, entry, message);
  const reach = ports.reachOf(entry, message);
  if (reach === undefined) return noteRefused(host, entry);
  // The store hands out messages in the order in which it got them (RFC 6120 §10.1).
  if (reach.reach === 'store' && ports.wouldStore(entry, message) && !account.inbox.mayStore(senders, position))
    return wait(host, entry, message);
  ports.decided?.(entry, message, reach);
  if (reach.reach === 'store') return ports.store(entry, message);
  const isForAnybody = reach.reach === 'eligible';
  // Who is about to say that it is available may be the one to get it, or say that it wants none.
  if (isForAnybody && ports.isAnyComing?.(account) === true) return wait(host, entry, message);
  const routes = chosenIn(entry.traits.routingType, reach);
  if (!entry.traits.isStorable)
    entry.fallbacks = isForAnybody
      ? reach.routes.filter((each) => !routes.includes(each)).map((each) => each.resourcepart)
      : NONE;
  return deliverTo(host, entry, message, routes, isForAnybody, text);
}

/** Gives each route a copy, behind what the inbox has had for longer. Where all are held back the message waits, since
 *  they may all have gone when they are ready.
 *  @param isForAnybody it is for the user, and not for the one resource that it names */
function deliverTo(
  host: Host,
  entry: Entry,
  message: unknown,
  routes: readonly Session[],
  isForAnybody: boolean,
  text: string | undefined,
): undefined {
  const { account, senders, position } = entry;
  if (!isUrgent(entry)) for (const each of routes) catchUp(host, each, isForAnybody);
  if (account.inbox.isBehind(senders, position) || routes.every(isWaitedFor)) return wait(host, entry, message);
  if (isForAnybody && entry.isForOneSession) entry.isRedirected = true;
  const carbons = host.ports.carbonsOf?.(entry, message, routes, isForAnybody, text) ?? NONE;
  for (const carbon of carbons) catchUp(host, carbon.route, isForAnybody);
  const holders = carbons.length === 0 ? routes : [...routes, ...carbons.map((carbon) => carbon.route)];
  const content = host.ports.contentOf(entry, message, holders, isForAnybody);
  const mayBeAside = isForAnybody && !holders.every((each) => each.isAvailable) && isForAside(host, entry, message);
  const copies = routes.map((each) => addCopy(host, entry, each, content, mayBeAside));
  for (const carbon of carbons) copies.push(addCopy(host, entry, carbon.route, carbon, mayBeAside));
  if (account.resources.size > 1 && entry.traits.isStorable)
    for (const { cursor } of holders) cursor.noteSent(position);
  sendCopies(host, copies);
  if (!isForAnybody && routes[0]?.isAway === true) noteTakers(host, entry);
}

/** Decides once more about a message whose copies are all lost. */
export function decideAgain<Work>(host: Host<Work>, entry: Entry): Work | undefined {
  const message = host.ports.repeat(entry, isOutdated(host, entry));
  return message === undefined ? noteRefused(host, entry) : decide(host, entry, message);
}

/** Holds a message back; later ones of its sender to the account wait behind it (RFC 6120 §10.1). */
export function wait(host: Host, entry: Entry, given: unknown): undefined {
  const { account, position, senders } = entry;
  const { message, onTurn } = host.ports.keep(entry, given);
  if (entry.state.hasTag('accepted')) advanceEntry(host, entry, { type: 'message.held' });
  hold(host, account, { type: 'queued', position, length: entry.size, senders, entry, message, onTurn });
}

/** The earlier message may wait for a session that is away or has ended, though a client has connected since. */
function waitBehind(host: Host, entry: Entry, message: unknown): undefined {
  const { account, senders } = entry;
  wait(host, entry, message);
  const { inbox, resources } = account;
  if (!senders.some((sender) => inbox.waiting.first(sender)?.type === 'queued')) return;
  const mayGoOn = (each: Session): boolean =>
    each.isHeldBack ? !isWaitedFor(each) : !each.isDraining && inbox.awaitsEnded(senders);
  if ([...resources.values()].some(mayGoOn)) schedule(host, account);
}
