/** What an administrator's login grants, and how long that holds. Sessions and API tokens both ask here at each
 *  request. The answer comes from the store, so it doesn't matter by which way or on which node an account was
 *  changed. @module */
import { hash } from 'node:crypto';
import type { BareJid } from '../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../core/accounts/disabled.ts';
import { readLockout } from '../core/accounts/lockout.ts';
import { keysIn } from '../core/store/keys.ts';
import type { Store } from '../core/store/store.ts';

/** The right to act as an administrator, bound to the state that her account had. */
export interface Grant {
  readonly account: BareJid;
  /** A fingerprint of the password. It is empty for a user of a program's authenticator whom the store doesn't know. */
  readonly password: string;
  /** A fingerprint of the account's last lockout. Unlike a time, it needs no clocks that agree between nodes. */
  readonly lockout: string;
}

/** A grant for the account as it is now. */
export async function grantFor(store: Store, account: BareJid): Promise<Grant> {
  const { passwords, lockout } = await stateOf(store, account);
  return { account, password: passwords[0] ?? '', lockout };
}

/** Whether the account is still in `admins`, has the same password, and has not been disabled or removed since. */
export async function isInForce(grant: Grant, store: Store, admins: readonly string[]): Promise<boolean> {
  if (!admins.includes(grant.account)) return false;
  const { passwords, lockout, isDisabled } = await stateOf(store, grant.account);
  const hasSamePassword = passwords.length === 0 ? grant.password === '' : passwords.includes(grant.password);
  return hasSamePassword && lockout === grant.lockout && !isDisabled;
}

interface AccountState {
  /** One fingerprint for each hash function, since a login may add keys for the same password. */
  readonly passwords: readonly string[];
  readonly lockout: string;
  readonly isDisabled: boolean;
}

const fingerprintOf = (text: string): string => hash('sha256', text, 'base64url').slice(0, 16);

async function stateOf(store: Store, account: BareJid): Promise<AccountState> {
  const [credentials, lockout, mark] = await Promise.all([
    store.perform({ op: 'credentials.read', account }),
    store.perform(readLockout(account)),
    store.perform(readDisabled(account)),
  ]);
  return {
    passwords: Object.values(keysIn(credentials)).map(({ storedKey }) => fingerprintOf(storedKey)),
    lockout: fingerprintOf(lockout ?? ''),
    isDisabled: isDisabledMark(mark),
  };
}
