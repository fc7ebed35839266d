/** Gives an account the keys that it lacks, once its user has logged in. Not here: where they come from (plain.ts,
 *  upgrade.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { credentialsFrom, keysIn } from '../../core/store/keys.ts';
import type { KeySet } from '../../core/store/keys.ts';
import type { ScramKeys, Store } from '../../core/store/store.ts';

/** Adds keys, and replaces none: tokens and the caches of clients depend on the old ones. Nothing is added if the
 *  password has changed since the login, because the new keys would bring the old password back.
 *  @param proven the keys that the login was checked against */
export async function addKeys(store: Store, account: BareJid, proven: ScramKeys, added: KeySet): Promise<void> {
  const previous = await store.perform({ op: 'credentials.read', account });
  const kept = keysIn(previous);
  if (previous === null || !Object.values(kept).some(({ storedKey }) => storedKey === proven.storedKey)) return;
  await store.perform({
    op: 'credentials.write',
    account,
    previous,
    credentials: credentialsFrom({ ...added, ...kept }),
  });
}
