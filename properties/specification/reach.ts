/** The first guarantee. A server decides about a message at some step after its arrival, by the states that the
 *  recipient's sessions have then. Each decision that is right for a possible state is allowed, and no other. Spec: RFC
 *  6121 §8.5. Not here: which of several sessions is chosen (../models/delivery). @module */
import { lostIn } from '../simulator/excuses.ts';
import type { Context } from './context.ts';
import type { Copy, Tracked } from './custody.ts';
import type { Message } from './log.ts';
import { isAvailable, isEligible } from './sessions.ts';
import type { Session, State } from './sessions.ts';

const isConnected = ({ route }: State): boolean => route === 'connected';

/** Whether a message goes to other sessions than one that it names. */
const isForAnySession = ({ to, type }: Message): boolean =>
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

/** The steps of a range at which the possible states of some sessions grow. */
function stepsIn(sessions: readonly Session[], first: number, last: number): number[] {
  const steps = sessions.flatMap(({ spans }) => spans.map(({ from }) => from));
  return [first, ...steps.filter((step) => step > first && step <= last)];
}

/** Whether a message can have found no recipient, between its arrival and the server's decision. */
export function mayFindNobody({ sessions }: Context, { message, account, itself }: Tracked): boolean {
  const own = sessions.of(account);
  const steps = stepsIn(own, (itself.arrived ?? sessions.rest).step, (itself.diverted ?? sessions.rest).step);
  return steps.some((step) => !hasRecipient(message, own, step, 'every'));
}

/** Safety: a session reads only what may go to it. */
export function misdeliveryOf(
  { sessions }: Context,
  { message, account, itself }: Tracked,
  copy: Copy,
): string | false {
  const { session, written, item } = copy;
  if (item.form !== 'itself' || session.jid === message.to) return false;
  const statesOf = (each: Session): State[] => each.statesIn(itself.arrived?.step ?? 0, written.step);
  const what = `${message.name} is read by ${session.name}`;
  if (sessions.of(account).some((each) => each.jid === message.to && statesOf(each).every(isConnected)))
    return `${what}, though ${message.to} is connected`;
  return statesOf(session).every(({ priority = 0 }) => priority < 0) && `${what}, which has opted out`;
}

/** Judges a message at a rest.
 *  @param isLast nothing may be put off any more
 *  @returns false while it may still be on its way */
export function judgeReach(context: Context, tracked: Tracked, isLast: boolean): boolean {
  const { premises, sessions, custodies, ledgers } = context;
  const { message, account, itself, error, isAccepted } = tracked;
  const { from, to, sentAt } = message;
  const own = sessions.of(account);
  const isRead = itself.readings.length > 0;
  const isUnderWay = (): boolean =>
    isAccepted !== true
    || !premises.failures.isHealed([from, to], sessions.rest.at)
    || own.some((session) => sessions.isStalled(session))
    || itself.copies.some((copy) => custodies.isInSocket(copy));
  const isDecided = isRead || itself.diverted !== undefined || (itself.arrived && mayFindNobody(context, tracked));
  if (!isDecided && !isLast && isUnderWay()) return false;

  const first = (itself.arrived ?? sessions.rest).step;
  const steps = stepsIn(own, first, Math.max(first, (itself.diverted ?? sessions.rest).step));
  if (itself.holder === undefined || !steps.some((step) => hasRecipient(message, own, step, 'some'))) return true;
  const isDelivered = isRead && (itself.diverted?.step ?? Infinity) >= (itself.copies[0] as Copy).written.step;
  const hasHad = (isSo: (state: State) => boolean): boolean =>
    own.some((session) => session.spans.some((span) => span.until >= first && isSo(span.state)));
  const hasEnded = ({ spans, latest }: Session): boolean =>
    latest.route !== 'connected' && spans.some(({ state, until }) => state.route !== 'ended' && until >= first);
  const ledger = ledgers.reach;
  if (isDelivered || (itself.arrived !== undefined && mayFindNobody(context, tracked))) ledger.check(false);
  else if (premises.mayBlock(account, from, sentAt) || premises.mayBlock(from, account, sentAt)) ledger.skip('block');
  else if ([from, account].some((each) => premises.wasRemoved(each, sentAt))) ledger.skip('removal');
  else if (message.isChatState && hasHad(({ isActive }) => !isActive)) ledger.skip('inactive');
  else if (!message.isDurable && itself.diverted === undefined && own.some(hasEnded)) ledger.skip('session-ended');
  else if (isAccepted !== true && itself.diverted === undefined) ledger.skip('not-accepted');
  else {
    const outcome = itself.isStored ? 'is stored' : error.holder === undefined ? 'is read by nobody' : 'is bounced';
    const isHeldUp = itself.arrived === undefined || error.holder === message.origin;
    const outage = isHeldUp
      ? premises.failures.find(['link', 'limits', 'crash', 'stop'], [from, to], sentAt)
      : undefined;
    ledger.check(`${message.name} ${outcome}, though a client is connected`, () => {
      return itself.loss ?? lostIn(itself.failureOf('store') ?? (message.origin === message.home ? undefined : outage));
    });
  }
  if (isDelivered) judgeFirstPresence(context, tracked, first);
  return true;
}

/** A session whose first presence was consumed before a message arrived takes part in the choice, even while that
 *  presence waits for the store. */
function judgeFirstPresence({ premises, sessions, ledgers }: Context, tracked: Tracked, arrival: number): void {
  const { message, account, itself } = tracked;
  if (message.to !== account || !message.isDurable) return;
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
    if (!isPending || !isOnly || !isAvailable(latest)) continue;
    if (own.some((other) => other.statesIn(arrival, Infinity).some(isHigher))) continue;
    const isRead = itself.readings.some((copy) => copy.session === session && copy.item.form !== 'carbon');
    if (isRead) ledgers.firstPresence.check(false);
    else if (sessions.isStalled(session)) ledgers.firstPresence.skip('not-reading');
    else if (session.isPresenceInDoubt) ledgers.firstPresence.skip('failure');
    else if (premises.mayBlock(account, message.from, message.sentAt)) ledgers.firstPresence.skip('block');
    else ledgers.firstPresence.check(`${message.name} passes by ${name}, whose presence had come`);
  }
}
