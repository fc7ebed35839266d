/** The oracle of subscriptions, shared groups and probes. Spec: RFC 6121 §2.5, §3, §4.3, §A, XEP-0077 §3.2. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { endDirected, showTo } from './availability.ts';
import type { People, Presence, Session, User } from './people.ts';
import { noItem, received, sent, textOf } from './subscription.ts';
import type { Item, SubscriptionType } from './subscription.ts';

/** A longer request for a subscription is kept without its content (RFC 6121 §3.1.3). The oracle counts only its
 *  status, so a history must not come just below the limit. */
const LONGEST_REQUEST = 2_048;

function showAll(people: People, user: User, contact: string, isShown: boolean): void {
  for (const session of user.sessions)
    if (session.isShown && session.allows('out', contact)) showTo(people, session, contact, isShown);
}

/** One change of a roster item. While it is being written, what it grants doesn't hold yet, and what it ends has
 *  ended. */
export interface Change {
  readonly before: Readonly<Item>;
  readonly after: Readonly<Item>;
  begin(): void;
  commit(): void;
  /** The store has refused it. */
  abort(): void;
}

/** @param stanza a subscription stanza of the user or for it, between bare JIDs; the type `remove` ends the item
 *  @param isFinal the user is being removed, so what it sends passes a block */
export function changeOf(people: People, user: User, stanza: Presence, isFinal = false): Change {
  const [isOwn, type] = [stanza.from === user.jid, stanza.type as SubscriptionType];
  const contact = isOwn ? stanza.to : stanza.from;
  const before = user.own(contact);
  const { item: after, routed, isDelivered } = isOwn ? sent(before, type) : received(before, type);
  const isHidden = before.from && !after.from;
  return {
    before,
    after,
    begin() {
      if (isHidden) showAll(people, user, contact, false);
      const [from, pendingIn] = [before.from && after.from, before.pendingIn && after.pendingIn];
      user.items.set(contact, { ...after, from, pendingIn });
    },
    commit() {
      user.items.set(contact, after);
      if (isDelivered && type === 'subscribe') {
        const isLong = (stanza.status ?? '').length > LONGEST_REQUEST;
        user.requests.set(contact, isLong ? { from: contact, to: user.jid, type } : stanza);
      }
      for (const session of user.sessions) {
        if (isDelivered && (type === 'subscribe' ? session.isListening : session.isInterested)) session.offer(stanza);
        if (session.isInterested && textOf(after) !== textOf(before))
          session.pushes.push(`${contact} ${textOf(after)}`);
      }
      const answer = isOwn ? stanza : { from: user.jid, to: contact, id: stanza.id };
      for (const each of routed) route(people, { ...answer, type: each }, isFinal);
      if (routed.includes('subscribed')) showAll(people, user, contact, true);
    },
    abort() {
      user.items.set(contact, before);
      if (isHidden) showAll(people, user, contact, true);
    },
  };
}

function perform(change: Change): void {
  change.begin();
  change.commit();
}

/** A user sends a subscription stanza or removes a contact, and the store is prompt. */
export function send(people: People, user: User, to: string, type: SubscriptionType | 'remove'): void {
  if (user.shared.includes(to) || (type === 'remove' && !user.item(to).isListed)) return;
  perform(changeOf(people, user, { from: user.jid, to, type }));
}

function route(people: People, stanza: Presence, isFinal = false): void {
  if (!people.isHere(stanza.to)) return people.deliver(stanza);
  const user = people.userAt(stanza.to);
  if (!user.shared.includes(stanza.from) && (isFinal || user.allows(stanza.from)))
    perform(changeOf(people, user, stanza));
}

/** The first step of the removal of an account: every roster keeps at most its name. */
export function forgetContact(people: People, jid: string): void {
  for (const other of people.users.values()) other.items.set(jid, { ...noItem, isListed: other.own(jid).isListed });
}

/** Nothing that others have granted or told a removed account holds for its successor. */
export function removeAccount(people: People, user: User): void {
  for (const other of people.users.values())
    perform(changeOf(people, user, { from: user.jid, to: other.jid, type: 'remove' }, true));
  forgetContact(people, user.jid);
  for (const session of people.sessions.values()) {
    for (const to of session.told) if (bareOf(to) === user.jid) endDirected(people, session, to);
    for (const to of session.withdrawn) if (bareOf(to) === user.jid) session.withdrawn.delete(to);
  }
  user.blocked.clear();
  user.hasLeft = false;
}

export function regroup(people: People, members: readonly string[]): void {
  for (const user of people.users.values()) {
    const before = [...people.users.keys()].map((contact) => [contact, user.item(contact).from] as const);
    user.shared = members.includes(user.jid) ? members.filter((member) => member !== user.jid) : [];
    for (const [contact, wasShown] of before)
      if (user.item(contact).from !== wasShown) showAll(people, user, contact, !wasShown);
  }
}

/** The sessions of a user that a subscriber learns of by asking. */
export const seenBy = (user: User, asker: string): Session[] =>
  [...user.sessions].filter((each) => each.isShownTo(asker));

/** A room has a session in it until it has said otherwise. */
const hasTold = ({ told, parted, visits }: Session, address: string): boolean =>
  visits.has(address) || (told.has(address) && (parted.get(address) ?? 'gone') === 'gone');

/** RFC 6121 §4.3.2, §4.6.6. One who has asked is not refused: that would withdraw its request on its side only. */
export function probe(people: People, { from, to, id }: Omit<Presence, 'type'>): void {
  const [user, asker, target] = [people.userAt(to), bareOf(from), people.sessions.get(to)];
  const seen = seenBy(user, asker);
  if (seen.length === 0 && !user.allows(asker)) return;
  const isTold = target?.allows('other', asker) === true && (hasTold(target, asker) || hasTold(target, from));
  // Another server passes the answer on to its clients.
  const reader = people.isHere(from) ? from : asker;
  if (isTold || seen.some((each) => each === target)) people.deliver({ from: to, to: from, type: 'available' });
  else if (asker !== user.jid && !user.item(asker).from) {
    if (!user.item(asker).pendingIn) route(people, { from: user.jid, to: asker, type: 'unsubscribed', id });
  } else if (to !== user.jid || seen.length === 0) people.deliver({ from: to, to: reader, type: 'unavailable', id });
  else for (const session of seen) people.deliver(session.presenceTo(reader, true));
}
