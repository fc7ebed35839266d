/** Stages the parts of a user that Openfire's database and its export plugin have in the same form. @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseBare } from '../../core/stanzas/jid.ts';
import type { Collector } from '../collect/collector.ts';
import { addContact, addRequest } from '../collect/contacts.ts';

/** A roster item with Openfire's numbers. */
export interface RosterItem {
  readonly jid: string;
  readonly name: string;
  readonly groups: readonly string[];
  /** The subscription; -1 is an item that is to be removed. */
  readonly sub: string;
  /** 0 if the user has asked to subscribe. */
  readonly ask: string | undefined;
  /** 1 if the contact's request to subscribe waits. */
  readonly recv: string | undefined;
  /** That request as it came. */
  readonly request?: Element | undefined;
}

const subscriptions = ['none', 'to', 'from', 'both'];

export function addRosterItem(collector: Collector, account: BareJid, item: RosterItem): void {
  const { jid, name, groups, sub, ask, recv, request } = item;
  const isAsked = ask === '0';
  if (recv === '1' && sub !== '-1') {
    addRequest(collector, account, jid, request);
    // Openfire keeps a stranger's request as an item that the user does not see. Its XEP-0227 lists that as a contact.
    if (sub === '0' && !isAsked && name === '' && groups.join('') === '')
      return collector.staging.remove('contact', account, { key: parseBare(jid) ?? '' });
  }
  addContact(collector, account, { jid, name, groups, subscription: subscriptions[Number(sub)] ?? '', isAsked });
}

/** Stages the name that an account has in Openfire as its display name. */
export function addProfile(collector: Collector, account: BareJid, name: string, email: string): void {
  if (name.trim() !== '') collector.staging.put('name', account, name.replace(/[\s\p{Cc}]+/gu, ' ').trim());
  if (email.trim() !== '')
    collector.tally.skip('other record', 'an e-mail address, which a vCard would make public', account);
}
