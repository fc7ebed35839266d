/** The reference's ledger: receipts, taking them back, and the bounds of the record. @module */
import { NAMES } from './protocol.ts';
import type { Ledger } from './protocol.ts';
import { common, gapsIn, minus, union } from './sets.ts';
import { hadBy, isStorable, positionsOf, textAt } from './state.ts';
import type { Inbox, SentCopy, Session } from './state.ts';

const namesakes = ({ sessions }: Inbox, { name }: Session): Session[] => sessions.filter((each) => each.name === name);
const doubtsOf = (sessions: readonly Session[]): number[] => sessions.flatMap(({ recent }) => recent);
/** The positions whose receipts matter. */
const unsettledIn = ({ open, aside, sessions, shared }: Inbox): number[] => [
  ...open,
  ...aside,
  ...doubtsOf(sessions),
  ...shared.values(),
];

/** Nobody needs these messages any more, but a session that has one in its queue still gets it. */
export function finish(inbox: Inbox, positions: readonly number[]): void {
  inbox.isDirty ||= common(positions, [...inbox.open, ...inbox.aside]).some(isStorable);
  [inbox.open, inbox.aside] = [minus(inbox.open, positions), minus(inbox.aside, positions)];
}

export function setAside(inbox: Inbox, positions: readonly number[]): void {
  const found = common(positions, inbox.open);
  const stored = found.filter((p) => p <= inbox.storedUpTo);
  [inbox.open, inbox.aside] = [minus(inbox.open, found), union(inbox.aside, found)];
  inbox.lasting = union(inbox.lasting, stored);
  inbox.isDirty ||= found.length > 0;
}

/** @returns the copies whose receipt still mattered */
export function receive<C extends Pick<SentCopy, 'p' | 'isFinal' | 'isSpare'>>(
  inbox: Inbox,
  session: Session,
  received: readonly C[],
): C[] {
  const unsettled = unsettledIn(inbox);
  const copies = received.filter(({ p }) => unsettled.includes(p));
  for (const { p, isFinal, isSpare } of copies) {
    if (isStorable(p)) inbox.had.set(session.name, union(hadBy(inbox, session), [p]));
    if (isFinal) finish(inbox, [p]);
    else if (!isSpare) setAside(inbox, [p]);
    inbox.isDirty ||= inbox.aside.includes(p);
  }
  return copies;
}

/** These receipts of a resourcepart are certain, so no session of that name can take them back. */
export function makeCertain(inbox: Inbox, session: Session, positions: readonly number[]): void {
  for (const each of namesakes(inbox, session)) each.recent = minus(each.recent, positions);
}

/** The kernel has taken some writes. Their receipts stay in doubt while their texts can still be had. */
export function confirm(inbox: Inbox, session: Session, count: number): void {
  if (session.isNew) session.login.push(...session.sent.slice(0, count));
  const certain = minus(hadBy(inbox, session), doubtsOf(namesakes(inbox, session)));
  const copies = receive(inbox, session, session.sent.splice(0, count));
  const kept = positionsOf(copies.filter(({ p, isArchived }) => (session.isNew ? isStorable(p) : isArchived)));
  session.recent = union(session.recent, minus(kept, certain));
  makeCertain(inbox, session, minus(positionsOf(copies), kept));
}

/** Takes back the session's recent receipts. What another resourcepart has received too is only set aside. */
export function reopen(inbox: Inbox, session: Session): void {
  const own = session.recent;
  [session.recent, session.aging, session.aged] = [[], [], []];
  const recent = minus(own, doubtsOf(namesakes(inbox, session)));
  if (recent.length === 0) return;
  inbox.had.set(session.name, minus(hadBy(inbox, session), recent));
  const shared = minus(common(recent, [...inbox.had.values()].flat()), inbox.open);
  [inbox.open, inbox.aside] = [union(inbox.open, recent), minus(inbox.aside, recent)];
  setAside(inbox, shared);
  // The store may have deleted the texts of a login by now.
  const unarchived = positionsOf(session.login.filter(({ isArchived }) => !isArchived));
  [inbox.unsaved, inbox.isDirty] = [union(inbox.unsaved, common(unarchived, recent)), true];
}

/** The login is no longer in doubt. Its texts may go, so only the archived ones can still be opened again. */
export function endLogin(inbox: Inbox, session: Session): void {
  makeCertain(inbox, session, positionsOf(session.login.filter(({ isArchived }) => !isArchived)));
  [session.isNew, session.login] = [false, []];
}

/** The client has shown that it has read all that the kernel confirmed, and `count` copies more. */
export function trust(inbox: Inbox, session: Session, count: number): void {
  const received = positionsOf(receive(inbox, session, session.sent.splice(0, count)));
  makeCertain(inbox, session, [...session.recent, ...received]);
  endLogin(inbox, session);
  session.uncounted = 0;
}

/** A crash can't lose these texts any more. */
export function settle(inbox: Inbox, positions: readonly number[]): void {
  for (const p of common(inbox.unsaved, positions)) inbox.effects.push({ type: 'safe', message: textAt(inbox, p) });
  inbox.unsaved = minus(inbox.unsaved, positions);
}

/** These texts have expired or were erased. */
export function lose(inbox: Inbox, positions: readonly number[]): void {
  settle(inbox, positions);
  finish(inbox, positions);
  for (const p of minus(positions, inbox.archiving)) inbox.texts.delete(p);
  for (const session of inbox.sessions) {
    session.queue = session.queue.filter(({ p }) => !positions.includes(p));
    session.login = session.login.filter(({ p }) => !positions.includes(p));
    session.recent = minus(session.recent, positions);
  }
}

/** The record for the store. */
export function ledgerOf({ head, open, aside, had }: Inbox): Ledger {
  const names = [...had].map(([name, positions]) => [name, common(positions, aside)] as const);
  const saved = names.filter(([, positions]) => positions.length > 0);
  return { head: Math.floor(head), open: open.filter(isStorable), aside, had: saved };
}

/** Bounds the ledger, before it is saved. */
export function trim(inbox: Inbox): void {
  const { limit, had, effects, sessions } = inbox;
  const gaps = (): number => ledgerOf(inbox).had.reduce((sum, [, set]) => sum + gapsIn(set), gapsIn(inbox.aside));
  while (inbox.aside.length > limit && gaps() > limit) {
    const p = inbox.aside[0] as number;
    effects.push({ type: 'give-up', p });
    finish(inbox, [p]);
  }
  for (const [name, positions] of had) had.set(name, common(positions, unsettledIn(inbox)));
  for (const [name, positions] of had) if (positions.length === 0) had.delete(name);
  for (const name of had.keys()) {
    if (had.size <= NAMES || sessions.some((session) => session.name === name)) continue;
    effects.push({ type: 'forget', name });
    had.delete(name);
  }
  const mayBeOpen = [...inbox.open, ...doubtsOf(sessions)];
  [inbox.events, inbox.invitations] = [common(inbox.events, mayBeOpen), common(inbox.invitations, mayBeOpen)];
}
