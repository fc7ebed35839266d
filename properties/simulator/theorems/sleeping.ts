/** T16: how long the session of a device with push lasts without a connection. @module */
import { chosenFor } from '../../specification/choice.ts';
import type { Context } from '../../specification/context.ts';
import type { Copy, Tracked } from '../../specification/custody.ts';
import type { Moment } from '../../specification/log.ts';
import type { Session } from '../../specification/sessions.ts';
import { bounds } from '../bounds.ts';
import type { Notification } from '../client/push-service.ts';
import { ENDINGS } from '../conditions.ts';
import { citing } from '../excuses.ts';
import { RESTARTS } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import { describe, isDurable } from './messages.ts';
import { isWorthwhile, loginsOf } from './push-causes.ts';
import { excuseOfEnd, hasCause } from './sessions.ts';

const SLACK_MS = bounds.timerSlackMs.value;

/** Whether a message may wait for a session: by a time its own copy was not confirmed or, without one, no other. */
function waitsFor(sleeper: Session, tracked: Tracked, at: number): boolean {
  const { account, itself } = tracked;
  if (account !== sleeper.account || itself.arrived === undefined) return false;
  const own = itself.copies.filter(({ session }) => session === sleeper);
  const isConfirmed = ({ confirmed }: Copy): boolean => (confirmed?.at ?? Infinity) <= at;
  return !(own.length > 0 ? own : itself.copies).some(isConfirmed);
}

/** When a session has ended for its account; Infinity until then. */
function endOf({ sessions }: Context, session: Session): number {
  const known = sessions.knowledgeOf(session.account, session.begun.step);
  const last = known.findLastIndex(({ routes }) => routes.some((each) => each.session === session));
  return known[last + 1]?.at ?? Infinity;
}

/** Whether a session was away, and between two pages of stored messages, when it ended. */
function wasBetweenPages({ sessions }: Context, session: Session): boolean {
  const routes = sessions.knowledgeOf(session.account, session.begun.step).flatMap((known) => known.routes);
  return routes.findLast((each) => each.session === session)?.isAwayBetweenPages === true;
}

const sessionOf = ({ sessions }: Context, token: string | undefined): Session =>
  sessions.all.find(({ counting }) => counting?.token === token) as Session;

export const lasting: Theorem = {
  number: 'T16',
  name: 'a sleeping device keeps its session',
  statement:
    'A device with push can resume its session for `resumption.pushSeconds`, whatever is said in its rooms. '
    + 'The session may end sooner once a message or a further page of the store waits for it, but not within '
    + '`resumption.seconds`.',
  unless: 'its rooms say more than 256 KiB; as for T9',
  excuses: ['in-memory', 'store-refused'],
  spec: ['XEP-0198 §5', 'XEP-0357 §7'],
  judge: (world, ledger, specified) => ({
    loggedIn({ resuming, account, device: name }, session) {
      const { conditions, loop } = world;
      const { registration } = world.devices.find((each) => each.account === account && each.name === name) ?? {};
      if (resuming === undefined || session === undefined || registration?.state !== 'on') return;
      const deafSince = resuming.stream.deafSince ?? loop.now;
      const awayMs = loop.now - deafSince;
      const isEnded = resuming.stream.hasClosingTag || hasCause(world, account, resuming.stream.openedAt);
      if (isEnded || awayMs < world.resumptionMs || awayMs > world.pushResumptionMs - SLACK_MS) return;
      const sleeper = sessionOf(specified, resuming.counts?.id);
      const waiting = [...specified.custodies.all.values()].filter((each) => waitsFor(sleeper, each, deafSince));
      const waitsFrom = Math.min(...waiting.map(({ message }) => message.sentAt));
      const until = Math.max(deafSince + world.resumptionMs, wasBetweenPages(specified, sleeper) ? 0 : waitsFrom);
      const isEarly = session !== resuming && endOf(specified, sleeper) <= until - SLACK_MS;
      const limit = conditions.mayReachLimit('resumption', account) || conditions.hasChatter;
      const race = registration.changedAt > deafSince || conditions.isInDoubt(account);
      if (isEarly && ledger.skipIf({ race, limit })) return;
      ledger.check(isEarly && `${resuming.name} has push, and can't resume its session after ${awayMs} ms`, () =>
        excuseOfEnd(world, resuming),
      );
    },
  }),
};

export const wokenAtEnd: Theorem = {
  number: 'T16',
  name: 'a device is woken when its session ends without it',
  statement:
    'A device with push that has lost its connection, and doesn’t come back, is notified once its session has ended: '
    + 'by its time, by a limit, by a stop or by a crash. The notification is silent, unless it is for a message too.',
  unless: 'the device or its account changes; another login has its name',
  excuses: ['store-refused'],
  spec: ['XEP-0357 §7', 'XEP-0198 §5'],
  judge: (world, ledger, specified) => {
    const notifications: Notification[] = [];
    return {
      notified: (notification) => void notifications.push(notification),
      rested(phase) {
        for (const device of phase === 'healed' ? world.devices : []) {
          const { registration, account, sessions } = device;
          const session = sessions.at(-1);
          const awakeAt = session?.stream.deafSince;
          if (session?.counts?.id === undefined || awakeAt === undefined || !world.hasEnded(session)) continue;
          const { stream } = session;
          if (registration.state !== 'on' || stream.closedAt !== undefined || stream.hasClosingTag) continue;
          const race = registration.changedAt > awakeAt || loginsOf(world, device).at(-1)?.stream !== stream;
          const removal = world.conditions.happened(
            ENDINGS,
            account,
            Math.min(session.begunAt, registration.requestedAt),
          );
          // A crash or a limit can end the session before the device goes. After a limit, the stream still drains.
          const endedAt = endOf(specified, sessionOf(specified, session.counts.id));
          const since = Math.min(awakeAt, endedAt - 1, stream.releasedAt ?? Infinity);
          const own = notifications.filter(({ node, at }) => node === registration.node && at > since);
          const isWoken =
            own.some(({ text }) => text === '')
            || own.length >= bounds.pushBurst.value
            || (own.length > 0 && world.failures.find(RESTARTS, [account], awakeAt) !== undefined);
          if (!isWoken && ledger.skipIf({ race, removal })) continue;
          // Only a crash needs what was stored before the device went away: the note of its session.
          const hasCrashed = world.failures.find(['crash'], [account], session.begunAt) !== undefined;
          ledger.check(!isWoken && `${registration.node} is not woken at the end of its session`, () =>
            citing('store-refused', world.failures.find(['store'], [account], hasCrashed ? session.begunAt : since)),
          );
        }
      },
    };
  },
};

/** For how long a message has waited for each session without a connection, from its arrival until a time. Such a
 *  session takes no message over, so one that is chosen later gets it only when those that have it have ended. */
function waitsOf({ sessions }: Context, tracked: Tracked, arrived: Moment, until: number): Map<Session, number> {
  const [since, waits] = [new Map<Session, number>(), new Map<Session, number>()];
  const all = sessions.knowledgeOf(tracked.account, arrived.step).filter(({ at }) => at < until);
  let holders: readonly Session[] = [];
  for (const [index, known] of all.entries()) {
    const chosen = chosenFor(tracked, known);
    const isHolder = (session: Session): boolean =>
      holders.includes(session)
      || tracked.itself.copies.some((copy) => copy.session === session && copy.written.step < known.step);
    holders = known.routes.map(({ session }) => session).filter(isHolder);
    if (holders.length === 0) holders = chosen;
    const sleepers = known.routes.flatMap(({ session, isDetached }) =>
      isDetached && chosen.includes(session) && holders.includes(session) ? session : [],
    );
    for (const session of since.keys()) if (!sleepers.includes(session)) since.delete(session);
    for (const session of sleepers) {
      const from = since.get(session) ?? Math.max(known.at, arrived.at);
      since.set(session, from);
      waits.set(session, Math.max(waits.get(session) ?? 0, (all[index + 1]?.at ?? until) - from));
    }
  }
  return waits;
}

export const notHidden: Theorem = {
  number: 'T16',
  name: 'push does not prolong the wait of a message',
  statement:
    'A session without a connection keeps text, an invitation or a call from the other clients and from the store '
    + 'for at most `resumption.seconds`, though it has push.',
  excuses: [],
  spec: ['XEP-0198 §5', 'XEP-0357 §7'],
  judge: (world, ledger, specified) => ({
    rested(phase) {
      for (const message of phase === 'last login' ? world.messages.values() : []) {
        const tracked = specified.custodies.get(message.id);
        const { arrived } = tracked.itself;
        if (arrived === undefined || !isDurable(message) || !isWorthwhile(message)) continue;
        // A crash ends the wait without a fate, also if it has destroyed no copy.
        const { domain } = world.siteOf(tracked.account) ?? {};
        const crashes = world.failures.all.filter(({ kind, at }) => kind === 'crash' && at === domain);
        const crashedAt = crashes.find(({ from }) => from >= arrived.at)?.from ?? Infinity;
        const until = Math.min(world.reports.endedAt.get(message.id) ?? world.loop.now, crashedAt);
        for (const [{ name }, ms] of waitsOf(specified, tracked, arrived, until)) {
          const isLate = ms > world.resumptionMs + bounds.livenessSlackMs.value;
          ledger.check(isLate && `${describe(message)} waits ${ms} ms for ${name}, which has no connection`);
        }
      }
    },
  }),
};
