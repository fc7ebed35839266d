/** Accounts, for backend code. The operations are those of `waystate account` (src/server/changes/accounts.ts).
 *  @module */
import { randomBytes } from 'node:crypto';
import type { BareJid } from '../../machines/vocabulary.ts';
import { createAccount, inheritanceOf, lockOut } from '../core/accounts/changes.ts';
import { accountsOf, made, type Made } from '../server/changes/accounts.ts';
import { makeChange } from '../server/changes/change-host.ts';
import { BackendError } from '../server/calls/backend-error.ts';
import type { OperatedServer } from '../server/operations/operation.ts';
import type { Profile } from '../core/kernel/shard-request.ts';
import type { Credentials } from '../core/store/store.ts';
import { localOf } from '../server/calls/addresses.ts';

/** The accounts of a server. An account is given as `juliet` or `juliet@capulet.lit`. A change is stored when its
 *  promise resolves, and is logged. A malformed name rejects with a `TypeError`, a password that nobody could log in
 *  with by a `RangeError`.
 *  @public */
export interface ServerAccounts {
  /** Creates an account. Without a password, only your own authenticator can let it in. With the key `nodeprep`, a
   *  name that clients could not reach rejects with a {@link BackendError}. With the key `ldap`, an account without an
   *  entry in the directory is created with a warning in the log; `admin.accounts.add` returns that warning. The log
   *  also says what the name inherits, such as memberships that were granted before.
   *  @returns false, with nothing changed, when it exists */
  create(account: string, password?: string): Promise<boolean>;
  /** Sets a new password, and ends the sessions unless `keepSessions` is set. With the key `ldap`, the directory has
   *  the passwords: this stores none, logs a warning, and only ends the sessions. With your own authenticator it
   *  logs a warning, unless that has `usesStoredPasswords`.
   *  @returns false when there is no such account */
  setPassword(account: string, password: string, options?: { readonly keepSessions?: boolean }): Promise<boolean>;
  /** Ends the sessions and refuses logins. The data stays.
   *  @returns false when there is no such account */
  disable(account: string): Promise<boolean>;
  /** Allows logins again.
   *  @returns false when there is no such account */
  enable(account: string): Promise<boolean>;
  /** Removes an account with all its data, ends its sessions, and tells its contacts and rooms. A user whom the key
   *  `ldap`, `jwt` or your own authenticator still accepts can log in again, even if the account was disabled.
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
export function serverAccounts(server: OperatedServer): ServerAccounts {
  const { store, calls, log, deriveCredentials } = server;
  const { domain } = server.config();
  const caller = { by: 'program' };
  const accounts = accountsOf(server, caller);
  const jidOf = (account: string): BareJid => {
    calls.requireRunning();
    return localOf(account, domain);
  };
  const credentialsOf = (password: string): Promise<Credentials> => {
    if (typeof password !== 'string') throw new TypeError('a password is a string');
    return deriveCredentials(password);
  };
  const exists = async (account: BareJid): Promise<boolean> =>
    (await store.perform({ op: 'account.read', account })).exists;
  const isMade = (account: BareJid, outcome: Made): boolean => {
    if (typeof outcome === 'object') log.warn({ account }, outcome.warning);
    return outcome !== false;
  };
  /** Where passwords are refused, programs call `setPassword` to end sessions, so it must not reject. */
  async function withoutPassword(error: unknown, account: BareJid, keepSessions: boolean): Promise<Made> {
    if (!(error instanceof BackendError) || error.condition !== 'not-allowed') throw error;
    if (!(await exists(account))) return false;
    if (!keepSessions) {
      await makeChange(server, caller, lockOut, account, 'outdated');
      server.audit.record(caller, { action: 'end-session', targets: [account] });
    }
    return { warning: error.message };
  }
  return {
    async create(name, password) {
      const account = jidOf(name);
      const hasPassword = password !== undefined;
      const credentials = await credentialsOf(hasPassword ? password : randomBytes(32).toString('base64url'));
      if (await exists(account)) return false;
      // A program that names an account in its configuration and then creates it has made no mistake.
      const { warning: inheritance } = await makeChange(server, caller, inheritanceOf, account);
      const outcome = await made(makeChange(server, caller, createAccount, account, credentials, { hasPassword }));
      if (outcome !== false && inheritance !== undefined) log.info({ account }, inheritance);
      return isMade(account, outcome);
    },
    async setPassword(name, password, { keepSessions = false } = {}) {
      const account = jidOf(name);
      const change = accounts.changePassword(account, await credentialsOf(password), !keepSessions);
      return isMade(account, await change.catch((error: unknown) => withoutPassword(error, account, keepSessions)));
    },
    disable: async (account) => (await accounts.setDisabled(jidOf(account), true)) !== false,
    enable: async (account) => (await accounts.setDisabled(jidOf(account), false)) !== false,
    async remove(name) {
      const account = jidOf(name);
      return isMade(account, await accounts.remove(account));
    },
    exists: async (account) => exists(jidOf(account)),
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
