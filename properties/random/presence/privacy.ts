/** The oracle of what follows when a user blocks somebody or activates a list. Spec: XEP-0016 §2.10, §2.11, XEP-0191
 *  §3.3, §3.4. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { endDirected, probedBy, showTo } from './availability.ts';
import type { People, Session, User } from './people.ts';

/** Whether one session's word has gone to another, whatever the reader's list has made of it. */
const speaksTo = (other: Session, { jid, user, isListening }: Session): boolean =>
  other.user !== user
  && (other.told.has(jid) || (isListening && (other.told.has(user.jid) || other.isShownTo(user.jid))));

function heardElsewhere(people: People, session: Session): string[] {
  const { user, isShown, isListening, told, visits } = session;
  const strangers = [...session.strangers].filter((each) => !(isListening && user.item(bareOf(each)).to));
  const all = new Set([...(isShown ? probedBy(people, session) : []), ...told, ...strangers, ...visits]);
  return [...all].filter((address) => !people.isHere(address) && session.allows('in', address));
}

export function block(people: People, user: User, jid: string, isOn: boolean): void {
  changePrivacy(people, user, () => void user.blocked[isOn ? 'add' : 'delete'](jid));
}

export function changePrivacy(people: People, user: User, change: () => void): void {
  const before = [...user.sessions].map((session) => ({
    session,
    shown: user.contacts.map((contact) => [contact, session.isShownTo(contact)] as const),
    far: heardElsewhere(people, session),
    heard: [...people.sessions.values()]
      .filter((other) => speaksTo(other, session))
      .map((other) => [other, session.allows('in', other.jid)] as const),
  }));
  change();
  user.hasLeft = undefined;
  for (const { session, shown, far, heard } of before) {
    for (const [contact, wasShown] of shown)
      if (session.isShownTo(contact) !== wasShown) showTo(people, session, contact, !wasShown);
    for (const to of session.told) if (!session.allows('other', to)) endDirected(people, session, to);
    // The client hears no more of those elsewhere, so its server speaks for them.
    for (const from of far.filter((each) => !session.allows('in', each))) {
      const ofRoom = session.visits.delete(from) && { codes: ['110', '333'] };
      const goodbye = { from, to: session.jid, type: 'unavailable', ...ofRoom };
      session.owed.push(goodbye);
      session.noteStranger(goodbye);
    }
    for (const to of heardElsewhere(people, session))
      if (!far.includes(to)) people.deliver({ from: user.jid, to, type: 'probe' });
    for (const [other, wasHeard] of heard) {
      if (session.allows('in', other.jid) === wasHeard) continue;
      // A server need not remember what an earlier session, or one that is not available, was sent.
      const isKnown = session.isShown && session.offered.has(other.jid);
      if (wasHeard) {
        session.isPartingInDoubt ||= !isKnown && (session.told.has(other.jid) || session.told.has(other.user.jid));
        session.owed.push(other.presenceTo(session.jid, false));
        session.parted.set(other.jid, 'gone').set(other.user.jid, 'gone');
        continue;
      }
      const content = other.isShownTo(user.jid) ? other.content : {};
      // Only what the session's probes would have brought is owed.
      const isOwed = isKnown && user.item(other.user.jid).to && other.isShownTo(user.jid);
      session[isOwed ? 'owed' : 'allowed'].push({ from: other.jid, to: session.jid, type: 'available', ...content });
    }
  }
}
