/** Binds an account to one entry of the directory, so that a new entry with an old name doesn't get it. The binding is
 *  a document of the account, and ends with it. Not here: what is compared (entry-marks.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store } from '../../core/store/store.ts';
import type { EntryMarks } from './entry-marks.ts';

const document = { space: 'urn:waystate:ldap#entry', key: '' } as const;
/** A store has no operation that removes a document. */
const unbound = `<none xmlns="${document.space}"/>`;

/** How an entry stands to an account. With `hidden`, the directory no longer shows the ids that would tell. */
export type Match = 'same' | 'new password' | 'other' | 'hidden';

/** Compares an entry with that of an account. An account that has none yet is bound to this one.
 *  @throws (rejects) when the store fails */
export async function claimAccount(store: Store, account: BareJid, marks: EntryMarks): Promise<Match> {
  const { attrs } = parse((await store.perform({ op: 'document.read', account, ...document })) ?? unbound);
  const [ids, password] = [attrs['ids']?.split(' ').filter(Boolean) ?? [], attrs['password']?.split(' ')];
  if (ids.length > 0 && !marks.ids.some((id) => ids.includes(id))) return marks.ids.length > 0 ? 'other' : 'hidden';
  if (password !== undefined && marks.password.some((time) => !password.includes(time))) return 'new password';
  if (password === undefined || (ids.length === 0 && marks.ids.length > 0)) await bindAccount(store, account, marks);
  return 'same';
}

export async function bindAccount(store: Store, account: BareJid, { ids, password }: EntryMarks): Promise<void> {
  const xml = `<entry xmlns="${document.space}" ids="${ids.join(' ')}" password="${password.join(' ')}"/>`;
  await store.perform({ op: 'document.write', account, ...document, xml });
}

/** Gives an account to the next entry that has its name.
 *  @returns false when there is no such account */
export async function unbindAccount(store: Store, account: BareJid): Promise<boolean> {
  const { exists } = await store.perform({ op: 'account.read', account });
  if (exists) await store.perform({ op: 'document.write', account, ...document, xml: unbound });
  return exists;
}
