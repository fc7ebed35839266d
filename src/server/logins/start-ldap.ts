/** The parts of a server for the key `ldap`. This file and the LDAP library are loaded only when it is set. @module */
import { readFile } from 'node:fs/promises';
import type { Authenticator } from '../../runtime/authenticator.ts';
import { ldapAuthenticator } from '../../runtime/ldap/authenticator.ts';
import { Directory } from '../../runtime/ldap/directory.ts';
import { DirectoryFailure } from '../../runtime/ldap/failure.ts';
import { certificatesOf } from '../../runtime/tls/pem.ts';
import { ensureAccount, type ChangedServer } from '../changes/change-host.ts';
import { claimAccount } from '../../runtime/ldap/binding.ts';
import { DirectorySync, type SyncHost } from './ldap-sync.ts';
import { readSecret } from '../../config/secret.ts';
import type { LdapSettings } from '../../config/settings.ts';

/** The server that the parts are for. */
export interface LdapHost extends SyncHost {
  readonly server: Promise<ChangedServer>;
}

export interface RunningLdap {
  readonly authenticator: Authenticator;
  readonly sync: DirectorySync;
  /** Why nobody can log in now, in a sentence. */
  problem(): Promise<string | undefined>;
  /** Whether the directory lets each of these accounts in; undefined where it doesn't say. */
  admits(accounts: readonly string[]): Promise<readonly (boolean | undefined)[]>;
  /** The same for one account, from the directory itself and not from the last synchronization. */
  hasEntry(account: string): Promise<boolean | undefined>;
}

/** Less than `waystate status` waits for a server. */
const longestProbeMs = 15_000;
/** So many searches share a connection and a timeout. */
const lookUpSize = 25;

const localpartOf = (account: string): string => account.slice(0, account.indexOf('@'));

/** Reads the files that the settings name.
 *  @throws (rejects) when a file can't be read or is wrong, or the filter is malformed */
export async function directoryOf(settings: LdapSettings): Promise<Directory> {
  const { caFile, bindDn, bindPasswordFile = '', ...rest } = settings;
  return new Directory({
    ...rest,
    ...(caFile !== undefined && { authorities: await authoritiesIn(caFile) }),
    ...(bindDn !== undefined && { searcher: { dn: bindDn, password: await passwordIn(bindPasswordFile) } }),
  });
}

/** Makes the authenticator and the synchronization, which has the stored groups already. A directory that is down
 *  doesn't stop the start, and gets a line in the log.
 *  @throws (rejects) as {@link directoryOf} does, and when the store fails */
export async function startLdap(settings: LdapSettings, host: LdapHost): Promise<RunningLdap> {
  const { store, log } = host;
  const { timeoutMs } = settings;
  const directory = await directoryOf(settings);
  const sync = new DirectorySync(directory, settings, host);
  await sync.load();
  await directory
    .probe(AbortSignal.timeout(timeoutMs))
    .catch((error: Error) => log.warn({}, `nobody can log in while ${error.message}`));
  const authenticator = ldapAuthenticator({
    directory,
    timeoutMs,
    async admit(account, marks) {
      await ensureAccount(await host.server, account);
      const match = await claimAccount(store, account, marks);
      if (match === 'hidden')
        throw new DirectoryFailure(`the directory no longer shows the id of the entry of ${account} to ldap.bindDn`);
      if (match === 'other') return false;
      await sync.noteLogin(account);
      return true;
    },
  });
  return {
    authenticator,
    sync,
    problem: () =>
      directory.probe(AbortSignal.timeout(Math.min(timeoutMs, longestProbeMs))).then(
        () => undefined,
        (error: Error) => `Nobody can log in: ${error.message}`,
      ),
    hasEntry: async (account) => (await entriesIn(directory, [account], timeoutMs)).get(account),
    async admits(accounts) {
      const names = accounts.map(localpartOf);
      const unknown = names.filter((name) => sync.has(name) === undefined);
      const asking = unknown.length === 0 ? undefined : directory.lookUp(unknown, AbortSignal.timeout(timeoutMs));
      const found = await asking?.catch(() => undefined);
      return names.map((name) => sync.has(name) ?? found?.get(name));
    },
  };
}

/** For a command without a running server: whether the directory has an enabled entry for each account. An account is
 *  left out where it doesn't say. Never rejects. */
export const entriesOf = (settings: LdapSettings, accounts: readonly string[]): Promise<ReadonlyMap<string, boolean>> =>
  directoryOf(settings).then(
    (directory) => entriesIn(directory, accounts, settings.timeoutMs),
    () => new Map(),
  );

async function entriesIn(
  directory: Directory,
  accounts: readonly string[],
  timeoutMs: number,
): Promise<ReadonlyMap<string, boolean>> {
  const entries = new Map<string, boolean>();
  for (let from = 0; from < accounts.length; from += lookUpSize) {
    const some = accounts.slice(from, from + lookUpSize);
    const found = await directory.lookUp(some.map(localpartOf), AbortSignal.timeout(timeoutMs)).catch(() => undefined);
    if (found === undefined) break;
    for (const account of some) entries.set(account, found.get(localpartOf(account)) === true);
  }
  return entries;
}

async function authoritiesIn(file: string): Promise<string> {
  const bytes = await readFile(file);
  try {
    return certificatesOf(bytes).join('');
  } catch (error) {
    throw new Error(`${file} (ldap.caFile) ${(error as Error).message}.`, { cause: error });
  }
}

async function passwordIn(file: string): Promise<string> {
  const password = await readSecret(file);
  if (password === '') throw new Error(`${file} (ldap.bindPasswordFile) is empty.`);
  return password;
}
