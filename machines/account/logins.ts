/** Runs a session's login machine, and tells the log what follows for the messages that were written meanwhile. Spec:
 *  DESIGN D16, D22. Not here: the states (../sessions/login.ts). @module */
import { delaysIn, runsIn } from '../engine/delays.ts';
import type { TimerEvent } from '../engine/step.ts';
import { endLogin, trust } from '../inbox/receipts.ts';
import { repeatLogin } from '../inbox/sessions.ts';
import { stepLogin } from '../sessions/login.ts';
import type { LoginEvent } from '../sessions/login.ts';
import type { Host, LoginTimer, Session } from './contract.ts';

const delays = delaysIn(stepLogin.machine);
const timerNames = new Map(delays.map(({ event, name }) => [event.type, name as LoginTimer]));

export const isLoginTimer = (timer: string): timer is LoginTimer => timer === 'loginWait' || timer === 'loginTimeout';

/** The delay of a login's timer, in milliseconds. */
export function loginDelayOf({ roundTripMs }: Session, timer: LoginTimer): number {
  const longest = delays.find(({ name }) => name === timer)?.delayMs ?? 0;
  return timer === 'loginWait' ? Math.min(Math.ceil(2 * roundTripMs), longest) : longest;
}

/** Advances a login by one event and carries out what follows.
 *  @returns whether the event means anything */
export function advanceLogin(host: Host, session: Session, event: LoginEvent | TimerEvent): boolean {
  const [{ reader }, { ports }] = [session, host];
  if (reader === undefined || !(session.isLoggingIn || event.type === 'resource.bound')) return false;
  host.steps.assertRunning(session.account);
  const { state, effects, ignored } = host.transit('login', session.jid, stepLogin, session.login, event);
  session.login = state;
  if (event.type !== 'session.ended') reader.isListening = state.hasTag('listening');
  for (const effect of effects) {
    if (effect.type === 'writeAgain') repeatLogin(reader);
    else if (effect.type === 'endDoubt') endLogin(reader);
    else if (effect.type === 'confirmEarly') trust(reader);
    else if (effect.type === 'requestAck') ports.requestAck(session);
    else ports[effect.type](session, timerNames.get(effect.params.timer) as LoginTimer);
  }
  return !ignored;
}

/** A timer of a login has run out. */
export function expireLogin(host: Host, session: Session, timer: LoginTimer): void {
  const delay = delays.find((each) => each.name === timer && runsIn(stepLogin.machine, each, session.login));
  if (delay !== undefined) advanceLogin(host, session, delay.event);
}

/** A client has sent a count, in `<a/>` or a resumption, so it has read all that came before `<enabled/>`. */
export function confirmEarly(host: Host, session: Session): void {
  if (session.login.hasTag('awaitsAck')) advanceLogin(host, session, { type: 'ack.received' });
}
