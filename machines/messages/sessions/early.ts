/** Runs a session's login machine, and records its *early* messages: those written while the client's library may still
 *  be deaf. They are settled like any others, since a client may stay silent for ever. If the login later shows that
 *  they were missed, their receipts are withdrawn or they enter the inbox again, so another client may get one twice.
 *  Spec: DESIGN D16, D22. Not here: the states (login.ts). @module */
import { followLogin } from '../../account/log.ts';
import type { LogSession } from '../../account/log.ts';
import { delaysIn, runsIn } from '../../engine/delays.ts';
import type { TimerEvent } from '../../engine/step.ts';
import { releaseBeforeStored, schedule } from '../order/held.ts';
import type { EarlyMessage, EarlyMessages, Entry, Host, LoginTimer, Session } from '../host.ts';
import { stepLogin } from '../login.ts';
import type { LoginEvent } from '../login.ts';
import { advanceEntry } from '../routing/entries.ts';
import { beginWait, takesStored, startOfflineDelivery, isBehindStore } from '../stored.ts';

const delays = delaysIn(stepLogin.machine);
const timerNames = new Map(delays.map(({ event, name }) => [event.type, name as LoginTimer]));

export const isLoginTimer = (timer: string): timer is LoginTimer => timer === 'loginWait' || timer === 'loginTimeout';

/** The delay of a login's timer, in milliseconds. */
export function loginDelayOf({ early }: Session, timer: LoginTimer): number {
  const longest = delays.find(({ name }) => name === timer)?.delayMs ?? 0;
  return timer === 'loginWait' ? Math.min(Math.ceil(2 * (early?.roundTripMs ?? 0)), longest) : longest;
}

/** Begins the login of a client that has bound its resource by an iq.
 *  @param roundTripMs the time from the stream's features to the request to bind */
export function beginLogin(host: Host, session: Session, roundTripMs: number): void {
  session.early = { roundTripMs, messages: [], room: host.ports.limits.early, awaitedCount: 0 };
  advanceLogin(host, session, { type: 'resource.bound' });
}

/** Advances a login by one event and carries out what follows.
 *  @returns whether the event means anything */
export function advanceLogin(host: Host, session: Session, event: LoginEvent | TimerEvent): boolean {
  const [{ early }, { ports }] = [session, host];
  if (early === undefined) return false;
  host.steps.assertRunning(session.account);
  const { state, effects, ignored } = host.transit('login', session.jid, stepLogin, session.login, event);
  const before = session.login;
  session.login = state;
  if (session.reader !== undefined) followLogin(session as Session & LogSession, before, event.type);
  if (state.hasTag('complete')) session.early = undefined;
  for (const effect of effects) {
    if (effect.type === 'writeAgain') writeAgain(host, session, early);
    else if (effect.type === 'releaseHeld') releaseHeld(host, session, event.type === 'presence.received');
    else if (effect.type === 'requestAck') ports.requestAck(session);
    else if (effect.type === 'requeueEarly') requeue(host, session, early);
    else if (effect.type === 'startTimer' || effect.type === 'cancelTimer')
      ports[effect.type](session, timerNames.get(effect.params.timer) as LoginTimer);
  }
  return !ignored;
}

/** Ends a login by the client's first presence. Held messages are written once that has taken effect, or they would be
 *  set aside although their client is available.
 *  @returns whether that means anything to the login */
export function endLoginBy(host: Host, session: Session, takePresence: () => void): boolean {
  const wasLive = !session.delivery.hasTag('holdsBack');
  const hasEnded = advanceLogin(host, session, { type: 'presence.received' });
  const readsNow = wasLive && session.delivery.hasTag('reading');
  takePresence();
  if (readsNow) releaseBeforeStored(host, session);
  return hasEnded;
}

/** A timer of a login has run out. */
export function expireLogin(host: Host, session: Session, timer: LoginTimer): void {
  const delay = delays.find((each) => each.name === timer && runsIn(stepLogin.machine, each, session.login));
  if (delay !== undefined) advanceLogin(host, session, delay.event);
}

/** Completes a login if the client's count, from an acknowledgement or a resumption, covers the early messages. */
export function confirmEarly(host: Host, session: Session): void {
  const { early, login, received } = session;
  if (early === undefined || !login.hasTag('awaitsAck') || received < early.awaitedCount) return;
  advanceLogin(host, session, { type: 'ack.received' });
  if (session.receiver.hasTag('available')) claimSeen(host, session);
}

/** Counts the messages in memory that a session has had without presence as delivered, since it has become available
 *  (DESIGN D10). Early ones have to be confirmed first, and by then it may have had later ones without presence. */
export function claimSeen(host: Host, { account, resourcepart, login, cursor }: Session): void {
  for (const entry of login.hasTag('awaitsAck') ? [] : account.inbox.entries()) {
    // A message that is never stored waits for a login, and not for presence (routing/copies.ts).
    if (!entry.state.hasTag('seen') || entry.isNeverStored) continue;
    if (entry.receivers.includes(resourcepart) && cursor.hasJoinedAfter(entry.position))
      advanceEntry(host, entry, { type: 'client.available' });
  }
}

/** Records a message that is written during a login, up to a size limit. It reserves a position, so that the message
 *  stays ahead of later ones if it enters the inbox again.
 *  @param entry the entry that it is a copy of, if any */
export function recordEarly<Message>(
  { early, login, account, cursor }: Omit<Session, 'early'> & { readonly early: EarlyMessages<Message> | undefined },
  message: NoInfer<Message>,
  size: number,
  entry?: Entry,
): void {
  if (early === undefined || !login.hasTag('records') || size > early.room) return;
  early.room -= size;
  early.after ??= cursor.seen;
  const shared = entry && account.resources.size > 1 && { origin: entry.position, receivers: entry.receivers };
  const redirected = entry?.isRedirected === true && ({ isRedirected: true } as const);
  early.messages.push({ position: account.inbox.nextPosition(), message, ...shared, ...redirected });
}

/** Notes a copy's receipt in the early messages of the other sessions. If one of them requeues the message, this client
 *  does not get it again. */
export function recordReceiver(session: Session, entry: Pick<Entry, 'position'>): void {
  for (const { messages } of loginsBeside(session)) {
    // A record's position is after its entry's, so the search can end at the first record before the entry.
    const index = messages.findLastIndex(
      ({ origin, position }) => origin === entry.position || position < entry.position,
    );
    const found = messages[index];
    if (found?.origin === entry.position)
      messages[index] = { ...found, receivers: [...(found.receivers ?? []), session.resourcepart] };
  }
}

function* loginsBeside({ account, resourcepart }: Session): Generator<EarlyMessages> {
  for (const [name, { early }] of account.resources) if (early !== undefined && name !== resourcepart) yield early;
}

function requeue(host: Host, session: Session, { messages }: EarlyMessages): void {
  // This client may have missed its early messages, so remove it from their receivers.
  const withoutOwn = (each: EarlyMessage): EarlyMessage =>
    each.receivers ? { ...each, receivers: each.receivers.filter((name) => name !== session.resourcepart) } : each;
  for (const other of loginsBeside(session)) other.messages = other.messages.map(withoutOwn);
  const origins = new Set(messages.flatMap(({ origin }) => origin ?? []));
  const kept = new Set<number | undefined>();
  for (const entry of origins.size > 0 ? session.account.inbox.entries() : [])
    if (origins.has(entry.position) && withdrawReceipt(host, entry, session)) kept.add(entry.position);
  for (const each of messages) if (!kept.has(each.origin)) host.ports.requeueEarly(session, withoutOwn(each));
}

/** Takes a failed login's receipt from a message that is still in memory, or the next login of its name would skip it.
 *  @returns whether this entry takes care of the message, so that it need not enter the inbox a second time */
function withdrawReceipt(host: Host, entry: Entry, session: Session): boolean {
  const { copies, isNeverStored } = entry;
  entry.forgetReceiver(session.resourcepart);
  const unconfirmed = isNeverStored && copies.length > 1 ? copies.find((copy) => copy.session === session) : undefined;
  if (unconfirmed !== undefined) advanceEntry(host, entry, { type: 'copy.lost' }, unconfirmed);
  else if (!entry.state.hasTag('seen')) return false;
  else if (entry.receivers.length > 0) return isNeverStored;
  else advanceEntry(host, entry, { type: 'receipt.withdrawn' });
  if (entry.isPostponed) advanceEntry(host, entry, { type: 'copy.lost' });
  host.ports.receiptWithdrawn(session, entry);
  return true;
}

function writeAgain({ ports }: Host, session: Session, early: EarlyMessages): void {
  const { messages } = early;
  // Clear the list, because the host records each message again as it writes it.
  if (session.login.hasTag('records')) [early.messages, early.room] = [[], ports.limits.early];
  for (const each of messages) {
    const index = early.messages.length;
    early.awaitedCount = ports.writeAgain(session, each);
    if (index < early.messages.length) early.messages[index] = { ...each, ...early.messages[index] };
  }
}

/** Releases what was held during a login. Stored messages go out now only if a live message or the end of the wait has
 *  made them due; otherwise the wait of DESIGN D17 begins.
 *  @param awaitsPresence nothing is written yet (`endLoginBy`) */
function releaseHeld(host: Host, session: Session, awaitsPresence: boolean): void {
  const { account, receiver } = session;
  schedule(host, account);
  if (session.isHeldBack || !takesStored(session) || !isBehindStore(host, session)) return;
  const hasCopy = account.inbox.waiting.stanzasFor(session).some(({ parcel }) => parcel.entry !== undefined);
  if (receiver.hasTag('bound') && !hasCopy) return beginWait(host, session);
  if (!awaitsPresence) releaseBeforeStored(host, session);
  startOfflineDelivery(host, session);
}
