/** What the theorems about push share: which messages wake a device, and which of them a notification is about. The
 *  servers put sender and text into notifications, and each text begins with its message's `id`. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Device, Login } from '../client/device.ts';
import type { Notification } from '../client/push-service.ts';
import type { Message } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { DISTURBING } from '../failures.ts';
import type { Failure } from '../failures.ts';
import type { Phase } from '../judge.ts';
import type { World } from '../world.ts';
import { hasCause } from './sessions.ts';

/** Whether a person would want to be woken for a message. */
export const isWorthwhile = ({ type, content, target, from, to }: Message): boolean =>
  contents[content].wakes
  && (target === 'room' || ((type === 'chat' || type === 'normal') && from.account !== bareOf(to)));

/** Whether such a message is archived, and counts as unread. */
export const isText = (message: Message): boolean =>
  isWorthwhile(message) && contents[message.content].isArchived && !['call', 'invitation'].includes(message.content);

export const loginsOf = ({ logins }: World, { account, name }: Device): Login[] =>
  logins.filter((login) => login.account === account && login.device === name);

/** Whether no notification of a device can still be waiting: all has healed long ago, and its service is there. */
export const isAllNotified = (world: World, phase: Phase, { account }: Device): boolean =>
  phase === 'healed' && world.pushServiceOf(account)?.isOpen === true;

/** Whether no limit and no change of an account decides what becomes of a message for a device. */
export function isUnrestricted(world: World, { account }: Device, { from, sentAt }: Message): boolean {
  return [from.account, account].every(
    (each) => !world.conditions.mayReachLimit('anything', each) && !hasCause(world, each, sentAt),
  );
}

/** The failure that has touched a message on its way to a device. */
export function disturbanceOf(world: World, { account }: Device, { from, to, sentAt }: Message): Failure | undefined {
  return world.failures.during(DISTURBING, [from.jid, to, account], sentAt);
}

/** Whether a notification is about a message. Calls and invitations have no text to be known by. */
export function isAbout({ text, sender }: Notification, { id, content, from }: Message): boolean {
  if (sender === '') return text === (content === 'call' ? 'Incoming call' : 'New message');
  if (contents[content].xml.includes('<body>')) return text.startsWith(`${id} `);
  return bareOf(sender) === from.account && text === (content === 'call' ? 'Incoming call' : 'New message');
}
