/** A model of presence among the users of one server: it plays a history, and says what each session is owed in each
 *  act. It shares no code with the server. Not here: the comparison with a run (../presence-model.property.ts).
 *  @module */
import { deedOf, jidOf } from '../arbitrary/history.ts';
import type { Act, AnyDeed } from '../arbitrary/history.ts';
import {
  becomeAvailable,
  becomeInvisible,
  becomeUnavailable,
  becomeVisible,
  direct,
  endPresence,
  hasManyParted,
  isPlaceInDoubt,
} from './availability.ts';
import { probe, regroup, removeAccount, removeContact, send } from './contacts.ts';
import { People, Session, wordsOf } from './people.ts';
import { changePrivacy } from './privacy.ts';

export class Model extends People {
  #members: readonly string[] = [];

  /** @returns false where the model can't say what follows, in this act and after it */
  play(act: Act): boolean {
    const [jid, deed] = [jidOf(act.by), deedOf(act)];
    const session = this.sessions.get(jid);
    for (const each of this.sessions.values()) [each.owed, each.allowed] = [[], []];
    if (session === undefined) {
      const begun = new Session(jid, this.userAt(jid));
      this.sessions.set(jid, begun);
      begun.user.sessions.add(begun);
    } else if (deed.do === 'directed' && deed.isAvailable && isPlaceInDoubt(this, session)) return false;
    else if (!this.#isRefused(session, deed)) this.#do(session, deed);
    return ![...this.sessions.values()].some(hasManyParted);
  }

  #isRefused(session: Session, deed: AnyDeed): boolean {
    if (deed.do !== 'directed' && deed.do !== 'subscription' && deed.do !== 'probe' && deed.do !== 'reject')
      return false;
    const to = deed.to.toLowerCase();
    if (session.allows('other', to) && (deed.do !== 'subscription' || to !== session.user.jid)) return false;
    // An error is never answered (RFC 6120 §8.3.1).
    if (deed.do !== 'reject') session.owed.push(wordsOf(to, 'error'));
    return true;
  }

  #do(session: Session, deed: AnyDeed): void {
    const { user } = session;
    switch (deed.do) {
      case 'available':
        return becomeAvailable(this, session, deed.priority);
      case 'unavailable':
        return becomeUnavailable(this, session);
      case 'invisible':
        return becomeInvisible(this, session, deed.probe);
      case 'visible':
        return becomeVisible(session);
      case 'directed':
        return direct(this, session, deed.to.toLowerCase(), deed.isAvailable);
      case 'reject':
        return this.#reject(session, deed.to);
      case 'probe':
        return probe(this, session, deed.to);
      case 'close':
      case 'cut':
        return this.#end(session);
      case 'roster':
        return void (session.isInterested = true);
      case 'subscription':
        return send(this, user, deed.to, deed.type);
      case 'remove':
        return removeContact(this, user, deed.to);
      case 'block':
      case 'unblock':
        return changePrivacy(this, user, () => void user.blocked[deed.do === 'block' ? 'add' : 'delete'](deed.jid));
      case 'list':
        return changePrivacy(this, user, () => void (session.list = deed.list));
      case 'share':
        return regroup(this, (this.#members = deed.members));
      case 'renew':
        for (const each of user.sessions) this.#end(each);
        regroup(
          this,
          this.#members.filter((member) => member !== user.jid),
        );
        removeAccount(this, user);
        return regroup(this, this.#members);
      default:
        return undefined;
    }
  }

  /** An error for a bare JID may answer a subscription stanza, of which interested sessions hear too. */
  #reject({ jid }: Session, to: string): void {
    const user = this.userAt(to);
    for (const reader of user.sessions)
      if (to === user.jid ? reader.isListening || reader.isInterested : to === reader.jid) reader.offer(jid, 'error');
  }

  #end(session: Session): void {
    endPresence(this, session);
    this.sessions.delete(session.jid);
    session.user.sessions.delete(session);
  }
}
