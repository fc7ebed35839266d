/** The accounts that a command is about: by way of the server that has the data directory or, where there is none, in
 *  the store itself. Either way no other process changes them meanwhile. Not here: how a server is called
 *  (control.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';
import { isOwned, ownerOf } from '../../stores/sqlite/owner.ts';
import { accountsOf, type Accounts } from '../changes/accounts.ts';
import type { Config } from '../../config/config.ts';
import { AuditTrail } from '../changes/audit.ts';
import type { ChangedServer } from '../changes/change-host.ts';
import { accountsAt } from './control.ts';
import type { StoppedSiblings } from './offline-removal.ts';
import { openStore } from '../data/store.ts';
import { ldapNoteWarning, withNotedLogins } from '../logins/ldap-note.ts';

const defaultPatienceMs = 5_000;
const stepMs = 200;

/** Runs some work on the accounts of a data directory.
 *  @param patienceMs how long a server that is just starting or stopping is waited for
 *  @param siblings the domains that a removal or a new name concerns too
 *  @throws (rejects) with one sentence when the accounts can't be reached */
export async function withAccounts<T>(
  config: Config,
  log: Log,
  work: (accounts: Accounts) => Promise<T>,
  patienceMs = defaultPatienceMs,
  siblings: StoppedSiblings = [],
): Promise<T> {
  for (let waitedMs = 0; ; waitedMs += stepMs) {
    const store = await openAlone(config, log);
    if (!(store instanceof Error)) {
      try {
        return await work(alone(store, config, log, siblings));
      } finally {
        await store.close();
      }
    }
    const control = ownerOf(config.data)?.control;
    if (control !== undefined) {
      try {
        return await work(accountsAt(control));
      } catch (error) {
        if (!isUnreachable(error)) throw error;
      }
    }
    if (waitedMs >= patienceMs)
      throw new Error(
        `${store.message} This command can't reach that process. `
          + 'Run the command on the same machine and as the same user, or stop the process first.',
      );
    await sleep(stepMs);
  }
}

/** Opens the store, or returns the error that names its owner. */
async function openAlone(config: Config, log: Log): Promise<Store | Error> {
  try {
    return await openStore(config, log, 'briefly');
  } catch (error) {
    if (error instanceof Error && isOwned(error)) return error;
    throw error;
  }
}

function alone(store: Store, config: Config, log: Log, siblings: StoppedSiblings): Accounts {
  const runtime: ChangedServer['runtime'] = {
    endSessions: () => {},
    setGroups: () => {},
    // Loaded only here: a removal needs a whole core.
    removeAccount: async (account) =>
      (await import('./offline-removal.ts')).removeOffline(account, store, config.data, log, siblings),
  };
  const record: AuditTrail['record'] = (caller, change) => {
    // A command with only --data knows the server's domain from nothing but the account.
    const [, domain = config.domain] = change.targets[0]?.split('@') ?? [];
    new AuditTrail(store, domain, log).record(caller, change);
  };
  const settings = config.ldap;
  const ldap: ChangedServer['ldap'] = settings && {
    // Loaded only here: no other change needs the LDAP library.
    hasEntry: async (account) =>
      (await (await import('../logins/start-ldap.ts')).entriesOf(settings, [account])).get(account),
  };
  // Loaded only here: no other change needs the configuration of a core.
  const mentionsOf: ChangedServer['mentionsOf'] = async (account) =>
    (await import('./offline-mentions.ts')).mentionsOffline(account, store, config, log, siblings);
  const accounts = accountsOf(
    { store, runtime, engine: {}, audit: { record }, ldap, mentionsOf, config: () => withNotedLogins(config) },
    { by: 'command line' },
  );
  const warning = ldapNoteWarning(config);
  if (warning === undefined) return accounts;
  return {
    ...accounts,
    async add(account, credentials) {
      const added = await accounts.add(account, credentials);
      return added && { warning: added === true ? warning : `${added.warning} ${warning}` };
    },
  };
}

/** Whether an error means that no server listens on the control socket. */
const isUnreachable = (error: unknown): boolean =>
  ['ENOENT', 'ECONNREFUSED', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '');
