/** T16: the notifications that a push service must get. Not here: those that it must not get (push-restraint.ts); how
 *  soon they come, and how long a session with push lasts (../../models/push). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Sessions } from '../specification/sessions.ts';
import { bounds } from '../bounds.ts';
import type { Device } from '../client/device.ts';
import type { Notification } from '../client/push-service.ts';
import type { Message } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { LOSSES, citing, lostIn } from '../excuses.ts';
import { RESTARTS } from '../failures.ts';
import type { Failure } from '../failures.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe } from './messages.ts';
import { disturbanceOf, isAbout, isAllNotified, isWorthwhile, loginsOf } from './push-causes.ts';
import { VISIT_LOSSES, excuseOfVisit } from './visits.ts';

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
  readonly message: Message;
  /** The device had no connection. */
  readonly isAbsent: boolean;
}

/** What is due to a device for a message that was sent since the last rest. */
function dueTo(world: World, known: Sessions, ledger: Obligations, device: Device, message: Message): Due | undefined {
  const { conditions } = world;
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
  return isSkipped ? undefined : { device, message, isAbsent };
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

/** The longest that a notification waits where nothing fails. */
const WAIT_MS = bounds.pushDelayMs.value + bounds.pushSpacingMs.value + 2 * bounds.timerSlackMs.value;

/** Whether the removal of its account has begun while a notification could still wait, and has taken the registration.
 *  A service that has been away gets it late. */
function isRemovedMeanwhile(world: World, { device: { account }, message }: Due): boolean {
  const { sentAt, acceptedAt = sentAt } = message;
  const removal = world.conditions.happened(['removal'], account, sentAt);
  const isReady = (world.pushServiceOf(account)?.readySince ?? Infinity) <= sentAt;
  const arrivedAt = world.failures.rests.find((at) => at > acceptedAt) ?? Infinity;
  return removal !== undefined && (!isReady || removal.at <= arrivedAt + WAIT_MS);
}

export const woken: Theorem = {
  number: 'T16',
  name: 'a device is woken for what it has not acknowledged',
  statement:
    'Text, an invitation or a call, also in a room, causes a notification for each device with push that it is for, '
    + 'if the device has no connection or never reads it.',
  unless: 'it races with a change of the device or the account; the sender is blocked',
  excuses: [...new Set([...LOSSES, ...VISIT_LOSSES]), 'slow-reader'],
  spec: ['XEP-0357 §7', 'XEP-0198 §4'],
  judge: (world, ledger, { sessions, custodies }) => {
    const sent: Message[] = [];
    const notifications: Notification[] = [];
    let dues: Due[] = [];
    const notificationsOf = ({ registration }: Device): Notification[] =>
      notifications.filter(({ node }) => node === registration.node);
    /** Whether nothing lets a notification wait, and so stand for later messages too. */
    const isImmediate = ({ device, message, isAbsent }: Due): boolean =>
      isAbsent
      && (message.content === 'call' || notificationsOf(device).length < bounds.pushBurst.value)
      && (world.pushServiceOf(device.account)?.readySince ?? Infinity) <= message.sentAt;
    const notificationOf = (due: Due): Notification | undefined => {
      const [{ device, message }, isOwn] = [due, isImmediate(due)];
      return notificationsOf(device).find(
        (each) => each.at >= message.sentAt && (isOwn ? isAbout(each, message) : each.text !== ''),
      );
    };
    const judge = (due: Due): void => {
      const { device, message, isAbsent } = due;
      const notification = notificationOf(due);
      const until = notification?.at ?? world.loop.now;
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
        removal: notification === undefined && isRemovedMeanwhile(world, due),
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
        const isOpen = (due: Due): boolean =>
          !isImmediate(due) && !isAllNotified(world, phase, due.device) && notificationOf(due) === undefined;
        dues.filter((due) => !isOpen(due)).forEach(judge);
        dues = dues.filter(isOpen);
        if (phase === 'empty') dues.forEach(() => ledger.skip('failure'));
      },
    };
  },
};
