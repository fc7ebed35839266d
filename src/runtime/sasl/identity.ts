/** From what a client calls itself to the account that it means. Spec: RFC 6120 §6.3.7, §6.3.8. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseJid, prepareLocalpart } from '../../core/stanzas/jid.ts';
import type { SaslChannel } from '../authenticator.ts';

/** Where a name is looked up: the prepared domainpart of the accounts, and their further spellings. */
export type Realm = Pick<SaslChannel, 'domain' | 'mapAddress'>;

/** The account of a simple user name, which is a localpart; undefined when it can't be one.
 *  @spec RFC 6120 §6.3.7 */
export function accountOf(username: string, { domain, mapAddress }: Realm): BareJid | undefined {
  const localpart = prepareLocalpart(mapAddress?.(`${username}@${domain}`).slice(0, -domain.length - 1) ?? username);
  return localpart === undefined ? undefined : `${localpart}@${domain}` as BareJid;
}

/** Whether the account may act under this authorization identity: under its own name, or none. The RFC asks clients
 *  for the bare JID, but libraries also send a full JID or the user name. A resource in it binds nothing.
 *  @spec RFC 6120 §6.3.8 */
export function mayActAs(account: BareJid, authzid: string | undefined, realm: Realm): boolean {
  if (authzid === undefined) return true;
  if (!authzid.includes('@')) return accountOf(authzid, realm) === account;
  return parseJid(realm.mapAddress?.(authzid) ?? authzid)?.bare === account;
}
