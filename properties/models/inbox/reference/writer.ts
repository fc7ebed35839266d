/** The reference's only writer, and the texts that it needs in memory. @module */
import { isChosenFor, mayTake } from './choice.ts';
import { settle } from './ledger.ts';
import { PAGE, WINDOW } from './protocol.ts';
import { minus, union } from './sets.ts';
import { hadBy, hasOptedOut, heldBy, named, neededIn, positionsOf, textAt } from './state.ts';
import { isAvailable, isLive, isStorable, isStored } from './state.ts';
import type { Inbox, Session } from './state.ts';

function dueTo(inbox: Inbox, session: Session): number[] {
  const queued = session.queue.filter(({ from, kind }) => kind === 'signal' || !session.denies.includes(from));
  const earlier = minus([...inbox.open, ...inbox.aside], [...hadBy(inbox, session), ...positionsOf(session.sent)]);
  const taken = session.isWaiting || !isLive(session) ? [] : earlier.filter((p) => mayTake(inbox, session, p));
  return union(positionsOf(queued), taken);
}

/** The lowest position that is due, and whose sender has none up to it that the archive is taking. */
function nextFor(inbox: Inbox, session: Session): number | undefined {
  const [due, { texts, archiving }] = [dueTo(inbox, session), inbox];
  for (const p of due) {
    const text = texts.get(p);
    if (text === undefined && inbox.hasReadFailed) continue;
    if (text === undefined) return void read(inbox, minus(due, [...texts.keys()]).slice(0, PAGE));
    const isHeld = archiving.some((earlier) => earlier <= p && textAt(inbox, earlier).from === text.from);
    if (!isHeld || session.link === 'draining') return p;
  }
}

function read(inbox: Inbox, positions: readonly number[]): void {
  if (!inbox.isReading) inbox.effects.push({ type: 'read', positions });
  inbox.isReading = true;
}

export function pump(inbox: Inbox, session: Session): void {
  session.queue = session.queue.filter(({ p }) => !hadBy(inbox, session).includes(p));
  // A live message ends the wait, even if it was first given to another session (DESIGN D17).
  session.isWaiting &&= !inbox.open.some((p) => p > session.since && mayTake(inbox, session, p));
  while (session.link === 'draining' || (session.link === 'open' && session.sent.length < WINDOW)) {
    const p = nextFor(inbox, session);
    if (p === undefined) break;
    const message = textAt(inbox, p);
    const { isOwn = hasOptedOut(session), isCopied = false } = session.queue.find((copy) => copy.p === p) ?? {};
    const mayBeAside = !isOwn && isStorable(p);
    const isSpare = mayBeAside && hasOptedOut(session);
    if (mayBeAside && !isSpare) session.place = Math.max(session.place, p);
    session.queue = session.queue.filter((copy) => copy.p !== p);
    session.sent.push({ ...message, p, isOwn, isCopied, isSpare, isFinal: !mayBeAside || isAvailable(session) });
    inbox.effects.push({ type: session.fetched.includes(p) ? 'skip' : 'write', session: session.id, message });
  }
}

/** Forgets the texts that nobody needs, and those that can be read again. */
export function collect(inbox: Inbox): void {
  const [needed, { addresses, sessions, texts }] = [neededIn(inbox), inbox];
  settle(inbox, minus(inbox.unsaved, needed));
  for (const [p, name] of addresses)
    if (!needed.includes(p) || (isStored(inbox, p) && named(inbox, name) === undefined)) addresses.delete(p);
  const held = sessions.flatMap((session) => [...heldBy(session), ...positionsOf(session.login)]);
  for (const [p, { from }] of texts) {
    if ([held, inbox.unsaved, inbox.archiving].some((list) => list.includes(p))) continue;
    if (needed.includes(p) && (!isStored(inbox, p) || addresses.has(p) || inbox.page.includes(p))) continue;
    for (const session of needed.includes(p) ? sessions : [])
      if (session.denies.includes(from) || !isChosenFor(inbox, session, p)) session.hidden.push(p);
    texts.delete(p);
  }
}
