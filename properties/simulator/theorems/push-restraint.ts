/** T16: the notifications that a push service must not get, and what it must not learn from the others. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { bounds } from '../bounds.ts';
import type { Device } from '../client/device.ts';
import type { Notification } from '../client/push-service.ts';
import type { Message } from '../client/session.ts';
import { citing } from '../excuses.ts';
import type { Failure } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe } from './messages.ts';
import { disturbanceOf, isAbout, isUnrestricted, isWorthwhile, loginsOf } from './push-causes.ts';

const SLACK_MS = bounds.timerSlackMs.value;

/** Whether a device has been connected, and has read and answered promptly, since before a message was sent. */
function isAwake(world: World, device: Device, message: Message): boolean {
  const { session } = device;
  const login = loginsOf(world, device).at(-1);
  if (session === undefined || login?.stream !== session.stream || !world.connected.includes(session)) return false;
  // The server knows a device by its resource, and gives out other resources for a while after a removal.
  if (device.registration.requestedBy !== session.jid) return false;
  const { wasDeaf, wasSlow } = session.stream;
  // A device that opts in while a message is being stored is woken, like one that logs in meanwhile.
  const cameAt = Math.max(login.begunAt, session.hasOptedOutEver ? (session.presenceAt ?? 0) : 0);
  const isSettled = world.failures.rests.some((at) => at > cameAt && at <= message.sentAt);
  const isPrompt = !wasDeaf && !wasSlow && world.conditions.diskStalledUntil < message.sentAt;
  return isSettled && isPrompt;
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
    'Each notification that is not silent is for text, an invitation or a call from somebody else, and is the device’s '
    + 'only one for it. A device that reads and acknowledges gets those for calls only. One that has disabled push, or '
    + 'whose password has been changed by somebody else, is not woken at all.',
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
      if (cause === undefined) return [`twice for ${describe(candidates[0] as Message)}`, ...candidates];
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
        if (fault && messages.some((message) => !isUnrestricted(world, device, message))) return ledger.skip('limit');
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
      const isTelling = fields.includes('last-message-sender') || !['', 'New message', 'Incoming call'].includes(text);
      const isLeaked = world.settings.isPushDiscreet === true ? isTelling : text === 'sealed';
      ledger.check(isLeaked && `the notification for ${node} tells who has written, or what`);
    },
  }),
};
