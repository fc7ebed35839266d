/** Rosters (RFC 6121 §2): each user's contacts, and her requests about them. Not here: how a subscription changes
 *  (subscriptions.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import { Element, parse } from 'ltx';
import type { StanzaHostContact } from 'waystate/accounts';
import { answer, bare, copyOf, errorOf, tell } from './stanzas.ts';
import type { Host } from './stanzas.ts';

const ROSTER = 'jabber:iq:roster';

/** `state` is one of the subscription machine's. Without an `item`, which has the name and the groups, the contact has
 *  only asked. */
export type Contact = { jid: string; state: string; approved: number; item: string | null; request: string | null };

const subscriptionOf = ({ state }: Contact) => state.replace(/Pending.*/, '') as StanzaHostContact['subscription'];

function itemOf(contact: Contact): Element {
  const { jid, state, approved, item } = contact;
  const flags = { ask: state.includes('Out') ? 'subscribe' : undefined, approved: approved ? 'true' : undefined };
  return copyOf(parse(item ?? '<item/>'), { jid, subscription: subscriptionOf(contact), ...flags });
}

/** @param cancel ends both subscriptions with a contact who is being removed */
export function rostersOn(host: () => Host, database: DatabaseSync, cancel: (user: string, jid: string) => void) {
  database.exec(`
    CREATE TABLE IF NOT EXISTS contact (user, jid, state, approved, item, request, PRIMARY KEY (user, jid));
    CREATE TABLE IF NOT EXISTS roster (user PRIMARY KEY, version)`);
  const insert = database.prepare('REPLACE INTO contact VALUES (:user, :jid, :state, :approved, :item, :request)');
  const remove = database.prepare('DELETE FROM contact WHERE user = ? AND jid = ?');
  const select = database.prepare('SELECT * FROM contact WHERE user = ?');
  const find = database.prepare('SELECT * FROM contact WHERE user = ? AND jid = ?');
  const readVersion = database.prepare("SELECT coalesce(max(version), 0) || '' AS ver FROM roster WHERE user = ?");
  const raiseVersion = database.prepare(
    'INSERT INTO roster VALUES (?, 1) ON CONFLICT DO UPDATE SET version = version + 1',
  );

  const contactsOf = (user: string) => select.all(user) as Contact[];
  const contactOf = (user: string, jid: string): Contact =>
    (find.get(user, jid) as Contact | undefined) ?? { jid, state: 'none', approved: 0, item: null, request: null };
  const queryOf = (user: string) => new Element('query', { xmlns: ROSTER, ...readVersion.get(user) });

  const rosterOf = (user: string): StanzaHostContact[] =>
    contactsOf(user).map((each) => ({
      jid: each.jid,
      subscription: subscriptionOf(each),
      isAsking: each.state.endsWith('In'),
      request: each.request ?? undefined,
    }));

  /** @param shown what the user's clients are told, if anything */
  function save(user: string, contact: Contact, shown?: 'item' | 'removal'): void {
    const { jid, state, item } = contact;
    if (shown === 'removal' || (item === null && state === 'none')) remove.run(user, jid);
    else insert.run({ ...contact, user });
    host().rosterChanged(user);
    if (shown === undefined) return;
    raiseVersion.run(user);
    const child = shown === 'item' ? itemOf(contact) : new Element('item', { jid, subscription: 'remove' });
    const query = queryOf(user).cnode(child).root();
    for (const session of host().sessionsOf(user)) if (session.isInterested) tell(host(), session.jid, query);
  }

  /** @returns an error, if the change is refused */
  function change(user: string, [item, ...others]: Element[]): Element | void {
    const [jid, groups] = [bare(item?.attrs['jid']), item?.getChildren('group').map((each) => each.getText()) ?? []];
    if (!item || !jid || others.length > 0 || new Set(groups).size < groups.length)
      return errorOf('modify', 'bad-request');
    if (groups.includes('')) return errorOf('modify', 'not-acceptable');
    const contact = contactOf(user, jid);
    if (item.attrs['subscription'] !== 'remove') return save(user, { ...contact, item: String(item) }, 'item');
    if (contact.item === null) return errorOf('cancel', 'item-not-found');
    cancel(user, jid);
    save(user, contact, 'removal');
  }

  function handle(iq: Element): boolean {
    const [{ type, from = '', to = from }, request] = [iq.attrs, iq.getChild('query', ROSTER)];
    if (!iq.is('iq') || request === undefined || (type !== 'get' && type !== 'set')) return false;
    if (bare(to) !== bare(from)) return answer(host(), iq, errorOf('auth', 'forbidden'));
    if (type === 'set') return answer(host(), iq, change(bare(from), request.getChildren('item')) ?? undefined);
    const query = queryOf(bare(from));
    for (const contact of contactsOf(bare(from))) if (contact.item !== null) query.cnode(itemOf(contact));
    return answer(host(), iq, request.attrs['ver'] === query.attrs['ver'] ? undefined : query);
  }

  return { rosterOf, contactOf, save, handle };
}
