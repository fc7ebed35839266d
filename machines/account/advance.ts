/** The steps of an account, which change it in place. The core calls these, and `stepAccount` is their pure form. Each
 *  runs to its end, and one that arises meanwhile waits. Spec: DESIGN D8, D11, D18, D21. @module */
import { trust } from '../inbox/receipts.ts';
import { addReader, bindReader, noteFilterChanged } from '../inbox/sessions.ts';
import type { Inbox } from '../inbox/state.ts';
import { advanceReader } from '../inbox/steps.ts';
import type { LifecycleEvent } from '../resource/rules.ts';
import type { Account, Host, Session, TimerKind } from './contract.ts';
import { bind, takeLifecycleEvent } from './lifecycle.ts';
import type { AccountHost } from './lifecycle.ts';
import { settleLog, takeLogEvent } from './log.ts';
import type { LogEvent } from './log.ts';
import { advanceLogin, confirmEarly, expireLogin, isLoginTimer } from './logins.ts';
import { takeSocketEvent } from './sockets.ts';
import type { SocketEvent } from './sockets.ts';

/** What happens to one session. */
export type SessionStepEvent =
  | LifecycleEvent
  /** `roundTripMs` is given if the client has bound by an iq, and so may be deaf until its login is over. */
  | { readonly type: 'resource.bound'; readonly former: Session | undefined; readonly roundTripMs?: number | undefined }
  | { readonly type: 'session.requested' | 'element.received' | 'close.received' }
  | { readonly type: 'request.received' }
  /** The session has another privacy list, or its list says something else. */
  | { readonly type: 'filter.changed' }
  /** The client has acknowledged up to a count of its host. */
  | { readonly type: 'messages.received'; readonly upTo: number }
  | { readonly type: 'timer.expired'; readonly timer: TimerKind };

/** Advances an account by an event of one of its sessions.
 *  @returns whether the event means anything; undefined if it has to wait */
export function advanceSession<Given>(
  host: AccountHost<Given>,
  session: Session,
  event: SessionStepEvent,
  given?: NoInfer<Given>,
): boolean | undefined {
  const step = (): boolean => {
    const isMeant = take(host, session, event, given) !== false;
    endStep(host, session.account);
    return isMeant;
  };
  return host.steps.run(session.account, event, step, session);
}

function take<Given>(host: AccountHost<Given>, session: Session, event: SessionStepEvent, given?: Given) {
  const { reader, account } = session;
  switch (event.type) {
    case 'resource.bound':
      bind(host, session, event.former);
      session.reader = bindReader(reader ?? addReader(account.log as Inbox, session, event.roundTripMs !== undefined));
      session.roundTripMs = event.roundTripMs ?? 0;
      return event.roundTripMs === undefined || advanceLogin(host, session, { type: event.type });
    case 'session.requested':
    case 'element.received':
    case 'close.received':
      return advanceLogin(host, session, { type: event.type });
    case 'request.received':
      if (reader !== undefined && session.isWaiting) advanceReader(reader, event);
      return session.isWaiting;
    case 'filter.changed':
      if (reader !== undefined) noteFilterChanged(reader);
      return host.ports.screen?.(session);
    case 'messages.received':
      host.ports.acknowledge(session, event.upTo);
      confirmEarly(host, session);
      return reader && trust(reader);
    case 'timer.expired':
      return takeTimer(host, session, event.timer);
    default:
      return takeLifecycleEvent(host, session, event, given);
  }
}

/** A log derives all that follows from a step at its end. */
function endStep(host: Host, account: Account): void {
  settleLog(account.log as Inbox);
  host.ports.settled(account);
}

function takeTimer(host: AccountHost, session: Session, timer: TimerKind): void {
  if (isLoginTimer(timer)) expireLogin(host, session, timer);
  else if (timer !== 'formerTimeout') takeLifecycleEvent(host, session, { type: 'timer.expired', timer });
  else if (!host.table.restartsWait) takeLifecycleEvent(host, session, { type: 'former.expired' });
  // A session that has ended has the whole time of its own drain.
  else if (!session.isDraining) takeLifecycleEvent(host, session, { type: 'timer.expired', timer: 'drainTimeout' });
}

type LogAnswer = ReturnType<typeof takeLogEvent>;

/** Advances the log of an account by one event. Where the host is carrying out an effect of the same account, that is a
 *  part of the effect; otherwise it is a step.
 *  @param beforeWrites is told the event's answer before the log writes what has become due
 *  @returns that answer, unless the event has to wait for the step of another account */
export function noteLog(host: Host, account: Account, event: LogEvent, beforeWrites?: (answer: LogAnswer) => void) {
  const isNested = host.steps.account === account;
  if (isNested && beforeWrites === undefined) return takeLogEvent(account.log as Inbox, event);
  const step = (): LogAnswer => {
    const answer = takeLogEvent(account.log as Inbox, event);
    beforeWrites?.(answer);
    if (!isNested) endStep(host, account);
    return answer;
  };
  return isNested ? step() : host.steps.run(account, event, step);
}

/** The same for an event of a session's socket. */
export function noteSocket(host: Host, session: Session, event: SocketEvent): void {
  const { account } = session;
  if (host.steps.account === account) return takeSocketEvent(host, session, event);
  host.steps.run(account, event, () => (takeSocketEvent(host, session, event), endStep(host, account)), session);
}
