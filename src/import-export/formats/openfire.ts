/** Reads the own format of Openfire's plugin "User Import/Export". It names no domain, so its accounts get the one of
 *  the import. Not here: the plugin's other format (xep0227.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ownChildren, ownText } from '../../core/stanzas/stanza.ts';
import type { Collector } from '../collect/collector.ts';
import { addExportedPassword } from '../collect/passwords.ts';
import { InputError } from '../syntax/input.ts';
import { readXml } from '../syntax/xml.ts';
import type { Visitor } from '../syntax/xml.ts';
import { addProfile, addRosterItem } from './openfire-users.ts';

/** Reads a file whose root is `<Openfire/>`.
 *  @throws InputError for the first mistake, and if the users were at another domain */
export function readOpenfire(collector: Collector, file: string): void {
  const users: Visitor = ({ name }) =>
    name === 'User'
      ? { take: (user) => readUser(collector, user) }
      : collector.tally.skip('other record', 'not known to this server', `<${name}>`);
  const { staging, otherDomains, options } = collector;
  // The same server's XEP-0227, which is read first, names the domain.
  const isNamed = staging.owners('account').length > 0;
  if (!isNamed && otherDomains.size > 0) throw wrongDomain(file, [...otherDomains].join(', '), options.domain);
  readXml(file, () => ({ enter: users }), options.onRead);
  if (!isNamed) checkDomain(collector, file);
}

const wrongDomain = (file: string, found: string, given: string): InputError =>
  new InputError(file, undefined, `the export has these users at ${found}, not at ${given}. Choose that with --domain`);

/** Two users who have each other in their rosters show the domain that they had. */
function checkDomain({ staging, tally, options: { domain } }: Collector, file: string): void {
  const pairs = new Map<string, number>();
  for (const account of staging.owners('contact')) {
    const [name] = account.split('@');
    for (const [contact] of staging.all('contact', account)) {
      const [other, host] = contact.split('@');
      if (host === undefined || other === name) continue;
      if (staging.get('contact', `${other}@${domain}`, { key: `${name}@${host}` }) !== undefined)
        pairs.set(host, (pairs.get(host) ?? 0) + 1);
    }
  }
  const [likeliest] = [...pairs].sort(([, a], [, b]) => b - a)[0] ?? [];
  if (likeliest !== undefined && !pairs.has(domain)) throw wrongDomain(file, likeliest, domain);
  if (likeliest === domain) return;
  const hint = likeliest === undefined ? '' : `, although most rosters have them at ${likeliest}`;
  tally.warn(`This export names no domain, so its users are at ${domain}${hint}. --domain chooses another.`);
}

function readUser(collector: Collector, user: Element): void {
  const name = ownText(user, 'Username').trim();
  const account = collector.addAccount(name, collector.options.domain);
  if (account === undefined) return;
  if (ownChildren(user, 'Password').length > 0)
    addExportedPassword(collector, account, name, ownText(user, 'Password'));
  addProfile(collector, account, ownText(user, 'Name'), ownText(user, 'Email'));
  for (const roster of ownChildren(user, 'Roster'))
    for (const item of ownChildren(roster, 'Item')) readItem(collector, account, item);
}

function readItem(collector: Collector, account: BareJid, item: Element): void {
  const { jid = '', name = '', substatus: sub = '0', askstatus: ask, recvstatus: recv } = item.attrs;
  const groups = ownChildren(item, 'Group').map((group) => group.getText());
  addRosterItem(collector, account, { jid, name, groups, sub, ask, recv });
}
