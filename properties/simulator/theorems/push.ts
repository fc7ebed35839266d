/** T16, as a push service sees it: who is woken, for what, how soon and how often. The servers put sender and text into
 *  notifications, and each text begins with its message's `id`, so a notification names its cause. @module */
import { defaultDelays } from '../../../src/core/config.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Device, Login } from '../client/device.ts';
import type { Notification } from '../client/push-service.ts';
import type { Message } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe } from './messages.ts';
import { AFTERMATH_MS, hasCause } from './sessions.ts';

/** For late timers, and the way to the service. */
const SLACK_MS = 1_000;

/** Whether a person would want to be woken for a message. */
const isWorthwhile = ({ type, content, target, from, to }: Message): boolean =>
  contents[content].wakes
  && (target === 'room' || ((type === 'chat' || type === 'normal') && from.account !== bareOf(to)));

const loginsOf = ({ logins }: World, { account, name }: Device): Login[] =>
  logins.filter((login) => login.account === account && login.device === name);

/** Whether nothing but the device's own state decides what becomes of a message for it. */
function isUndisturbed(world: World, { account }: Device, { from, to, sentAt }: Message): boolean {
  const { conditions } = world;
  const addresses = [from.jid, to, account];
  return (
    world.conditions.isWithinLimits
    && world.conditions.isPrompt
    && addresses.every((jid) => conditions.isReliable(jid, to, sentAt) && !hasCause(world, jid, sentAt))
    && (world.conditions.areLinksSound || addresses.every((jid) => world.siteOf(jid) === world.siteOf(to)))
  );
}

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
    const { conditions } = world;
    const isKnown =
      conditions.isUnchanged(account) && conditions.linksFailedUntil < 0 && !conditions.happened(['crash'], to, 0);
    return isReflected && isSeen && isInside && isKnown && from.account !== account && from.isActive;
  }
  if (target !== 'account' || bareOf(to) !== account || !contents[content].isStored) return false;
  return isAbsent ? type === 'chat' || to === account : type === 'chat' && to === device.jid;
}

/** A notification that must come. */
interface Due {
  readonly device: Device;
  readonly message: Message;
  readonly until: number;
  /** The device had no connection, so the notification is about this very message. */
  readonly isAbsent: boolean;
}

/** What is due to a device for a message that was sent since the last rest. */
function dueTo(world: World, device: Device, message: Message): Due | undefined {
  const { conditions, loop } = world;
  const { registration, account } = device;
  const { restedAt } = conditions;
  const logins = loginsOf(world, device);
  const session = device.sessions.at(-1);
  if (registration.state !== 'on' || registration.changedAt > restedAt || session === undefined) return undefined;
  // A removal or a new password ends a registration, also one that has raced with it.
  if (conditions.happened(['removal', 'password'], account, registration.changedAt - AFTERMATH_MS)) return undefined;
  const isAbsent = logins.every(({ stream }) => (stream.releasedAt ?? Infinity) <= restedAt);
  const isFrozen =
    session.counts?.isEnabled === true
    && logins.at(-1)?.stream === session.stream
    && (session.stream.deafSince ?? Infinity) <= message.sentAt;
  const isFiltered =
    conditions.withLists.has(account)
    || conditions.mayBlock(account, message.from.account, message.sentAt)
    || conditions.mayBlock(message.from.account, account, message.sentAt);
  if (!(isAbsent || isFrozen) || isFiltered || !isFor(world, device, message, isAbsent)) return undefined;
  const waitMs = isAbsent || message.content === 'call' ? 0 : defaultDelays.pushDelay + SLACK_MS;
  return { device, message, until: loop.now + waitMs, isAbsent };
}

/** Whether a notification is about a message. Calls and invitations have no text to be known by. */
function isAbout({ text, sender }: Notification, { id, content, from }: Message): boolean {
  if (contents[content].xml.includes('<body>')) return text.startsWith(`${id} `);
  return bareOf(sender) === from.account && text === (content === 'call' ? 'Incoming call' : 'New message');
}

export const woken: Theorem = {
  number: 'T16',
  name: 'a device is woken for what it has not acknowledged',
  statement:
    'Text, an invitation or a call, also in a room, causes a notification for each device with push that it is for: '
    + 'at once for a call and for a device without a connection, and within 15 s for one that does not acknowledge it.',
  exempt: 'messages that race with a change or a fault; a blocked sender; limits below the defaults',
  spec: ['XEP-0357 §7', 'XEP-0198 §4'],
  judge: (world, check) => {
    const sent: Message[] = [];
    const notifications: Notification[] = [];
    let dues: Due[] = [];
    const judge = ({ device, message, until, isAbsent }: Due): void => {
      const { registration, account } = device;
      const { id, sentAt } = message;
      const hasRead = world.readings
        .get(id)
        ?.some(({ session, at }) => device.sessions.includes(session) && at <= until);
      const isExempt =
        (hasRead === true && message.content !== 'call')
        || world.bounces.has(id)
        || world.reportedBounces.has(id)
        || registration.changedAt >= sentAt
        || loginsOf(world, device).some(({ begunAt }) => begunAt >= sentAt && begunAt <= until)
        || (world.pushServiceOf(account)?.readySince ?? Infinity) > sentAt
        || !isUndisturbed(world, device, message);
      if (isExempt) return;
      const isWoken = notifications.some((each) => {
        const isInTime = each.at >= sentAt && each.at <= until;
        return each.node === registration.node && isInTime && (!isAbsent || isAbout(each, message));
      });
      check(!isWoken && `${registration.node} is not woken for ${describe(message)}`);
    };
    return {
      sent: (message) => void (isWorthwhile(message) && sent.push(message)),
      notified: (notification) => void notifications.push(notification),
      rested() {
        for (const message of sent.splice(0).filter(({ isAccepted }) => isAccepted)) {
          dues.push(...world.devices.flatMap((device) => dueTo(world, device, message) ?? []));
        }
        dues.filter(({ until }) => until <= world.loop.now).forEach(judge);
        dues = dues.filter(({ until }) => until > world.loop.now);
      },
    };
  },
};

export const lasting: Theorem = {
  number: 'T16',
  name: 'a sleeping device keeps its session',
  statement: 'A device with push can resume its session for `resumption.pushSeconds`, whatever is said in its rooms.',
  exempt: 'a message for its account; more than 256 KiB from its rooms; as for T9',
  spec: ['XEP-0198 §5', 'XEP-0357 §7'],
  judge: (world, check) => {
    /** By account: when something came for it that was not said in a room. */
    const writtenAt = new Map<string, number>();
    return {
      sent({ to, target }) {
        if (target === 'account') writtenAt.set(bareOf(to), world.loop.now);
      },
      notified({ node, text, at }) {
        if (world.messages.get(text.split(' ')[0] ?? '')?.target !== 'room') writtenAt.set(bareOf(node), at);
      },
      loggedIn({ resuming, account, device: name }, session) {
        const { conditions, loop } = world;
        const { registration } = world.devices.find((each) => each.account === account && each.name === name) ?? {};
        if (resuming === undefined || session === undefined || registration?.state !== 'on') return;
        const since = world.readUntil.get(resuming) ?? -Infinity;
        const deafSince = resuming.stream.deafSince ?? loop.now;
        const awayMs = loop.now - deafSince;
        const isQuiet = (writtenAt.get(account) ?? -1) < since && registration.changedAt <= deafSince;
        const isSound =
          world.conditions.isWithinLimits && conditions.diskFailedUntil < 0 && conditions.linksFailedUntil < 0;
        const isEnded = resuming.stream.hasClosingTag || hasCause(world, account, resuming.begunAt);
        if (!isQuiet || !isSound || isEnded || conditions.hasChatter || conditions.isInDoubt(account)) return;
        if (awayMs < world.resumptionMs || awayMs > world.pushResumptionMs - SLACK_MS) return;
        check(session !== resuming && `${resuming.jid} has push, and can't resume its session after ${awayMs} ms`);
      },
    };
  },
};

/** Whether a device has been connected, and has read and answered promptly, since before a message was sent. */
function isAwake(world: World, device: Device, message: Message): boolean {
  const { session } = device;
  const login = loginsOf(world, device).at(-1);
  if (session === undefined || login?.stream !== session.stream || !world.connected.includes(session)) return false;
  const { wasDeaf, wasSlow } = session.stream;
  const isSettled = world.rests.some((at) => at > login.begunAt && at <= message.sentAt);
  const isPrompt = !wasDeaf && !wasSlow && world.conditions.diskStalledUntil < message.sentAt;
  return isSettled && isPrompt && isUndisturbed(world, device, message);
}

export const notWoken: Theorem = {
  number: 'T16',
  name: 'nothing else wakes a device',
  statement:
    'Each notification is for text, an invitation or a call from somebody else, and is the device’s only one for it. '
    + 'A device that reads and acknowledges is woken for calls only. One that has disabled push, or whose password has '
    + 'been changed by somebody else, is not woken at all.',
  exempt: 'after a crash, or a failure of the store or of a link, a notification may be repeated like its message',
  spec: ['XEP-0357 §6', 'XEP-0357 §7', 'XEP-0357 §9'],
  judge: (world, check) => {
    const causes = new Map(world.devices.map((device) => [device, new Set<Message>()]));
    const faultOf = (device: Device, notification: Notification): string | false => {
      const { state, changedAt } = device.registration;
      if (state === 'off' && changedAt <= world.conditions.restedAt) return 'though it has no registration';
      const named = world.messages.get(notification.text.split(' ')[0] ?? '');
      // Rooms, gateways and the operator send messages of their own.
      if (named === undefined && !world.accounts.includes(bareOf(notification.sender))) return false;
      const used = causes.get(device) as Set<Message>;
      const candidates = (named === undefined ? [...world.messages.values()] : [named]).filter((message) => {
        const isOwn = message.target !== 'account' || bareOf(message.to) === device.account;
        return isOwn && isWorthwhile(message) && isAbout(notification, message);
      });
      if (candidates.length === 0) return `for ${named ? describe(named) : `something from ${notification.sender}`}`;
      const cause = candidates.find((message) => !used.has(message));
      if (cause === undefined) {
        const isSure = candidates.every((message) => isUndisturbed(world, device, message));
        return isSure && `twice for ${describe(candidates[0] as Message)}`;
      }
      used.add(cause);
      return named !== undefined && isAwake(world, device, named) && `for ${describe(named)}, though it is awake`;
    };
    return {
      notified(notification) {
        const device = world.devices.find(({ registration }) => registration.node === notification.node);
        const fault = device === undefined ? 'though there is no such device' : faultOf(device, notification);
        check(fault && `${notification.node} is woken ${fault}`);
      },
    };
  },
};
