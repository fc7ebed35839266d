/** Decides where a message of an inbox goes, and turns the decision into effects. Spec: RFC 6121 §8, DESIGN D3, D7. Not
 *  here: the tables (machines/whether.ts, machines/which.ts), privacy lists (reach.ts), the offline store (offline.ts),
 *  what waits (held.ts), bounces (fate.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { chosenIn } from '../../../machines/which.ts';
import { idIn, mark } from '../archive/marked.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import type { Jid } from '../stanzas/jid.ts';
import { kindOf } from '../stanzas/kind.ts';
import { messageTypeOf } from '../stanzas/stanza.ts';
import type { Entry, Resource } from '../state/resources.ts';
import type { Task } from '../store/task.ts';
import { detached } from '../xml/detached.ts';
import { serialize } from '../xml/writer.ts';
import { copiesOf } from './carbons.ts';
import { isWaitedFor, lacks } from './choose.ts';
import { isAnyComing } from './coming.ts';
import { passesBy, unstorableKindOf } from './content.ts';
import { decisionOf } from './decision.ts';
import { advanceEntry, noteRefused } from './entries.ts';
import { aboutOf, bounceOverLimit, bounceUnstored, refuse, refuseUnknown, settle } from './fate.ts';
import { hold, put, schedule, withoutReleasing } from './held.ts';
import { catchUp, noteTakers } from './offer.ts';
import { isForAside, keep, noteCopied, stamp } from './offline.ts';
import { isKeptError, isRefusal, reachOf } from './reach.ts';
import type { Verdict } from './reach.ts';
import { addCopy, isUrgent, sendCopies, tracked } from './receipts.ts';
import { followUp, lostOn, superfluous } from './report.ts';
import { mayBeReturn } from './returned.ts';

/** Decides about a message, or has it wait for its turn; a task when it takes the store.
 *  @param xml the message, where it is written already */
export function decide(host: InboxHost, entry: Entry, message: Element, xml?: string): Task | undefined {
  const { account, senders, position, to } = entry;
  if (account.inbox.isBehind(senders, position)) return waitBehind(host, entry, message);
  // The account may be out of memory by now, and its name somebody else's.
  if (account.isLeaving && host.accounts.get(to.bare) !== account) {
    refuseUnknown(host, message, to);
    return noteRefused(host, entry);
  }
  const reach = reachOf(host, identified(host, entry, message), to);
  if (isSuperfluous(entry, reach)) {
    settle(host, message, to, superfluous);
    return noteRefused(host, entry);
  }
  if (isRefusal(reach)) {
    refuse(host, message, to, reach);
    return noteRefused(host, entry);
  }
  // The store hands out messages in the order in which it got them (RFC 6120 §10.1).
  if (reach.reach === 'store' && passesBy(message) === undefined && !account.inbox.mayStore(senders, position))
    return wait(host, entry, message);
  host.onDecision?.(decisionOf(host, message, to, reach));
  if (reach.reach === 'store') return store(host, message, to, entry);
  const isForAnybody = reach.reach === 'eligible';
  // Who is about to say that it is available may be the one to get it, or say that it wants none.
  if (isForAnybody && isAnyComing(account)) return wait(host, entry, message);
  const routes = chosenIn(messageTypeOf(message), reach);
  entry.xml = xml ?? serialize(message);
  return withoutReleasing(host, () => deliverTo(host, entry, message, routes, isForAnybody));
}

/** Only the first stanza of a shared message is archived, and the others get its identifier. */
export function identified(host: InboxHost, entry: Entry, message: Element): Element {
  if (entry.archived !== undefined && entry.siblings.length > 0 && idIn(message, entry.to.bare) === undefined)
    mark(host, message, '', entry.to.bare, entry.archived);
  return message;
}

/** Whether another stanza of the same message stands in for this one. */
const isSuperfluous = (entry: Entry, reach: Verdict): boolean =>
  entry.siblings.length > 1
  && (reach.reach === 'route'
    ? !lacks(reach.route, entry)
    : entry.siblings.some((other) => other !== entry && other.state.value !== 'returned'));

/** Gives each route a copy, behind what the inbox has had for longer. Where all are held back the message waits, since
 *  they may all have gone when they are ready.
 *  @param isForAnybody it is for the user, and not for the one resource that it names */
function deliverTo(
  host: InboxHost,
  entry: Entry,
  message: Element,
  routes: readonly Resource[],
  isForAnybody: boolean,
) {
  const { account, senders, position, to, xml } = entry;
  if (!isUrgent(entry)) for (const each of routes) catchUp(host, each, isForAnybody);
  if (account.inbox.isBehind(senders, position) || routes.every(isWaitedFor)) return wait(host, entry, message);
  const isForAll = isForAnybody || messageTypeOf(message) === 'chat';
  host.extensions.hasReached(account.jid, message, isForAll ? undefined : routes[0]);
  const carbons = account.resources.size > routes.length ? copiesOf(host, account, message, routes, xml) : [];
  for (const carbon of carbons) catchUp(host, carbon.route, isForAnybody);
  const holders = carbons.length === 0 ? routes : [...routes, ...carbons.map((carbon) => carbon.route)];
  entry.notice = host.push?.reached(account.jid, message, { routes: holders, isForAll });
  entry.about = aboutOf(host, message, to);
  const mayBeAside = isForAnybody && !holders.every((each) => each.isAvailable) && isForAside(host, entry, message);
  const stanza = { xml, kind: kindOf(message) };
  const copies = routes.map((each) => addCopy(host, entry, each, stanza, mayBeAside));
  for (const carbon of carbons) copies.push(addCopy(host, entry, carbon.route, carbon, mayBeAside));
  if (account.resources.size > 1 && entry.traits.isStorable)
    for (const { cursor } of holders) cursor.noteSent(position);
  sendCopies(host, copies);
  if (!isForAnybody && routes[0]?.isAway === true) noteTakers(host, entry);
}

/** Decides once more about a message whose copies are all lost. */
export function decideAgain(host: InboxHost, entry: Entry): Task | undefined {
  const message = parse(entry.xml);
  return prepareRepeat(host, message, entry) ? decide(host, entry, message) : noteRefused(host, entry);
}

/** Has a message that nobody has received say since when it has been on its way (XEP-0203).
 *  @returns false if it ends here instead: it was for the moment, or is an error that goes to the archive */
export function prepareRepeat(
  host: InboxHost,
  message: Element,
  { to, at, traits, notice }: Pick<Entry, 'to' | 'at' | 'traits' | 'notice'>,
): boolean {
  if (mayBeReturn(host, message, to)) {
    host.deliver(message, to);
    return false;
  }
  if (traits.isForTheMoment && !isKeptError(message, to)) {
    const session = host.accounts.get(to.bare)?.resources.get(to.resource ?? '');
    settle(host, message, to, lostOn(host, session, message));
    return false;
  }
  stamp(host, message, at);
  host.push?.repeated(message, notice);
  return true;
}

/** Holds a message back; later ones of its sender to the account wait behind it (RFC 6120 §10.1). */
export function wait(host: InboxHost, entry: Entry, message: Element): undefined {
  const { account, position, senders, to } = entry;
  const xml = (entry.xml = detached(serialize(message)));
  const held = parse(xml);
  const copies = host.copied.get(message);
  if (copies !== undefined) host.copied.set(held, copies);
  const onTurn = host.push?.held(message, held, to);
  if (entry.state.value === 'accepted') advanceEntry(host, entry, { type: 'message.held' });
  hold(host, account, { type: 'queued', position, length: xml.length, senders, entry, message: held, onTurn });
}

/** The earlier message may wait for a session that is away or has ended, though a client has connected since. */
function waitBehind(host: InboxHost, entry: Entry, message: Element): undefined {
  const { account, senders } = entry;
  wait(host, entry, message);
  const { inbox, resources } = account;
  if (!senders.some((sender) => inbox.waiting.first(sender)?.type === 'queued')) return;
  const mayGoOn = (each: Resource): boolean =>
    each.isHeldBack ? !isWaitedFor(each) : !each.isDraining && inbox.awaitsEnded(senders);
  if ([...resources.values()].some(mayGoOn)) schedule(host, account);
}

/** Has the store keep a message that no session takes.
 *  @param whenGuarded goes on where the account has privacy lists that nobody has asked */
export function* store(
  host: InboxHost,
  message: Element,
  to: Jid,
  entry: Entry | undefined,
  whenGuarded?: () => Task,
): Task {
  const rule = passesBy(message);
  if (rule !== undefined) {
    const reason = { code: 'not-storable', kind: unstorableKindOf(message) } as const;
    settle(host, message, to, { fate: 'dropped', rule, reason });
    return noteRefused(host, entry);
  }
  if (entry !== undefined) advanceEntry(host, entry, { type: 'store.asked' });
  const outcome = yield* keep(host, to.bare, message);
  if (outcome === 'stored') return hasBeenStored(host, message, to, entry);
  if (entry !== undefined) advanceEntry(host, entry, { type: 'store.refused' });
  if (outcome === 'guarded' && whenGuarded !== undefined) return yield* whenGuarded();
  if (outcome === 'full') bounceOverLimit(host, message, to);
  else if (outcome === 'no-account') refuseUnknown(host, message, to);
  else bounceUnstored(host, message, to);
  noteRefused(host, entry);
}

/** A message has been stored, also by who has archived it. Clients that get no messages by themselves have copies of
 *  them all the same (XEP-0280 §6). One that has come meanwhile has the message from the store. */
export function hasBeenStored(host: InboxHost, message: Element, to: Jid, entry: Entry | undefined): undefined {
  const account = host.accounts.get(to.bare);
  const sessions = [...(account?.resources.values() ?? [])];
  const others = sessions.filter(({ hasOptedOut }) => !hasOptedOut);
  const copies = account && sessions.length > 0 ? copiesOf(host, account, message, others, serialize(message)) : [];
  const optedOut = sessions.filter(({ hasOptedOut }) => hasOptedOut).map(({ jid }) => jid);
  // Observers learn the fate before its follow-ups.
  settle(host, message, to, { fate: 'stored', reason: { code: 'offline', optedOut } });
  if (host.push === undefined) followUp(host, message, to.bare, { code: 'push-skipped', why: 'off' });
  const copied = copies.map((copy) => copy.route);
  const notice = host.push?.reached(to.bare, message, { routes: [], isForAll: true, copies: copied });
  for (const copy of copies) {
    put(host, copy.route, tracked(copy.route, notice, copy));
    noteCopied(host, copy.route, message);
  }
  host.extensions.hasReached(to.bare, message);
  if (entry !== undefined) advanceEntry(host, entry, { type: 'store.confirmed' });
}
