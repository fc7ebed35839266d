/** The steps of an account, which change it in place. The core calls these, and `stepAccount` is their pure form. Each
 *  runs to its end, and one that arises meanwhile waits. Spec: DESIGN D8, D11, D18, D21. @module */
import type { EventObject } from 'xstate';
import type { Inbox } from '../inbox/state.ts';
import { decide } from '../messages/routing/decide.ts';
import { advanceLogin, beginLogin, confirmEarly, expireLogin, isLoginTimer } from '../messages/sessions/early.ts';
import type { Account, Copy, Entry, Host, Read, Removal } from '../messages/host.ts';
import { takePage } from '../messages/offline/pages.ts';
import type { Page } from '../messages/offline/pages.ts';
import { endRemoval } from '../messages/offline/removals.ts';
import { expire, postponeWait } from '../messages/stored.ts';
import { runDueWork } from '../messages/order/turns.ts';
import type { LifecycleEvent } from '../resource/rules.ts';
import { takeAccountEvent, takeCopyEvent, takeMessageEvent, takeSessionEvent } from './delivery-events.ts';
import type {
  AccountDeliveryEvent,
  CopyEvent,
  DeliveryHost,
  MessageEvent,
  SessionDeliveryEvent,
} from './delivery-events.ts';
import { followAcknowledgement, joinLog, settleLog, takeLogEvent } from './log.ts';
import type { LogEvent, LogSession } from './log.ts';
import { bind, takeLifecycleEvent } from './lifecycle.ts';
import type { AccountHost, BoundSession, TimerKind } from './lifecycle.ts';

/** What happens to one session. */
export type SessionStepEvent =
  | LifecycleEvent
  | {
      readonly type: 'resource.bound';
      readonly former: BoundSession | undefined;
      readonly roundTripMs?: number | undefined;
    }
  | { readonly type: 'session.requested' | 'element.received' | 'close.received' }
  | { readonly type: 'request.received' }
  /** The client has acknowledged up to a count of its host. */
  | { readonly type: 'messages.received'; readonly upTo: number }
  /** The answer to `readStored`, without a page if the store has failed. */
  | { readonly type: 'store.loaded'; readonly read: Read; readonly page: Page | undefined }
  | { readonly type: 'store.removed'; readonly removal: Removal; readonly isDone: boolean }
  | { readonly type: 'timer.expired'; readonly timer: TimerKind };

/** Advances an account by an event of one of its sessions.
 *  @returns whether the event means anything; undefined if it has to wait */
export function advanceSession<Given>(
  host: AccountHost<unknown, Given>,
  session: BoundSession,
  event: SessionStepEvent,
  given?: NoInfer<Given>,
): boolean | undefined {
  const step = (): boolean => {
    const isMeant = take(host, session, event, given) !== false;
    // Nothing may be written to a new session before the result of its binding.
    if (event.type !== 'resource.bound') runDueWork(host, session.account);
    endStep(host, session.account);
    return isMeant;
  };
  return host.steps.run(session.account, event, step, session);
}

function take<Given>(host: AccountHost<unknown, Given>, session: BoundSession, event: SessionStepEvent, given?: Given) {
  switch (event.type) {
    case 'resource.bound':
      bind(host, session, event.former);
      if (session.account.log !== undefined)
        joinLog(session.account.log, inLog(session), event.roundTripMs !== undefined);
      return event.roundTripMs === undefined || beginLogin(host, session, event.roundTripMs);
    case 'session.requested':
    case 'element.received':
    case 'close.received':
      return advanceLogin(host, session, { type: event.type });
    case 'request.received':
      if (session.reader === undefined) return postponeWait(host, session);
      takeLogEvent(session.reader.inbox, { type: event.type, reader: session.reader });
      return session.isWaiting;
    case 'messages.received':
      host.ports.acknowledge(session, event.upTo);
      confirmEarly(host, session);
      return followAcknowledgement(inLog(session));
    case 'store.loaded':
      return takePage(host, session, event.read, event.page);
    case 'store.removed':
      return endRemoval(host, session, event.removal, event.isDone);
    case 'timer.expired':
      return takeTimer(host, session, event.timer);
    default:
      return takeLifecycleEvent(host, session, event, given);
  }
}

const inLog = (session: BoundSession): LogSession => session as BoundSession & LogSession;

/** A log derives all that follows from a step at its end. */
function endStep(host: Host, account: Account): void {
  if (account.log === undefined) return;
  settleLog(account.log);
  host.ports.settled?.(account);
}

function takeTimer(host: AccountHost, session: BoundSession, timer: TimerKind): void {
  if (timer === 'storeRetry' || timer === 'offlineWait' || timer === 'offlineWaitLimit') expire(host, session, timer);
  else if (isLoginTimer(timer)) expireLogin(host, session, timer);
  else if (timer !== 'formerTimeout') takeLifecycleEvent(host, session, { type: 'timer.expired', timer });
  else if (!host.table.restartsWait) takeLifecycleEvent(host, session, { type: 'former.expired' });
  // A session that has ended has the whole time of its own drain.
  else if (!session.isDraining) takeLifecycleEvent(host, session, { type: 'timer.expired', timer: 'drainTimeout' });
}

/** Advances an account by a message that has entered its inbox.
 *  @returns what the host's `store` has returned, if the message goes there */
export function acceptMessage<Work>(host: Host<Work>, entry: Entry): Work | undefined {
  const isQueued = host.steps.account !== undefined;
  const step = (): Work | undefined => {
    const work = decide(host, entry);
    // The work has yet to ask the store, and no later message may do so before.
    if (work === undefined) runDueWork(host, entry.account);
    else if (isQueued) host.ports.run(work);
    return work;
  };
  return host.steps.run(entry.account, accepted, step, entry);
}

const accepted = { type: 'message.accepted' };

/** Where the host is carrying out an effect of the same account, an event of delivery is a part of that effect;
 *  otherwise it is a step. The turns that it leaves due wait for {@link settleAccount}. */
function note<H extends Host, Subject extends object, Event extends EventObject>(
  host: H,
  account: Account,
  subject: Subject,
  event: Event,
  rule: (host: H, subject: Subject, event: Event) => void,
): void {
  if (host.steps.account === account) rule(host, subject, event);
  else host.steps.run(account, event, () => (rule(host, subject, event), endStep(host, account)), subject);
}

type LogAnswer = ReturnType<typeof takeLogEvent>;

/** Advances the log of an account by one event.
 *  @param beforeWrites is told the event's answer before the log writes what has become due
 *  @returns that answer, unless the event has to wait for the step of another account */
export function noteLog(host: Host, account: Account, event: LogEvent, beforeWrites?: (answer: LogAnswer) => void) {
  const isNested = host.steps.account === account;
  const step = (): LogAnswer => {
    const answer = takeLogEvent(account.log as Inbox, event);
    beforeWrites?.(answer);
    if (!isNested) endStep(host, account);
    return answer;
  };
  return isNested ? step() : host.steps.run(account, event, step);
}

/** Tells an account what concerns all its messages. */
export const noteAccount = (host: Host, account: Account, event: AccountDeliveryEvent): void =>
  note(host, account, account, event, takeAccountEvent);

/** Tells an account what has happened to the socket, the filter or the stored messages of a session. */
export const noteSession = (host: DeliveryHost, session: BoundSession, event: SessionDeliveryEvent): void =>
  note(host, session.account, session, event, takeSessionEvent);

/** Tells a message what the host has done with it, or what the store has answered. */
export function noteMessage(host: Host, entry: Entry | undefined, type: MessageEvent['type']): undefined {
  if (entry !== undefined) note(host, entry.account, entry, { type }, takeMessageEvent);
}

/** Tells a message what has happened to one of its copies. */
export const noteCopy = (host: Host, copy: Copy, event: CopyEvent): void =>
  note(host, copy.entry.account, copy, event, takeCopyEvent);

const turnDue = { type: 'turn.due' } as const;

/** Gives the messages of an account their turns, if such events have left any due; always in a step of its own. */
export function settleAccount(host: Host, account: Account): void {
  if (host.inboxes.due.has(account)) host.steps.defer(() => noteAccount(host, account, turnDue));
}
