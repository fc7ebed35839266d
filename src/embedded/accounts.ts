/** Accounts, for backend code. The operations are those of `waystate account` (src/server/control/accounts.ts).
 *  @module */
import { randomBytes } from 'node:crypto';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Config } from '../config/config.ts';
import { accountsOf, audited, removalWarningOf } from '../server/control/accounts.ts';
import type { ServerParts } from '../server/server-parts.ts';
import type { Profile } from '../core/kernel/shard-request.ts';
import type { Credentials } from '../core/store/store.ts';
import type { Log } from '../runtime/log.ts';
import { localOf } from '../server/control/addresses.ts';
import type { Calls } from '../server/operations/calls.ts';

/** The accounts of a server. An account is given as `juliet` or `juliet@capulet.lit`. A change is stored when its
 *  promise resolves, and is logged. A malformed name rejects with a `TypeError`, a password that nobody could log in
 *  with by a `RangeError`.
 *  @public */
export interface ServerAccounts {
  /** Creates an account. Without a password, only your own authenticator can let it in.
   *  @returns false, with nothing changed, when it exists */
  create(account: string, password?: string): Promise<boolean>;
  /** Sets a new password, and ends the sessions unless `keepSessions` is set. With the key `ldap`, logins go on using
   *  the directory's password.
   *  @returns false when there is no such account */
  setPassword(account: string, password: string, options?: { readonly keepSessions?: boolean }): Promise<boolean>;
  /** Ends the sessions and refuses logins. The data stays.
   *  @returns false when there is no such account */
  disable(account: string): Promise<boolean>;
  /** Allows logins again.
   *  @returns false when there is no such account */
  enable(account: string): Promise<boolean>;
  /** Removes an account with all its data, ends its sessions, and tells its contacts and rooms. A user whom the key
   *  `ldap` or your own authenticator still accepts can log in again, even if the account was disabled.
   *  @returns false when there is no such account */
  remove(account: string): Promise<boolean>;
  exists(account: string): Promise<boolean>;
  /** The addresses of all accounts, sorted. */
  list(): Promise<string[]>;
  /** The addresses of the accounts that have a session, sorted. A session counts whether or not it has sent presence,
   *  and also while it waits to be resumed. */
  online(): Promise<string[]>;
  /** The full addresses of an account's sessions; none when it is offline or doesn't exist. */
  sessions(account: string): Promise<string[]>;
}

/** @internal */
export function serverAccounts(config: Config, parts: ServerParts, calls: Calls, log: Log): ServerAccounts {
  const { domain } = config;
  const { store, runtime, engine, deriveCredentials } = parts;
  const inner = accountsOf(store, runtime);
  const accounts = audited(engine.accounts?.(inner) ?? inner, log, 'program');
  const jidOf = (account: string): BareJid => {
    calls.requireRunning();
    return localOf(account, domain);
  };
  const credentialsOf = (password: string): Promise<Credentials> => {
    if (typeof password !== 'string') throw new TypeError('a password is a string');
    return deriveCredentials(password);
  };
  return {
    create: async (account, password = randomBytes(32).toString('base64url')) =>
      accounts.add(jidOf(account), await credentialsOf(password)),
    async setPassword(account, password, { keepSessions = false } = {}) {
      return accounts.changePassword(jidOf(account), await credentialsOf(password), !keepSessions);
    },
    disable: async (account) => accounts.setDisabled(jidOf(account), true),
    enable: async (account) => accounts.setDisabled(jidOf(account), false),
    async remove(name) {
      const account = jidOf(name);
      if (!(await accounts.remove(account))) return false;
      const warning = removalWarningOf(config);
      if (warning !== undefined) log.warn({ account }, warning);
      return true;
    },
    exists: async (account) => (await store.perform({ op: 'account.read', account: jidOf(account) })).exists,
    async list() {
      calls.requireRunning();
      return (await accounts.list(domain)).toSorted();
    },
    online: async () => (await calls.make<string[]>({ type: 'accounts.online', address: domain })).toSorted(),
    async sessions(account) {
      const address = jidOf(account);
      const profile = await calls.make<Profile | null>({ type: 'account.describe', address, withContacts: false });
      return profile?.resources.map((resource) => `${address}/${resource}`) ?? [];
    },
  };
}
