/** Decides where a message of an inbox goes, and turns the decision into effects. Spec: RFC 6121 §8, DESIGN D3, D7. Not
 *  here: the tables (machines/whether.ts, machines/which.ts), privacy lists (reach.ts), the offline store (offline.ts),
 *  what waits (held.ts), bounces (fate.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { which } from '../../../machines/which.ts';
import { idIn, mark } from '../archive/marked.ts';
import { invariant } from '../invariant.ts';
import { deliver, route } from '../kernel/destination.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import { messageTypeOf, readdressed } from '../stanzas/stanza.ts';
import type { OwedMessage, Receipt } from '../state/outbox.ts';
import type { Entry, Resource } from '../state/resources.ts';
import type { Task } from '../store/task.ts';
import { detached } from '../xml/detached.ts';
import { serialize } from '../xml/writer.ts';
import { copiesOf, isPrivate } from './carbons.ts';
import { isAnyComing } from './coming.ts';
import { isForTheMoment, isStorable, passesBy, unstorableKindOf } from './content.ts';
import { decisionOf } from './decision.ts';
import { admit, sharedOf } from './entries.ts';
import { aboutOf, bounceOverLimit, bounceUnstored, refuse, refuseUnknown, settle } from './fate.ts';
import { hold, isAwaited, put, resume, sendersOf, withoutReleasing } from './held.ts';
import { catchUp, noteTakers } from './offer.ts';
import { isForAside, keep, noteCopied, stamp } from './offline.ts';
import { isKeptError, isRefusal, reachOf } from './reach.ts';
import type { Verdict } from './reach.ts';
import { addCopy, putCopy, receiptOf, tracked } from './receipts.ts';
import { deliveredTo, followUp, lostOn, superfluous } from './report.ts';
import { isSigned, keptTextOf, mayBeReturn } from './returned.ts';
import { whenScreenable } from './screening.ts';

/** Delivers a message in its turn, or does what the rules say instead; a task when it takes the store.
 *  @param message its `from` is stamped
 *  @param to an address of a local account
 *  @param entry where it is in the inbox already
 *  @param xml the message, where it is written already */
export function deliverMessage(
  kernel: Kernel,
  message: Element,
  to: Jid,
  entry = admit(kernel, message, to, { shared: sharedOf(kernel, message, to) }),
  xml?: string,
): Task | undefined {
  if (entry !== undefined && isAwaited(entry.account, entry.senders, entry.position))
    return waitBehind(kernel, entry, message);
  // The account may be out of memory by now, and its name somebody else's.
  if (entry?.account.isLeaving === true && kernel.accounts.get(to.bare) !== entry.account) {
    refuseUnknown(kernel, message, to);
    return noteRefused(kernel, entry);
  }
  const reach = reachOf(kernel, identified(kernel, entry, message), to);
  if (entry !== undefined && isSuperfluous(entry, reach)) {
    settle(kernel, message, to, superfluous);
    return noteRefused(kernel, entry);
  }
  if (isRefusal(reach)) {
    // An error whose session has ended while it was held back is accepted anew, for the archive. It keeps its position,
    // or two errors of one sender would queue behind each other for ever.
    const isKept =
      entry?.state.value === 'queued' && reach.reason.code === 'no-such-session' && mayBeReturn(kernel, message, to);
    if (!isKept) refuse(kernel, message, to, reach);
    noteRefused(kernel, entry);
    return isKept ? kernel.wiring.acceptAgain(message, to, entry.position) : undefined;
  }
  // The store hands out messages in the order in which it got them (RFC 6120 §10.1).
  if (reach.reach === 'store' && entry?.account.inbox.awaitsAside(entry.senders, entry.position) === true)
    return wait(kernel, entry, message);
  kernel.onDecision?.(decisionOf(kernel, message, to, reach));
  if (reach.reach === 'store') return store(kernel, message, to, entry);
  invariant(entry !== undefined, 'an account with a session has an inbox');
  const isForAnybody = reach.reach === 'eligible';
  // Who is about to say that it is available may be the one to get it, or say that it wants none.
  if (isForAnybody && isAnyComing(entry.account)) return wait(kernel, entry, message);
  const routes = isForAnybody ? which(messageTypeOf(message), reach.routes) : [reach.route];
  entry.xml = xml ?? serialize(message);
  return withoutReleasing(kernel, entry.account, () => deliverTo(kernel, entry, message, routes, isForAnybody));
}

/** Only the first stanza of a shared message is archived, and the others get its identifier. */
function identified(kernel: Kernel, entry: Entry | undefined, message: Element): Element {
  if (entry?.archived !== undefined && entry.siblings.length > 0 && idIn(message, entry.to.bare) === undefined)
    mark(kernel, message, '', entry.to.bare, entry.archived);
  return message;
}

/** Whether another stanza of the same message stands in for this one. */
const isSuperfluous = (entry: Entry, reach: Verdict): boolean =>
  entry.siblings.length > 1
  && (reach.reach === 'route'
    ? entry.hasReached(reach.route)
    : entry.siblings.some((other) => other !== entry && other.state.value !== 'returned'));

/** A message that is bounced or dropped leaves the inbox, if it is in one. */
export const noteRefused = (kernel: Kernel, entry: Entry | undefined): undefined =>
  void (entry && kernel.wiring.inbox(entry, { type: 'message.refused' }));

/** Delivers one of many copies. What is for the moment, and for a resource that waits for nothing, needs neither an
 *  element of its own nor a place in the inbox; any other copy is a message like others.
 *  @param message has no `to`, and needs no children where `whole` gives them
 *  @param write writes it for an address */
export function deliverCopy(
  kernel: Kernel,
  message: Element,
  to: Jid,
  write: (to: string) => string,
  whole = (): Element => message,
): Task | undefined {
  const session = kernel.accounts.get(to.bare)?.resources.get(to.resource ?? '');
  if (session === undefined || !isReady(session, message))
    return deliverMessage(kernel, readdressed(whole(), { to: to.full ?? to.bare }), to);
  const { account, isDetached, push } = session;
  const xml = write(session.jid);
  const settled = (isReceived: boolean): void =>
    settle(kernel, message, to, isReceived ? deliveredTo(session, xml) : lostOn(kernel, session, message));
  if (isDetached && kernel.extensions.hasMessageHooks) kernel.extensions.hasReached(account.jid, whole(), session);
  const mayWake = push !== undefined && message.attrs.type !== 'headline';
  const notice = mayWake
    ? kernel.push?.reached(account.jid, whole(), { routes: [session], isForAll: false })
    : undefined;
  put(kernel, session, xml, tracked(session, notice, kernel.onFate === undefined ? undefined : settled));
  return undefined;
}

const isReady = ({ account, isDraining, isHeldBack }: Resource, message: Element): boolean =>
  !isDraining
  && !isHeldBack
  && account.privacy === undefined
  && !account.inbox.mayHaveStored
  && (account.backlog.isEmpty || !isAwaited(account, sendersOf(message)))
  && (message.attrs.type === 'groupchat' || !isPrivate(message));

/** Hands a message over to whoever answers for another domain. One that goes to another server has its fate when it
 *  goes out (federation/), and one for a room or for an account of another home has it there. */
export function forwardMessage(kernel: Kernel, message: Element, to: Jid): Task | undefined {
  const service = kernel.services.get(to.domain);
  if (service !== undefined && service.reportsFates !== true) {
    settle(kernel, message, to, { fate: 'routed', reason: { code: 'to-service', domain: to.domain } });
  }
  return route(kernel, message, to);
}

/** Gives each route a copy, behind what the inbox has had for longer. Where all are held back the message waits, since
 *  they may all have gone when they are ready.
 *  @param isForAnybody it is for the user, and not for the one resource that it names */
function deliverTo(kernel: Kernel, entry: Entry, message: Element, routes: readonly Resource[], isForAnybody: boolean) {
  const { account, senders, position, to, xml } = entry;
  // An error that no archive has is written at once, before its message is acknowledged (returned.ts).
  const isUrgent = message.attrs.type === 'error' && entry.archived === undefined;
  for (const each of isUrgent ? [] : routes) catchUp(kernel, each, isForAnybody);
  if (isAwaited(account, senders, position) || routes.every(isWaitedFor)) return wait(kernel, entry, message);
  const isForAll = isForAnybody || messageTypeOf(message) === 'chat';
  kernel.extensions.hasReached(account.jid, message, isForAll ? undefined : routes[0]);
  const carbons = account.resources.size > routes.length ? copiesOf(kernel, account, message, routes, xml) : [];
  for (const carbon of carbons) catchUp(kernel, carbon.route, isForAnybody);
  const holders = carbons.length === 0 ? routes : [...routes, ...carbons.map((carbon) => carbon.route)];
  entry.notice = kernel.push?.reached(account.jid, message, { routes: holders, isForAll });
  entry.about = aboutOf(kernel, message, to);
  const mayBeAside = isForAnybody && !holders.every((each) => each.isAvailable) && isForAside(kernel, account, message);
  const copies = routes.map((each) => addCopy(kernel, entry, each, xml, mayBeAside));
  for (const carbon of carbons) copies.push(addCopy(kernel, entry, carbon.route, carbon.xml, mayBeAside));
  if (account.resources.size > 1 && isStorable(message))
    for (const { cursor } of holders) cursor.lastSent = Math.max(cursor.lastSent, position);
  for (const copy of copies) putCopy(kernel, copy);
  if (!isForAnybody && routes[0]?.isDetached === true) noteTakers(kernel, entry);
}

/** A detached session may stay held back for days, and is waited for only while no other client could go on. */
const isWaitedFor = ({ isHeldBack, isDetached, account }: Resource): boolean =>
  isHeldBack && !(isDetached && [...account.resources.values()].some((other) => !other.isDetached));

/** The receipt of an error that is written straight to the sender of a message, if it must be kept (returned.ts). A
 *  client that never reads it may still learn from a failed resumption that the message was handled. */
export function receiptOfError(kernel: Kernel, sender: Resource, error: Element): Receipt | undefined {
  const to = sender.outbox !== undefined && isSigned(kernel, error) ? parseJid(sender.jid) : undefined;
  if (to === undefined) return undefined;
  const xml = keptTextOf(kernel, error);
  const kept = parse(xml);
  const entry = admit(kernel, kept, to);
  if (entry === undefined) return undefined;
  entry.xml = xml;
  entry.about = aboutOf(kernel, kept, to);
  return receiptOf(kernel, addCopy(kernel, entry, sender, entry.xml, false));
}

/** A message that had left the inbox, or that of a former home, turns out not to have been received. */
export function readmit(kernel: Kernel, owed: OwedMessage, position?: number): void {
  const entry = admit(kernel, parse(owed.xml), owed.to, { at: owed.at, position });
  if (entry === undefined) return decideAgain(kernel, owed, undefined);
  entry.xml = owed.xml;
  kernel.wiring.inbox(entry, { type: 'copy.lost' });
}

/** Decides once more about a message that nobody has received; it says since when it has been on its way (XEP-0203). */
export function decideAgain(kernel: Kernel, { xml, to, at, notice }: OwedMessage, entry: Entry | undefined): void {
  const message = parse(xml);
  if (mayBeReturn(kernel, message, to)) {
    noteRefused(kernel, entry);
    return deliver(kernel, message, to);
  }
  if (isForTheMoment(messageTypeOf(message), () => message) && !isKeptError(message, to)) {
    const session = kernel.accounts.get(to.bare)?.resources.get(to.resource ?? '');
    settle(kernel, message, to, lostOn(kernel, session, message));
    return noteRefused(kernel, entry);
  }
  stamp(kernel, message, at);
  kernel.push?.repeated(message, notice);
  run(kernel, deliverMessage(kernel, message, to, entry));
}

/** Holds a message back; later ones of its sender to the account wait behind it (RFC 6120 §10.1). */
export function wait(kernel: Kernel, entry: Entry, message: Element): undefined {
  const { account, position, senders, to } = entry;
  const xml = (entry.xml = detached(serialize(message)));
  const held = parse(xml);
  const copies = kernel.copied.get(message);
  if (copies !== undefined) kernel.copied.set(held, copies);
  const decided = kernel.push?.held(message, held, to);
  const decide = (): void => {
    run(kernel, deliverMessage(kernel, held, to, entry));
    decided?.();
  };
  const written = (): string => serialize(identified(kernel, entry, held));
  if (entry.state.value === 'accepted') kernel.wiring.inbox(entry, { type: 'message.held' });
  hold(kernel, account, { position, length: xml.length, senders, to, entry, written, decide });
}

/** The earlier message may wait for a detached session, though a client has connected since. */
function waitBehind(kernel: Kernel, entry: Entry, message: Element): undefined {
  const { account, senders } = entry;
  wait(kernel, entry, message);
  const isQueued = senders.some((sender) => account.backlog.messagesFrom(sender)[0]?.entry?.state.value === 'queued');
  if (isQueued && [...account.resources.values()].some((each) => each.isHeldBack && !isWaitedFor(each)))
    resume(kernel, account);
}

/** Carries out a delivery for which no stream waits. */
const run = (kernel: Kernel, task: Task | undefined): void => task && kernel.run(task);

function* store(kernel: Kernel, message: Element, to: Jid, entry: Entry | undefined): Task {
  const rule = passesBy(message);
  if (rule !== undefined) {
    const reason = { code: 'not-storable', kind: unstorableKindOf(message) } as const;
    settle(kernel, message, to, { fate: 'dropped', rule, reason });
    return noteRefused(kernel, entry);
  }
  if (entry !== undefined) kernel.wiring.inbox(entry, { type: 'store.asked' });
  const outcome = yield* keep(kernel, to.bare, message);
  if (outcome === 'stored') return hasBeenStored(kernel, message, to, entry);
  if (entry !== undefined) kernel.wiring.inbox(entry, { type: 'store.refused' });
  if (outcome === 'guarded' && entry === undefined)
    return yield* whenScreenable(kernel, message, to, () => deliverMessage(kernel, message, to));
  if (outcome === 'full') bounceOverLimit(kernel, message, to);
  else if (outcome === 'no-account') refuseUnknown(kernel, message, to);
  else bounceUnstored(kernel, message, to);
  noteRefused(kernel, entry);
}

/** A message has been stored, also by who has archived it. Clients that get no messages by themselves have copies of
 *  them all the same (XEP-0280 §6). One that has come meanwhile has the message from the store. */
export function hasBeenStored(kernel: Kernel, message: Element, to: Jid, entry: Entry | undefined): undefined {
  const account = kernel.accounts.get(to.bare);
  const sessions = [...(account?.resources.values() ?? [])];
  const others = sessions.filter(({ hasOptedOut }) => !hasOptedOut);
  const copies = account && sessions.length > 0 ? copiesOf(kernel, account, message, others, serialize(message)) : [];
  const optedOut = sessions.filter(({ hasOptedOut }) => hasOptedOut).map(({ jid }) => jid);
  // Observers learn the fate before its follow-ups.
  settle(kernel, message, to, { fate: 'stored', reason: { code: 'offline', optedOut } });
  if (kernel.push === undefined) followUp(kernel, message, to.bare, { code: 'push-skipped', why: 'off' });
  const copied = copies.map((copy) => copy.route);
  const notice = kernel.push?.reached(to.bare, message, { routes: [], isForAll: true, copies: copied });
  for (const copy of copies) {
    put(kernel, copy.route, copy.xml, tracked(copy.route, notice, undefined));
    noteCopied(kernel, copy.route, message);
  }
  kernel.extensions.hasReached(to.bare, message);
  if (entry !== undefined) kernel.wiring.inbox(entry, { type: 'store.confirmed' });
}
