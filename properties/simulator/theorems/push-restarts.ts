/** T16 for the chats of an absent device across a restart. Not here: a server that keeps running (push.ts), groups
 *  (absent-members.ts), how soon a device is woken (../../models/push). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Device } from '../client/device.ts';
import type { Notification } from '../client/push-service.ts';
import type { Message } from '../client/session.ts';
import { lostIn } from '../excuses.ts';
import { RESTARTS } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe } from './messages.ts';
import { isAllNotified, isText, isUnrestricted, loginsOf } from './push-causes.ts';

/** When the first message of its chat was sent that no client had read by then. Its notification stands for this. */
function unreadSince({ messages, readings }: World, { from, to, sentAt }: Message): number {
  const isUnread = (each: Message): boolean =>
    each.from.account === from.account
    && bareOf(each.to) === bareOf(to)
    && isText(each)
    && readings.get(each.id)?.some(({ session, at }) => session.account === bareOf(to) && at <= sentAt) !== true;
  return [...messages.values()].find(isUnread)?.sentAt ?? sentAt;
}

export const wokenAcrossRestarts: Theorem = {
  number: 'T16',
  name: 'a restart loses no notification of a chat',
  statement:
    'A text that the server has accepted from its own user before a stop or a crash wakes each device with push that '
    + 'has no connection, unless a notification for something unread in that chat stands for it.',
  unless: 'it races with a change of the device or the account; the sender is blocked; limits are lowered or flooded',
  excuses: ['store-refused', 'in-memory'],
  spec: ['XEP-0357 §7', 'XEP-0160 §2'],
  judge: (world, ledger) => {
    const { conditions, failures } = world;
    const notifications: Notification[] = [];
    const dues = new Set<{ device: Device; message: Message }>();

    /** The verdicts that wait for the end: only a reading shows that an unacknowledged message was stored. */
    const verdicts: (() => void)[] = [];

    const judge = (device: Device, message: Message): void => {
      const { account, registration } = device;
      const { id, sentAt, acceptedAt, from } = message;
      const since = unreadSince(world, message);
      if (notifications.some(({ node, at }) => node === registration.node && at >= since)) return ledger.check(false);
      const isSkipped = ledger.skipIf({
        race: registration.changedAt >= sentAt || loginsOf(world, device).some(({ begunAt }) => begunAt >= sentAt),
        removal: conditions.happened(['removal', 'password'], account, registration.requestedAt),
        block: world.blocks.mayPart(account, from.account, sentAt),
        limit: !isUnrestricted(world, device, message),
      });
      if (isSkipped) return;
      // The next core finds only what an archive has.
      const restart = world.config.archive?.accounts ? undefined : failures.find(RESTARTS, [account], sentAt);
      const excuse = lostIn(failures.find(['store'], [account], sentAt) ?? restart);
      const { stream } = from;
      verdicts.push(() => {
        const isBounced = world.bounces.has(id) || world.reports.fatesOf(id).some(({ fate }) => fate === 'bounced');
        const isRead = world.readings.get(id)?.some(({ session }) => session.account === account) === true;
        const wasStored = isRead && message.from.stream === stream;
        if (ledger.skipIf({ 'not-accepted': (acceptedAt === undefined && !wasStored) || isBounced })) return;
        ledger.check(`${registration.node} is not woken for ${describe(message)}`, () => excuse);
      });
    };

    return {
      sent(message) {
        const { to, type, from, target } = message;
        if (target !== 'account' || type !== 'chat' || !isText(message)) return;
        for (const device of world.devices) {
          const { account, registration } = device;
          if (account !== bareOf(to) || world.siteOf(account) !== world.siteOf(from.account)) continue;
          const isAbsent = loginsOf(world, device).every(
            ({ stream }) => (stream.releasedAt ?? Infinity) <= conditions.restedAt,
          );
          const isRegistered = registration.state === 'on' && registration.changedAt <= conditions.restedAt;
          if (isAbsent && isRegistered) dues.add({ device, message });
        }
      },
      notified: (notification) => void (notification.text !== '' && notifications.push(notification)),
      rested(phase) {
        for (const { device, message } of dues)
          if (isAllNotified(world, phase, device) && failures.find(RESTARTS, [device.account], message.sentAt))
            judge(device, message);
        if (phase === 'empty') for (const verdict of verdicts.splice(0)) verdict();
      },
    };
  },
};
