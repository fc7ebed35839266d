/** Liveness of messages: an accepted one is read or returned, soon, and at the latest after healing. Spec: RFC 6121
 *  §8.5, XEP-0160, XEP-0198 §4. Not here: which losses are permitted (custody.ts). @module */
import type { Allowance } from '../../support/allowances.ts';
import { citing, lostIn } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import type { Skip } from '../skips.ts';
import type { Context, Ledger } from './context.ts';
import { outageOf, resendingOf } from './custody.ts';
import type { Copy, Tracked } from './custody.ts';
import { mayBeStored, mayFindNobody } from './reach.ts';
import { isAvailable, isEligible } from './sessions.ts';
import type { Session } from './sessions.ts';

/** Requests prolong the wait for stored messages to at most so many times its length (DESIGN D19). */
const MOST_WAITS = 10;

const isSettled = ({ itself, error }: Tracked): boolean => itself.readings.length + error.readings.length > 0;

/** Whether a server has returned a message, or has had a reason to. An error for a sender who has left is on no
 *  connection, and may be in no store, so the log doesn't show each one. */
function mayBeReturned(context: Context, tracked: Tracked): boolean {
  const { message, account, itself, error } = tracked;
  if (error.holder !== undefined || error.stored !== undefined || error.failures.length > 0) return true;
  if (itself.isStored) return false;
  return (
    !context.premises.accounts.includes(account)
    || context.premises.mayBlock(message.from, account, message.sentAt)
    || itself.stored === 'full'
    || itself.failureOf('store') !== undefined
    || (!itself.isHandedOver && outageOf(context.premises, message) !== undefined)
    || (message.type !== 'chat' && message.to !== account && mayFindNobody(context, tracked))
  );
}

/** Why nothing is owed for a message after all. */
function skipOf(context: Context, tracked: Tracked): Skip | undefined {
  const { mayBlock, wasRemoved } = context.premises;
  const { message, account, isAccepted } = tracked;
  const { from, sentAt } = message;
  const isForSender = mayBeReturned(context, tracked);
  if (isAccepted !== true) return 'not-accepted';
  if (mayBlock(account, from, sentAt) || (isForSender && mayBlock(from, account, sentAt))) return 'block';
  if (wasRemoved(account, sentAt) || ((isForSender || message.isFromProgram) && wasRemoved(from, sentAt)))
    return 'removal';
  return message.isFromProgram && tracked.itself.stored === 'full' ? 'limit' : undefined;
}

function excuseOfLoss(context: Context, tracked: Tracked): Excuse | undefined {
  const { premises, sessions } = context;
  const { message, itself, error, sender } = tracked;
  const { from, to, sentAt } = message;
  // A crash leaves only the entry in the archive.
  const crash = itself.failureOf('crash');
  const expiry = citing('expired', crash && premises.failures.find(['clock'], [to], sentAt, crash.until));
  const loss = itself.loss ?? error.loss ?? expiry;
  if (loss !== undefined || error.isStored || !mayBeReturned(context, tracked)) return loss;
  const outage = itself.arrived !== undefined && !error.isHandedOver ? outageOf(premises, message) : undefined;
  if (outage !== undefined) return citing('link-down', outage);
  if (sender === undefined) return lostIn(itself.failureOf('store'));
  if (sessions.isResponsive(sender)) return undefined;
  if (message.isLasting && premises.hasArchive && premises.hasRoomFor(from)) return lostIn(error.failureOf('store'));
  return citing('error-not-kept', { kind: 'connection', at: sender.name, from: sentAt, until: sessions.rest.at });
}

function judge(context: Context, ledger: Ledger, tracked: Tracked, fault: string): void {
  const skip = isSettled(tracked) ? undefined : skipOf(context, tracked);
  if (skip !== undefined) ledger.skip(skip);
  else ledger.check(!isSettled(tracked) && `${tracked.message.name} ${fault}`, () => excuseOfLoss(context, tracked));
}

/** Whether a session whose client doesn't read may keep a message from one whose client does. */
function mayKeep(context: Context, tracked: Tracked, keeper: Session, reader: Session): boolean {
  const { message, account, itself, number, sender } = tracked;
  const isStalled = context.sessions.isStalled(keeper);
  // A detached session keeps only what names it. Any other message it has because of its presence.
  if (!isStalled && (keeper.latest.route !== 'detached' || keeper.jid !== message.to)) return false;
  // Only a client that comes later takes a message over, and only one that would not be bounced (decision 0036).
  const isArchived = message.isLasting && context.premises.hasArchive && itself.failureOf('store') === undefined;
  const isForAny = message.to === account || message.type === 'chat' || isArchived;
  if (!isForAny || reader.begun.step <= (itself.arrived?.step ?? Infinity)) return true;
  if (!isStalled) return false;
  // What was in the process when the reader came goes to it, whatever the priorities (decision 0045).
  const kept = itself.copies.find((copy) => copy.session === keeper && !copy.isCounted);
  if (kept !== undefined)
    return kept.flushed !== undefined || message.to === keeper.jid || kept.written.step >= reader.begun.step;
  const priorities = keeper.statesIn(itself.arrived?.step ?? 0, Infinity).map(({ priority = -1 }) => priority);
  const isInTheWay = (other: Tracked): boolean =>
    other.number <= number
      ? other.sender?.jid === sender?.jid && other.message.to === keeper.jid && !isSettled(other)
      : other.itself.readings.some(({ session }) => session === reader);
  return (
    Math.max(...priorities) > (reader.latest.priority ?? -1) || [...context.custodies.all.values()].some(isInTheWay)
  );
}

/** Whether a session is owed a message without a wait. */
const isThere = ({ itself }: Tracked, session: Session): boolean =>
  session.statesIn(Infinity).every(isAvailable)
  || session.statesIn(itself.arrived?.step ?? 0, Infinity).every(isEligible);

/** The wait for stored messages begins when the last client that fetches them has gone (XEP-0013 §2.2). */
const hasFetchedSince = (session: Session, step: number): boolean =>
  session.isFetching && session.statesIn(step, Infinity).some(({ route }) => route === 'connected');

const mayAwaitFetch = (context: Context, tracked: Tracked): boolean =>
  tracked.itself.wasSetAside || mayBeStored(context, tracked);

/** Whether a session has taken messages, and nothing has failed, for as long as stored ones may wait (DESIGN D17). */
function hasWaited(context: Context, tracked: Tracked, session: Session): boolean {
  const [{ premises, sessions }, { message }] = [context, tracked];
  const waitMs = premises.offlineWaitMs + premises.timerLatenessMs;
  const isQuiet = (session.requested?.step ?? 0) <= (sessions.restBefore(waitMs)?.step ?? 0);
  const start = sessions.restBefore(isQuiet ? waitMs : MOST_WAITS * waitMs);
  return (
    start !== undefined
    && !start.stalled.has(session.connection)
    && premises.failures.isHealed([message.from, message.to], start.at)
    && session.statesIn(start.step, Infinity).every(isEligible)
    && !(
      sessions.of(session.account).some((other) => hasFetchedSince(other, start.step))
      && mayAwaitFetch(context, tracked)
    )
  );
}

/** Why a message may still wait; undefined if a client is there for it, or its sender for the error. */
function waitOf(context: Context, tracked: Tracked, isOwed: (session: Session) => boolean): Allowance | undefined {
  const { premises, sessions, custodies } = context;
  const { message, account, itself, sender, isAccepted } = tracked;
  if (isAccepted !== true || !premises.failures.isHealed([message.from, message.to], sessions.rest.at))
    return 'under-way';
  if (itself.copies.some((copy) => copy.flushed !== undefined && custodies.isInSocket(copy))) return 'connection-lost';
  const own = sessions.of(account);
  // Unreceived stored messages are pushed to nobody while a client fetches them (XEP-0013 §2.2).
  const isAnyFetching = own.some(({ isFetching, latest }) => isFetching && latest.route === 'connected');
  if (isAnyFetching && mayAwaitFetch(context, tracked)) return 'fetching';
  const isAnyAway = own.some((session) => sessions.isStalled(session) || session.latest.route === 'detached');
  if (mayBeReturned(context, tracked)) {
    if (sender === undefined || !sessions.isResponsive(sender)) return 'sender-away';
    return isAnyAway ? 'connection-lost' : undefined;
  }
  const isKeptFrom = (reader: Session): boolean => own.some((keeper) => mayKeep(context, tracked, keeper, reader));
  const readers = own.filter((session) => sessions.isResponsive(session));
  const free = readers.filter((session) => !isKeptFrom(session));
  if (free.some(isOwed)) return undefined;
  if (free.some(({ latest }) => isEligible(latest))) return 'login-wait';
  if (own.some(({ jid, latest }) => jid === message.to && latest.route === 'detached')) return 'named-session';
  if (isAnyAway) return 'connection-lost';
  return readers.length > 0 ? 'negative-priority' : 'no-recipient';
}

/** Whether a stored message was written to a session that had no available presence. */
function isStoredReadWithoutPresence({ itself }: Tracked, { session, written }: Copy): boolean {
  return itself.diverted !== undefined && !session.statesIn(written.step).some(isAvailable);
}

/** Judges at a rest that a message doesn't wait while a client is there for it.
 *  @returns false while it may wait */
export function judgePromptness(context: Context, tracked: Tracked, isLast: boolean): boolean {
  const { ledgers } = context;
  const [first] = tracked.itself.readings;
  if (isSettled(tracked) || isLast || !waitOf(context, tracked, (session) => isThere(tracked, session))) {
    judge(context, ledgers.promptness, tracked, 'waits, though a client is there for it');
    if (first !== undefined && isStoredReadWithoutPresence(tracked, first)) ledgers.stored.check(false);
    return true;
  }
  const wait = waitOf(context, tracked, (session) => hasWaited(context, tracked, session));
  if (wait !== undefined) ledgers.stored.allow(wait);
  else judge(context, ledgers.stored, tracked, 'waits for the presence of a client that is there for it');
  return wait === undefined;
}

/** Judges a message once all failures have healed, and each account has had an available client. */
export function judgeOutcome(context: Context, tracked: Tracked): void {
  const { premises, ledgers } = context;
  const { message, itself } = tracked;
  if (message.isFromProgram) return judge(context, ledgers.programs, tracked, 'is not read');
  judge(context, ledgers.conservation, tracked, 'is neither read nor bounced');
  judgeAside(context, tracked);
  const restart = premises.failures.find(['crash', 'stop'], [message.from, message.to], message.sentAt);
  if (!message.isLasting || !premises.hasArchive || (restart === undefined && !mayBeReturned(context, tracked))) return;
  const ids = new Set(itself.readings.map(({ item }) => item.stanzaId));
  if (ids.size < 2) return judge(context, ledgers.survival, tracked, 'is neither read nor returned');
  ledgers.survival.check(`${message.name} is read under ${ids.size} stanza ids`, () => {
    // A stored message outlasts its entry in the archive, and has no id then.
    const jump = ids.has(undefined) ? premises.failures.find(['clock'], [message.to], message.sentAt) : undefined;
    return (
      citing('repeated', resendingOf(premises, tracked)) ?? lostIn(itself.failureOf('store')) ?? citing('expired', jump)
    );
  });
}

/** What only clients without presence have read waits for one with it (decision 0022). */
function judgeAside(context: Context, tracked: Tracked): void {
  const { premises, sessions, ledgers } = context;
  const { message, account, itself } = tracked;
  const hadPresence = ({ spans }: Session): boolean => spans.some(({ state }) => state.priority !== undefined);
  const [first] = itself.readings;
  if (first === undefined || hadPresence(first.session)) return;
  if (message.to !== account || message.from === account) return ledgers.aside.allow('not-kept');
  const isForUser = ({ session }: Copy): boolean =>
    sessions.of(account).some((each) => each.jid === session.jid && hadPresence(each));
  if (itself.readings.some(isForUser)) return ledgers.aside.check(false);
  const skip = premises.hasRoomFor(account) ? skipOf(context, tracked) : 'limit';
  if (skip !== undefined) return ledgers.aside.skip(skip);
  ledgers.aside.check(`${message.name} is read only by ${first.session.name}, which has sent no presence`, () => {
    const jump = premises.failures.find(['clock'], [account], message.sentAt);
    return (
      itself.loss ?? citing('expired', jump) ?? lostIn(itself.isStored ? undefined : itself.failureOf('crash', 'store'))
    );
  });
}
