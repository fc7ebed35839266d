/** An operator's operations on accounts: inside the server that has the store, through its control socket, or on the
 *  store alone. Not here: the commands (account.ts), how they reach a server that runs (control.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Config } from '../../config/config.ts';
import { isDisabledMark, readDisabled, writeDisabled } from '../../core/accounts/disabled.ts';
import { writeLockout } from '../../core/accounts/lockout.ts';
import { externalPasswords, removalWarning } from '../../core/accounts/external-passwords.ts';
import { revocationOf } from '../../core/accounts/push-services.ts';
import type { ScramFamily } from '../../core/store/keys.ts';
import type { Credentials, Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';
import type { RunningServer } from '../../runtime/server.ts';
import { invitationsOf, type Invitations } from './invitations.ts';
import { lackingKeys, type AccountKeys } from './keys.ts';

/** The accounts of a data directory. */
export interface Accounts extends Invitations {
  list(domain: string): Promise<readonly BareJid[]>;
  /** The accounts that lack the keys of one of these hashes. */
  lacking(domain: string, wanted: readonly ScramFamily[]): Promise<readonly AccountKeys[]>;
  /** @returns false when there is such an account already */
  add(account: BareJid, credentials: Credentials): Promise<boolean>;
  /** @param endsSessions whether to end the sessions that logged in with the old password
   *  @returns false when there is no such account */
  changePassword(account: BareJid, credentials: Credentials, endsSessions: boolean): Promise<boolean>;
  /** Disables an account and ends its sessions, or enables it again.
   *  @returns false when there is no such account */
  setDisabled(account: BareJid, isDisabled: boolean): Promise<boolean>;
  /** The disabled accounts of a domain. */
  listDisabled(domain: string): Promise<readonly BareJid[]>;
  /** @returns false when there is no such account; from a running server, its warning in the place of true */
  remove(account: BareJid): Promise<boolean | { readonly warning: string }>;
}

/** Notes in the store that the sessions and push notifications of an account have ended. No server may be running that
 *  would forget the push services of a lost telephone, and end its session. */
export async function lockOut(store: Store, account: BareJid): Promise<void> {
  await store.perform(revocationOf(account));
  await store.perform(writeLockout(account, Date.now()));
}

/** Why a password that is set here has no effect; undefined where it has. */
export const externalPasswordsOf = ({ ldap }: Config): string | undefined =>
  externalPasswords({ hasExternalPasswords: ldap !== undefined });

/** What whoever removes an account has to be told; undefined where the removal shuts its user out. */
export const removalWarningOf = ({ ldap }: Config): string | undefined =>
  removalWarning({ hasExternalPasswords: ldap !== undefined });

/** The accounts of a store.
 *  @param server knows which of the accounts are connected */
export function accountsOf(
  store: Store,
  server: Pick<RunningServer, 'removeAccount' | 'endSessions' | 'setGroups'>,
): Accounts {
  return {
    list: (domain) => store.perform({ op: 'account.list', domain }),
    lacking: (domain, wanted) => lackingKeys(store, domain, wanted),
    ...invitationsOf(store),
    async add(account, credentials) {
      const isNew = await store.perform({ op: 'account.create', account, credentials });
      if (isNew) server.setGroups();
      return isNew;
    },
    async changePassword(account, credentials, endsSessions) {
      const isKnown = await store.perform({ op: 'credentials.write', account, credentials });
      if (!isKnown || !endsSessions) return isKnown;
      await lockOut(store, account);
      server.endSessions(account);
      return isKnown;
    },
    async setDisabled(account, isDisabled) {
      if (!(await store.perform({ op: 'account.read', account })).exists) return false;
      await store.perform(writeDisabled(account, isDisabled));
      if (!isDisabled) return true;
      await lockOut(store, account);
      server.endSessions(account, 'disabled');
      return true;
    },
    async listDisabled(domain) {
      const accounts = await store.perform({ op: 'account.list', domain });
      const marks = await Promise.all(accounts.map((account) => store.perform(readDisabled(account))));
      return accounts.filter((_, index) => isDisabledMark(marks[index] ?? null));
    },
    remove: (account) => server.removeAccount(account),
  };
}

/** Logs each change that succeeds, under the name that the same command has for administrators (XEP-0133).
 *  @param by who makes the changes */
export function audited(accounts: Accounts, log: Log, by: string): Accounts {
  const logged = async <T>(action: string, account: BareJid, change: Promise<T>): Promise<T> => {
    const isDone = await change;
    if (isDone) log.info({ by, action, targets: [account] }, 'administrative action');
    return isDone;
  };
  return {
    ...accounts,
    add: (account, ...rest) => logged('add-user', account, accounts.add(account, ...rest)),
    changePassword: (account, ...rest) =>
      logged('change-user-password', account, accounts.changePassword(account, ...rest)),
    setDisabled: (account, isDisabled) =>
      logged(isDisabled ? 'disable-user' : 'reenable-user', account, accounts.setDisabled(account, isDisabled)),
    async invite(domain, invitation) {
      await accounts.invite(domain, invitation);
      const targets = invitation.name === undefined ? [] : [`${invitation.name}@${domain}`];
      log.info({ by, action: 'create-account', targets }, 'administrative action');
      return null;
    },
    remove: (account) => logged('delete-user', account, accounts.remove(account)),
  };
}
