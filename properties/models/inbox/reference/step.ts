/** The reference of one account's inbox as a log. A message gets a position when it is accepted, and never moves. An
 *  event changes facts, and all that follows is derived from the facts. Spec: DESIGN D33. @module */
import { accept, choose, isPassedOver } from './choice.ts';
import { confirm, endLogin, finish, ledgerOf, lose, makeCertain, receive, reopen } from './ledger.ts';
import { settle, trim, trust } from './ledger.ts';
import type { AccountEvent, Answer, Effect, Event, Link, SessionEvent } from './protocol.ts';
import { common, minus, union } from './sets.ts';
import { Inbox, Session, TICK, hadBy, hasOptedOut, heldBy, neededIn, positionsOf, textAt } from './state.ts';
import { isAvailable, isAway, isLive, isStored } from './state.ts';
import { collect, pump } from './writer.ts';

/** What the choice among the sessions depends on. After a change, a text may be for a session that it was not for. */
const ranksIn = ({ sessions }: Inbox): string =>
  JSON.stringify(sessions.filter(isLive).map((each) => [each.id, each.priority, each.denies, isAway(each)]));

/** Advances an inbox in place. */
export function advance(inbox: Inbox, event: Event): readonly Effect[] {
  const ranks = ranksIn(inbox);
  inbox.effects = [];
  if (event.type === 'session.bound' || !('session' in event)) takeAccountEvent(inbox, event);
  else takeSessionEvent(inbox, inbox.sessions.find(({ id }) => id === event.session) as Session, event);
  if (ranksIn(inbox) !== ranks) for (const session of inbox.sessions) session.hidden = [];
  if (inbox.phase !== 'loaded') return inbox.effects;
  // The pause after a failed read ends with the last session.
  if (inbox.sessions.length === 0) inbox.hasReadFailed &&= inbox.isReading;
  choose(inbox);
  for (const session of inbox.sessions) pump(inbox, session);
  collect(inbox);
  return inbox.effects;
}

function load(inbox: Inbox): void {
  inbox.phase = 'loading';
  inbox.effects.push({ type: 'load' });
}

function save(inbox: Inbox): void {
  trim(inbox);
  const texts = inbox.unsaved.map((p) => [p, textAt(inbox, p)] as const);
  inbox.effects.push({ type: 'save', ledger: ledgerOf(inbox), texts, lasting: inbox.lasting });
  [inbox.isDirty, inbox.isSaving] = [false, true];
}

const matching = ({ texts }: Inbox, id: number): number[] => [...texts.keys()].filter((p) => texts.get(p)?.id === id);

function takeAccountEvent(inbox: Inbox, event: AccountEvent): unknown {
  const { phase, effects, sessions } = inbox;
  switch (event.type) {
    case 'message.accepted':
      if (phase === 'loaded') return accept(inbox, event.message);
      if (phase === 'loading') return inbox.arrivals.push(event.message);
      return event.message.kind === 'chat' && effects.push({ type: 'append', message: event.message });
    case 'login.begun':
      return phase === 'absent' && load(inbox);
    case 'session.bound':
      return sessions.push(new Session(event, inbox.head));
    case 'shared.expired':
      return inbox.shared.delete(event.key);
    // An erasure searches the memory too: before, so that no save brings a text back, and after, since a read may.
    case 'erasure.begun':
      lose(inbox, matching(inbox, event.id));
      return effects.push({ type: 'erase', id: event.id });
    case 'save.due':
      return inbox.isDirty && !inbox.isSaving && save(inbox);
    case 'read.late':
      return (inbox.hasReadFailed ||= inbox.isReading);
    case 'retry.due':
      return (inbox.hasReadFailed &&= inbox.isReading);
    case 'memory.short': {
      const isBusy = inbox.isDirty || inbox.isReading || inbox.isSaving || inbox.archiving.length > 0;
      return phase === 'loaded' && sessions.length === 0 && !isBusy && Object.assign(inbox, new Inbox(inbox.limit));
    }
    default:
      return takeAnswer(inbox, event);
  }
}

function takeAnswer(inbox: Inbox, event: Answer): unknown {
  const { effects, texts } = inbox;
  switch (event.type) {
    case 'load.answered': {
      if (event.reply === undefined) return load(inbox);
      // Whatever lies beyond the ledger is unreceived. That is all there is to offline storage, and to recovery.
      const { ledger, ...found } = structuredClone(event.reply);
      const head = Math.max(ledger.head, ...found.open);
      Object.assign(inbox, found, { phase: 'loaded', head, storedUpTo: head, aside: ledger.aside });
      inbox.had = new Map(ledger.had.map(([name, positions]) => [name, [...positions]]));
      return inbox.arrivals.splice(0).forEach((message) => accept(inbox, message));
    }
    case 'append.answered':
      if (event.reply === 'stored') return effects.push({ type: 'safe', message: event.message });
      return effects.push({ type: 'bounce', message: event.message, reason: event.reply ? 'limit' : 'store' });
    case 'archive.answered':
      inbox.archiving = minus(inbox.archiving, [event.p]);
      if (event.reply || !neededIn(inbox).includes(event.p))
        return effects.push({ type: 'safe', message: event.message });
      texts.set(event.p, { ...event.message, isArchived: false });
      inbox.isDirty = true;
      return inbox.unsaved.push(event.p);
    case 'save.answered': {
      inbox.isSaving = false;
      if (event.reply) inbox.lasting = minus(inbox.lasting, event.request.lasting);
      if (event.reply) return settle(inbox, [...new Map(event.request.texts).keys()]);
      inbox.isDirty = true;
      // What can be neither stored nor delivered goes back, while its sender can still read that.
      const refused = inbox.sessions.length > 0 ? [] : common(inbox.unsaved, inbox.open);
      for (const p of refused) effects.push({ type: 'bounce', message: textAt(inbox, p), reason: 'store' });
      return finish(inbox, refused);
    }
    case 'read.answered':
      [inbox.isReading, inbox.hasReadFailed, inbox.page] = [false, event.reply === undefined, event.positions];
      for (const [p, text] of event.reply ?? []) if (!texts.has(p)) texts.set(p, text);
      return event.reply && lose(inbox, minus(event.positions, [...texts.keys()]));
    case 'erase.answered':
      return lose(inbox, [...(event.reply ?? []), ...matching(inbox, event.id)]);
  }
}

function changePresence(inbox: Inbox, session: Session, priority: number | null): void {
  const [wasAvailable, hadOptedOut] = [isAvailable(session), hasOptedOut(session)];
  session.priority = priority;
  if (hasOptedOut(session)) session.queue = session.queue.filter(({ isOwn, isCopied }) => isOwn || isCopied);
  // Unavailable presence ends an opt-out, and mostly comes just before the closing tag.
  if (hadOptedOut && priority === null && !session.isFetching && session.queue.length === 0)
    [session.isWaiting, session.since] = [true, inbox.head];
  if (!isAvailable(session)) return;
  if (!wasAvailable) session.since = inbox.head;
  session.isWaiting = false;
  for (const copy of session.sent) copy.isFinal = true;
}

function changeLink(inbox: Inbox, session: Session, link: Link): void {
  session.link = link;
  if (!isLive(session)) session.queue = session.queue.filter(({ kind }) => link === 'draining' && kind === 'signal');
  if (link !== 'detached' || !session.isNew) return;
  // Others may take the login's messages now. If the client resumes, its first acknowledgement covers them.
  reopen(inbox, session);
  session.uncounted += session.login.length;
  session.sent.unshift(...session.login.splice(0));
  for (const copy of session.sent) copy.isFinal ||= isAvailable(session);
}

function list(inbox: Inbox, session: Session): void {
  const stored = minus(union(inbox.open, inbox.aside), [...hadBy(inbox, session), ...heldBy(session)]);
  const positions = stored.filter((p) => isStored(inbox, p) && !isPassedOver(inbox, session, p));
  [session.isFetching, session.isWaiting, session.shown] = [true, false, union(session.shown, positions)];
  inbox.effects.push({ type: 'list', session: session.id, positions });
}

function takeSessionEvent(inbox: Inbox, session: Session, event: SessionEvent): unknown {
  switch (event.type) {
    case 'signal.accepted':
      inbox.texts.set((inbox.head += TICK), event.message);
      return session.queue.push({ ...event.message, p: inbox.head, isOwn: true, isCopied: false });
    case 'wait.ended':
      return (session.isWaiting = false);
    case 'presence.changed':
      return changePresence(inbox, session, event.priority);
    case 'list.changed':
      return (session.denies = event.denies);
    case 'link.changed':
      return changeLink(inbox, session, event.link);
    case 'fetch.requested':
      return list(inbox, session);
    case 'fetch.removed': {
      const copies = event.positions.map((p) => ({ p, isFinal: isAvailable(session), isSpare: false }));
      return makeCertain(inbox, session, positionsOf(receive(inbox, session, copies)));
    }
    case 'archive.fetched':
      return (session.fetched = union(session.fetched, event.positions));
    case 'copies.confirmed':
      return confirm(inbox, session, event.count);
    case 'margin.passed':
      return ([session.aged, session.aging] = [session.aging, session.recent]);
    // An element may have crossed what is younger than the margin.
    case 'client.heard':
      if (!session.acks) endLogin(inbox, session);
      return !session.isNew && makeCertain(inbox, session, common(session.aged, session.recent));
    case 'login.expired':
      return endLogin(inbox, session);
    case 'login.deaf': {
      if (!session.isNew) return;
      reopen(inbox, session);
      const copies = [...session.login.splice(0), ...session.sent.splice(0)];
      return session.queue.unshift(...copies.filter(({ p }) => inbox.texts.has(p)));
    }
    case 'acks.enabled':
      return ([session.acks, session.uncounted] = [true, session.sent.length]);
    case 'copies.acknowledged':
      return trust(inbox, session, session.uncounted + event.count);
    case 'client.left':
      trust(inbox, session, session.acks ? session.uncounted : session.sent.length);
      return changeLink(inbox, session, event.link);
    // A dead line may answer a message with a reset. An older message would have caused that sooner.
    case 'socket.closed':
      if (!event.isSilent && !session.isNew) makeCertain(inbox, session, common(session.aged, session.recent));
      reopen(inbox, session);
      endLogin(inbox, session);
      return (inbox.sessions = minus(inbox.sessions, [session]));
  }
}
