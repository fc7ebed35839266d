/** Reads the rosters, vCards, private XML, privacy lists and offline messages of Openfire's users. Not here: PEP, where
 *  newer versions keep private XML (nodes.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { addPrivacy } from '../collect/contacts.ts';
import { addPrivate, addVcard } from '../collect/documents.ts';
import { addOffline } from '../collect/messages.ts';
import { addRosterItem } from '../formats/openfire-users.ts';
import type { Row } from '../sql/tables.ts';
import { Malformed } from '../syntax/input.ts';
import { parseElement } from '../syntax/xml-text.ts';
import { timeOf } from './source.ts';
import type { Source } from './source.ts';

export function readUserData(source: Source): void {
  const { collector } = source;
  source.readOwned('ofroster', 'contact', (account, row) => readContact(source, account, row));
  source.readOwned('ofvcard', 'vCard', (account, { vcard = '' }) => {
    const element = parseElement(vcard, 'inherited');
    if (element.name.toLowerCase() !== 'vcard') throw new Malformed('not a vCard');
    element.name = 'vCard';
    addVcard(collector, account, element);
  });
  // An upgrade copies these documents to PEP, where they may have changed since.
  source.readOwned('ofprivate', 'private document', (account, { privatedata = '' }) =>
    addPrivate(collector, account, parseElement(privatedata), 'fallback'),
  );
  readPrivacyLists(source);
  const readOffline = (account: BareJid, { stanza = '', creationdate }: Row): void =>
    addOffline(collector, account, parseElement(stanza, 'inherited'), timeOf(creationdate));
  source.readOwned('ofoffline', 'offline message', readOffline, 'messageid');
}

function readContact({ collector, tables }: Source, account: BareJid, row: Row): void {
  const { rosterid = '', jid = '', nick = '', sub = '', ask, recv, stanza } = row;
  const groups = [...tables.rows('ofrostergroups', { rosterid }, 'rank')].map(({ groupname = '' }) => groupname);
  let request: Element | undefined;
  // The request waits also if its text is lost.
  if (recv === '1' && stanza)
    collector.tolerating('other record', `request of ${jid}`, () => (request = parseElement(stanza, 'inherited')));
  addRosterItem(collector, account, { jid, name: nick, groups, sub, ask, recv, request });
}

/** Each list is a row, and the store keeps all of an account as one document. */
function readPrivacyLists(source: Source): void {
  const { collector, tables } = source;
  const usernames = new Map<BareJid, Set<string>>();
  source.readOwned('ofprivacylist', 'privacy list', (account, { username = '' }) => {
    usernames.getOrInsertComputed(account, () => new Set()).add(username);
  });
  for (const [account, spellings] of usernames) {
    const query = new Element('query');
    const rows = [...spellings].flatMap((username) => [...tables.rows('ofprivacylist', { username })]);
    for (const { name = '', isdefault, list = '' } of rows) {
      collector.tolerating('privacy list', `${name} of ${account}`, () => {
        const { children } = parseElement(list, 'inherited');
        query.c('list', { name }).children = children;
        if (isdefault === '1') query.c('default', { name });
      });
    }
    addPrivacy(collector, account, query);
  }
}
