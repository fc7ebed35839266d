/** The timers of a session's machines, as the core's own. @module */
import type { TimerKind } from '../../../machines/account/contract.ts';
import { loginDelayOf } from '../../../machines/account/logins.ts';
import { fixedTimers } from '../../../machines/resource/timers.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { resumptionTimeOf } from '../sessions/resumption.ts';
import type { Resource } from '../state/resources.ts';

/** Saved traces have these names. */
const names: Partial<Record<string, string>> = {
  offlineWait: 'wait',
  offlineWaitLimit: 'wait-limit',
  drainTimeout: 'route',
  resumptionTimeout: 'session',
};

export const nameOf = ({ jid, generation }: Resource, timer: string): string =>
  timer === 'formerTimeout' ? `farewell ${jid}` : `${names[timer] ?? timer} ${generation}`;

function start(kernel: Kernel, session: Resource, timer: TimerKind, delayMs?: number): void {
  const expire = (): void => kernel.advance(session, { type: 'timer.expired', timer });
  kernel.startTimer(nameOf(session, timer), timer, expire, delayMs);
}

/** A room of this server answers as soon as the step has ended, and needs no timer. */
export function startTimer(kernel: Kernel, session: Resource, timer: TimerKind): void {
  switch (timer) {
    case 'resumptionTimeout':
      return awaitReturn(kernel, session);
    case 'drainTimeout':
      return kernel.steps.defer(() => session.route.hasTag('closed') || start(kernel, session, timer));
    case 'formerTimeout':
      kernel.former.set(session.jid, session);
      return kernel.steps.defer(() => awaitLateAnswers(kernel, session));
    case 'loginWait':
    case 'loginTimeout':
      return start(kernel, session, timer, loginDelayOf(session, timer));
    default:
      return start(kernel, session, timer, fixedTimers.get(timer)?.delayMs);
  }
}

export const cancelTimer = (kernel: Kernel, session: Resource, timer: TimerKind): void =>
  kernel.cancelTimer(nameOf(session, timer));

/** Starts the timer of a detached session, or starts it anew: its client has so many milliseconds to come back. */
export function awaitReturn(kernel: Kernel, session: Resource, timeMs = resumptionTimeOf(kernel, session)): void {
  cancelTimer(kernel, session, 'resumptionTimeout');
  if (session.outbox !== undefined) session.outbox.expiresAt = kernel.at + timeMs;
  start(kernel, session, 'resumptionTimeout', timeMs);
}

/** The account may leave memory meanwhile, so its next session is found by name. */
function awaitLateAnswers(kernel: Kernel, session: Resource): void {
  const { jid, account, resourcepart, visits } = session;
  if (visits?.size === 0) return void kernel.former.delete(jid);
  kernel.startTimer(nameOf(session, 'formerTimeout'), 'drainTimeout', () => {
    const next = kernel.accounts.get(account.jid)?.resources.get(resourcepart);
    kernel.former.delete(jid);
    if (next !== undefined) kernel.advance(next, { type: 'timer.expired', timer: 'formerTimeout' });
  });
}
