/** T16 for the devices that are not in their group (`Settings.hasGroup`). Not here: devices in a room (push.ts), what
 *  every notification must keep to (push-restraint.ts), how soon it comes (../../models/push). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { bounds } from '../bounds.ts';
import type { Device } from '../client/device.ts';
import type { Notification } from '../client/push-service.ts';
import type { Message } from '../client/session.ts';
import { lostIn } from '../excuses.ts';
import { RESTARTS, siteOf } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import { GROUP } from '../world.ts';
import type { World } from '../world.ts';
import { hasMuted, hasStayed, markedAt, mayHaveCaughtUp, mayHaveMuted } from './group-interest.ts';
import { describe } from './messages.ts';
import { isAllNotified, isUnrestricted, isWorthwhile, loginsOf } from './push-causes.ts';

const REMINDER_MS = bounds.pushReminderMs.value;
/** A login or a read marker so soon after a message races with its notification. */
const RACE_MS = bounds.pushSpacingMs.value + 2 * bounds.timerSlackMs.value;

/** When a device has last asked to enter the group, or to leave it. */
const askedAt = ({ sessions }: Device): number =>
  Math.max(-1, ...sessions.map((each) => each.askedAt.get(GROUP) ?? -1));

/** Whether a device is sure to have no session in the group. Ask at a rest. */
function isOutside(world: World, { sessions }: Device): boolean {
  return sessions.every((session) => {
    const isOut = world.connected.includes(session) && !session.rooms.has(GROUP) && !session.view.rooms.has(GROUP);
    return isOut || !session.askedAt.has(GROUP) || world.hasEnded(session);
  });
}

/** Whether a message may be of a group at a device's own server, and the device is not in it, or has only just come. */
export function mayMissInGroup(world: World, { domain, session }: Device, { target, to, sentAt }: Message): boolean {
  const mayBeGroup = world.conditions.administered.has(to) || (to === GROUP && world.settings.hasGroup === true);
  if (target !== 'room' || !mayBeGroup || siteOf(to) !== domain) return false;
  const enteredAt = session?.rooms.has(to) && session.view.rooms.has(to) ? session.askedAt.get(to) : undefined;
  return !world.failures.rests.some((at) => at > (enteredAt ?? Infinity) && at <= sentAt);
}

export const absentMembers: Theorem = {
  number: 'T16',
  name: 'a group wakes its absent members, and seldom',
  statement:
    'Text in a persistent, members-only room wakes each device with push of each other local member, if the device '
    + 'is not in the room; also across a stop or a crash. While no client of the member is in the room, it wakes the '
    + 'device at most once in `pushReminderMs`, and once more after each restart, read marker or change of the '
    + 'bookmark. A group that she has muted or given up wakes no absent device.',
  unless:
    'the member has muted the group, or has left it on purpose and the device has not stayed; the room is '
    + 'administered; it races with a change of the device or the account; limits are lowered or flooded',
  excuses: ['store-refused', 'in-memory'],
  spec: ['XEP-0357 §7', 'XEP-0045 §5.2', 'XEP-0333 §4', 'XEP-0402 §3'],
  judge: (world, ledger) => {
    if (world.settings.hasGroup !== true) return {};
    const { conditions, failures, loop } = world;
    const devices = world.devices.filter(({ domain }) => domain === siteOf(GROUP));
    /** The first rest of each device's absence. */
    const absences = new Map<Device, number>();
    const isAbsentAt = (device: Device, at: number): boolean => {
      const since = absences.get(device) ?? Infinity;
      return since <= at && askedAt(device) < since;
    };
    /** Whether no client of a device's user has been in the group from a time on. */
    const isAllAbsentAt = ({ account }: Device, at: number): boolean =>
      devices.every((each) => each.account !== account || isAbsentAt(each, at))
      && world.sessions.every((each) => each.account !== account || (each.askedAt.get(GROUP) ?? -1) < at);
    /** When each device made the last request to enter that the room has granted. Another may have been lost. */
    const enteredAt = new Map<Device, number>();
    const said: Message[] = [];
    const notifications: Notification[] = [];
    /** When the last message was sent that has woken each absent device. */
    const causedAt = new Map<Device, number>();
    const dues = new Set<{ device: Device; message: Message; since: number }>();

    const judge = (device: Device, message: Message, since: number): void => {
      const { account, registration } = device;
      const { id, sentAt } = message;
      const isNamed = notifications.some(({ text }) => text.startsWith(`${id} `));
      if (world.reports.fatesOf(id)[0]?.reason?.code === 'room-refused' && !world.readings.has(id))
        return ledger.check(isNamed && `${describe(message)} is refused, and wakes a device`);
      const isWoken = notifications.some(({ node, at }) => node === registration.node && at >= since);
      if (isWoken) return ledger.check(false);
      // A login cancels a notification that still waits, which may be that of an earlier message.
      const firstAt = said.find((each) => each.sentAt >= since - RACE_MS)?.sentAt ?? sentAt;
      const isSkipped = ledger.skipIf({
        'not-accepted': !world.readings.has(id),
        'session-ended':
          (conditions.leavers.has(account) && !hasStayed(world, device, enteredAt.get(device)))
          || mayHaveMuted(world, account, sentAt),
        removal: conditions.happened(['removal'], account, 0) ?? conditions.happened(['password'], account, since),
        race:
          conditions.administered.has(GROUP)
          || askedAt(device) >= sentAt
          || registration.changedAt >= firstAt
          || loginsOf(world, device).some(({ begunAt }) => begunAt >= firstAt),
        limit: !isUnrestricted(world, device, message),
      });
      if (isSkipped) return;
      ledger.check(`${registration.node} is not woken for ${describe(message)}`, () => {
        // Only a restart loses a notification, and only one without a note.
        const restart = failures.find(RESTARTS, [GROUP], firstAt);
        const refusal = restart && failures.find(['store'], [GROUP, account], firstAt);
        return lostIn(refusal ?? (world.config.archive?.rooms === false ? restart : undefined));
      });
    };

    return {
      sent(message) {
        if (message.to !== GROUP || !isWorthwhile(message)) return;
        said.push(message);
        for (const device of devices) {
          const isOwed = device.registration.state === 'on' && device.account !== message.from.account;
          const readAt = markedAt(world, device.account, said, RACE_MS);
          const since = Math.max(enteredAt.get(device) ?? 0, readAt);
          if (isOwed && isAbsentAt(device, loop.now)) dues.add({ device, message, since });
        }
      },
      notified(notification) {
        const { node, sender, text, at } = notification;
        if (text === '' || (sender !== '' && bareOf(sender) !== GROUP)) return;
        const device = devices.find(({ registration }) => registration.node === node);
        notifications.push(notification);
        const message = said.find(({ id }) => text.startsWith(`${id} `));
        if (device === undefined || message === undefined || !isAbsentAt(device, message.sentAt)) return;
        if (hasMuted(world, device.account, message.sentAt)) return ledger.check(`${node} is woken by a muted group`);
        const lastAt = causedAt.get(device);
        causedAt.set(device, message.sentAt);
        if (lastAt === undefined || !isAllAbsentAt(device, lastAt)) return;
        if (mayHaveCaughtUp(world, device.account, lastAt)) return;
        if (ledger.skipIf({ failure: failures.find(RESTARTS, [GROUP], lastAt) })) return;
        const isEarly = at - lastAt + (world.siteOf(GROUP)?.clockSkewMs ?? 0) < REMINDER_MS;
        ledger.check(isEarly && `${node} is woken again by ${GROUP}, though it has not been back`);
      },
      rested(phase) {
        for (const device of devices) {
          const { session } = device;
          if (session && world.connected.includes(session) && session.view.rooms.get(GROUP)?.nick !== undefined)
            enteredAt.set(device, session.enteredAt.get(GROUP) ?? 0);
        }
        if (!failures.isHealed([GROUP, ...devices.map(({ account }) => account)], loop.now)) return;
        for (const { device, message, since } of dues)
          if (isAllNotified(world, phase, device)) judge(device, message, since);
        for (const device of devices)
          if (!isAbsentAt(device, loop.now) && isOutside(world, device)) absences.set(device, loop.now);
      },
    };
  },
};
