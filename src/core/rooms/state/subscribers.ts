/** The subscribers of a room (MUC/Sub): advances a subscription, and carries out what its machine orders. Spec:
 *  XEP-0045 §7.2. Not here: the requests (../subscriptions/requests.ts), the events (../subscriptions/publisher.ts).
 *  @module */
import { stepOccupant } from '../../../../machines/rooms/occupant.ts';
import { stepSubscriber } from '../../../../machines/rooms/subscriber.ts';
import type { SubscriberEvent } from '../../../../machines/rooms/subscriber.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { comparableNickname } from '../../stanzas/precis.ts';
import { exclusionOf } from './access.ts';
import { allowsSubscription } from './configuration.ts';
import { noteChange } from './lifecycle.ts';
import { strangerOf } from './occupants.ts';
import { affiliationOf, occupantAt, sessionsOf } from './room.ts';
import type { Occupant, Room, Subscriber, Subscription } from './room.ts';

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
 *  @returns false if the request is to be refused */
export function advanceSubscriber(room: Room, user: BareJid, event: SubscriberEvent, requested?: Subscription) {
  const before = room.subscribers.get(user)?.state ?? stepSubscriber.initial;
  const name = `${room.jid.bare} ${user}`;
  const { state, effects } = room.surroundings.transit('subscriber', name, stepSubscriber, before, event);
  for (const { type } of effects) {
    if (type === 'refuseSubscription') return false;
    if (type === 'forgetSubscription') {
      room.subscribers.delete(user);
      if (!room.affiliations.has(user)) (room.formerMembers ??= new Set()).add(user);
    } else if (requested !== undefined) {
      put(room, user, state, requested);
      // From now on, switching the archive off must not end the subscriptions.
      room.configuration = { ...room.configuration, maySubscribe: true };
    }
    room.changedUsers?.add(user);
    noteChange(room);
  }
  return true;
}

/** Ends a user's subscription, if she has one. */
export function cancelSubscription(room: Room, user: BareJid): void {
  if (room.subscribers.has(user)) advanceSubscriber(room, user, { type: 'subscription.cancelled' });
}

/** Ends the subscriptions of those among some users who could not enter any more.
 *  @param knowsPassword for a room that has a new one */
export function reviewSubscribers(
  room: Room,
  users: Iterable<BareJid> = room.subscribers.keys(),
  knowsPassword: (user: BareJid) => boolean = () => true,
): void {
  for (const user of [...users].filter((each) => room.subscribers.has(each)))
    advanceSubscriber(room, user, { type: 'access.changed', admitted: mayStay(room, user) && knowsPassword(user) });
}

/** Takes a stored subscription back. A release that knows none may have withdrawn the right since. */
export function restoreSubscriber(room: Room, user: BareJid, subscription: Subscription): void {
  const event = { type: 'subscription.requested', admitted: mayStay(room, user) } as const;
  const { state } = stepSubscriber(stepSubscriber.initial, event);
  if (state.hasTag('subscribed')) put(room, user, state, subscription);
}

/** As whom a session speaks: its occupant, or else its user's subscription. A subscriber has the role of her visit, so
 *  that a muted occupant can't speak from another client, and without a visit the role that entering would give her. */
export function speakerAt(room: Room, from: Jid): Occupant | undefined {
  const occupant = occupantAt(room, from);
  const subscription = occupant === undefined ? room.subscribers.get(from.bare)?.subscription : undefined;
  if (subscription === undefined) return occupant;
  const speaker = strangerOf(room, subscription.nick, from.bare, subscription.predecessors);
  const entry = { affiliation: affiliationOf(room, from.bare), moderated: room.configuration.isModerated };
  const [visit] = sessionsOf(room, from.bare);
  speaker.state = (visit ?? stepOccupant(speaker.state, { type: 'occupant.entered', ...entry })).state;
  return speaker;
}

/** Whether a user gets a room's messages in her inbox, which then also wakes her devices. */
export const getsEvents = (room: Room, user: BareJid): boolean =>
  room.subscribers.get(user)?.subscription.nodes.includes('messages') === true;
