/** Reads the own format of Openfire's plugin "User Import/Export". It names no domain, so its accounts get the one of
 *  the import. Not here: the plugin's other format (xep0227.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ownChildren, ownText } from '../../core/stanzas/stanza.ts';
import type { Collector } from '../collect/collector.ts';
import { addContact, addRequest } from '../collect/contacts.ts';
import { addVcard } from '../collect/documents.ts';
import { addExportedPassword } from '../collect/passwords.ts';
import { readXml } from '../syntax/xml.ts';
import type { Visitor } from '../syntax/xml.ts';

/** By `substatus`; -1 is an item that is to be removed. */
const subscriptions = ['none', 'to', 'from', 'both'];

/** Reads a file whose root is `<Openfire/>`.
 *  @throws InputError for the first mistake */
export function readOpenfire(collector: Collector, file: string): void {
  const users: Visitor = ({ name }) =>
    name === 'User'
      ? { take: (user) => readUser(collector, user) }
      : collector.tally.skip('other record', 'not known to this server', `<${name}>`);
  readXml(file, () => ({ enter: users }), collector.options.onRead);
}

function readUser(collector: Collector, user: Element): void {
  const name = ownText(user, 'Username').trim();
  const account = collector.addAccount(name, collector.options.domain);
  if (account === undefined) return;
  if (ownChildren(user, 'Password').length > 0)
    addExportedPassword(collector, account, name, ownText(user, 'Password'));
  const fullName = ownText(user, 'Name').trim();
  if (fullName !== '') addVcard(collector, account, new Element('vCard').c('FN').t(fullName).root(), 'fallback');
  if (ownText(user, 'Email').trim() !== '')
    collector.tally.skip('other record', 'an e-mail address, which a vCard would make public', account);
  for (const roster of ownChildren(user, 'Roster'))
    for (const item of ownChildren(roster, 'Item')) readItem(collector, account, item);
}

function readItem(collector: Collector, account: BareJid, item: Element): void {
  const { jid = '', name = '', substatus = '0', askstatus, recvstatus } = item.attrs;
  const groups = ownChildren(item, 'Group').map((group) => group.getText());
  const isAsked = askstatus === '0';
  if (recvstatus === '1' && substatus !== '-1') {
    addRequest(collector, account, jid);
    // Openfire keeps a stranger's request as an item that the user does not see.
    if (substatus === '0' && !isAsked && name === '' && groups.join('') === '') return;
  }
  addContact(collector, account, { jid, name, groups, subscription: subscriptions[Number(substatus)] ?? '', isAsked });
}
