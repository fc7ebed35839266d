/** The blocking command (XEP-0191), for bare JIDs and domains. A message that was stored before a block is still
 *  delivered. @module */
import type { DatabaseSync } from 'node:sqlite';
import { Element } from 'ltx';
import type { StanzaHostContact, StanzaSource } from 'waystate/accounts';
import { answer, bare, copyOf, errorOf, ownRequestIn, tell } from './stanzas.ts';
import type { Host } from './stanzas.ts';

export const BLOCKING = 'urn:xmpp:blocking';

export function blockingOn(host: () => Host, database: DatabaseSync, rosterOf: (user: string) => StanzaHostContact[]) {
  database.exec('CREATE TABLE IF NOT EXISTS blocked (user, jid, PRIMARY KEY (user, jid))');
  const insert = database.prepare('INSERT OR IGNORE INTO blocked VALUES (?, ?)');
  const remove = database.prepare('DELETE FROM blocked WHERE user = ? AND jid = coalesce(?, jid)');
  const select = database.prepare('SELECT jid FROM blocked WHERE user = ?');
  const find = database.prepare('SELECT 1 FROM blocked WHERE user = ? AND jid IN (?, ?)');
  const blocks = (user: string, other: string) => user !== other && !!find.get(user, other, other.replace(/.*@/, ''));
  /** The sessions that have asked for their list, and so hear of its changes. */
  const interested = new Set<string>();

  function admit(stanza: Element, source: StanzaSource): boolean | Element {
    const [from, to] = [bare(stanza.attrs.from), bare(stanza.attrs.to)];
    if (!blocks(from, to)) return !blocks(to, from);
    // The goodbye that follows a block is the last that he hears of her.
    if (source === 'deliver' && stanza.attrs.type === 'unavailable') return true;
    return (
      source === 'client'
      && errorOf('cancel', 'not-acceptable')
        .c('blocked', { xmlns: `${BLOCKING}:errors` })
        .root()
    );
  }

  function handle(iq: Element): boolean {
    const [command, { type, from = '' }] = [ownRequestIn(iq, BLOCKING), iq.attrs];
    if (command === undefined) return false;
    const [user, jids] = [bare(from), command.getChildren('item').map(({ attrs }) => bare(attrs['jid']))];
    if (command.name === 'blocklist') {
      interested.add(from);
      for (const { jid } of select.all(user)) command.c('item', { jid: String(jid) });
      return answer(host(), iq, command);
    }
    if (type !== 'set' || jids.includes('') || (command.name !== 'unblock' && (command.name !== 'block' || !jids[0])))
      return answer(host(), iq, errorOf('modify', 'bad-request'));
    const hidden = rosterOf(user).filter(({ jid }) => blocks(user, jid));
    const statement = command.name === 'block' ? insert : remove;
    const changed = (jids.length > 0 ? jids : [null]).filter((jid) => statement.run(user, jid).changes > 0);
    if (changed.length === 0) return answer(host(), iq);
    tellOthers(
      user,
      hidden.filter(({ jid }) => !blocks(user, jid)),
    );
    for (const { jid } of host().sessionsOf(user)) if (interested.has(jid)) tell(host(), jid, command);
    return answer(host(), iq);
  }

  /** Says goodbye to those who are blocked now, and shows her to the contacts who are not any more. */
  function tellOthers(user: string, unblocked: StanzaHostContact[]): void {
    const send = (attrs: Record<string, string>) => host().deliver(new Element('presence', attrs));
    const having = (side: string) => unblocked.filter(({ subscription }) => [side, 'both'].includes(subscription));
    for (const { jid: from, presence, seenBy } of host().sessionsOf(user)) {
      for (const to of seenBy) if (blocks(user, bare(to))) send({ from, to, type: 'unavailable' });
      for (const { jid: to } of having('from')) if (presence) host().deliver(copyOf(presence, { to }));
    }
    for (const { jid: to } of having('to')) send({ from: user, to, type: 'probe' });
  }

  return { admit, handle, onEnded: ({ jid }: { jid: string }) => interested.delete(jid) };
}
