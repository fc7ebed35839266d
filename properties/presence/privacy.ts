/** The model of what follows when a user blocks somebody or activates a list. Spec: XEP-0016 §2.10, §2.11, XEP-0191
 *  §3.3, §3.4. @module */
import { endDirected, showTo } from './availability.ts';
import { wordsOf } from './people.ts';
import type { People, Session, User } from './people.ts';

/** Whether one session's word has gone to another, whatever the reader's list has made of it. */
const speaksTo = (other: Session, { jid, user, isListening }: Session): boolean =>
  other.user !== user
  && (other.told.has(jid) || (isListening && (other.told.has(user.jid) || other.isShownTo(user.jid))));

export function changePrivacy(people: People, user: User, change: () => void): void {
  const before = [...user.sessions].map((session) => ({
    session,
    shown: [...people.users.keys()].map((contact) => [contact, session.isShownTo(contact)] as const),
    heard: [...people.sessions.values()]
      .filter((other) => speaksTo(other, session))
      .map((other) => [other, session.allows('in', other.jid)] as const),
  }));
  change();
  user.hasLeft = undefined;
  for (const { session, shown, heard } of before) {
    for (const [contact, wasShown] of shown)
      if (session.isShownTo(contact) !== wasShown) showTo(people, session, contact, !wasShown);
    for (const to of session.told) if (!session.allows('other', to)) endDirected(people, session, to);
    for (const [other, wasHeard] of heard) {
      if (session.allows('in', other.jid) === wasHeard) continue;
      // A server need not remember what an earlier session, or one that is not available, was sent.
      const isKnown = session.isShown && session.offered.has(other.jid);
      if (wasHeard) {
        session.isPartingInDoubt ||= !isKnown && (session.told.has(other.jid) || session.told.has(other.user.jid));
        session.owed.push(wordsOf(other.jid, 'unavailable'));
        session.parted.add(other.jid).add(other.user.jid);
        continue;
      }
      const words = wordsOf(other.jid, 'available', other.isShownTo(user.jid) ? other.priority : undefined);
      // Only what the session's probes would have brought is owed.
      const isOwed = isKnown && user.item(other.user.jid).to && other.isShownTo(user.jid);
      session[isOwed ? 'owed' : 'allowed'].push(words);
    }
  }
}
