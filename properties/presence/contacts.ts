/** The model of subscriptions, shared groups and probes. Spec: RFC 6121 §2.5, §3, §4.3, §A, XEP-0077 §3.2. @module */
import { bareOf } from '../../src/judges/presence.ts';
import { endDirected, showTo } from './availability.ts';
import { noItem } from './people.ts';
import type { Item, People, Session, User } from './people.ts';

type Type = 'subscribe' | 'subscribed' | 'unsubscribe' | 'unsubscribed';

function showAll(people: People, user: User, contact: string, isShown: boolean): void {
  for (const session of user.sessions)
    if (session.isShown && session.allows('out', contact)) showTo(people, session, contact, isShown);
}

/** RFC 6121 §A.2. */
export function send(people: People, user: User, contact: string, type: Type): void {
  if (user.shared.includes(contact)) return;
  const item = user.own(contact);
  const { to, from, pendingIn } = item;
  if (type === 'subscribe') Object.assign(item, { pendingOut: !to, isListed: true });
  else if (type === 'unsubscribe') Object.assign(item, { to: false, pendingOut: false });
  else if (type === 'unsubscribed') {
    if (from) showAll(people, user, contact, false);
    Object.assign(item, { from: false, pendingIn: false, isApproved: false });
  } else if (pendingIn) Object.assign(item, { from: true, pendingIn: false, isListed: true });
  else if (!from) Object.assign(item, { isApproved: true, isListed: true });
  const isRouted = type === 'subscribed' ? pendingIn : type !== 'unsubscribed' || from || pendingIn;
  if (isRouted) receive(people, people.userAt(contact), user.jid, type);
  if (type === 'subscribed' && pendingIn) showAll(people, user, contact, true);
}

/** RFC 6121 §A.3.
 *  @param isFinal its sender is being removed, so it passes a block */
function receive(people: People, user: User, contact: string, type: Type, isFinal = false): void {
  if (user.shared.includes(contact) || (!isFinal && !user.allows(contact))) return;
  const item = user.own(contact);
  const { to, from, pendingIn, pendingOut, isApproved } = item;
  const change = (changes: Partial<Item>): void => {
    Object.assign(item, changes);
    for (const session of user.sessions)
      if (type === 'subscribe' ? session.isListening : session.isInterested) session.offer(contact, type);
  };
  if (type === 'subscribe' && (from || isApproved)) {
    item.from = true;
    receive(people, people.userAt(contact), user.jid, 'subscribed');
    showAll(people, user, contact, true);
  } else if (type === 'subscribe' && !pendingIn) change({ pendingIn: true });
  else if (type === 'subscribed' && pendingOut) change({ to: true, pendingOut: false });
  else if (type === 'unsubscribed' && (to || pendingOut)) change({ to: false, pendingOut: false });
  else if (type === 'unsubscribe' && (from || pendingIn)) {
    if (from) showAll(people, user, contact, false);
    change({ from: false, pendingIn: false });
    receive(people, people.userAt(contact), user.jid, 'unsubscribed');
  }
}

function endItem(people: People, user: User, contact: string, isFinal: boolean): void {
  const { to, from, pendingIn, pendingOut } = user.own(contact);
  if (from) showAll(people, user, contact, false);
  user.items.delete(contact);
  if (to || pendingOut) receive(people, people.userAt(contact), user.jid, 'unsubscribe', isFinal);
  if (from || pendingIn) receive(people, people.userAt(contact), user.jid, 'unsubscribed', isFinal);
}

export function removeContact(people: People, user: User, contact: string): void {
  if (!user.shared.includes(contact) && user.item(contact).isListed) endItem(people, user, contact, false);
}

/** Nothing that others have granted or told a removed account holds for its successor. */
export function removeAccount(people: People, user: User): void {
  for (const other of people.users.values()) {
    endItem(people, user, other.jid, true);
    other.items.set(user.jid, { ...noItem, isListed: other.own(user.jid).isListed });
  }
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
  [...user.sessions].filter((each) => (asker === user.jid ? each.isShown : each.isShownTo(asker)));

/** RFC 6121 §4.3.2, §4.6.6. */
export function probe(people: People, asker: Session, to: string): void {
  const [user, own, target] = [people.userAt(to), asker.user.jid, people.sessions.get(to)];
  const seen = seenBy(user, own);
  if (seen.length === 0 && !user.allows(own)) return;
  const isTold = target?.allows('other', own) === true && (target.told.has(own) || target.told.has(asker.jid));
  if (isTold) asker.offer(to, 'available');
  else if (user !== asker.user && !user.item(own).from) {
    if (!user.item(own).pendingIn) receive(people, asker.user, user.jid, 'unsubscribed');
  } else if (to !== user.jid) asker.offer(to, seen.some((each) => each === target) ? 'available' : 'unavailable');
  else if (seen.length === 0) asker.offer(to, 'unavailable');
  else for (const { jid, priority } of seen) asker.offer(jid, 'available', priority);
}
