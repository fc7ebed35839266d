/** Binds an account to one entry of the directory, so that a new entry with an old name doesn't get it. The binding is
 *  a document of the account, and ends with it. Not here: the ids (src/runtime/ldap/entry-id.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store } from '../../core/store/store.ts';
import type { EntryIds } from '../../runtime/ldap/entry-id.ts';

const document = { space: 'urn:waystate:ldap#entry', key: '' } as const;

/** Whether an entry is that of an account. An account that has none yet is bound to this one.
 *  @returns undefined if the account has an entry, and the directory no longer shows ids
 *  @throws (rejects) when the store fails */
export async function claimAccount(store: Store, account: BareJid, ids: EntryIds): Promise<boolean | undefined> {
  const xml = await store.perform({ op: 'document.read', account, ...document });
  const bound = (xml === null ? '' : (parse(xml).attrs['ids'] ?? '')).split(' ').filter(Boolean);
  if (bound.length > 0) return ids.length === 0 ? undefined : ids.some((id) => bound.includes(id));
  if (ids.length > 0) await write(store, account, ids);
  return true;
}

/** Gives an account to the next entry that has its name.
 *  @returns false when there is no such account */
export async function unbindAccount(store: Store, account: BareJid): Promise<boolean> {
  const { exists } = await store.perform({ op: 'account.read', account });
  if (exists) await write(store, account, []);
  return exists;
}

function write(store: Store, account: BareJid, ids: EntryIds): Promise<unknown> {
  const xml = `<entry xmlns="${document.space}" ids="${ids.join(' ')}"/>`;
  return store.perform({ op: 'document.write', account, ...document, xml });
}
