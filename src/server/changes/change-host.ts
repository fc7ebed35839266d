/** A server, or its store alone, as the host of changes that are asked for outside the core. Not here: the changes
 *  (src/core/accounts/changes.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { passwordPolicyOf } from '../../config/config-logins.ts';
import type { Config } from '../../config/config.ts';
import type { Caller } from '../../console/host.ts';
import { createAccount, type Change, type Changed, type ChangeHost } from '../../core/accounts/changes.ts';
import type { Mentions } from '../../core/accounts/mentions.ts';
import { readRemoval } from '../../core/accounts/stored-removal.ts';
import { StanzaError } from '../../core/stanzas/error.ts';
import { credentialsFrom } from '../../core/store/keys.ts';
import { awaiting, runTask } from '../../core/store/run-task.ts';
import type { Store } from '../../core/store/store.ts';
import type { Driver } from '../../runtime/driver/driver.ts';
import { reportNewAccount } from '../../runtime/new-accounts.ts';
import type { RunningServer } from '../../runtime/server.ts';
import { BackendError } from '../calls/backend-error.ts';
import { succeeds } from '../calls/calls.ts';
import { inTime, within } from '../calls/deadline.ts';
import type { Engine } from '../engine/engine.ts';
import { storedSpellingOf } from '../engine/start-nodeprep.ts';
import type { AuditTrail } from './audit.ts';

/** What a change needs of a server. */
export interface ChangedServer {
  readonly store: Store;
  readonly runtime: Pick<RunningServer, 'removeAccount' | 'endSessions' | 'setGroups'>
    & Partial<Pick<RunningServer, 'expiryTime'>>;
  readonly feed?: Driver['feed'];
  readonly engine: Pick<Engine, 'homes'>;
  readonly audit: Pick<AuditTrail, 'record'>;
  readonly ldap?: { hasEntry(account: BareJid): Promise<boolean | undefined> } | undefined;
  config(): Config;
  /** What a new account of this address would inherit. */
  mentionsOf(account: BareJid): Promise<Mentions>;
}

const removalMs = 60_000;

export const backendErrorOf = ({ condition, text = condition }: StanzaError): BackendError =>
  new BackendError(condition, text);

/** @param caller undefined for what the server does by itself, which is not audited */
export function changeHostOf(server: ChangedServer, caller: Caller | undefined): ChangeHost {
  const { runtime, engine, audit, ldap, feed } = server;
  const { homes } = engine;
  const policy = passwordPolicyOf(server.config());
  // Code that runs beside its own authenticator sets a password to end sessions, or to keep it for a migration.
  const isOnlyWarned = policy.ownLogins !== undefined && caller?.by === 'program';
  return {
    policy: isOnlyWarned ? { ...policy, ownLogins: 'unknown' } : policy,
    actor: caller?.account && { account: caller.account, isInBand: false },
    now: Date.now,
    spellingOf: (account) => storedSpellingOf(server.config(), account),
    // What the server adds by itself, the directory has just let in.
    ...(ldap && caller && { hasEntry: (account: BareJid) => awaiting(ldap.hasEntry(account)) }),
    awaitTrial: awaiting,
    mentionsOf: (account) => awaiting(server.mentionsOf(account)),
    *regroup(added) {
      if (homes !== undefined) yield* awaiting(homes.regroup(added));
      else if (feed !== undefined) feed({ type: 'groups.changed', edit: { added } });
      else runtime.setGroups();
    },
    *revokeSessions(account, lockout) {
      runtime.endSessions(account, lockout === 'disabled' ? lockout : undefined);
      if (homes === undefined || caller === undefined) return;
      const done = lockout === 'disabled' ? 'The account is disabled' : 'The password is changed';
      // The query travels behind the request that ends the sessions.
      yield* awaiting(homes.requireHome(account, `${done}, but open sessions may go on`));
    },
    erase: (account) => awaiting(erase(server, account)),
    audit: (change) => caller && audit.record(caller, change),
    reportCreation: (account) => reportNewAccount(server.store, account),
  };
}

/** Makes a change of an account.
 *  @throws (rejects) BackendError when it is refused; the store's error when that fails */
export async function makeChange<Arguments extends readonly unknown[]>(
  server: ChangedServer,
  caller: Caller | undefined,
  change: (host: ChangeHost, ...given: Arguments) => Change,
  ...given: Arguments
): Promise<Changed> {
  const outcome = await runTask(server.store, change(changeHostOf(server, caller), ...given));
  if (outcome instanceof StanzaError) throw backendErrorOf(outcome);
  return outcome;
}

/** Creates the account of a user whom a directory or an application has let in, unless it exists. It has no keys, so
 *  no password opens it once that authority is taken out of the configuration. */
export async function ensureAccount(server: ChangedServer, account: BareJid): Promise<void> {
  if ((await server.store.perform({ op: 'account.read', account })).exists) return;
  await succeeds(makeChange(server, undefined, createAccount, account, credentialsFrom({})), 'conflict');
}

/** A shard request waits for a home however long that takes; an operator gets an error once a removal has made no
 *  progress for a while. */
async function erase({ store, runtime, engine: { homes } }: ChangedServer, account: BareJid): Promise<boolean> {
  if (homes === undefined) return runtime.removeAccount(account);
  await homes.requireHome(account, 'Nothing was removed');
  const late = `The home of ${account} has not confirmed the removal. See waystate status, then try again.`;
  const removal = runtime.removeAccount(account);
  for (let known: string | null = null; ;) {
    try {
      return await within(removalMs, removal, late);
    } catch (error) {
      if (!(error instanceof BackendError)) throw error;
      const progress = await inTime(store.perform(readRemoval(account))).catch(() => undefined);
      if (progress === undefined || progress === known) throw error;
      known = progress;
    }
  }
}
