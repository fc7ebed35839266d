/** The changes of an account, each with its checks, its consequences and its audit record. Every interface runs these
 *  tasks: inside a core (../sessions/change-host.ts), or beside one (src/server/changes/change-host.ts). Tokens and
 *  links need no step, since each use compares them with the account (grant.ts).
 *  Spec: XEP-0133 §4.1, §4.2, §4.3, §4.4, §4.7. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig } from '../config/config.ts';
import type { AuditedChange } from '../kernel/audit.ts';
import { StanzaError } from '../stanzas/error.ts';
import { parseOwnBare } from '../stanzas/jid.ts';
import type { Credentials } from '../store/store.ts';
import { ask, unlessFailed, type Task } from '../store/task.ts';
import { writeDisabled } from './disabled.ts';
import { writeLockout, type Lockout } from './lockout.ts';
import { mostMentions, type Mentions } from './mentions.ts';
import { revokeStored } from './push-services.ts';
import { beingRemoved } from './removal-fence.ts';
import { readRemoval } from './stored-removal.ts';

export type PasswordPolicy = Pick<CoreConfig, 'hasExternalPasswords' | 'hasJwtLogins' | 'ownLogins' | 'tryPassword'>;

/** Who makes a change, and how it reaches the running server. */
export interface ChangeHost {
  readonly policy: PasswordPolicy;
  /** The account of whoever asks, and whether the request has come over one of its XMPP sessions. */
  readonly actor?: { readonly account: BareJid; readonly isInBand: boolean } | undefined;
  /** In milliseconds since the epoch. */
  now(): number;
  /** The address under which clients reach an account. A core is given only such addresses. */
  spellingOf?(account: BareJid): string;
  /** Whether the directory has an enabled entry for an account; undefined if it doesn't say. A core can't ask. */
  hasEntry?(account: BareJid): Task<boolean | undefined>;
  /** Waits for the `tryPassword` of the policy. */
  awaitTrial?(trial: Promise<StanzaError | null>): Task<StanzaError | null>;
  /** The references to an address in all our domains, which a new account of that name would inherit.
   *  @throws StoreFailure */
  mentionsOf(account: BareJid): Task<Mentions>;
  /** Puts a new account into its shared groups. */
  regroup(added: BareJid): Task | undefined;
  /** Ends the sessions and push notifications of an account, but those of the session that asks. */
  revokeSessions(account: BareJid, lockout: Lockout): Task;
  /** @returns false when there is no such account */
  erase(account: BareJid): Task<boolean>;
  audit(change: AuditedChange): void;
  /** Tells the listeners of a program or a plugin. */
  reportCreation(account: BareJid): void;
}

/** A change is made. Whoever has asked for it must be told the warning. */
export interface Changed {
  readonly warning?: string;
}

export type Change = Task<Changed | StanzaError>;

const externalPasswords = (checker: string): StanzaError =>
  new StanzaError('not-allowed', `Logins are checked by ${checker}, so the password has to be set there.`);

const mayReturn = (checker: string, there: string): string =>
  `A user whom ${checker} still accepts can log in again, even if the account was disabled. `
  + `To prevent that, disable ${there} there, or add the account again and disable it.`;

const directory = 'the directory of the key ldap';
const authenticator = 'the authenticator of a plugin or a program';

const mayReturnByJwt =
  'A login with a newer JWT creates the account again, even if it was disabled. '
  + 'To prevent that, add the account again and disable it.';

export const noSuchAccount = (account: string): StanzaError =>
  new StanzaError('item-not-found', `There is no account ${account}.`);

export const ignoredPassword = externalPasswords(authenticator);

/** Why {@link setPassword} refuses every password. An interface asks this before it has somebody type one. */
export function passwordRefusal({ hasExternalPasswords, ownLogins }: PasswordPolicy): StanzaError | undefined {
  if (hasExternalPasswords === true) return externalPasswords(directory);
  return ownLogins === 'external' ? ignoredPassword : undefined;
}

/** What goes with a password that is stored, although logins may ignore it. */
export function passwordWarning({ ownLogins }: PasswordPolicy): Changed {
  if (ownLogins === undefined) return {};
  return {
    warning:
      `Logins are checked by ${authenticator}. If that has passwords of its own, this one has no effect, `
      + 'and the password has to be set there.',
  };
}

/** Tries a login with the password that a user has just stored. If the authenticator ignores that password, the change
 *  must be undone and refused: a client saves any password that the server confirms.
 *  @returns the refusal, if there is one */
function* trialRefusal(host: ChangeHost, account: BareJid, chosen: string | undefined): Task<StanzaError | undefined> {
  const trial = chosen === undefined ? undefined : host.policy.tryPassword?.(account, chosen);
  return (trial && (yield* host.awaitTrial?.(trial) ?? [])) ?? undefined;
}

interface ChosenPassword {
  /** The password in plain text, if the account's own user has chosen it. */
  readonly chosen?: string;
}

/** Why no new account can have this address. */
export function spellingRefusal(host: ChangeHost, account: BareJid): StanzaError | undefined {
  if (parseOwnBare(account) === undefined)
    return new StanzaError('jid-malformed', `${account} is not a valid address of an account.`);
  const spelling = host.spellingOf?.(account) ?? account;
  if (spelling === account) return undefined;
  return new StanzaError('not-acceptable', `With the key nodeprep, ${account} means ${spelling}. Add that instead.`);
}

interface NewAccount extends ChosenPassword {
  /** Whether the credentials are of a password that somebody has chosen. */
  readonly hasPassword?: boolean;
}

const alreadyExists = (account: BareJid): StanzaError =>
  new StanzaError('conflict', `The account ${account} already exists.`);

/** The answer to a registration of a name that is kept for somebody else. */
export const reserved = new StanzaError('conflict', 'The name is reserved.');

/** Creates an account under a name that its user has chosen, unless the account would inherit something
 *  (DESIGN D32). */
export function* registerAccount(host: ChangeHost, account: BareJid, credentials: Credentials, chosen: string): Change {
  // A removal is recorded before its account is deleted, so these two reads in this order miss no concurrent removal.
  if ((yield* ask({ op: 'account.read', account })).exists) return alreadyExists(account);
  if ((yield* host.mentionsOf(account)).length > 0) return reserved;
  return yield* createAccount(host, account, credentials, { chosen });
}

/** Creates an account for an operator, who may assign any name, and is warned of what it inherits (DESIGN D32). */
export function* addAccount(
  host: ChangeHost,
  account: BareJid,
  credentials: Credentials,
  options?: NewAccount,
): Change {
  if ((yield* ask({ op: 'account.read', account })).exists) return alreadyExists(account);
  const inheritance = yield* inheritanceOf(host, account);
  const outcome = yield* createAccount(host, account, credentials, options);
  if (outcome instanceof StanzaError || inheritance.warning === undefined) return outcome;
  return { warning: [inheritance.warning, outcome.warning].filter(Boolean).join(' ') };
}

/** The warning for an operator about what a new account inherits. A sibling or a node that is down only changes the
 *  warning, so that she can still create accounts. */
export function* inheritanceOf(host: Pick<ChangeHost, 'mentionsOf'>, account: BareJid): Task<Changed> {
  const mentions = yield* unlessFailed(host.mentionsOf(account));
  if (mentions === undefined)
    return { warning: `What ${account} inherits is not known, since a store, a node or a domain has not answered.` };
  if (mentions.length === 0) return {};
  const shown = [...mentions.slice(0, mostMentions), ...(mentions.length >= mostMentions ? ['perhaps more'] : [])];
  return { warning: `${account} inherits ${shown.join('; ')}.` };
}

/** Creates an account without asking what its name inherits: an invitation, a directory or an application has assigned
 *  that name. */
export function* createAccount(
  host: ChangeHost,
  account: BareJid,
  credentials: Credentials,
  { hasPassword = true, chosen }: NewAccount = {},
): Change {
  const misspelt = spellingRefusal(host, account);
  if (misspelt !== undefined && !(yield* ask({ op: 'account.read', account })).exists) return misspelt;
  if (!(yield* ask({ op: 'account.create', account, credentials }))) return alreadyExists(account);
  const refusal = yield* trialRefusal(host, account, chosen);
  if (refusal !== undefined) {
    // Only the record is deleted. Nobody knows of the account yet, and a full removal would also revoke the rights that
    // owners have granted to its name.
    yield* ask({ op: 'account.remove', account });
    return refusal;
  }
  host.audit({ action: 'add-user', targets: [account] });
  host.reportCreation(account);
  yield* host.regroup(account) ?? [];
  if (host.policy.hasExternalPasswords !== true) return hasPassword ? passwordWarning(host.policy) : {};
  const hasEntry = host.hasEntry && (yield* host.hasEntry(account));
  const warning = [entryWarning(account, hasEntry), hasPassword && externalPasswords(directory).text]
    .filter(Boolean)
    .join(' ');
  return warning === '' ? {} : { warning };
}

/** An account without an entry is added all the same: the entry may follow, and messages can wait for it. */
function entryWarning(account: BareJid, hasEntry: boolean | undefined): string | undefined {
  if (hasEntry === true) return undefined;
  return hasEntry === false
    ? `${account} can't log in: the directory of the key ldap has no enabled entry for it.`
    : `${account} can't log in unless the directory of the key ldap has an enabled entry for it.`;
}

interface PasswordOptions extends ChosenPassword {
  readonly keepsSessions?: boolean;
  /** The credentials to replace. If the account has others by now, it counts as missing. */
  readonly previous?: Credentials;
}

export function* setPassword(
  host: ChangeHost,
  account: BareJid,
  credentials: Credentials,
  { keepsSessions = false, previous, chosen }: PasswordOptions = {},
): Change {
  const refusal = passwordRefusal(host.policy);
  if (refusal !== undefined) return refusal;
  const isTried = chosen !== undefined && host.policy.tryPassword !== undefined;
  const before = isTried ? yield* ask({ op: 'credentials.read', account }) : null;
  if (!(yield* ask({ op: 'credentials.write', account, credentials, ...(previous && { previous }) })))
    return noSuchAccount(account);
  const failure = yield* trialRefusal(host, account, chosen);
  if (failure !== undefined) {
    if (before !== null) yield* ask({ op: 'credentials.write', account, credentials: before, previous: credentials });
    return failure;
  }
  host.audit({
    action: 'change-user-password',
    targets: [account],
    ...(keepsSessions && { details: { keepsSessions } }),
  });
  if (!keepsSessions) yield* lockOut(host, account, 'outdated');
  return passwordWarning(host.policy);
}

/** Disables or enables all of the accounts, or none. */
export function* setDisabled(host: ChangeHost, accounts: readonly BareJid[], isDisabled: boolean): Change {
  for (const account of accounts) {
    // An administrator who has locked herself out may have no other way in.
    if (isDisabled && host.actor?.account === account)
      return new StanzaError('not-allowed', "You can't disable your own account.");
    if (!(yield* ask({ op: 'account.read', account })).exists) return noSuchAccount(account);
    if (!isDisabled && (yield* ask(readRemoval(account))) !== null) return beingRemoved(account);
  }
  for (const account of accounts) {
    yield* ask(writeDisabled(account, isDisabled));
    host.audit({ action: isDisabled ? 'disable-user' : 'reenable-user', targets: [account] });
    if (isDisabled) yield* lockOut(host, account, 'disabled');
  }
  return {};
}

export function* deleteAccount(host: ChangeHost, account: BareJid): Change {
  // From her own client a user may cancel her account (XEP-0077 §3.2).
  if (host.actor?.account === account && !host.actor.isInBand)
    return new StanzaError('not-allowed', "You can't remove your own account.");
  if (!(yield* host.erase(account))) return noSuchAccount(account);
  host.audit({ action: 'delete-user', targets: [account] });
  if (host.policy.hasJwtLogins === true) return { warning: mayReturnByJwt };
  if (host.policy.hasExternalPasswords === true) return { warning: mayReturn(directory, 'the entry') };
  return host.policy.ownLogins === undefined ? {} : { warning: mayReturn(authenticator, 'the user') };
}

/** Ends all that earlier logins have obtained: open and saved sessions, push notifications, and grants. The open
 *  sessions end even if the store fails. */
export function* lockOut(host: ChangeHost, account: BareJid, lockout: Lockout): Task<Changed> {
  try {
    // These notes are for a core that starts later, and can't spare the session that asks.
    if (host.actor?.account !== account || !host.actor.isInBand) {
      yield* ask(writeLockout(account, host.now()));
      yield* revokeStored(account);
    }
  } finally {
    yield* host.revokeSessions(account, lockout);
  }
  return {};
}
