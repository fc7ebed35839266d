/** Decides where a message of an inbox goes, or has it wait for its turn. Spec: RFC 6121 §8, RFC 6120 §10.1, DESIGN D3,
 *  D7. Not here: the tables (whether.ts, which.ts), what waits (held.ts). @module */
import { chosenFor, includeAway, isOutdated, isWaitedFor } from './choose.ts';
import { addCopy, isForAside, isUrgent, sendCopies } from './copies.ts';
import { advanceEntry, noteRefused } from './entries.ts';
import { hold, schedule } from '../order/held.ts';
import type { Entry, Host, Session } from '../host.ts';
import { catchUp, requeueForOffer } from './offer.ts';

const NONE: readonly never[] = [];

/** Sends a message to sessions or to the store, or holds it until that is possible.
 *  @returns the result of the host's `store`, if the message goes there */
export function decide<Work>(host: Host<Work>, entry: Entry): Work | undefined {
  const { ports } = host;
  const { account, senders, position, traits } = entry;
  if (account.inbox.isBehind(senders, position)) return waitBehind(host, entry);
  const reach = ports.routeOrRefuse(entry);
  if (reach === undefined) return noteRefused(host, entry);
  // The store returns messages in the order in which it got them, so earlier ones must go first (RFC 6120 §10.1).
  if (reach.reach === 'store' && (traits.isStorable || entry.isArchived) && !account.inbox.mayStore(senders, position))
    return wait(host, entry);
  ports.decided(entry, reach);
  if (reach.reach === 'store') return ports.store(entry);
  const isForAnySession = reach.reach === 'eligible';
  // A session's initial presence is still queued. Wait, because its priority may change the recipients.
  if (isForAnySession && ports.awaitInitialPresence(account)) return wait(host, entry);
  const best = chosenFor(entry, reach);
  const chosen = isForAnySession && !traits.isStorable ? includeAway(best, reach.routes) : best;
  if (!traits.isStorable)
    entry.fallbacks = isForAnySession
      ? reach.routes.filter((each) => !chosen.includes(each)).map((each) => each.resourcepart)
      : NONE;
  return deliverTo(host, entry, chosen, isForAnySession);
}

/** Gives each chosen session a copy, after the older messages that it lacks. If all chosen sessions are held back, the
 *  message waits without copies and is decided again, because they may have ended by then.
 *  @param isForAnySession the message goes to the user, and not to the one session that its address names */
function deliverTo(host: Host, entry: Entry, chosen: readonly Session[], isForAnySession: boolean): undefined {
  const { account, senders, position } = entry;
  if (!isUrgent(entry)) for (const each of chosen) catchUp(host, each, isForAnySession);
  if (account.inbox.isBehind(senders, position) || chosen.every(isWaitedFor)) return wait(host, entry);
  if (isForAnySession && entry.isForOneSession) entry.isRedirected = true;
  const carbons = host.ports.createCarbons(entry, chosen, isForAnySession);
  for (const carbon of carbons) catchUp(host, carbon.session, isForAnySession);
  const recipients = carbons.length === 0 ? chosen : [...chosen, ...carbons.map((carbon) => carbon.session)];
  const originals = host.ports.createCopies(entry, chosen, recipients, isForAnySession);
  const copies = carbons.length === 0 ? originals : [...originals, ...carbons];
  const mayBeAside = isForAnySession && !recipients.every((each) => each.isAvailable) && isForAside(host, entry);
  for (const copy of copies) addCopy(host, copy, mayBeAside);
  sendCopies(host, copies);
  if (!isForAnySession && chosen[0]?.isAway === true) requeueForOffer(host, entry);
}

/** Repeats the decision for a message whose copies are all lost. */
export function decideAgain<Work>(host: Host<Work>, entry: Entry): Work | undefined {
  return host.ports.prepareRedelivery(entry, isOutdated(host, entry)) ? decide(host, entry) : noteRefused(host, entry);
}

/** Holds a message in the backlog. Later messages from its sender to this account wait behind it (RFC 6120 §10.1). */
export function wait(host: Host, entry: Entry): undefined {
  const { account, position, senders } = entry;
  const onTurn = host.ports.onHeld(entry);
  if (entry.state.hasTag('accepted')) advanceEntry(host, entry, { type: 'message.held' });
  hold(host, account, { type: 'queued', position, length: entry.size, senders, entry, onTurn });
}

/** Holds a message behind an earlier one from its sender. That one may be waiting for a session that is away or has
 *  ended, so the backlog gets a pass if another client could take it now. */
function waitBehind(host: Host, entry: Entry): undefined {
  const { account, senders } = entry;
  wait(host, entry);
  const { inbox, resources } = account;
  if (!senders.some((sender) => inbox.waiting.first(sender)?.type === 'queued')) return;
  const mayGoOn = (each: Session): boolean =>
    each.isHeldBack ? !isWaitedFor(each) : !each.isDraining && inbox.awaitsEnded(senders);
  if ([...resources.values()].some(mayGoOn)) schedule(host, account);
}
