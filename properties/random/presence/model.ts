/** Plays a history of the core on the oracle of presence. Not here: the comparison with a run
 *  (../../presence-model.property.ts). @module */
import { NAMES, jidOf } from '../arbitrary/history.ts';
import type { Act, Deed } from '../arbitrary/history.ts';
import {
  becomeAvailable,
  becomeInvisible,
  becomeUnavailable,
  becomeVisible,
  direct,
  endSession,
  hasManyParted,
  isPlaceInDoubt,
} from './availability.ts';
import { probe, regroup, removeAccount, send } from './contacts.ts';
import { People } from './people.ts';
import type { Session } from './people.ts';
import { block, changePrivacy } from './privacy.ts';

/** How many addresses a session may tell of itself; so few that histories get there. */
export const DIRECTED_LIMIT = 2;

export class Model extends People {
  #members: readonly string[] = [];

  constructor() {
    const accounts = NAMES.map((name) => `${name}@localhost`);
    super(accounts, DIRECTED_LIMIT);
  }

  /** @returns false where the model can't say what follows, in this act and after it */
  play(act: Act): boolean {
    const [jid, deed] = [jidOf(act.by), act.deed];
    const session = this.sessions.get(jid);
    if (session === undefined) this.begin(jid);
    else if (deed.do === 'directed' && deed.isAvailable && isPlaceInDoubt(this, session)) return false;
    else if (!this.#isRefused(session, deed)) this.#do(session, deed);
    return ![...this.sessions.values()].some((each) => hasManyParted(this, each));
  }

  #isRefused(session: Session, deed: Deed): boolean {
    if (deed.do !== 'directed' && deed.do !== 'subscription' && deed.do !== 'probe' && deed.do !== 'reject')
      return false;
    const to = deed.to.toLowerCase();
    if (session.allows('other', to) && (deed.do !== 'subscription' || to !== session.user.jid)) return false;
    // An error is never answered (RFC 6120 §8.3.1).
    if (deed.do !== 'reject') session.refuse({ to });
    return true;
  }

  #do(session: Session, deed: Deed): void {
    const { user } = session;
    switch (deed.do) {
      case 'available':
        return becomeAvailable(this, session, { priority: deed.priority });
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
        return probe(this, { from: session.jid, to: deed.to });
      case 'close':
      case 'cut':
        return endSession(this, session);
      case 'roster':
        return void (session.isInterested = true);
      case 'subscription':
        return send(this, user, deed.to, deed.type);
      case 'remove':
        return send(this, user, deed.to, 'remove');
      case 'block':
      case 'unblock':
        return block(this, user, deed.jid, deed.do === 'block');
      case 'list':
        return changePrivacy(this, user, () => void (session.list = deed.list));
      case 'share':
        return regroup(this, (this.#members = deed.members));
      case 'renew':
        for (const each of user.sessions) endSession(this, each);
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
      if (to === user.jid ? reader.isListening || reader.isInterested : to === reader.jid)
        reader.offer({ from: jid, to, type: 'error' });
  }
}
