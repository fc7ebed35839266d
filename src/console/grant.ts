/** What an administrator's login grants, and how long that holds. Sessions and API tokens both ask here at each
 *  request. The answer comes from the store, so it doesn't matter by which way or on which node an account was
 *  changed. @module */
import { hash } from 'node:crypto';
import type { BareJid } from '../../machines/vocabulary.ts';
import { lockoutSince } from '../core/accounts/lockout.ts';
import { keysIn } from '../core/store/keys.ts';
import type { Store, StoreRequest } from '../core/store/store.ts';

/** The right to act as an administrator, bound to the password that her account had. */
export interface Grant {
  readonly account: BareJid;
  /** When it was given, in milliseconds since the epoch. */
  readonly at: number;
  /** A fingerprint of the password. It is empty for a user of a program's authenticator whom the store doesn't know. */
  readonly password: string;
}

/** A grant for the account as it is now. */
export async function grantFor(store: Store, account: BareJid): Promise<Grant> {
  const at = Date.now();
  const [password = ''] = await fingerprintsOf(store, account);
  return { account, at, password };
}

/** Whether the account is still in `admins`, has the same password, and has not been disabled or removed since. */
export async function isInForce(grant: Grant, store: Store, admins: readonly string[]): Promise<boolean> {
  if (!admins.includes(grant.account)) return false;
  const [fingerprints, isLocked] = await Promise.all([fingerprintsOf(store, grant.account), isLockedOut(store, grant)]);
  return !isLocked && (fingerprints.length === 0 ? grant.password === '' : fingerprints.includes(grant.password));
}

/** One for each hash function: a login may add keys for the same password. */
async function fingerprintsOf(store: Store, account: BareJid): Promise<readonly string[]> {
  const keys = keysIn(await store.perform({ op: 'credentials.read', account }));
  return Object.values(keys).map(({ storedKey }) => hash('sha256', storedKey, 'base64url').slice(0, 16));
}

async function isLockedOut(store: Store, { account, at }: Grant): Promise<boolean> {
  const task = lockoutSince(account, at);
  let next = task.next();
  while (next.done !== true) next = task.next(await store.perform(next.value as StoreRequest));
  return next.value !== undefined;
}
