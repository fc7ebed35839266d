/** The first guarantee. A server decides about a message at some step after its arrival, by the states that the
 *  recipient's sessions have then. Each decision that is right for a possible state is allowed, and no other. Spec: RFC
 *  6121 §8.5. Not here: which of several sessions is chosen (choice.ts). @module */
import type { Allowance } from '../../support/allowances.ts';
import { lostIn } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import { firstOf } from '../skips.ts';
import type { Skip } from '../skips.ts';
import type { Context } from './context.ts';
import { outageOf } from './custody.ts';
import type { Copy, Custody, Tracked } from './custody.ts';
import type { Message } from './log.ts';
import { mayBeReopened } from './reopening.ts';
import { isAvailable, isEligible } from './sessions.ts';
import type { Session, State } from './sessions.ts';

const isConnected = ({ route }: State): boolean => route === 'connected';

/** Whether a message goes to other sessions than one that it names. */
export const isForAnySession = ({ to, type }: Message): boolean =>
  type === 'chat' || (!to.includes('/') && (type === 'normal' || type === 'headline'));

/** Whether a message has a recipient at a step, in `every` possible state or in `some`. Availability plays no part. */
function hasRecipient(
  message: Message,
  sessions: readonly Session[],
  step: number,
  inStates: 'every' | 'some',
): boolean {
  const has = (among: readonly Session[], isSo: (state: State) => boolean): boolean =>
    among.some((session) => session.statesIn(step)[inStates](isSo));
  const named = sessions.filter(({ jid }) => jid === message.to);
  if (has(named, isConnected)) return true;
  const mayWaitForNamed = named.some((session) => session.statesIn(step).some(({ route }) => route === 'detached'));
  return isForAnySession(message) && !mayWaitForNamed && has(sessions, isEligible);
}

/** The steps at which a server can have decided about a message: its arrival, and each at which another state has
 *  become possible before it was stored or bounced. */
function stepsOf({ sessions }: Context, { account, itself }: Tracked): number[] {
  const [first, last] = [(itself.arrived ?? sessions.rest).step, (itself.diverted ?? sessions.rest).step];
  const steps = sessions.of(account).flatMap(({ spans }) => spans.map(({ from }) => from));
  return [first, ...steps.filter((step) => step > first && step <= last)];
}

/** Whether a message can have found no recipient. */
export const mayFindNobody = (context: Context, tracked: Tracked): boolean =>
  stepsOf(context, tracked).some(
    (step) => !hasRecipient(tracked.message, context.sessions.of(tracked.account), step, 'every'),
  );

/** Whether it can have found one. */
export const mayFindSomebody = (context: Context, tracked: Tracked): boolean =>
  stepsOf(context, tracked).some((step) =>
    hasRecipient(tracked.message, context.sessions.of(tracked.account), step, 'some'),
  );

/** Whether a message can have waited for an absent user by some step. The store also has those that have not. */
export function mayBeStored({ sessions }: Context, { account, itself }: Tracked, until = Infinity): boolean {
  if (itself.stored !== 'logged') return itself.isStored;
  const [own, first] = [sessions.of(account), itself.arrived?.step ?? 0];
  const changes = own.flatMap(({ spans }) => spans.map(({ from }) => from)).filter((step) => step > first);
  return [first, ...changes].some(
    (step) => step <= until && !own.some((session) => session.statesIn(step).every(isEligible)),
  );
}

/** Safety: a session reads only what may go to it. A message for a connected session goes to another only while that
 *  one is blocked, and only if the states of another have changed since it began (decision 0045). */
export function misdeliveryOf(
  { sessions }: Context,
  { message, account, itself }: Tracked,
  copy: Copy,
): string | false {
  const { session, written, item } = copy;
  if (item.form !== 'itself' || session.jid === message.to) return false;
  const statesOf = (each: Session): State[] => each.statesIn(itself.arrived?.step ?? 0, written.step);
  const what = `${message.name} is read by ${session.name}`;
  const own = sessions.of(account);
  const mayStall = (named: Session): boolean =>
    named.blocks.some(({ from, until }) => from <= written.step && until >= (itself.arrived?.step ?? 0))
    && own.some((other) => other !== named && other.statesIn(named.begun.step, written.step).length > 1);
  if (own.some((each) => each.jid === message.to && statesOf(each).every(isConnected) && !mayStall(each)))
    return `${what}, though ${message.to} is connected`;
  return statesOf(session).every(({ priority = 0 }) => priority < 0) && `${what}, which has opted out`;
}

/** Whether a client has read a message. If the session that it names has been connected all along, only that counts. */
function isRead({ sessions }: Context, { message, account, itself }: Tracked): boolean {
  const isAddressee = (session: Session): boolean =>
    session.jid === message.to && session.statesIn(itself.arrived?.step ?? 0, Infinity).every(isConnected);
  const addressee = sessions.of(account).find(isAddressee);
  return itself.readings.some(({ session }) => session === (addressee ?? session));
}

/** Whether a session that may get a message has been eligible since it arrived. The message then outlasts the session
 *  that was chosen first, whatever its type (DESIGN D20). A chat state for one session was never a matter of choice. */
export const hasFallback = ({ sessions }: Context, { message, account, itself }: Tracked): boolean =>
  isForAnySession(message)
  && !(message.isChatState && sessions.of(account).some(({ jid }) => jid === message.to))
  && sessions.of(account).some((session) => session.statesIn(itself.arrived?.step ?? 0, Infinity).every(isEligible));

/** Whether a client that has stopped reading may have a message, while its server still has the connection. */
export const mayBeUnread = ({ sessions, custodies }: Context, { account, itself }: Tracked): boolean =>
  sessions.of(account).some((session) => sessions.isStalled(session))
  || itself.copies.some((copy) => custodies.isInSocket(copy));

/** Why the server may have yet to decide about a message, or a client to read it. */
function postponementOf(context: Context, tracked: Tracked): Allowance | undefined {
  const { premises, sessions } = context;
  const { message, itself, isAccepted } = tracked;
  if (isRead(context, tracked) || itself.diverted !== undefined) return undefined;
  if (itself.arrived !== undefined && mayFindNobody(context, tracked)) return undefined;
  if (isAccepted !== true || !premises.failures.isHealed([message.from, message.to], sessions.rest.at))
    return 'under-way';
  return mayBeUnread(context, tracked) ? 'connection-lost' : undefined;
}

/** Why a message can't have found a recipient. */
function absenceOf({ sessions }: Context, { message, account, itself }: Tracked): Allowance {
  const own = sessions.of(account).filter(({ jid }) => jid === message.to || isForAnySession(message));
  const withRoute = (route: State['route']): Session[] =>
    own.filter((each) => each.statesIn((itself.arrived ?? sessions.rest).step).some((state) => state.route === route));
  if (withRoute('detached').some(({ jid }) => jid === message.to)) return 'named-session';
  if (withRoute('detached').length > 0) return 'connection-lost';
  return withRoute('connected').length > 0 ? 'negative-priority' : 'no-recipient';
}

/** Why a message that has not reached its recipient gets no verdict. */
function skipOf(context: Context, tracked: Tracked): Skip | undefined {
  const { premises, sessions } = context;
  const { message, account, itself, isAccepted } = tracked;
  const { from, sentAt } = message;
  const statesOf = (session: Session): State[] => session.statesIn((itself.arrived ?? sessions.rest).step, Infinity);
  const hasEnded = (session: Session): boolean =>
    !isConnected(session.latest) && statesOf(session).some(({ route }) => route !== 'ended');
  return firstOf({
    block: premises.mayBlock(account, from, sentAt) || premises.mayBlock(from, account, sentAt),
    removal: premises.wasRemoved(from, sentAt) || premises.wasRemoved(account, sentAt),
    inactive:
      message.isChatState
      && sessions
        .of(account)
        .flatMap(statesOf)
        .some(({ isActive }) => !isActive),
    'session-ended':
      !message.isDurable && !itself.diverted && sessions.of(account).some(hasEnded) && !hasFallback(context, tracked),
    'not-accepted': !isAccepted && !itself.diverted,
  });
}

/** Whether a message is bounced behind so many unreceived ones that not even a connected client gets it. */
export function isFlooded({ premises, custodies }: Context, { account, itself }: Tracked): boolean {
  if (itself.stored !== 'full') return false;
  const step = itself.diverted?.step ?? Infinity;
  const mayBeOpen = ({ arrived, stored, copies, failures }: Custody): boolean =>
    (arrived?.step ?? Infinity) <= step
    && stored !== 'full'
    && (failures.length > 0
      || copies.every((copy) => (copy.confirmed?.step ?? Infinity) >= step || mayBeReopened(premises, copy)));
  const ways = [...custodies.all.values()].flatMap(({ message, account: owner, itself: way, error }) => [
    ...(owner === account && message.isDurable ? [way] : []),
    ...(message.from === account && message.isLasting ? [error] : []),
  ]);
  return ways.filter(mayBeOpen).length >= Math.max(2 * premises.offlineLimit, 1);
}

/** Judges a message at a rest. Nothing is owed for one that can't have found a recipient.
 *  @param isLast nothing may be put off any more
 *  @returns false while it may still be on its way */
export function judgeReach(context: Context, tracked: Tracked, isLast: boolean): boolean {
  const { premises, ledgers } = context;
  const { message, itself, error } = tracked;
  const postponement = isLast ? undefined : postponementOf(context, tracked);
  if (postponement !== undefined || itself.holder === undefined || !mayFindSomebody(context, tracked)) {
    ledgers.reach.allow(postponement ?? (itself.holder === undefined ? 'under-way' : absenceOf(context, tracked)));
    return postponement === undefined;
  }
  if (isFlooded(context, tracked)) return (ledgers.reach.allow('flood'), true);
  const isDelivered =
    isRead(context, tracked)
    && itself.copies.some(({ written }) => written.step <= (itself.diverted?.step ?? Infinity));
  const isAllowed = isDelivered || (itself.arrived !== undefined && mayFindNobody(context, tracked));
  if (isAllowed && !isDelivered) ledgers.reach.allow('raced');
  const skip = isAllowed ? undefined : skipOf(context, tracked);
  const outcome = itself.isStored ? 'is stored' : error.holder === undefined ? 'is not read' : 'is bounced';
  const outage = itself.isHandedOver ? undefined : outageOf(premises, message);
  const excuse = (): Excuse | undefined => itself.loss ?? lostIn(itself.failureOf('store') ?? outage);
  if (skip !== undefined) ledgers.reach.skip(skip);
  else ledgers.reach.check(!isAllowed && `${message.name} ${outcome}, though a client is connected`, excuse);
  if (skip === undefined && itself.arrived !== undefined) judgeFirstPresence(context, tracked, itself.arrived.step);
  return true;
}

/** A session whose first presence was consumed before a message arrived takes part in the choice, even while that
 *  presence waits for the store. */
function judgeFirstPresence({ premises, sessions, ledgers }: Context, tracked: Tracked, arrival: number): void {
  const { message, account, itself } = tracked;
  if (message.to !== account) return;
  const own = sessions.of(account);
  for (const session of own) {
    const { latest, presence, name } = session;
    const states = session.statesIn(arrival, Infinity);
    const isPending = states.some(({ priority }) => priority === undefined) && (presence?.step ?? Infinity) < arrival;
    const isOnly = states.every(
      (state) => isConnected(state) && (state.priority ?? latest.priority) === latest.priority,
    );
    const isHigher = ({ route, priority = -1 }: State): boolean =>
      route !== 'ended' && priority > (latest.priority ?? 0);
    if (!isPending || !isAvailable(latest)) continue;
    if (own.some((other) => other.statesIn(arrival, Infinity).some(isHigher))) continue;
    const hasRead = itself.readings.some((copy) => copy.session === session && copy.item.form !== 'carbon');
    if (!message.isDurable || !isOnly) ledgers.firstPresence.allow('any-session');
    else if (hasRead) ledgers.firstPresence.check(false);
    else if (sessions.isStalled(session)) ledgers.firstPresence.skip('not-reading');
    else if (session.isPresenceRefused || itself.failureOf('store') !== undefined)
      ledgers.firstPresence.skip('failure');
    else if (premises.mayBlock(account, message.from, message.sentAt)) ledgers.firstPresence.skip('block');
    else ledgers.firstPresence.check(`${message.name} passes by ${name}, whose presence had come`);
  }
}
