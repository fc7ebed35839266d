/** T16: how long the session of a device with push lasts without a connection. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { bounds } from '../bounds.ts';
import type { Message, Session } from '../client/session.ts';
import type { Notification } from '../client/push-service.ts';
import { ENDINGS } from '../conditions.ts';
import { citing } from '../excuses.ts';
import { DISTURBING, RESTARTS } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import type { Reading, World } from '../world.ts';
import { describe, isDurable } from './messages.ts';
import { isWorthwhile, loginsOf } from './push-causes.ts';
import { excuseOfEnd, hasCause } from './sessions.ts';

const SLACK_MS = bounds.timerSlackMs.value;

/** Whether a message may wait for a session: no client of its account has confirmed it by a time, or the store has
 *  sent it to the session since. */
function mayWaitFor(world: World, sleeper: Session, message: Message, since: number): boolean {
  if (bareOf(message.to) !== sleeper.account || world.bounces.has(message.id)) return false;
  const readings = (world.readings.get(message.id) ?? []).filter(({ session }) => session.account === sleeper.account);
  const isConfirmed = ({ session, at }: Reading): boolean =>
    at <= since && (at <= (world.readUntil.get(session) ?? 0) || session.stream.hasClosingTag);
  return !readings.some(isConfirmed) || readings.some(({ session, at }) => session === sleeper && at > since);
}

export const lasting: Theorem = {
  number: 'T16',
  name: 'a sleeping device keeps its session',
  statement: 'A device with push can resume its session for `resumption.pushSeconds`, whatever is said in its rooms.',
  unless: 'a message for its account waits; its rooms say more than 256 KiB; as for T9',
  excuses: ['in-memory', 'store-refused'],
  spec: ['XEP-0198 §5', 'XEP-0357 §7'],
  judge: (world, ledger) => {
    /** By account: when something came for it that was not said in a room. */
    const writtenAt = new Map<string, number>();
    return {
      sent({ to, target }) {
        if (target === 'account') writtenAt.set(bareOf(to), world.loop.now);
      },
      submitted: ({ to }) => void writtenAt.set(bareOf(to), world.loop.now),
      notified({ node, text, at }) {
        if (text !== '' && world.messages.get(text.split(' ')[0] ?? '')?.target !== 'room')
          writtenAt.set(bareOf(node), at);
      },
      loggedIn({ resuming, account, device: name }, session) {
        const { conditions, loop } = world;
        const { registration } = world.devices.find((each) => each.account === account && each.name === name) ?? {};
        if (resuming === undefined || session === undefined || registration?.state !== 'on') return;
        const since = world.readUntil.get(resuming) ?? -Infinity;
        const deafSince = resuming.stream.deafSince ?? loop.now;
        const awayMs = loop.now - deafSince;
        const isWaiting = [...world.messages.values()].some((each) => mayWaitFor(world, resuming, each, since));
        const isQuiet = !isWaiting && (writtenAt.get(account) ?? -1) < since && registration.changedAt <= deafSince;
        const isEnded = resuming.stream.hasClosingTag || hasCause(world, account, resuming.stream.openedAt);
        if (isEnded || awayMs < world.resumptionMs || awayMs > world.pushResumptionMs - SLACK_MS) return;
        const limit = !conditions.isWithinLimits || conditions.hasChatter;
        if (ledger.skipIf({ race: !isQuiet || conditions.isInDoubt(account), limit })) return;
        ledger.check(
          session !== resuming && `${resuming.name} has push, and can't resume its session after ${awayMs} ms`,
          () => excuseOfEnd(world, resuming),
        );
      },
    };
  },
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
  judge: (world, ledger) => {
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
          if (ledger.skipIf({ race, removal: world.conditions.happened(ENDINGS, account, 0) })) continue;
          // A crash or a limit can end the session before the device goes. After a limit, the stream still drains.
          const restedAt = world.failures.rests.findLast((rest) => rest <= awakeAt && !stream.wasDeafAt(rest)) ?? 0;
          const mayEndEarly = world.conditions.mayReachLimit('anything', account);
          const limitAt = mayEndEarly ? Math.max(restedAt, stream.openedAt) : Infinity;
          const since = Math.min(awakeAt, limitAt, stream.releasedAt ?? Infinity);
          const own = notifications.filter(({ node, at }) => node === registration.node && at > since);
          const isWoken =
            own.some(({ text }) => text === '')
            || own.length >= bounds.pushBurst.value
            || (own.length > 0 && world.failures.find(RESTARTS, [account], awakeAt) !== undefined);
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

/** Since when the one session of an account that acknowledges has been without a connection, at a time.
 *  @returns undefined where another may have had a message too, or where the session's time may have begun anew */
function absenceOf(world: World, account: string, at: number): number | undefined {
  const { conditions, devices } = world;
  const sessions = world.sessions.filter((each) => each.account === account && each.begunAt <= at);
  const logins = world.logins.filter((each) => each.account === account && each.begunAt <= at);
  const [sleeper, second] = sessions.filter(({ counts }) => counts !== undefined);
  const isKnown = logins.every(({ stream }) => sessions.some(({ streams }) => streams.includes(stream)));
  if (sleeper === undefined || second !== undefined || !isKnown) return undefined;
  const ends = logins.map(({ stream }) => {
    const isInvolved = stream.wasDeaf || stream.wasSlow || sleeper.streams.includes(stream);
    return isInvolved ? (stream.releasedAt ?? Infinity) : 0;
  });
  const since = Math.max(...ends);
  const registration = devices.find((device) => device.sessions.includes(sleeper))?.registration;
  const isSame = !conditions.withPush.has(account) || (registration?.state === 'on' && registration.changedAt <= since);
  return isSame && !conditions.happened(ENDINGS, account, 0) ? since : undefined;
}

export const notHidden: Theorem = {
  number: 'T16',
  name: 'push does not prolong the wait of a message',
  statement:
    'A session without a connection keeps text, an invitation or a call from the other clients and from the store '
    + 'for at most `resumption.seconds`, though it has push.',
  unless: 'another session of the account acknowledges; it races with a failure or a block; limits are lowered',
  excuses: [],
  spec: ['XEP-0198 §5', 'XEP-0357 §7'],
  judge: (world, ledger) => {
    const { blocks, conditions, failures, loop, reports } = world;
    const open = new Set<Message>();
    return {
      sent: (message) => void (isDurable(message) && isWorthwhile(message) && open.add(message)),
      rested() {
        for (const message of open) {
          const { id, from, to, sentAt, acceptedAt = Infinity } = message;
          const until = reports.endedAt.get(id) ?? loop.now;
          const failure = failures.find([...DISTURBING, 'clock'], [from.jid, to], sentAt, until);
          if (reports.endedAt.has(id) || failure !== undefined) open.delete(message);
          const arrivedAt = failures.rests.find((rest) => rest > acceptedAt) ?? Infinity;
          const since = until <= arrivedAt ? undefined : absenceOf(world, bareOf(to), until);
          if (since === undefined || since > until) continue;
          const waitedMs = until - Math.max(since, arrivedAt);
          const isLate = waitedMs > world.resumptionMs + bounds.livenessSlackMs.value;
          const block = blocks.mayPart(bareOf(to), from.account, sentAt);
          if ((isLate || !open.has(message)) && !ledger.skipIf({ failure, block, limit: !conditions.isWithinLimits }))
            ledger.check(isLate && `${describe(message)} waits ${waitedMs} ms for a session without a connection`);
        }
      },
    };
  },
};
