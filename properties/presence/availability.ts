/** The model of what a session says of itself: broadcasts, directed presence and invisibility. Spec: RFC 6121 §4.2,
 *  §4.4 to §4.6, XEP-0186 §3. Not here: subscriptions and probes (contacts.ts). @module */
import { bareOf } from '../../src/judges/presence.ts';
import { wordsOf } from './people.ts';
import type { People, Session } from './people.ts';

/** How many addresses a session may tell of itself; so few that histories get there. */
export const DIRECTED_LIMIT = 2;

export function becomeAvailable(people: People, session: Session, priority: number): void {
  const { user, jid } = session;
  const isFirst = session.priority === undefined;
  session.priority = priority;
  if (isFirst) session.offered.clear();
  for (const contact of isFirst ? people.users.keys() : [])
    if (user.item(contact).pendingIn) session.offer(contact, 'subscribe');
  if (session.isInvisible) return;
  session.withdrawn.clear();
  if (user.hasLeft) user.hasLeft = false;
  for (const to of people.users.keys())
    if (to === user.jid || session.sharesWith(to)) people.deliver(to, jid, 'available', priority);
  if (isFirst) showContacts(people, session);
}

function showContacts(people: People, session: Session): void {
  const { user } = session;
  for (const other of people.sessions.values()) {
    const isSeen = other.user === user ? other.isShown : user.item(other.user.jid).to && other.isShownTo(user.jid);
    if (isSeen && other !== session) session.offer(other.jid, 'available', other.priority);
  }
}

/** Tells all who believe in a session, each once, that it is unavailable. */
function retract(people: People, session: Session): void {
  const { user, jid, isShown, told } = session;
  const hearers = [...people.users.keys()].filter((to) => isShown && (to === user.jid || session.isShownTo(to)));
  const others = hearers.flatMap((to) => people.readersAt(to)).filter((reader) => reader !== session);
  for (const reader of isShown ? [session, ...others] : []) reader.offer(jid, 'unavailable');
  if (isShown && user.hasLeft === false) user.hasLeft = [...user.sessions].every((s) => s === session || !s.isShown);
  for (const to of told) {
    const hasHeard = to === bareOf(to) ? hearers.includes(to) : others.some((reader) => reader.jid === to);
    if (!hasHeard) people.deliver(to, jid, 'unavailable');
  }
  told.clear();
  session.withdrawn.clear();
}

export function becomeUnavailable(people: People, session: Session): void {
  if (!session.isShown) session.offer(session.jid, 'unavailable');
  endPresence(people, session);
}

export function endPresence(people: People, session: Session): void {
  retract(people, session);
  session.priority = undefined;
}

export function becomeInvisible(people: People, session: Session, wantsProbes: boolean): void {
  const { isShown, isInvisible } = session;
  if (isShown) session.told.delete(session.jid);
  if (isShown) retract(people, session);
  session.isInvisible = true;
  if (!isShown && !isInvisible) retract(people, session);
  if (wantsProbes) showContacts(people, session);
}

export function becomeVisible(session: Session): void {
  if (session.isInvisible) session.priority = undefined;
  session.isInvisible = false;
}

export function direct(people: People, session: Session, to: string, isAvailable: boolean): void {
  const { told, withdrawn, parted, user } = session;
  const places = (): string[] => [...told].filter((address) => !parted.has(address));
  const isFull = (): boolean => isAvailable && !places().includes(to) && places().length >= DIRECTED_LIMIT;
  for (const address of isFull() ? told : []) if (hasGone(people, address)) told.delete(address);
  if (isFull()) return void session.owed.push(wordsOf(to, 'error'));
  parted.delete(to);
  told[isAvailable ? 'add' : 'delete'](to);
  withdrawn[!isAvailable && user.item(bareOf(to)).from ? 'add' : 'delete'](to);
  if (!isAvailable) user.hasLeft = undefined;
  people.deliver(to, session.jid, isAvailable ? 'available' : 'unavailable');
}

const hasGone = (people: People, address: string): boolean =>
  people.readersAt(address).length === 0 && (address !== bareOf(address) || people.userAt(address).hasLeft === true);

/** Whether so many have parted that the server may forget some. */
export const hasManyParted = ({ told, parted }: Session): boolean =>
  [...told].filter((to) => parted.has(to)).length > DIRECTED_LIMIT;

/** Whether the model can't say if a session has a place for one more address. */
export function isPlaceInDoubt(people: People, { user, told, isPartingInDoubt }: Session): boolean {
  if (told.size < DIRECTED_LIMIT) return false;
  const absent = [...told].filter((to) => people.readersAt(to).length === 0);
  // A server may stop looking for those who have gone once it has found one.
  const areSeveral = absent.length > 1 && absent.some((to) => bareOf(to) === user.jid);
  const isUnknown = absent.some((to) => to === bareOf(to) && people.userAt(to).hasLeft === undefined);
  return isPartingInDoubt || areSeveral || isUnknown;
}

export function endDirected(people: People, session: Session, to: string): void {
  if (session.told.delete(to)) people.deliver(to, session.jid, 'unavailable');
}

/** Shows a session to a subscriber, or hides it. That takes the place of what those who read it were told directly. */
export function showTo(people: People, session: Session, contact: string, isShown: boolean): void {
  if (isShown) people.deliver(contact, session.jid, 'available', session.priority);
  else if (session.withdrawn.delete(contact)) return;
  else people.deliver(contact, session.jid, 'unavailable');
  for (const to of [contact, ...people.readersAt(contact).map(({ jid }) => jid)]) {
    session.withdrawn.delete(to);
    if (!isShown) session.told.delete(to);
  }
}
