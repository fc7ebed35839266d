/** Contacts, for backend code. It takes the steps that the users' clients would, so that open sessions get their roster
 *  pushes and presence. Spec: RFC 6121 §2, §3. @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Profile } from '../../core/kernel/shard-request.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { unpack } from '../../core/xml/packed.ts';
import { serialize } from '../../core/xml/writer.ts';
import { BackendError } from '../calls/backend-error.ts';
import { succeeds, type Calls } from '../calls/calls.ts';
import { localOf, userOf } from '../calls/addresses.ts';

/** An entry of a user's contact list (RFC 6121 §2.1.2).
 *  @public */
export interface Contact {
  readonly jid: string;
  readonly name?: string;
  readonly groups: readonly string[];
  /** Who sees whose presence: the user the contact's (`to`), the contact the user's (`from`), `both` or `none`. */
  readonly subscription: 'none' | 'to' | 'from' | 'both';
}

/** The contact lists of a server's accounts. A call for an account that doesn't exist rejects with a
 *  {@link BackendError} of the condition `item-not-found`.
 *  @public */
export interface ServerContacts {
  /** Makes two users contacts who see each other's presence; neither is asked. A user of another server is asked, and
   *  has to approve.
   *  @param details how `account` lists the contact; they replace the former name and groups */
  add(account: string, contact: string, details?: Partial<Pick<Contact, 'name' | 'groups'>>): Promise<void>;
  /** Removes two users from each other's lists.
   *  @returns false when neither had the other */
  remove(account: string, contact: string): Promise<boolean>;
  /** The contacts of an account, those of shared groups included. */
  list(account: string): Promise<Contact[]>;
}

/** @internal */
export function serverContacts(domain: string, calls: Calls): ServerContacts {
  /** Each side of a pair that this server keeps. */
  const sidesOf = (account: string, contact: string): readonly (readonly [own: BareJid, other: BareJid])[] => {
    const [one, other] = [localOf(account, domain), userOf(contact, domain)];
    if (one === other) throw new TypeError(`${one} can't be its own contact`);
    return [[one, other], ...(other.endsWith(`@${domain}`) ? [[other, one] as const] : [])];
  };
  const setItem = (address: BareJid, item: Element): Promise<unknown> => {
    const iq = new Element('iq', { type: 'set' });
    iq.c('query', { xmlns: NS.roster }).cnode(item);
    return calls.make({ type: 'roster.set', address, xml: serialize(iq) });
  };
  const profileOf = async (address: BareJid, withContacts: boolean): Promise<Profile> => {
    const profile = await calls.make<Profile | null>({ type: 'account.describe', address, withContacts });
    if (profile === null) throw new BackendError('item-not-found', `There is no account ${address}.`);
    return profile;
  };
  const send = async (address: BareJid, contact: BareJid, kind: 'subscribed' | 'subscribe'): Promise<void> => {
    const sent = calls.make({ type: 'subscription.send', address, contact, kind });
    // The account has been removed since it was checked, so the contact may have approved a free name.
    if (!(await succeeds(sent, 'item-not-found')) && contact.endsWith(`@${domain}`))
      await succeeds(setItem(contact, new Element('item', { jid: address, subscription: 'remove' })), 'item-not-found');
    await sent;
  };
  return {
    async add(account, contact, details) {
      const sides = sidesOf(account, contact);
      for (const [own] of sides)
        if ((await profileOf(own, false)).isLeaving)
          throw new BackendError('item-not-found', `The account ${own} is being removed.`);
      if (details !== undefined) await setItem(localOf(account, domain), itemOf(userOf(contact, domain), details));
      // Each approves before the other asks, so that no client is shown a request (RFC 6121 §3.4).
      for (const kind of ['subscribed', 'subscribe'] as const)
        for (const [address, other] of sides) await send(address, other, kind);
    },
    async remove(account, contact) {
      const sides = sidesOf(account, contact);
      await profileOf(localOf(account, domain), false);
      let isRemoved = false;
      for (const [own, jid] of sides) {
        const removal = setItem(own, new Element('item', { jid, subscription: 'remove' }));
        if (await succeeds(removal, 'item-not-found')) isRemoved = true;
      }
      return isRemoved;
    },
    list: async (account) =>
      (await profileOf(localOf(account, domain), true)).contacts.map((item) => contactOf(unpack(item))),
  };
}

function itemOf(jid: BareJid, { name, groups = [] }: Partial<Pick<Contact, 'name' | 'groups'>>): Element {
  const given: unknown = groups;
  if (!Array.isArray(given) || [name ?? '', ...groups].some((text) => typeof text !== 'string'))
    throw new TypeError("a contact's name is a string, and its groups are a list of strings");
  const item = new Element('item', { jid, name });
  for (const group of groups) item.c('group').t(group);
  return item;
}

function contactOf(item: Element): Contact {
  const { jid = '', name, subscription } = item.attrs;
  return {
    jid,
    ...(name !== undefined && { name }),
    groups: item.getChildren('group').map((group) => group.getText()),
    subscription: subscription as Contact['subscription'],
  };
}
