/** T16: the notifications that a push service must not get, and what it must not learn from the others. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Context } from '../specification/context.ts';
import { endOf } from '../specification/sessions.ts';
import type { Session } from '../specification/sessions.ts';
import { bounds } from '../bounds.ts';
import type { Device } from '../client/device.ts';
import type { Notification } from '../client/push-service.ts';
import type { Message } from '../client/session.ts';
import { citing } from '../excuses.ts';
import type { Failure } from '../failures.ts';
import { firstOf } from '../skips.ts';
import type { Skip } from '../skips.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe } from './messages.ts';
import { disturbanceOf, isAbout, isUnrestricted, isWorthwhile, loginsOf } from './push-causes.ts';
import { mayMissInGroup } from './absent-members.ts';

const SLACK_MS = bounds.timerSlackMs.value;

/** The session of a device, while both ends have its connection. */
function connectedSessionOf({ sessions }: Context, { session, registration }: Device): Session | undefined {
  // The server knows a device by its resource, and gives out other resources for a while after a removal.
  const jid = registration.requestedBy === session?.jid ? session?.jid : undefined;
  return sessions.all.find((each) => each.jid === jid && each.latest.route === 'connected');
}

/** Whether a device has logged in or opted in since the last rest before a message. It may be woken then, since the
 *  message may have been on its way to the store. */
function hasJustCome(world: World, device: Device, { spans, presence }: Session, { sentAt }: Message): boolean {
  const hasOptedOut = spans.some(({ state: { priority = 0 } }) => priority < 0);
  const cameAt = Math.max(loginsOf(world, device).at(-1)?.begunAt ?? 0, hasOptedOut ? (presence?.at ?? 0) : 0);
  return !world.failures.rests.some((at) => at > cameAt && at <= sentAt);
}

/** The connection without acknowledgements that a device has just lost before it has read a message. Its socket gives
 *  the message back, and the device must come once more. */
function lostSocketOf(
  { sessions, custodies }: Context,
  device: Device,
  { id, sentAt }: Message,
  now: number,
): Failure | undefined {
  const own = sessions.all.filter(({ jid }) => device.sessions.some((each) => each.jid === jid));
  const lost = own.find((session) => {
    const { released, connection, counting } = session;
    const copies = custodies.get(id).itself.copies.filter((copy) => copy.session === session);
    const isJustLost = (released?.at ?? -Infinity) >= Math.max(sentAt, now - SLACK_MS);
    const isUncounted = counting === undefined || copies.some(({ isCounted }) => !isCounted);
    return isJustLost && isUncounted && sessions.paceOf(connection) !== 'prompt' && !copies.some(({ read }) => read);
  });
  return lost && endOf(lost);
}

export const notWoken: Theorem = {
  number: 'T16',
  name: 'nothing else wakes a device',
  statement:
    'Each notification that is not silent is for text, an invitation or a call from somebody else, and is the device’s '
    + 'only one for it. A device that reads and acknowledges gets those for calls, and for groups that it is not in. '
    + 'One that has disabled push, or whose password has been changed by somebody else, is not woken at all.',
  unless:
    'for a repetition or a device that is awake, limits are lowered or flooded; the device logs in or opts in while '
    + 'the message is under way',
  excuses: ['repeated'],
  spec: ['XEP-0357 §6', 'XEP-0357 §7', 'XEP-0357 §9'],
  judge: (world, ledger, specified) => {
    const causes = new Map(world.devices.map((device) => [device, new Set<Message>()]));
    /** @returns what is wrong, and the messages whose repetition would explain it; or why there is no verdict */
    const faultOf = (device: Device, notification: Notification): [fault: string | false, ...Message[]] | Skip => {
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
      const session = named && connectedSessionOf(specified, device);
      if (session === undefined || mayMissInGroup(world, device, cause)) return [false];
      const skip = firstOf({
        'not-reading': specified.sessions.paceOf(session.connection) !== 'prompt',
        race: hasJustCome(world, device, session, cause),
        failure: world.conditions.diskStalledUntil >= cause.sentAt,
      });
      return skip ?? [`for ${describe(cause)}, though it is awake`, cause];
    };
    return {
      notified(notification) {
        const device = world.devices.find(({ registration }) => registration.node === notification.node);
        if (device === undefined) return ledger.check(`${notification.node} is woken, though there is no such device`);
        const verdict = faultOf(device, notification);
        if (typeof verdict === 'string') return ledger.skip(verdict);
        const [fault, ...messages] = verdict;
        if (fault && messages.some((message) => !isUnrestricted(world, device, message))) return ledger.skip('limit');
        const failureOf = (message: Message): Failure | undefined =>
          disturbanceOf(world, device, message) ?? lostSocketOf(specified, device, message, notification.at);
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
    notified({ node, text, summary, options: { secret = '' } = {} }) {
      const own = world.devices.find(({ registration }) => registration.node === node)?.registration;
      ledger.check(secret !== own?.secret && `the notification for ${node} lacks its publish options`);
      const isTelling = 'last-message-sender' in summary || !['', 'New message', 'Incoming call'].includes(text);
      const isLeaked = world.settings.isPushDiscreet === true ? isTelling : text === 'sealed';
      ledger.check(isLeaked && `the notification for ${node} tells who has written, or what`);
    },
  }),
};
