/** An operator's operations on accounts: inside the server that has the store, through its control socket, or on the
 *  store alone. Not here: the commands (account.ts), how they reach a server that runs (control.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { revocationOf } from '../../core/accounts/push-services.ts';
import type { Credentials, Store } from '../../core/store/store.ts';
import type { RunningServer } from '../../runtime/server.ts';

/** The accounts of a data directory. */
export interface Accounts {
  list(domain: string): Promise<readonly BareJid[]>;
  /** @returns false when there is such an account already */
  add(account: BareJid, credentials: Credentials): Promise<boolean>;
  /** @param endsSessions whether to end the sessions that logged in with the old password
   *  @returns false when there is no such account */
  changePassword(account: BareJid, credentials: Credentials, endsSessions: boolean): Promise<boolean>;
  /** @returns false when there is no such account */
  remove(account: BareJid): Promise<boolean>;
}

/** The accounts of a store.
 *  @param server knows which of the accounts are connected */
export function accountsOf(
  store: Store,
  server: Pick<RunningServer, 'removeAccount' | 'endSessions' | 'setGroups'>,
): Accounts {
  return {
    list: (domain) => store.perform({ op: 'account.list', domain }),
    async add(account, credentials) {
      const isNew = await store.perform({ op: 'account.create', account, credentials });
      if (isNew) server.setGroups();
      return isNew;
    },
    async changePassword(account, credentials, endsSessions) {
      const isKnown = await store.perform({ op: 'credentials.write', account, credentials });
      if (!isKnown || !endsSessions) return isKnown;
      // No server may be running that would forget the push services of a lost telephone.
      await store.perform(revocationOf(account));
      server.endSessions(account);
      return isKnown;
    },
    remove: (account) => server.removeAccount(account),
  };
}
