/** The subscribers of a room (MUC/Sub): advances a subscription, and carries out what its machine orders. Spec:
 *  XEP-0045 §7.2. Not here: the requests (../subscriptions/requests.ts), the events (../subscriptions/publisher.ts).
 *  @module */
import { stepOccupant, type OccupantEvent } from '../../../../../machines/rooms/occupant.ts';
import { stepSubscriber } from '../../../../../machines/rooms/subscriber.ts';
import type { SubscriberEvent } from '../../../../../machines/rooms/subscriber.ts';
import type { BareJid, Role } from '../../../../../machines/vocabulary.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { comparableNickname } from '../../../stanzas/precis.ts';
import { exclusionOf } from './access.ts';
import { allowsSubscription } from './configuration.ts';
import { noteFormerSubscriber } from './former-subscribers.ts';
import { noteChange } from './lifecycle.ts';
import { strangerOf } from './occupants.ts';
import type { Word } from './presence.ts';
import { affiliationOf, occupantAt, roleOf, sessionsOf } from './room.ts';
import type { Occupant, Room, Sent, Subscriber, Subscription } from './room.ts';
import { roleNotice, subscriptionNotice } from './subscriber-notices.ts';
import { entryStateOf, grantedStateOf, subscriberRoleOf } from './subscriber-role.ts';

/** A temporary room ends with its last occupant, so their presence would decide about a subscriber's messages. */
export const takesSubscribers = ({ configuration }: Room): boolean =>
  configuration.isPersistent && allowsSubscription(configuration);

const mayStay = (room: Room, user: BareJid): boolean => takesSubscribers(room) && !exclusionOf(room, user);

function put(room: Room, user: BareJid, state: Subscriber['state'], subscription: Subscription): void {
  const [jid, key] = [parseJid(user), comparableNickname(subscription.nick) ?? subscription.nick];
  if (jid !== undefined) room.subscribers.set(user, { jid, key, state, subscription });
}

/** Advances a user's subscription by one event.
 *  @param requested what a request asks for
 *  @returns the notice of its beginning or end; undefined if the request is to be refused */
export function advanceSubscriber(
  room: Room,
  user: BareJid,
  event: SubscriberEvent,
  requested?: Subscription,
): readonly Sent[] | undefined {
  const before = room.subscribers.get(user);
  const [name, from] = [`${room.jid.bare} ${user}`, before?.state ?? stepSubscriber.initial];
  const { state, effects } = room.surroundings.transit('subscriber', name, stepSubscriber, from, event);
  for (const { type } of effects) {
    if (type === 'refuseSubscription') return undefined;
    if (type === 'forgetSubscription') {
      room.subscribers.delete(user);
      if (!room.affiliations.has(user)) (room.formerMembers ??= new Set()).add(user);
    } else if (requested !== undefined) {
      // Another request, as for a new nick, gives no voice back.
      const role = before?.subscription.role;
      put(room, user, state, { ...requested, ...(role && { role }) });
      // From now on, switching the archive off must not end the subscriptions.
      room.configuration = { ...room.configuration, maySubscribe: true };
    }
    room.changedUsers?.add(user);
    noteChange(room);
  }
  const after = room.subscribers.get(user);
  if (before === undefined) return after === undefined ? [] : subscriptionNotice(room, after, 'subscribe');
  const ended = before.subscription.nodes.filter((node) => after?.subscription.nodes.includes(node) !== true);
  noteFormerSubscriber(room, user, ended);
  return after === undefined ? subscriptionNotice(room, before, 'unsubscribe') : [];
}

/** Ends a user's subscription, if she has one. */
export function cancelSubscription(room: Room, user: BareJid): readonly Sent[] {
  return room.subscribers.has(user) ? (advanceSubscriber(room, user, { type: 'subscription.cancelled' }) ?? []) : [];
}

/** Ends a user's subscription if she could not enter any more. Otherwise a role that she was given changes as an
 *  occupant's does.
 *  @param change of her affiliation or of the room, as an occupant would hear it
 *  @param knowsPassword false if somebody else has set a new one */
export function reviewSubscriber(
  room: Room,
  user: BareJid,
  change: OccupantEvent,
  knowsPassword = true,
): readonly Sent[] {
  const sent = advanceSubscriber(room, user, {
    type: 'access.changed',
    admitted: mayStay(room, user) && knowsPassword,
  });
  const granted = grantedStateOf(room, user);
  if (granted !== undefined) keepRole(room, user, roleOf(stepOccupant(granted, change)));
  return sent ?? [];
}

/** Reviews all subscriptions after a change of the configuration. */
export function reviewSubscribers(room: Room, knowsPassword?: (user: BareJid) => boolean): readonly Sent[] {
  const { isModerated: moderated, isMembersOnly: membersOnly } = room.configuration;
  const change = { type: 'configuration.changed', moderated, membersOnly } as const;
  return [...room.subscribers.keys()].flatMap((user) =>
    reviewSubscriber(room, user, { ...change, affiliation: affiliationOf(room, user) }, knowsPassword?.(user)),
  );
}

/** The subscribers whom the affiliation of a bare JID or of a domain concerns (XEP-0045 §9.2). */
export function subscribersAt({ subscribers }: Room, address: BareJid): readonly Subscriber[] {
  if (!address.includes('@')) return [...subscribers.values()].filter(({ jid }) => jid.domain === address);
  const subscriber = subscribers.get(address);
  return subscriber === undefined ? [] : [subscriber];
}

/** Gives a user's subscription a role, if she has one; `none` ends it. */
export function changeSubscriberRole(room: Room, user: BareJid, role: Role, word: Word): readonly Sent[] {
  const subscriber = room.subscribers.get(user);
  if (subscriber === undefined || role === subscriberRoleOf(room, user)) return [];
  const notices = roleNotice(room, subscriber, role, word);
  if (role === 'none') return [...notices, ...cancelSubscription(room, user)];
  keepRole(room, user, role);
  return notices;
}

/** Stores a role only if it is not the default, which follows the room's options. */
function keepRole(room: Room, user: BareJid, role: Role): void {
  const subscriber = room.subscribers.get(user);
  if (subscriber === undefined || role === 'none') return;
  const { role: before, ...rest } = subscriber.subscription;
  const kept = role === roleOf({ state: entryStateOf(room, user) }) ? undefined : role;
  if (kept === before) return;
  put(room, user, subscriber.state, { ...rest, ...(kept && { role: kept }) });
  room.changedUsers?.add(user);
  noteChange(room);
}

/** Restores a stored subscription. Its user may have lost the right to it since it was stored. */
export function restoreSubscriber(room: Room, user: BareJid, subscription: Subscription): void {
  const event = { type: 'subscription.requested', admitted: mayStay(room, user) } as const;
  const { state } = stepSubscriber(stepSubscriber.initial, event);
  if (state.hasTag('subscribed')) put(room, user, state, subscription);
}

/** As whom a session speaks: its occupant, or else its user's subscription. A subscriber has the role of her visit, so
 *  that a muted occupant can't speak from another client, and without a visit the role of her subscription. */
export function speakerAt(room: Room, from: Jid): Occupant | undefined {
  const occupant = occupantAt(room, from);
  const subscription = occupant === undefined ? room.subscribers.get(from.bare)?.subscription : undefined;
  if (subscription === undefined) return occupant;
  const speaker = strangerOf(room, subscription.nick, from.bare, subscription.predecessors);
  speaker.state =
    sessionsOf(room, from.bare)[0]?.state ?? grantedStateOf(room, from.bare) ?? entryStateOf(room, from.bare);
  return speaker;
}

/** Whether a user gets a room's messages in her inbox, which then also wakes her devices. */
export const getsEvents = (room: Room, user: BareJid): boolean =>
  room.subscribers.get(user)?.subscription.nodes.includes('messages') === true;
