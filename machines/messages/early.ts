/** Runs the login machine of a session, and remembers its early messages. These have their receipts as usual, since a
 *  client that says nothing is a receiver like any other. So one that turns out to be unreceived enters the inbox anew,
 *  and a client may get it beside the copy that was set aside. Spec: DESIGN D16, D22. Not here: the states (login.ts).
 *  @module */
import { delaysIn, runsIn } from '../engine/delays.ts';
import type { TimerEvent } from '../engine/step.ts';
import { releaseBeforeStored, schedule } from './held.ts';
import type { Copy, EarlyMessage, EarlyMessages, Entry, Host, LoginTimer, Session } from './host.ts';
import { stepLogin } from './login.ts';
import type { LoginEvent } from './login.ts';
import { beginWait, canFlush, flush, isBehindStore } from './stored.ts';

const delays = delaysIn(stepLogin.machine);
const timerNames = new Map(delays.map(({ event, name }) => [event.type, name as LoginTimer]));

export const isLoginTimer = (timer: string): timer is LoginTimer => timer === 'loginWait' || timer === 'loginTimeout';

/** In milliseconds. */
export function loginDelayOf({ early }: Session, timer: LoginTimer): number {
  const longest = delays.find(({ name }) => name === timer)?.delayMs ?? 0;
  return timer === 'loginWait' ? Math.min(Math.ceil(2 * (early?.roundTripMs ?? 0)), longest) : longest;
}

/** A client has bound its resource by an iq, so many milliseconds after it was sent the stream's features. */
export function beginLogin(host: Host, session: Session, roundTripMs: number): void {
  session.early = { roundTripMs, messages: [], room: host.ports.limits.held, awaitedCount: 0 };
  advanceLogin(host, session, { type: 'resource.bound' });
}

/** Advances a login by one event and carries out what follows.
 *  @returns whether the event means anything */
export function advanceLogin(host: Host, session: Session, event: LoginEvent | TimerEvent): boolean {
  const [{ early }, { ports }] = [session, host];
  if (early === undefined) return false;
  host.steps.assertRunning(session.account);
  const { state, effects, ignored } = host.transit('login', session.jid, stepLogin, session.login, event);
  session.login = state;
  if (state.hasTag('complete')) session.early = undefined;
  for (const effect of effects) {
    if (effect.type === 'writeAgain') writeAgain(host, session, early);
    else if (effect.type === 'releaseHeld') releaseHeld(host, session);
    else if (effect.type === 'requestAck') ports.requestAck(session);
    else if (effect.type === 'requeueEarly') requeue(host, session, early);
    else if (effect.type === 'startTimer' || effect.type === 'cancelTimer')
      ports[effect.type](session, timerNames.get(effect.params.timer) as LoginTimer);
  }
  return !ignored;
}

/** A timer of a login has run out. */
export function expireLogin(host: Host, session: Session, timer: LoginTimer): void {
  const delay = delays.find((each) => each.name === timer && runsIn(stepLogin.machine, each, session.login));
  if (delay !== undefined) advanceLogin(host, session, delay.event);
}

/** A client has said how many stanzas it has, in an acknowledgement or at a resumption. */
export function confirmEarly(host: Host, session: Session): void {
  const { early, login, received } = session;
  if (early !== undefined && login.hasTag('awaitsAck') && received >= early.awaitedCount)
    advanceLogin(host, session, { type: 'ack.received' });
}

/** Remembers a message that is being written, if it is early and there is room. Its position keeps it before later
 *  ones, should it enter the inbox anew.
 *  @param entry the one of which it is a copy, if any */
export function recordEarly({ early, login, account }: Session, message: unknown, size: number, entry?: Entry): void {
  if (early === undefined || !login.hasTag('records') || size > early.room) return;
  early.room -= size;
  const shared = entry && account.resources.size > 1 && { origin: entry.position, receivers: entry.receivers };
  early.messages.push({ position: account.inbox.nextPosition(), message, ...shared });
}

/** A session has received a copy, and is spared the message if another session's login has it enter the inbox anew. */
export function recordReceiver({ entry, route }: Copy): void {
  for (const { messages } of loginsBeside(route)) {
    // A record is younger than its entry, so the search ends at the first older one.
    const index = messages.findLastIndex(
      ({ origin, position }) => origin === entry.position || position < entry.position,
    );
    const found = messages[index];
    if (found?.origin === entry.position)
      messages[index] = { ...found, receivers: [...(found.receivers ?? []), route.resourcepart] };
  }
}

function* loginsBeside({ account, resourcepart }: Session): Generator<EarlyMessages> {
  for (const [name, { early }] of account.resources) if (early !== undefined && name !== resourcepart) yield early;
}

function requeue({ ports }: Host, session: Session, { messages }: EarlyMessages): void {
  // Its own receipts have turned out to be worth nothing.
  const withoutOwn = (each: EarlyMessage): EarlyMessage =>
    each.receivers ? { ...each, receivers: each.receivers.filter((name) => name !== session.resourcepart) } : each;
  for (const other of loginsBeside(session)) other.messages = other.messages.map(withoutOwn);
  for (const each of messages) ports.requeueEarly(session, withoutOwn(each));
}

function writeAgain({ ports }: Host, session: Session, early: EarlyMessages): void {
  const { messages } = early;
  // The host records them again as it writes them.
  if (session.login.hasTag('records')) [early.messages, early.room] = [[], ports.limits.held];
  for (const each of messages) {
    const index = early.messages.length;
    early.awaitedCount = ports.writeAgain(session, each.message);
    if (index < early.messages.length) early.messages[index] = { ...each, ...early.messages[index] };
  }
}

/** The end of a login brings the stored messages only where a message or a wait has called for them meanwhile. */
function releaseHeld(host: Host, session: Session): void {
  const { account, receiver } = session;
  schedule(host, account);
  if (session.isHeldBack || !canFlush(session) || !isBehindStore(host, session)) return;
  const hasCopy = account.inbox.waiting.stanzasFor(session).some(({ parcel }) => parcel.entry !== undefined);
  if (receiver.hasTag('bound') && !hasCopy) return beginWait(host, session);
  releaseBeforeStored(host, session);
  flush(host, session);
}
