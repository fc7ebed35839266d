/** The changes of accounts in the form that `waystate account`, the control socket and `server.accounts` have. Not
 *  here: the changes (src/core/accounts/changes.ts), how a command reaches a running server (../control). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Caller } from '../../console/host.ts';
import { addAccount, deleteAccount, setDisabled, setPassword, type Changed } from '../../core/accounts/changes.ts';
import { isDisabledMark, readDisabled } from '../../core/accounts/disabled.ts';
import { readEach } from '../../core/store/account-pages.ts';
import type { ScramFamily } from '../../core/store/keys.ts';
import type { Credentials } from '../../core/store/store.ts';
import { succeeds } from '../calls/calls.ts';
import { unbindAccount } from '../../runtime/ldap/binding.ts';
import { makeChange, type ChangedServer } from './change-host.ts';
import { invitationsOf, type Invitations } from './invitations.ts';
import { lackingKeys, type AccountKeys } from './keys.ts';

/** Whether a change is made. A warning stands in the place of true. */
export type Made = boolean | { readonly warning: string };

/** The accounts of a data directory. Other refusals than those named reject with a `BackendError`. */
export interface Accounts extends Invitations {
  list(domain: string): Promise<readonly BareJid[]>;
  /** The accounts that lack the keys of one of these hashes. */
  lacking(domain: string, wanted: readonly ScramFamily[]): Promise<readonly AccountKeys[]>;
  /** @returns false when there is such an account already */
  add(account: BareJid, credentials: Credentials): Promise<Made>;
  /** @param endsSessions whether to end the sessions that logged in with the old password
   *  @returns false when there is no such account */
  changePassword(account: BareJid, credentials: Credentials, endsSessions: boolean): Promise<Made>;
  /** Disables an account and ends its sessions, or enables it again.
   *  @returns false when there is no such account */
  setDisabled(account: BareJid, isDisabled: boolean): Promise<Made>;
  /** Gives an account to the entry that has its name in the directory now.
   *  @returns false when there is no such account */
  rebind(account: BareJid): Promise<boolean>;
  /** The disabled accounts of a domain. */
  listDisabled(domain: string): Promise<readonly BareJid[]>;
  /** @returns false when there is no such account */
  remove(account: BareJid): Promise<Made>;
}

export function accountsOf(server: ChangedServer, caller: Caller): Accounts {
  const { store } = server;
  return {
    list: (domain) => store.perform({ op: 'account.list', domain }),
    lacking: (domain, wanted) => lackingKeys(store, domain, wanted),
    ...invitationsOf(server, caller),
    add: (account, credentials) => made(makeChange(server, caller, addAccount, account, credentials)),
    changePassword: (account, credentials, endsSessions) =>
      made(makeChange(server, caller, setPassword, account, credentials, { keepsSessions: !endsSessions })),
    setDisabled: (account, isDisabled) => made(makeChange(server, caller, setDisabled, [account], isDisabled)),
    async rebind(account) {
      const exists = await unbindAccount(store, account);
      if (exists) server.audit.record(caller, { action: 'rebind-user', targets: [account] });
      return exists;
    },
    async listDisabled(domain) {
      const accounts = await store.perform({ op: 'account.list', domain });
      const marks = await readEach(accounts, (account) => store.perform(readDisabled(account)));
      return accounts.filter((_, index) => isDisabledMark(marks[index] ?? null));
    },
    remove: (account) => made(makeChange(server, caller, deleteAccount, account)),
  };
}

/** The outcome of a change as {@link Accounts} gives it. */
export async function made(change: Promise<Changed>): Promise<Made> {
  if (!(await succeeds(change, 'conflict', 'item-not-found'))) return false;
  const { warning } = await change;
  return warning === undefined || { warning };
}
