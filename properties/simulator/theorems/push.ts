/** T16: the notifications that a push service must get, and how soon. Not here: those that it must not get
 *  (push-restraint.ts), how long a session with push lasts (sleeping.ts). @module */
import { defaultDelays } from '../../../src/core/config.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Sessions } from '../../specification/sessions.ts';
import { bounds } from '../bounds.ts';
import type { Device } from '../client/device.ts';
import type { Notification } from '../client/push-service.ts';
import type { Message, Session } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { LOSSES, citing, lostIn } from '../excuses.ts';
import { RESTARTS } from '../failures.ts';
import type { Failure } from '../failures.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe } from './messages.ts';
import { disturbanceOf, isAbout, isWorthwhile, loginsOf } from './push-causes.ts';
import { VISIT_LOSSES, excuseOfVisit } from './visits.ts';

const SLACK_MS = bounds.timerSlackMs.value;
const [BURST, SPACING_MS] = [bounds.pushBurst.value, bounds.pushSpacingMs.value];

/** Whether a message is sure to be sent towards a device, or kept where the device can fetch it. */
function isFor(world: World, device: Device, message: Message, isAbsent: boolean): boolean {
  const { to, from, target, type, content, id } = message;
  const { account, name } = device;
  if (target === 'room') {
    // The sender has seen the device in the room, and the room has reflected the message.
    const nick = `${account.split('@')[0]}-${name}`;
    const isReflected = world.readings.get(id)?.some(({ session }) => session === from) === true;
    const isSeen = from.view.rooms.get(to)?.occupants.has(nick) === true;
    const isInside = device.sessions.at(-1)?.rooms.has(to) === true;
    return isReflected && isSeen && isInside && from.account !== account && from.isActive;
  }
  if (target !== 'account' || bareOf(to) !== account || !contents[content].isStored) return false;
  return isAbsent ? type === 'chat' || to === account : type === 'chat' && to === device.jid;
}

/** A notification that must come. */
interface Due {
  readonly device: Device;
  readonly session: Session;
  readonly message: Message;
  readonly until: number;
  /** The device had no connection, so the notification is about this very message. */
  readonly isAbsent: boolean;
}

/** What is due to a device for a message that was sent since the last rest. */
function dueTo(world: World, known: Sessions, ledger: Obligations, device: Device, message: Message): Due | undefined {
  const { conditions, loop } = world;
  const { registration, account } = device;
  const { restedAt } = conditions;
  const logins = loginsOf(world, device);
  const session = device.sessions.at(-1);
  if (registration.state !== 'on' || session === undefined) return undefined;
  const isAbsent = logins.every(({ stream }) => (stream.releasedAt ?? Infinity) <= restedAt);
  const isFrozen =
    session.counts?.isEnabled === true
    && logins.at(-1)?.stream === session.stream
    && (session.stream.deafSince ?? Infinity) <= message.sentAt;
  if (!(isAbsent || isFrozen) || !isFor(world, device, message, isAbsent)) return undefined;
  if (message.target === 'room' && !known.isUnchanged(account)) return undefined;
  const isSkipped = ledger.skipIf({
    race: registration.changedAt > restedAt,
    // A removal or a new password ends a registration, also one that has raced with it.
    removal: conditions.happened(['removal', 'password'], account, registration.requestedAt),
    block: world.blocks.mayPart(account, message.from.account, message.sentAt),
  });
  if (isSkipped) return undefined;
  const waitMs = isAbsent || message.content === 'call' ? 0 : defaultDelays.pushDelay + SLACK_MS;
  return { device, session, message, until: loop.now + waitMs, isAbsent };
}

/** The socket of another session that doesn't read. What waits for it holds back all that its senders write later. */
function fullSocketBeside({ sessions, failures }: World, device: Device, { sentAt }: Message): Failure | undefined {
  const isThere = sessions.some((session) => {
    const {
      account,
      counts,
      stream: { wasDeaf, releasedAt = Infinity },
    } = session;
    const isOther = account === device.account && !device.sessions.includes(session);
    return isOther && counts === undefined && wasDeaf && releasedAt >= sentAt;
  });
  return isThere ? failures.during(['connection'], [device.account], sentAt) : undefined;
}

export const woken: Theorem = {
  number: 'T16',
  name: 'a device is woken for what it has not acknowledged',
  statement:
    'Text, an invitation or a call, also in a room, causes a notification for each device with push that it is for: '
    + 'at once for a call and for a device without a connection, and within 15 s for one that does not acknowledge it, '
    + 'counted from the last acknowledgement of an earlier one. After `pushBurst` notifications the next may take '
    + '`pushSpacingMs` longer. A service that was away gets it after as long again, and the timeout of a request.',
  unless: 'it races with a change of the device or the account; the sender is blocked',
  excuses: [...new Set([...LOSSES, ...VISIT_LOSSES]), 'slow-reader'],
  spec: ['XEP-0357 §7', 'XEP-0198 §4'],
  judge: (world, ledger, { sessions, custodies }) => {
    const sent: Message[] = [];
    const notifications: Notification[] = [];
    let dues: Due[] = [];
    /** Whether a device has had so many notifications of late that the next one may wait. */
    const isInBurst = ({ device, message, until }: Due): boolean => {
      const since = message.sentAt - (BURST + 1) * SPACING_MS;
      const recent = notifications.filter(
        ({ node, at }) => node === device.registration.node && at >= since && at <= until,
      );
      return message.content !== 'call' && recent.length >= BURST;
    };
    /** The pauses between retries double, so the last one is as long as the absence of the service. A request that
     *  was lost with its connection has to time out first. */
    const retryOf = ({ device, message }: Due): number => {
      const readyAt = world.pushServiceOf(device.account)?.readySince ?? Infinity;
      const absentMs = readyAt - message.sentAt;
      return absentMs > 0 ? readyAt + absentMs + defaultDelays.requestTimeout + SPACING_MS + 2 * SLACK_MS : 0;
    };
    const deadlineOf = (due: Due): number =>
      Math.max(retryOf(due), due.until + (isInBurst(due) ? SPACING_MS + SLACK_MS : 0));
    const notificationOf = (due: Due): Notification | undefined => {
      const [{ device, message }, until] = [due, deadlineOf(due)];
      const isOwn = due.isAbsent && !isInBurst(due) && retryOf(due) === 0;
      return notifications.find((each) => {
        const isInTime = each.at >= message.sentAt && each.at <= until;
        return (
          each.node === device.registration.node && isInTime && (isOwn ? isAbout(each, message) : each.text !== '')
        );
      });
    };
    /** A device that acknowledges earlier messages is awake, and its time begins anew. */
    const postpone = (due: Due): Due => {
      const at = due.isAbsent || due.message.content === 'call' ? undefined : due.session.acknowledgedAt;
      const until = (at ?? -Infinity) + defaultDelays.pushDelay + SLACK_MS;
      return until > due.until ? { ...due, until } : due;
    };
    const judge = (due: Due): void => {
      const { device, message, isAbsent } = due;
      const notification = notificationOf(due);
      const until = notification?.at ?? deadlineOf(due);
      const { registration, account } = device;
      const { id, sentAt } = message;
      const hasRead = world.readings
        .get(id)
        ?.some(({ session, at }) => device.sessions.includes(session) && at <= until);
      // The error may have found no sender to read it.
      const isBounced = world.bounces.has(id) || world.reports.fatesOf(id).some(({ fate }) => fate === 'bounced');
      if ((hasRead === true && message.content !== 'call') || isBounced) return;
      const reasons = {
        'not-accepted': message.acceptedAt === undefined && custodies.get(id).decisions.length === 0,
        race:
          registration.changedAt >= sentAt
          || loginsOf(world, device).some(({ begunAt }) => begunAt >= sentAt && begunAt <= until),
      };
      if (ledger.skipIf(reasons)) return;
      ledger.check(!notification && `${registration.node} is not woken for ${describe(message)}`, () => {
        const visitor = message.target === 'room' ? device.sessions.at(-1) : undefined;
        return (
          lostIn(disturbanceOf(world, device, message) ?? world.failures.find(RESTARTS, [account], sentAt, until))
          ?? (visitor && excuseOfVisit(world, visitor, message.to))
          ?? citing('slow-reader', isAbsent ? undefined : fullSocketBeside(world, device, message))
        );
      });
    };
    return {
      sent: (message) => void (isWorthwhile(message) && sent.push(message)),
      notified: (notification) => void notifications.push(notification),
      rested(phase) {
        for (const message of sent.splice(0)) {
          dues.push(...world.devices.flatMap((device) => dueTo(world, sessions, ledger, device, message) ?? []));
        }
        dues = dues.map(postpone);
        const isOpen = (due: Due): boolean => deadlineOf(due) > world.loop.now && notificationOf(due) === undefined;
        dues.filter((due) => !isOpen(due)).forEach(judge);
        dues = dues.filter(isOpen);
        if (phase === 'empty') dues.forEach(() => ledger.skip('failure'));
      },
    };
  },
};
