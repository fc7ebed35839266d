/** The oracle of what a session says of itself: broadcasts, directed presence and invisibility. Spec: RFC 6121 §4.2,
 *  §4.4 to §4.6, XEP-0186 §3. Not here: subscriptions and probes (contacts.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { User } from './people.ts';
import type { Content, People, Session } from './people.ts';

export function becomeAvailable(people: People, session: Session, content: Content = {}): void {
  const { user } = session;
  const isFirst = session.content === undefined;
  session.content = content;
  if (isFirst) session.offered.clear();
  for (const [contact, request] of isFirst ? user.requests : [])
    if (user.item(contact).pendingIn) session.offer(request);
  if (session.isInvisible) return;
  session.withdrawn.clear();
  if (user.hasLeft) user.hasLeft = false;
  for (const to of audienceOf(session)) people.deliver(session.presenceTo(to, true));
  if (isFirst) showContacts(people, session);
  forgetParted(people, session);
}

const audienceOf = (session: Session): string[] =>
  [session.user.jid, ...session.user.contacts].filter((to) => session.isShownTo(to));

/** The sessions of this server that a user's subscriptions show, and its own. */
export const shownTo = (people: People, user: User): Session[] =>
  [...people.sessions.values()].filter(
    (other) => (other.user === user || user.item(other.user.jid).to) && other.isShownTo(user.jid),
  );

/** The contacts elsewhere whose presence a session asks for. */
export const probedBy = (people: People, session: Session): string[] =>
  session.user.contacts.filter((to) => !people.isHere(to) && session.user.item(to).to && session.allows('in', to));

function showContacts(people: People, session: Session): void {
  const { user } = session;
  for (const other of shownTo(people, user)) if (other !== session) session.offer(other.presenceTo(user.jid, true));
  for (const to of probedBy(people, session)) people.deliver({ from: user.jid, to, type: 'probe' });
}

/** Tells all who believe in a session, each once, that it is unavailable. */
function retract(people: People, session: Session): void {
  const { user, isShown, told } = session;
  const hearers = audienceOf(session);
  const others = hearers.flatMap((to) => people.readersAt(to)).filter((reader) => reader !== session);
  for (const to of hearers) people.deliver(session.presenceTo(to, false));
  forgetParted(people, session);
  if (isShown && user.hasLeft === false) user.hasLeft = [...user.sessions].every((s) => s === session || !s.isShown);
  for (const to of told) {
    const hasHeard = to === bareOf(to) ? hearers.includes(to) : others.some((reader) => reader.jid === to);
    if (!hasHeard) people.deliver(session.presenceTo(to, false));
  }
  told.clear();
  session.withdrawn.clear();
}

export function becomeUnavailable(people: People, session: Session): void {
  if (!session.isShown) session.offer(session.presenceTo(session.user.jid, false));
  endPresence(people, session);
}

export function endSession(people: People, session: Session): void {
  endPresence(people, session);
  people.sessions.delete(session.jid);
  session.user.sessions.delete(session);
}

function endPresence(people: People, session: Session): void {
  retract(people, session);
  session.content = undefined;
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
  if (session.isInvisible) session.content = undefined;
  session.isInvisible = false;
}

export function direct(people: People, session: Session, to: string, isAvailable: boolean): void {
  const { told, withdrawn, parted, user } = session;
  const places = (): string[] => [...told].filter((address) => !parted.has(address));
  const isFull = (): boolean => isAvailable && !places().includes(to) && places().length >= people.directedLimit;
  if (isAvailable) forgetParted(people, session);
  for (const address of isFull() ? told : []) if (hasGone(people, address)) told.delete(address);
  if (isFull()) return session.refuse({ to }, 'resource-constraint');
  parted.delete(to);
  told[isAvailable ? 'add' : 'delete'](to);
  withdrawn[!isAvailable && user.item(bareOf(to)).from ? 'add' : 'delete'](to);
  if (!isAvailable) user.hasLeft = undefined;
  people.deliver({ from: session.jid, to, type: isAvailable ? 'available' : 'unavailable' });
}

const hasGone = (people: People, address: string): boolean =>
  people.isHere(address)
  && people.readersAt(address).length === 0
  && (address !== bareOf(address) || people.userAt(address).hasLeft === true);

/** No more have parted than there are places. Only those are told who don't know. */
function forgetParted(people: People, session: Session): void {
  for (const [to, state] of session.parted) {
    if (state !== 'long out' && !hasManyParted(people, session)) continue;
    if (state === 'gone') endDirected(people, session, to);
    else session.told.delete(to);
  }
}

/** Whether so many have parted that the server forgets some. */
export const hasManyParted = (people: People, { told, parted }: Session): boolean =>
  [...told].filter((to) => parted.has(to)).length > people.directedLimit;

/** Whether the oracle can't say if a session has a place for one more address. */
export function isPlaceInDoubt(people: People, { user, told, isPartingInDoubt }: Session): boolean {
  if (told.size < people.directedLimit) return false;
  const absent = [...told].filter((to) => people.readersAt(to).length === 0);
  // A server may stop looking for those who have gone once it has found one.
  const areSeveral = absent.length > 1 && absent.some((to) => bareOf(to) === user.jid);
  const isUnknown = absent.some((to) => to === bareOf(to) && people.userAt(to).hasLeft === undefined);
  return isPartingInDoubt || areSeveral || isUnknown;
}

export function endDirected(people: People, session: Session, to: string): void {
  if (session.told.delete(to)) people.deliver(session.presenceTo(to, false));
}

/** Shows a session to a subscriber, or hides it. That takes the place of what those who read it were told directly. */
export function showTo(people: People, session: Session, contact: string, isShown: boolean): void {
  if (isShown) people.deliver(session.presenceTo(contact, true));
  else if (session.withdrawn.delete(contact)) return;
  else people.deliver(session.presenceTo(contact, false));
  for (const to of [contact, ...people.readersAt(contact).map(({ jid }) => jid)]) {
    session.withdrawn.delete(to);
    if (!isShown) session.told.delete(to);
  }
}
