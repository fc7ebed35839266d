/** Safety of each reading: a message comes once, and in the order of its sender. In doubt a server repeats, so each
 *  repetition needs a failure that has touched this very message. Spec: RFC 6120 §10.1, XEP-0198 §5, XEP-0203.
 *  @module */
import { reasonToBeLate } from '../../support/lateness.ts';
import type { Lateness, LatenessReason } from '../../support/lateness.ts';
import { citing } from '../excuses.ts';
import type { Failure } from '../failures.ts';
import type { Context } from './context.ts';
import { outageOf, resendingOf } from './custody.ts';
import type { Copy, Custody, Tracked } from './custody.ts';
import { mayBeReopened } from './reopening.ts';
import { endOf, isAvailable, endsUncounted } from './sessions.ts';
import type { Session } from './sessions.ts';

/** At most so many messages of one sender come in reverse: each session that gives some back keeps their order. */
const MAX_REVERSED = 4;

/** The other reasons to be late follow a failure, which an excuse cites. */
const WITHOUT_FAILURE: readonly LatenessReason[] = [
  'passed-over',
  'late-after-opt-out',
  'late-after-login',
  'late-after-reopening',
];

const liveReadingsOf = ({ readings }: Custody): Copy[] => readings.filter(({ item }) => item.form === 'itself');

/** Whether a copy was written during a login that has then cast doubt on it: by a request for a session, or by ending
 *  between `<enabled/>` and the first count (DESIGN D22). */
const isEarly = ({ session, written, isCounted }: Copy): boolean =>
  written.step < (session.established?.step ?? 0) || (!isCounted && endsUncounted(session));

/** Why a server can't have known that a client has a copy. */
function doubtOf(context: Context, tracked: Tracked, copy: Copy): Failure | undefined {
  const { itself, error } = tracked;
  const early = [...itself.copies, ...error.copies].find(isEarly);
  return (
    resendingOf(context.premises, tracked)
    ?? (copy.isInDoubt === true ? endOf(copy.session) : undefined)
    ?? (early && endOf(early.session))
    ?? abandonmentOf(context, tracked)
    ?? itself.failureOf('crash', 'store')
    ?? error.failureOf('crash', 'store')
  );
}

/** Whether a session has ended before its socket confirmed a copy, by the time of another session's copy. The server
 *  doesn't wait for that socket, since later messages would go first (DESIGN D11). */
const hasEndedUnconfirmed = ({ session, confirmed }: Copy, { session: other, written: { step } }: Copy): boolean =>
  session !== other
  && (confirmed?.step ?? Infinity) > step
  && session.statesIn(step).some(({ route }) => route !== 'connected');

/** Why a copy comes again behind one whose receipt the end of its line has taken back (DESIGN D33). */
function reopeningOf({ premises, custodies }: Context, first: Copy, again: Copy): 'reopened' | 'mute' | undefined {
  const { released, lineEnd } = first.session;
  if (released === undefined || released.step > again.written.step || !mayBeReopened(premises, first)) return undefined;
  return lineEnd === 'silence' && custodies.wasOpen(first.connection, released) ? 'mute' : 'reopened';
}

/** Several clients may get one message. But none gets it twice, and a later one doesn't once the user has it. */
function repeats({ message, sender }: Tracked, first: Copy, again: Copy): boolean {
  if (first.session === again.session) return true;
  if (message.target !== 'account') return false;
  if (again.item.isError) return first.session === sender && !first.isCounted;
  const wasAvailable = first.session.statesIn(first.written.step).every(isAvailable);
  return wasAvailable && (first.confirmed?.step ?? Infinity) < again.session.begun.step;
}

export function judgeOnce(context: Context, tracked: Tracked, copy: Copy): void {
  const { message, itself, error } = tracked;
  const { isError } = copy.item;
  if (isError && message.target !== 'account') return;
  const ledger = context.ledgers[message.isFromProgram ? 'programs' : 'once'];
  const readings = liveReadingsOf(isError ? error : itself);
  const first = readings.slice(0, readings.indexOf(copy)).findLast((each) => repeats(tracked, each, copy));
  const reopening = first && reopeningOf(context, first, copy);
  if (reopening !== undefined) return ledger.allow(reopening);
  if (first !== undefined) {
    const what = isError ? 'is bounced twice' : `is read by ${first.session.name}, and again by ${copy.session.name}`;
    return ledger.check(`${message.name} ${what}`, () =>
      citing('repeated', hasEndedUnconfirmed(first, copy) ? endOf(first.session) : doubtOf(context, tracked, first)),
    );
  }
  // A client that acknowledges may read a message and go before it has said so.
  const isBounced = message.target === 'account' && liveReadingsOf(error).length > 0;
  const certain = isBounced ? liveReadingsOf(itself).find(({ isCounted }) => !isCounted) : undefined;
  ledger.check(certain && `${message.name} is bounced, and read by ${certain.session.name}`, () => {
    return citing('repeated', certain && doubtOf(context, tracked, certain));
  });
}

/** T1.f, once all is read: a login without presence gets nothing that its name has confirmed before. Under a new name
 *  it gets nothing that any client has confirmed (DESIGN D19). */
export function judgeLaterLogins(context: Context, tracked: Tracked): void {
  const { message, account, itself } = tracked;
  const [own, readings] = [context.sessions.of(account), liveReadingsOf(itself)];
  for (const later of own) {
    const isNewName = own.find(({ jid }) => jid === later.jid) === later && !hasHadEarlier(context, tracked, later);
    const earlier = readings.filter(
      ({ session, confirmed }) =>
        (isNewName || session.jid === later.jid) && (confirmed?.step ?? Infinity) < later.begun.step,
    );
    const again = readings.find(({ session }) => session === later);
    const reopenings = earlier.map((copy) => again && reopeningOf(context, copy, again));
    const first = earlier[Math.max(0, reopenings.indexOf(undefined))];
    if (first === undefined) continue;
    const reopening = reopenings[earlier.indexOf(first)];
    const wasAvailable = later.statesIn(0, again?.written.step ?? Infinity).some(isAvailable);
    const fault = again && `${message.name} is read by ${first.session.name}, and again by ${later.name}`;
    if (wasAvailable) context.ledgers.laterLogins.allow('kept-for-presence');
    else if (reopening !== undefined) context.ledgers.laterLogins.allow(reopening);
    else context.ledgers.laterLogins.check(fault, () => citing('repeated', doubtOf(context, tracked, first)));
  }
}

/** Whether a session has first read a message that was sent earlier. That one is kept for its name, which is then
 *  no longer new, and goes on behind it (DESIGN D19). */
function hasHadEarlier({ custodies }: Context, tracked: Tracked, reader: Session): boolean {
  const copy = liveReadingsOf(tracked.itself).find(({ session }) => session === reader);
  const isEarlier = ({ number, itself }: Tracked): boolean =>
    number < tracked.number
    && liveReadingsOf(itself).some(
      ({ session, written }) => session === reader && written.step < (copy?.written.step ?? 0),
    );
  return copy !== undefined && [...custodies.all.values()].some(isEarlier);
}

/** The outage in which the sender's server has returned a message that it had handed to the other all the same. */
export function abandonmentOf({ premises }: Context, { message, itself, error }: Tracked): Failure | undefined {
  const consumed = [...error.consumptions.values()].reduce((sum, count) => sum + count, 0);
  const made = Math.max(liveReadingsOf(error).length, Number(error.copies.length > 0 || error.stored !== undefined));
  return made > consumed && itself.arrived !== undefined ? outageOf(premises, message) : undefined;
}

/** The other sessions that may have had a message before a reader got it. */
function holdersOf({ sessions }: Context, { itself }: Tracked, { session: reader, written }: Copy): Session[] {
  const mayHaveHad = (other: Session): boolean => {
    const routes = new Set(other.statesIn(itself.arrived?.step ?? 0, written.step).map(({ route }) => route));
    const hasGone = routes.has('detached') || (routes.has('connected') && !sessions.isResponsive(other));
    return other !== reader && (hasGone || itself.copies.some(({ session }) => session === other));
  };
  return sessions.of(reader.account).filter(mayHaveHad);
}

interface Reading {
  readonly tracked: Tracked;
  readonly copy: Copy;
}

/** What the log shows of a message that a session reads behind a later one. */
function latenessOf(context: Context, { tracked, copy }: Reading, later: Reading): Lateness {
  const [{ message, itself }, { premises }] = [tracked, context];
  const holders = holdersOf(context, tracked, copy);
  const hasOptedOut = (session: Session): boolean =>
    session.statesIn(itself.arrived?.step ?? 0, Infinity).some(({ priority = 0 }) => priority < 0);
  const others = itself.copies.filter(
    ({ session, written }) => session !== copy.session && written.step < copy.written.step,
  );
  const isReceived = others.some(({ read, flushed }) => (read ?? flushed) !== undefined);
  const isReopenedSince = (other: Copy): boolean =>
    mayBeReopened(premises, other) && (other.session.released?.step ?? 0) > later.copy.written.step;
  return {
    isDelayed: copy.item.isDelayed,
    isStorable: message.isDurable && later.tracked.message.isDurable,
    hasSameAddress: message.to === later.tracked.message.to,
    followsOptOut: [copy.session, ...holders].some(hasOptedOut),
    followsFailedLogin: [...itself.copies, ...later.tracked.itself.copies].some(isEarly),
    followsReopening: others.some(isReopenedSince),
    followsFailedStore: itself.failureOf('crash', 'store') !== undefined,
    isPassedOver:
      isReceived && !copy.session.statesIn(itself.arrived?.step ?? 0, later.copy.written.step).every(isAvailable),
    wasWithAnother: holders.length > 0,
  };
}

export class Order {
  /** By reader, sender and recipient: what it has read, by its number, and the last messages that came in reverse. */
  readonly #read = new Map<string, { readings: Reading[]; reversed: Tracked[] }>();

  judge(context: Context, tracked: Tracked, copy: Copy): void {
    const { message, account, number, sender, itself } = tracked;
    const { session } = copy;
    if (sender === undefined || liveReadingsOf(itself).find((each) => each.session === session) !== copy) return;
    const ledger = context.ledgers.order;
    // An answer must not wait behind stored messages, so errors are outside the order of their sender.
    if (message.type === 'error') return ledger.skip('unspecified');
    const key = `${session.name} ${sender.name} ${message.target} ${account}`;
    const { readings = [], reversed: before = [] } = this.#read.get(key) ?? {};
    const reversed = number < (before.at(-1)?.number ?? 0) ? [...before, tracked] : [tracked];
    const place = readings.findLastIndex((each) => each.tracked.number < number) + 1;
    const later = readings.slice(place);
    readings.splice(place, 0, { tracked, copy });
    this.#read.set(key, { readings, reversed });
    if (reversed.length > MAX_REVERSED)
      return ledger.check(
        `${session.name} reads ${reversed.map((each) => each.message.id).join(', ')}: in reverse order`,
      );
    const reasons = later.map((each) => reasonToBeLate(latenessOf(context, { tracked, copy }, each)));
    const [passing, reason] = [later[reasons.indexOf(undefined)] ?? later[0], reasons[0]];
    if (passing === undefined) return ledger.check(false);
    const isAllowed = reason !== undefined && !reasons.includes(undefined);
    if (isAllowed && WITHOUT_FAILURE.includes(reason)) return ledger.allow(reason);
    const { id } = passing.tracked.message;
    ledger.check(`${session.name} reads message ${message.id} after ${id}, which was sent later`, () => {
      const repetition = resendingOf(context.premises, tracked) ?? abandonmentOf(context, tracked);
      const [holder] = holdersOf(context, tracked, copy);
      const failure = itself.failureOf('crash', 'store') ?? (holder && endOf(holder));
      return citing('repeated', repetition) ?? citing('late', isAllowed ? failure : undefined);
    });
  }
}
