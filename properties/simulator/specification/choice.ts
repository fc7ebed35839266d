/** Exactly who reads a message, and who has carbons, by what the account knew when it decided. Spec: RFC 6121
 *  §8.5.2.1.1, XEP-0280 §6; decisions 0036, 0045. Not here: whether it is read at all (reach.ts). @module */
import { firstOf } from '../skips.ts';
import type { Skip } from '../skips.ts';
import type { Context } from './context.ts';
import { outageOf } from './custody.ts';
import type { Copy, Tracked } from './custody.ts';
import type { Moment } from './log.ts';
import { isFlooded, isForAnySession, mayBeStored } from './reach.ts';
import { mayBeReopened } from './reopening.ts';
import { isAvailable } from './sessions.ts';
import type { Knowledge, Route, Session } from './sessions.ts';

const isAway = ({ isDetached, isStalled }: Route): boolean => isDetached || isStalled;

/** Available sessions before connected ones, and of those the highest priority. If all of these are away, the best of
 *  the others too. */
function bestOf(routes: readonly Route[], type: string): Route[] {
  const rankOf = ({ priority }: Route): number => (priority === undefined ? -1 : type === 'headline' ? 0 : priority);
  const chosen: Route[] = [];
  for (const isOut of [() => false, ({ isDetached }: Route) => isDetached, isAway]) {
    const eligible = chosen.every(isOut) ? routes.filter((each) => (each.priority ?? 0) >= 0 && !isOut(each)) : [];
    chosen.push(...eligible.filter((route) => eligible.every((other) => rankOf(other) <= rankOf(route))));
  }
  return chosen;
}

/** The sessions that a message goes to. */
export function chosenFor({ message }: Tracked, { routes }: Knowledge): Session[] {
  const named = routes.filter(({ jid }) => jid === message.to);
  const chosen = named.length === 0 && isForAnySession(message) ? bestOf(routes, message.type) : named;
  return chosen.map(({ session }) => session);
}

/** Whether a copy has gone to a session that was chosen. A message that nobody has received follows the sessions when
 *  they change, and one from the store goes to any that has not opted out. */
function isRightful(context: Context, tracked: Tracked, { session, written, item }: Copy): boolean {
  const { message, account, itself, decisions } = tracked;
  const made = decisions.filter(({ step }) => step <= written.step);
  if (made.some((each) => chosenFor(tracked, each).includes(session))) return true;
  const since = context.sessions.knowledgeOf(account, itself.arrived?.step ?? 0, written.step);
  const isFromStore =
    item.isDelayed && since.length > 1 && (mayBeStored(context, tracked, written.step) || itself.failures.length > 0);
  const decided = made.at(-1);
  // A message has no stamp at its first write. Nor has one that has waited for its session as a carbon.
  const isUnstamped =
    itself.copies.every((each) => each.written.step >= written.step)
    || (message.isCopied !== false && decided?.routes.some((each) => each.session === session && each.hasCarbons));
  const sinceDecision = context.sessions.knowledgeOf(account, (decided?.step ?? 0) + 1, written.step);
  return since.some((known) => {
    const { routes } = known;
    const named = routes.find(({ jid }) => jid === message.to);
    if (named?.session === session) return true;
    if (isFromStore) return routes.some((each) => each.session === session && (each.priority ?? 0) >= 0);
    const isLate =
      item.isDelayed
      || (since.length > 1 && !isForAnySession(message))
      || (isUnstamped && sinceDecision.includes(known));
    return isLate && (!named || isAway(named)) && bestOf(routes, 'chat').some((each) => each.session === session);
  });
}

/** Why a session need not have read what was decided for it; it must have by its next rest. */
function hindranceOf({ sessions }: Context, { message }: Tracked, session: Session, since: Moment): Skip | undefined {
  const until = sessions.deadlineOf(session, since);
  return firstOf({
    'not-reading': until === Infinity,
    inactive: message.isChatState && session.statesIn(since.step, until).some(({ isActive }) => !isActive),
  });
}

/** Whether a chosen session has opted out with its first presence, or while its socket was full. A copy that the
 *  server had held for it then goes to the other sessions. */
function hasOptedOut({ sessions }: Context, { message, account }: Tracked, session: Session, last: Knowledge): boolean {
  const known = sessions.knowledgeOf(account, last.step, sessions.deadlineOf(session, last));
  const priorities = known.map(({ routes }) => routes.find((each) => each.session === session)?.priority);
  const first = priorities.find((priority) => priority !== undefined) ?? 0;
  const optOut = known[priorities.findIndex((priority = 0) => priority < 0)];
  if (optOut === undefined || message.to === session.jid) return false;
  return first < 0 || session.blocks.some(({ from, until }) => from <= optOut.step && optOut.step <= until);
}

const mayPart = ({ premises }: Context, { message: { from, sentAt }, account }: Tracked): boolean =>
  premises.mayBlock(account, from, sentAt) || premises.mayBlock(from, account, sentAt);

function skipOf(context: Context, tracked: Tracked): Skip | undefined {
  const { message, itself, decisions, isAccepted, mayBeBlocked } = tracked;
  if (decisions.length > 0) return firstOf({ block: mayBeBlocked, failure: itself.isResent });
  const failure = itself.failures[0] ?? outageOf(context.premises, message);
  return firstOf({ 'not-accepted': !isAccepted, block: mayPart(context, tracked), failure });
}

/** Judges a message for an account, once all is read. */
export function judgeChoice(context: Context, tracked: Tracked): void {
  const [{ sessions, ledgers }, { message, itself, decisions }] = [context, tracked];
  const [skip, last] = [skipOf(context, tracked), decisions.at(-1)];
  if (skip !== undefined) return [ledgers.choice, ledgers.carbons].forEach((ledger) => ledger.skip(skip));
  if (last === undefined) return ledgers.choice.check(`nothing is decided about ${message.name}`);
  if (isFlooded(context, tracked)) return ledgers.choice.allow('flood');
  if (message.isCopied === undefined) ledgers.carbons.skip('unspecified');
  else if (message.type !== 'error') judgeCarbons(context, tracked, last);
  const readings = itself.readings.filter(({ item }) => item.form === 'itself');
  const stray = readings.find((copy) => !isRightful(context, tracked, copy));
  if (stray?.item.isDelayed && mayPart(context, tracked)) return ledgers.choice.skip('block');
  if (stray) return ledgers.choice.check(`${message.name} is read by ${stray.session.name}, which is not chosen`);
  const inTime = readings.filter(({ session, written }) => written.step <= sessions.deadlineOf(session, last));
  const missing = chosenFor(tracked, last).filter((session) => !inTime.some((copy) => copy.session === session));
  const isUnwritten = (session: Session): boolean => !itself.copies.some((copy) => copy.session === session);
  // A new block also holds for what waits for a detached session, or for a full socket (XEP-0191 §3.3).
  const hasWaited = (session: Session): boolean =>
    session.statesIn(last.step, Infinity).some(({ route }) => route === 'detached')
    || (isUnwritten(session) && session.blocks.some(({ until }) => until >= last.step));
  const mayBeScreened = (session: Session): boolean => mayPart(context, tracked) && hasWaited(session);
  // A session that ends its opt-out takes the message after a new wait.
  const isWithdrawn = (session: Session): boolean =>
    !itself.copies.some((copy) => copy.session === session && copy.written.step <= sessions.deadlineOf(session, last))
    && hasOptedOut(context, tracked, session, last);
  const hindrances = missing.map(
    (session) =>
      hindranceOf(context, tracked, session, last)
      ?? firstOf({ block: mayBeScreened(session), 'opt-out': isWithdrawn(session) }),
  );
  const passed = missing[hindrances.indexOf(undefined)];
  if (passed === undefined && hindrances[0] !== undefined) ledgers.choice.skip(hindrances[0]);
  else ledgers.choice.check(passed && `${message.name} is for ${passed.name}, which does not read it`);
}

/** Whether a session has had one carbon in place of a message that no client had taken from the others yet. */
function hasLateCarbon({ sessions, premises }: Context, tracked: Tracked, session: Session): boolean {
  const { message, account, itself, carbons } = tracked;
  const own = itself.copies.filter((copy) => copy.session === session && copy.item.form !== 'result');
  const step = own[0]?.written.step;
  if (step === undefined || !message.isCopied || own.some(({ item }) => item.form !== 'carbon')) return false;
  const hasCarbons = ({ routes }: Knowledge): boolean =>
    routes.some((each) => each.session === session && each.hasCarbons);
  const hasEnded = (copy: Copy): boolean =>
    (copy.confirmed?.step ?? Infinity) < step
    && copy.item.form === 'itself'
    && (copy.session.jid === message.to || copy.session.statesIn(copy.written.step).every(isAvailable))
    && !mayBeReopened(premises, copy);
  return (
    carbons.filter((each) => each === session).length === 1
    && sessions.knowledgeOf(account, step, step).some(hasCarbons)
    && (itself.failures.length > 0 || !itself.copies.some(hasEnded))
  );
}

/** One obligation for each other session that the two accounts had, and one for all the rest. */
function judgeCarbons(context: Context, tracked: Tracked, last: Knowledge): void {
  const [{ sessions, ledgers }, { message, account, itself, decisions, sender, taken = last }] = [context, tracked];
  const chosen = chosenFor(tracked, last);
  const isDue = (session: Session, known: Knowledge): boolean => {
    const { hasCarbons = false, priority = 0 } = known.routes.find((each) => each.session === session) ?? {};
    if (!hasCarbons || !message.isCopied || session === sender) return false;
    if (session.account !== account) return true;
    // A later session under the sender's full JID is the client that wrote the message.
    if (session.jid === sender?.jid) return false;
    const readers = decisions.includes(known) ? chosenFor(tracked, known) : [];
    return readers.length > 0 ? !readers.includes(session) : itself.isStored && priority < 0;
  };
  // The carbons of a stored message wait for the store, and those of its sender for the archive.
  const received = chosen.length > 0 ? [last] : sessions.knowledgeUntilIdle(account, message.home, last);
  const sent = message.from === account ? [] : sessions.knowledgeUntilIdle(message.from, message.origin, taken);
  const concerned = new Set([...received, ...sent].flatMap(({ routes }) => routes.map(({ session }) => session)));
  concerned.delete(sender as Session);
  // While the sockets of all chosen sessions are full, a message waits with its carbons.
  const isHeld = chosen.length > 0 && chosen.every((each) => !itself.copies.some(({ session }) => session === each));
  const wasDue = (session: Session): boolean =>
    decisions.some((each) => isDue(session, each)) || hasLateCarbon(context, tracked, session);
  for (const session of concerned) {
    const [known, since] = session.account === account ? [received, last] : [sent, taken];
    const dues = new Set(known.map((each) => Number(isDue(session, each))));
    const { length } = tracked.carbons.filter((each) => each === session);
    const hindrance = isHeld && known === received ? 'not-reading' : hindranceOf(context, tracked, session, since);
    const hasItself = itself.readings.some((copy) => copy.session === session && copy.item.form === 'itself');
    if ((length === 1 || (length === 0 && hasItself)) && wasDue(session)) ledgers.carbons.check(false);
    else if (length <= 1 && dues.size > 1) ledgers.carbons.skip('race');
    else if (length === 0 && dues.has(1) && hindrance) ledgers.carbons.skip(hindrance);
    else ledgers.carbons.check(!dues.has(length) && `${session.name} has ${length} copies of ${message.name}`);
  }
  const other = tracked.carbons.find((session) => !concerned.has(session) && !wasDue(session));
  ledgers.carbons.check(other && `${other.name} has a copy of ${message.name}`);
}
