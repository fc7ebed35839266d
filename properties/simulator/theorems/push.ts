/** T16, as a push service sees it: who is woken, for what, how soon and how often. The servers put sender and text into
 *  notifications, and each text begins with its message's `id`, so a notification names its cause. @module */
import { defaultDelays } from '../../../src/core/config.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { bounds } from '../bounds.ts';
import type { Device, Login } from '../client/device.ts';
import type { Notification } from '../client/push-service.ts';
import type { Message, Session } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { LOSSES, citing, lostIn } from '../excuses.ts';
import { DISTURBING } from '../failures.ts';
import type { Failure } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import type { Reading, World } from '../world.ts';
import { describe, isDurable } from './messages.ts';
import { excuseOfEnd, hasCause } from './sessions.ts';
import { VISIT_LOSSES, excuseOfVisit } from './visits.ts';

const SLACK_MS = bounds.timerSlackMs.value;

/** Whether a person would want to be woken for a message. */
export const isWorthwhile = ({ type, content, target, from, to }: Message): boolean =>
  contents[content].wakes
  && (target === 'room' || ((type === 'chat' || type === 'normal') && from.account !== bareOf(to)));

const loginsOf = ({ logins }: World, { account, name }: Device): Login[] =>
  logins.filter((login) => login.account === account && login.device === name);

/** Whether no limit and no change of an account decides what becomes of a message for a device. */
function isUnrestricted(world: World, { account }: Device, { from, sentAt }: Message): boolean {
  const { isWithinLimits, isPrompt } = world.conditions;
  return isWithinLimits && isPrompt && [from.jid, account].every((jid) => !hasCause(world, jid, sentAt));
}

/** The failure that has touched a message on its way to a device. */
function disturbanceOf(world: World, { account }: Device, { from, to, sentAt }: Message): Failure | undefined {
  return world.failures.during(DISTURBING, [from.jid, to, account], sentAt);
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
    const isKnown = world.conditions.isUnchanged(account);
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
  if (conditions.happened(['removal', 'password'], account, registration.changedAt)) return undefined;
  const isAbsent = logins.every(({ stream }) => (stream.releasedAt ?? Infinity) <= restedAt);
  const isFrozen =
    session.counts?.isEnabled === true
    && logins.at(-1)?.stream === session.stream
    && (session.stream.deafSince ?? Infinity) <= message.sentAt;
  const isFiltered = world.blocks.mayPart(account, message.from.account, message.sentAt);
  if (!(isAbsent || isFrozen) || isFiltered || !isFor(world, device, message, isAbsent)) return undefined;
  const waitMs = isAbsent || message.content === 'call' ? 0 : defaultDelays.pushDelay + SLACK_MS;
  return { device, message, until: loop.now + waitMs, isAbsent };
}

/** Whether a notification is about a message. Calls and invitations have no text to be known by. */
function isAbout({ text, sender }: Notification, { id, content, from }: Message): boolean {
  if (sender === '') return text === (content === 'call' ? 'Incoming call' : 'New message');
  if (contents[content].xml.includes('<body>')) return text.startsWith(`${id} `);
  return bareOf(sender) === from.account && text === (content === 'call' ? 'Incoming call' : 'New message');
}

export const woken: Theorem = {
  number: 'T16',
  name: 'a device is woken for what it has not acknowledged',
  statement:
    'Text, an invitation or a call, also in a room, causes a notification for each device with push that it is for: '
    + 'at once for a call and for a device without a connection, and within 15 s for one that does not acknowledge it.',
  unless: 'it races with a change of the device or the account; the sender is blocked; limits are lowered or flooded',
  excuses: [...new Set([...LOSSES, ...VISIT_LOSSES])],
  spec: ['XEP-0357 §7', 'XEP-0198 §4'],
  judge: (world, ledger) => {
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
        || !isUnrestricted(world, device, message);
      if (isExempt) return;
      const isWoken = notifications.some((each) => {
        const isInTime = each.at >= sentAt && each.at <= until;
        return each.node === registration.node && isInTime && (!isAbsent || isAbout(each, message));
      });
      ledger.check(!isWoken && `${registration.node} is not woken for ${describe(message)}`, () => {
        const visitor = message.target === 'room' ? device.sessions.at(-1) : undefined;
        return lostIn(disturbanceOf(world, device, message)) ?? (visitor && excuseOfVisit(world, visitor, message.to));
      });
    };
    return {
      sent: (message) => void (isWorthwhile(message) && sent.push(message)),
      notified: (notification) => void notifications.push(notification),
      rested() {
        for (const message of sent.splice(0).filter(({ acceptedAt }) => acceptedAt !== undefined)) {
          dues.push(...world.devices.flatMap((device) => dueTo(world, device, message) ?? []));
        }
        dues.filter(({ until }) => until <= world.loop.now).forEach(judge);
        dues = dues.filter(({ until }) => until > world.loop.now);
      },
    };
  },
};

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
        const isWaiting = [...world.messages.values()].some((each) => mayWaitFor(world, resuming, each, since));
        const isQuiet = !isWaiting && (writtenAt.get(account) ?? -1) < since && registration.changedAt <= deafSince;
        const isEnded = resuming.stream.hasClosingTag || hasCause(world, account, resuming.stream.openedAt);
        if (!isQuiet || !conditions.isWithinLimits || isEnded || conditions.hasChatter || conditions.isInDoubt(account))
          return;
        if (awayMs < world.resumptionMs || awayMs > world.pushResumptionMs - SLACK_MS) return;
        ledger.check(
          session !== resuming && `${resuming.name} has push, and can't resume its session after ${awayMs} ms`,
          () => excuseOfEnd(world, resuming),
        );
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
  return isSame && !conditions.happened(['removal', 'password'], account, 0) ? since : undefined;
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
        for (const message of conditions.isWithinLimits ? open : []) {
          const { id, from, to, sentAt, acceptedAt = Infinity } = message;
          const until = reports.endedAt.get(id) ?? loop.now;
          const isDisturbed = failures.find([...DISTURBING, 'clock'], [from.jid, to], 0, until) !== undefined;
          if (reports.endedAt.has(id) || isDisturbed) open.delete(message);
          const arrivedAt = failures.rests.find((rest) => rest > acceptedAt) ?? Infinity;
          const since = isDisturbed || until <= arrivedAt ? undefined : absenceOf(world, bareOf(to), until);
          if (since === undefined || since > until || blocks.mayPart(bareOf(to), from.account, sentAt)) continue;
          const waitedMs = until - Math.max(since, arrivedAt);
          const isLate = waitedMs > world.resumptionMs + bounds.livenessSlackMs.value;
          if (isLate || !open.has(message))
            ledger.check(isLate && `${describe(message)} waits ${waitedMs} ms for a session without a connection`);
        }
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
  // A device that opts in while a message is being stored is woken, like one that logs in meanwhile.
  const cameAt = Math.max(login.begunAt, session.hasOptedOutEver ? (session.presenceAt ?? 0) : 0);
  const isSettled = world.failures.rests.some((at) => at > cameAt && at <= message.sentAt);
  const isPrompt = !wasDeaf && !wasSlow && world.conditions.diskStalledUntil < message.sentAt;
  return isSettled && isPrompt && isUnrestricted(world, device, message);
}

/** The connection without acknowledgements that a device has just lost before it has read a message. Its socket gives
 *  the message back, and the device must come once more. */
function lostSocketOf(world: World, { sessions }: Device, { id, sentAt }: Message): Failure | undefined {
  const lost = sessions.find((session) => {
    const { releasedAt = -Infinity, wasDeaf, wasSlow } = session.stream;
    const isJustLost = (wasDeaf || wasSlow) && releasedAt >= Math.max(sentAt, world.loop.now - SLACK_MS);
    const hasRead = world.readings.get(id)?.some((each) => each.session === session) === true;
    return isJustLost && session.counts?.isEnabled !== true && !hasRead;
  });
  return lost && { kind: 'connection', at: lost.name, from: sentAt, until: world.loop.now };
}

export const notWoken: Theorem = {
  number: 'T16',
  name: 'nothing else wakes a device',
  statement:
    'Each notification is for text, an invitation or a call from somebody else, and is the device’s only one for it. '
    + 'A device that reads and acknowledges is woken for calls only. One that has disabled push, or whose password has '
    + 'been changed by somebody else, is not woken at all.',
  unless:
    'for a repetition or a device that is awake, limits are lowered or flooded; the device logs in or opts in while '
    + 'the message is under way',
  excuses: ['repeated'],
  spec: ['XEP-0357 §6', 'XEP-0357 §7', 'XEP-0357 §9'],
  judge: (world, ledger) => {
    const causes = new Map(world.devices.map((device) => [device, new Set<Message>()]));
    /** @returns what is wrong, and the messages whose repetition would explain it */
    const faultOf = (device: Device, notification: Notification): [fault: string | false, ...Message[]] => {
      const { state, changedAt } = device.registration;
      if (state === 'off' && changedAt <= world.conditions.restedAt) return ['though it has no registration'];
      const named = world.messages.get(notification.text.split(' ')[0] ?? '');
      // Rooms, gateways and programs send messages of their own.
      if (named === undefined && !world.accounts.includes(bareOf(notification.sender))) return [false];
      if (world.submissions.has(notification.text.split(' ')[0] ?? '')) return [false];
      const used = causes.get(device) as Set<Message>;
      const candidates = (named === undefined ? [...world.messages.values()] : [named]).filter((message) => {
        const isOwn = message.target !== 'account' || bareOf(message.to) === device.account;
        return isOwn && isWorthwhile(message) && isAbout(notification, message);
      });
      if (candidates.length === 0) return [`for ${named ? describe(named) : `something from ${notification.sender}`}`];
      const cause = candidates.find((message) => !used.has(message));
      if (cause === undefined) {
        const isSure = candidates.every((message) => isUnrestricted(world, device, message));
        return [isSure && `twice for ${describe(candidates[0] as Message)}`, ...candidates];
      }
      used.add(cause);
      return [
        named !== undefined && isAwake(world, device, named) && `for ${describe(named)}, though it is awake`,
        cause,
      ];
    };
    return {
      notified(notification) {
        const device = world.devices.find(({ registration }) => registration.node === notification.node);
        if (device === undefined) return ledger.check(`${notification.node} is woken, though there is no such device`);
        const [fault, ...messages] = faultOf(device, notification);
        const failureOf = (message: Message): Failure | undefined =>
          disturbanceOf(world, device, message) ?? lostSocketOf(world, device, message);
        ledger.check(fault && `${notification.node} is woken ${fault}`, () =>
          citing('repeated', messages.flatMap((message) => failureOf(message) ?? [])[0]),
        );
      },
    };
  },
};

export const discreet: Theorem = {
  number: 'T16',
  name: 'a push service learns what it needs, and no more',
  statement:
    'Each notification has the publish options of its registration. It names a sender or shows a text only for the '
    + 'accounts of `pushText`, and never the body of an encrypted message.',
  excuses: [],
  spec: ['XEP-0357 §5', 'XEP-0357 §7', 'XEP-0357 §9'],
  judge: (world, ledger) => ({
    notified({ node, text, fields, secret }) {
      const own = world.devices.find(({ registration }) => registration.node === node)?.registration;
      ledger.check(secret !== own?.secret && `the notification for ${node} lacks its publish options`);
      const isTelling = fields.includes('last-message-sender') || !['New message', 'Incoming call'].includes(text);
      const isLeaked = world.settings.isPushDiscreet === true ? isTelling : text === 'sealed';
      ledger.check(isLeaked && `the notification for ${node} tells who has written, or what`);
    },
  }),
};
