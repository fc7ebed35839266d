/** Turns the decision about a message into effects. Spec: RFC 6121 §8, DESIGN D3, D7. Not here: the
 *  decision (machines/whether.ts, machines/which.ts), the offline store (offline.ts), what waits for it (held.ts),
 *  privacy lists (reach.ts), bounces (fate.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { which } from '../../../machines/which.ts';
import { whenScreenable } from './screening.ts';
import { idIn } from '../archive/marked.ts';
import { copiesOf } from './carbons.ts';
import { isForTheMoment, passesBy, unstorableKindOf } from './content.ts';
import { decisionOf } from './decision.ts';
import { detached } from '../xml/detached.ts';
import { isAnyComing } from './coming.ts';
import { behindOf, hold, inTurn, isAwaited, isPaced, put, sendersOf } from './held.ts';
import type { Jid } from '../stanzas/jid.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { OwedMessage, Receipt } from '../state/outbox.ts';
import { flush } from './delivery.ts';
import { hasHad } from './had.ts';
import { Recipients, tracked } from './recipients.ts';
import type { Outcome, UnderWay } from './recipients.ts';
import { copyFor, keep, noteCopied, stamp } from './offline.ts';
import type { Account, Resource } from '../state/resources.ts';
import { messageTypeOf, readdressed } from '../stanzas/stanza.ts';
import { deliver, route } from '../kernel/destination.ts';
import type { Task } from '../store/task.ts';
import { serialize } from '../xml/writer.ts';
import { isKeptError, reachOf } from './reach.ts';
import { isSigned, mayBeReturn, signError } from './returned.ts';
import { aboutOf, bounce, bounceOverLimit, bounceUnstored, fateOf, refuseUnknown, settle } from './fate.ts';
import { deliveredTo, followUp, lostOn, writtenTo } from './report.ts';

/** Delivers a message, or does what the rules say instead; a task when it takes the store.
 *  @param message its `from` is stamped
 *  @param to an address of a local account
 *  @param write writes it for an address, where the message is one of many copies; it has no `to` of its own then */
export function deliverMessage(kernel: Kernel, message: Element, to: Jid, write?: (to: string) => string): Task | undefined {
  if (write !== undefined) return deliverCopy(kernel, message, to, write);
  const account = kernel.accounts.get(to.bare);
  const behind = account && behindOf(account, message);
  return account !== undefined && (behind !== undefined || isAwaited(account, message)) ? wait(kernel, account, message, to, behind) : decide(kernel, message, to);
}

/** Delivers what the archive has: it waits for nothing that is on its way there.
 *  @param xml the same, written
 *  @param turn its number among the messages for the account, where others may be waiting for it */
export function deliverArchived(kernel: Kernel, message: Element, to: Jid, xml: string, turn = Infinity): Task | undefined {
  const account = kernel.accounts.get(to.bare);
  if (account === undefined || !isAwaited(account, message)) return decide(kernel, message, to, xml);
  return inTurn(kernel, account, message, turn, () => (isAwaited(account, message) ? wait(kernel, account, message, to) : decide(kernel, message, to, xml)));
}

const blockedSince = 'XEP-0191 §3.3: its sender was blocked after it was accepted';

function decide(kernel: Kernel, message: Element, to: Jid, xml?: string): Task | undefined {
  const reach = reachOf(kernel, message, to);
  kernel.onDecision?.(decisionOf(kernel, message, to, reach));
  switch (reach.reach) {
    case 'route':
      return deliverTo(kernel, reach.route.account, [reach.route], message, to, { xml });
    case 'eligible':
      // Who is about to say that it is available may be the one to get it, or say that it wants none.
      if (isAnyComing(reach.routes[0].account)) return wait(kernel, reach.routes[0].account, message, to);
      return deliverTo(kernel, reach.routes[0].account, which(messageTypeOf(message), reach.routes), message, to, { xml, isForAnybody: true });
    case 'store':
      return store(kernel, message, to);
    case 'bounce':
      // The archive has it, so an error would be false. It shares the fate of a stored message whose sender is blocked.
      if (idIn(message, to.bare) !== undefined && kernel.accounts.get(to.bare)?.isLeaving !== true) {
        return settle(kernel, message, to, { fate: 'dropped', rule: blockedSince, reason: reach.reason });
      }
      return bounce(kernel, message, to, reach.reason);
    case 'drop':
      // Its session has ended while it was held back.
      if (reach.reason.code === 'no-such-session' && mayBeReturn(kernel, message, to)) return route(kernel, message, to);
      return settle(kernel, message, to, { fate: 'dropped', rule: reach.rule, reason: reach.reason });
  }
}

/** A copy for a resource that waits for nothing needs no element of its own; any other copy is a message like others.
 *  @param message needs no children where the next says what it is
 *  @param whole the message with all that is in it */
export function deliverCopy(kernel: Kernel, message: Element, to: Jid, write: (to: string) => string, whole = (): Element => message): Task | undefined {
  const account = kernel.accounts.get(to.bare);
  const route = to.resource === undefined ? undefined : account?.resources.get(to.resource);
  const isReady = account !== undefined && account.privacy === undefined && account.kept === account.forgotten && account.arriving.size === 0 && !isAwaited(account, message);
  if (route === undefined || route.isDraining || route.isHeldBack || !isReady) {
    return deliverMessage(kernel, readdressed(whole(), { to: to.full ?? to.bare }), to);
  }
  const xml = write(route.jid);
  const settled = (isReceived: boolean): void =>
    settle(kernel, message, to, isReceived ? deliveredTo(route, xml) : lostOn(kernel, route, message));
  if (route.isDetached && kernel.extensions.hasMessageHooks) kernel.extensions.hasReached(account.jid, whole(), route);
  const mayWake = route.push !== undefined && message.attrs.type !== 'headline';
  const notice = mayWake ? kernel.push?.reached(account.jid, whole(), { routes: [route], isForAll: false }) : undefined;
  put(kernel, route, xml, tracked(route, notice, kernel.onFate === undefined ? undefined : settled));
  return undefined;
}

/** Hands a message over to whoever answers for another domain. One that goes to another server has its fate when it
 *  goes out (federation/), and one for a room or for an account of another home has it there. */
export function forwardMessage(kernel: Kernel, message: Element, to: Jid): Task | undefined {
  const service = kernel.services.get(to.domain);
  if (service !== undefined && service.reportsFates !== true) {
    settle(kernel, message, to, { fate: 'routed', reason: { code: 'to-service', domain: to.domain } });
  }
  return route(kernel, message, to);
}

/** A message goes to those of its routes that have had what is stored, and to the others behind that. Where there
 *  is none of the former it waits, since its routes may all have gone when they are ready.
 *  @param how `isForAnybody`: it is for the user, and not for the one resource that it names; `xml`: the same, where it is written already */
function deliverTo(kernel: Kernel, account: Account, routes: readonly Resource[], message: Element, to: Jid, { isForAnybody = false, xml = serialize(message) }: { readonly isForAnybody?: boolean; readonly xml?: string | undefined }): undefined {
  if (account.kept !== account.forgotten) for (const route of routes) if (!route.hasOptedOut) flush(kernel, route);
  const ready = routes.filter((route) => !route.isHeldBack);
  if (ready.length === 0) return wait(kernel, account, message, to);
  const [first] = routes;
  for (const route of ready) {
    // It was set aside when it was first written, and the store has brought it since.
    if (!hasHad(kernel, route, message)) continue;
    // That copy names the client whose socket gave it back as one that has had it, so there must be another.
    if (isForAnybody) copyFor(kernel, account, message, [route])?.([route], []);
    return settle(kernel, message, to, writtenTo([route], xml));
  }
  const isForAll = isForAnybody || messageTypeOf(message) === 'chat';
  kernel.extensions.hasReached(account.jid, message, isForAll ? undefined : first);
  const copies = account.resources.size > routes.length ? copiesOf(kernel, account, message, routes, xml) : [];
  // A copy comes behind what is stored, too.
  for (const { route } of copies) if (!route.hasOptedOut) flush(kernel, route);
  const holders = copies.length === 0 ? routes : [...routes, ...copies.map(({ route }) => route)];
  const notice = kernel.push?.reached(account.jid, message, { routes: holders, isForAll });
  const copy = isForAnybody ? copyFor(kernel, account, message, holders) : undefined;
  if (first !== undefined && holders.length === 1 && first.outbox === undefined && first.written === undefined) {
    // The one client needs no record: if its socket gives the message back, nobody has it.
    put(kernel, first, xml, tracked(first, notice, undefined));
    copy?.(holders, []);
  } else {
    // A chat state that every client defers has its fate only with a receipt, too.
    const isAcknowledged =
      holders.some(({ outbox }) => outbox !== undefined) || ready.every(({ deferred }) => deferred?.mayReplace(xml));
    const underWay = { xml, to, at: kernel.at, about: aboutOf(kernel, message, to), notice };
    if (first?.outbox !== undefined && holders.length === 1 && copy === undefined) {
      return put(kernel, first, xml, receiptOf(kernel, first, underWay)) as undefined;
    }
    const recipients = recipientsOf(kernel, holders, underWay, { setAside: copy, isAcknowledged });
    for (const route of routes) put(kernel, route, xml, recipients.receiptOf(route, xml));
    for (const each of copies) put(kernel, each.route, each.xml, recipients.receiptOf(each.route, each.xml));
    if (isAcknowledged) return;
  }
  if (kernel.onFate !== undefined) settle(kernel, message, to, writtenTo(ready, xml));
}

/** The receipt of a message that goes to one client only, which acknowledges. */
function receiptOf(kernel: Kernel, route: Resource, message: UnderWay): Receipt {
  const receipt: Receipt = (isReceived) =>
    (isReceived ? received(kernel, route, message) : decideAgain(kernel, message));
  receipt.message = message;
  return tracked(route, message.notice, receipt);
}

/** The receipt of an error that is written straight to the sender of a message, if it must be kept (returned.ts). A
 *  client that never reads it may still learn from a failed resumption that the message was handled. */
export function receiptOfError(kernel: Kernel, route: Resource, error: Element, message: Element): Receipt | undefined {
  const to = route.outbox !== undefined && message.name === 'message' ? parseJid(route.jid) : undefined;
  if (to === undefined) return undefined;
  const kept = parse(serialize(error));
  // The archive files it under its sender, which a malformed address can't be.
  if (parseJid(kept.attrs.from ?? '') === undefined) kept.attrs.from = kernel.config.domain;
  signError(kernel, kept, message, to);
  if (!isSigned(kernel, kept)) return undefined;
  return receiptOf(kernel, route, { xml: serialize(kept), to, at: kernel.at, about: aboutOf(kernel, kept, to) });
}

/** The record of who receives a message that these routes get, itself or as a carbon.
 *  @param how `isAcknowledged`: one of them acknowledges, so the fate is reported with the first receipt */
export function recipientsOf(
  kernel: Kernel, routes: readonly Resource[], message: UnderWay,
  { setAside, isAcknowledged }: Pick<Outcome, 'setAside'> & { readonly isAcknowledged: boolean },
): Recipients {
  return new Recipients(kernel, routes, message, {
    isReported: !isAcknowledged,
    received: (by) => received(kernel, by, message),
    setAside,
    lost: () => decideAgain(kernel, message),
  });
}

const received = (kernel: Kernel, route: Resource, { xml, to, about }: UnderWay): void =>
  kernel.onFate?.(fateOf(about, to, deliveredTo(route, xml)));

/** Decides once more about a message that nobody has received; it says since when it has been on its way (XEP-0203). */
export function decideAgain(kernel: Kernel, owed: OwedMessage): void {
  const { xml, to, about } = owed;
  const account = kernel.accounts.get(to.bare);
  if (account === undefined || !isPaced(account)) return decideOwed(kernel, owed, decideUnlessAwaited);
  // Thousands are held in one step, so the text is parsed only when its turn comes.
  const senders = sendersOf(about === undefined ? parse(xml) : { attrs: { from: about.from ?? '', type: about.type } });
  const decideInTurn = (): void => decideOwed(kernel, owed, decide);
  hold(kernel, account, { senders, length: xml.length, to, shown: owed, written: () => xml, decide: decideInTurn });
}

/** A message that is decided about again waits for held messages of its sender, but not for those on their way to the
 *  archive, which are newer. */
function decideUnlessAwaited(kernel: Kernel, message: Element, to: Jid): Task | undefined {
  const account = kernel.accounts.get(to.bare);
  const mustWait = account !== undefined && isAwaited(account, message);
  return mustWait ? wait(kernel, account, message, to) : decide(kernel, message, to);
}

function decideOwed(kernel: Kernel, { xml, to, at, notice }: OwedMessage, how: typeof decide): void {
  const message = parse(xml);
  if (mayBeReturn(kernel, message, to)) return deliver(kernel, message, to);
  if (isForTheMoment(messageTypeOf(message), () => message) && !isKeptError(message, to)) {
    const route = kernel.accounts.get(to.bare)?.resources.get(to.resource ?? '');
    return settle(kernel, message, to, lostOn(kernel, route, message));
  }
  stamp(kernel, message, at);
  kernel.push?.repeated(message, notice);
  run(kernel, how(kernel, message, to));
}

/** Holds a message back; later ones of its sender to the account wait behind it (RFC 6120 §10.1).
 *  @param complete adds what is known only when its turn comes */
export function wait(kernel: Kernel, account: Account, message: Element, to: Jid, behind?: number, complete = (held: Element): Element => held): undefined {
  const xml = detached(serialize(message));
  const copy = parse(xml);
  const copies = kernel.copied.get(message);
  if (copies !== undefined) kernel.copied.set(copy, copies);
  const decided = kernel.push?.held(message, copy, to);
  const decideInTurn = (): void => {
    run(kernel, decide(kernel, complete(copy), to));
    decided?.();
  };
  const written = (): string => serialize(complete(copy));
  const senders = sendersOf(message);
  const shown = { xml, at: kernel.at };
  hold(kernel, account, { senders, length: xml.length, behind, to, shown, written, decide: decideInTurn });
}

/** Carries out a delivery for which no stream waits. */
function run(kernel: Kernel, task: Task | undefined): void {
  if (task !== undefined) kernel.run(task);
}

function* store(kernel: Kernel, message: Element, to: Jid): Task {
  const rule = passesBy(message);
  if (rule !== undefined) {
    const reason = { code: 'not-storable', kind: unstorableKindOf(message) } as const;
    return settle(kernel, message, to, { fate: 'dropped', rule, reason });
  }
  const outcome = yield* keep(kernel, to.bare, message);
  if (outcome === 'failed') return bounceUnstored(kernel, message, to);
  if (outcome === 'stored') return hasBeenStored(kernel, message, to);
  if (outcome === 'guarded') {
    return yield* whenScreenable(kernel, message, to, () => deliverMessage(kernel, message, to));
  }
  if (outcome === 'full') bounceOverLimit(kernel, message, to);
  else refuseUnknown(kernel, message, to);
}

/** A message has been stored, also by who has archived it. Clients that get no messages by themselves have copies of them all the same (XEP-0280 §6). One that has come meanwhile has the message from the store. */
export function hasBeenStored(kernel: Kernel, message: Element, to: Jid): undefined {
  const account = kernel.accounts.get(to.bare);
  const sessions = [...(account?.resources.values() ?? [])];
  const others = sessions.filter(({ hasOptedOut }) => !hasOptedOut);
  const copies = account && sessions.length > 0 ? copiesOf(kernel, account, message, others, serialize(message)) : [];
  const optedOut = sessions.filter(({ hasOptedOut }) => hasOptedOut).map(({ jid }) => jid);
  // Observers learn the fate before its follow-ups.
  settle(kernel, message, to, { fate: 'stored', reason: { code: 'offline', optedOut } });
  if (kernel.push === undefined) followUp(kernel, message, to.bare, { code: 'push-skipped', why: 'off' });
  const copied = copies.map(({ route }) => route);
  const notice = kernel.push?.reached(to.bare, message, { routes: [], isForAll: true, copies: copied });
  for (const { route, xml } of copies) {
    put(kernel, route, xml, tracked(route, notice, undefined));
    noteCopied(kernel, route, message);
  }
  kernel.extensions.hasReached(to.bare, message);
}
