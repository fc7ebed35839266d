/** The accounts of a server, kept from the command line. Not here: who carries it out (account-access.ts), where passwords come from (password.ts).
 *  @module */
import { existsSync } from 'node:fs';
import { passwordRefusal } from '../../core/accounts/changes.ts';
import { isNameOfOthers, parseJid } from '../../core/stanzas/jid.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Log } from '../../runtime/log.ts';
import { deriveCredentials, familiesFor } from '../../runtime/sasl/credentials.ts';
import { passwordPolicyOf } from '../../config/config-logins.ts';
import { DatabaseFailure } from '../../stores/postgres/failure.ts';
import { type Accounts } from '../../server/changes/accounts.ts';
import type { Config } from '../../config/config.ts';
import { localServers } from '../../server/control/local-servers.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { choosePassword, type PasswordOptions, type PasswordSources } from '../terminal/password.ts';
import { ask } from '../terminal/prompt.ts';
import { withAccounts } from '../../server/control/account-access.ts';
import type { StoppedSiblings } from '../../server/control/offline-removal.ts';
import { explainStore } from '../../server/data/server-error.ts';
import { placeOf } from '../../server/data/store.ts';

/** What every account command works on. */
export interface AccountContext {
  readonly config: Config;
  readonly sources: PasswordSources;
  /** The command line does not say which data directory is meant, and it is `data` in this folder. */
  readonly isByDefault?: boolean;
  readonly siblings?: StoppedSiblings;
}

/** The options of the account commands; each takes those that it knows. */
export interface AccountOptions extends PasswordOptions {
  readonly yes?: true;
  readonly keepSessions?: true;
}

/** `account add`: creates an account. */
export const addAccount = (context: AccountContext, text: string, options: PasswordOptions): Promise<Outcome> =>
  withAccount(text, async (account) => {
    const { config, isByDefault = false } = context;
    const { data } = config;
    const isNew = isByDefault && !existsSync(data);
    const other = isByDefault ? await servedElsewhere(data, account) : undefined;
    // A server that runs now is more likely meant than one that is yet to be started here.
    if (isNew && other !== undefined) return failed(`There is no data directory ${data}, and the running server for this domain uses another one. To use that one, add --data ${other}; to create a new one, add --data ${data}`);
    const note = isNew ? `Created the data directory ${data}. Start the server in the current folder, or with --data ${data}`
      : other && `Note: the account is in ${placeOf(config)}, but the running server for this domain uses another data directory: --data ${other}`;
    return withPassword(context, account, options, async (accounts, credentials) => {
      const added = await accounts.add(account, credentials);
      const advice = `To change its password: waystate account passwd ${account}`;
      if (added === false) return failed(`The account ${account} already exists. ${advice}`);
      const warning = added === true ? undefined : `Note: ${added.warning}`;
      const notes = [strangerTo(config, account) ?? note, warning].filter((each) => each !== undefined);
      return done(`Created the account ${account}.`, notes.length === 0 ? undefined : notes.join('\n'));
    });
  });

/** `account passwd`: gives an account another password. */
export const changePassword = (context: AccountContext, text: string, options: AccountOptions): Promise<Outcome> =>
  withAccount(text, (account) => external(context.config) ?? existing(context.config) ?? withPassword(context, account, options, async (accounts, credentials) => {
    const endsSessions = options.keepSessions === undefined;
    const changed = await accounts.changePassword(account, credentials, endsSessions);
    if (changed === false) return unknown(context.config, account);
    const sessions = endsSessions ? 'Its sessions have ended.' : 'Its open sessions continue.';
    return done(`Changed the password of ${account}. ${sessions}`, changed === true ? undefined : changed.warning);
  }));

/** `account remove`: removes an account, with all that belongs to it. */
export const removeAccount = (context: AccountContext, text: string, options: AccountOptions): Promise<Outcome> =>
  withAccount(text, async (account) => {
    const missing = existing(context.config);
    if (missing) return missing;
    if (!options.yes) {
      if (!context.sources.stdin.isTTY) return misused('Can\'t ask for confirmation without a terminal: add --yes.');
      const question = `Remove ${account} and all its data? [y/N] `;
      const [answer] = (await ask([question], context.sources.terminal, false)) ?? [];
      if (!/^y(es)?$/i.test(answer ?? '')) return failed('Nothing was removed.');
    }
    return within(context.config, async (accounts) => {
      const removed = await accounts.remove(account);
      if (removed === false) return unknown(context.config, account);
      const warning = removed === true ? undefined : removed.warning;
      return done(`Removed the account ${account}.`, warning);
    }, context.siblings);
  });

/** `account disable` and `account enable`. */
export const setDisabled = ({ config }: AccountContext, text: string, isDisabled: boolean): Promise<Outcome> =>
  withAccount(text, (account) => existing(config) ?? within(config, async (accounts) => {
    if (!(await accounts.setDisabled(account, isDisabled))) return unknown(config, account);
    if (!isDisabled) return done(`Enabled the account ${account}.`);
    return done(`Disabled the account ${account}. Its sessions have ended.`);
  }));

/** `account rebind`: gives an account, with all its data, to a new entry of the directory. */
export const rebindAccount = ({ config }: AccountContext, text: string): Promise<Outcome> =>
  withAccount(text, (account) => existing(config) ?? within(config, async (accounts) => {
    if (!(await accounts.rebind(account))) return unknown(config, account);
    return done(`The account ${account} now belongs to the entry that has its name in the directory.`);
  }));

/** `account list`: the accounts of the domain, one on a line. */
export const listAccounts = async ({ config }: AccountContext, onlyDisabled = false): Promise<Outcome> =>
  existing(config) ?? within(config, async (accounts) => {
    if (onlyDisabled) return done((await accounts.listDisabled(config.domain)).join('\n'));
    const list = await accounts.list(config.domain);
    return list.length > 0 ? done(list.join('\n')) : done(undefined, `There is no account at ${config.domain} yet.`);
  });

/** `account list --missing-keys`: the accounts that lack SCRAM keys, each with the keys that it has. */
export const listLackingKeys = async ({ config }: AccountContext): Promise<Outcome> =>
  existing(config) ?? within(config, async (accounts) => {
    const list = await accounts.lacking(config.domain, familiesFor(config.auth.mechanisms));
    if (list.length === 0) return done(undefined, `No account at ${config.domain} lacks keys.`);
    return done(list.map(([account, families]) => `${account}\t${families.join(' ') || 'no password'}`).join('\n'));
  });

/** Goes on with the account that a JID names (RFC 7622 §3.1). */
async function withAccount(text: string, then: (account: BareJid) => Outcome | Promise<Outcome>): Promise<Outcome> {
  const jid = parseJid(text);
  if (jid?.local === undefined || jid.resource !== undefined || isNameOfOthers(jid)) {
    return misused(`${JSON.stringify(text)} is not the address of an account: write localpart@domainpart, such as juliet@localhost.`);
  }
  return then(jid.bare);
}

type Credentials = Awaited<ReturnType<typeof deriveCredentials>>;

async function withPassword(
  { config, sources, siblings }: AccountContext, account: BareJid, options: PasswordOptions,
  write: (accounts: Accounts, credentials: Credentials) => Promise<Outcome>,
): Promise<Outcome> {
  const chosen = await choosePassword(options, sources, account);
  if ('complaint' in chosen) return misused(chosen.complaint);
  let credentials: Credentials;
  try {
    credentials = await deriveCredentials(chosen.password, config.auth.iterations, undefined, config.auth.mechanisms);
  } catch (error) {
    if (error instanceof RangeError) return failed(`The password can't be used. ${error.message}`);
    throw error;
  }
  const outcome = await within(config, (accounts) => write(accounts, credentials), siblings);
  if (chosen.warning !== undefined) {
    return { ...outcome, complaint: [outcome.complaint, chosen.warning].filter(Boolean).join('\n') };
  }
  if (!chosen.generated || outcome.exitCode !== 0) return outcome;
  return { ...outcome, output: `${outcome.output ?? ''}\nPassword (shown only once): ${chosen.password}` };
}

const outOfReach =
  'With the key memory, accounts exist only in the memory of the server, and this command can\'t reach them. Choose a data directory with --data.';

/** What goes wrong is said in the outcome. */
const silent: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

/** Works on the accounts, and makes an outcome of a failure. */
export async function within(
  config: Config, work: (accounts: Accounts) => Promise<Outcome>, siblings?: StoppedSiblings,
): Promise<Outcome> {
  if (config.memory) return misused(outOfReach);
  try {
    return await withAccounts(config, silent, work, undefined, siblings);
  } catch (error) {
    const isNodeDown = config.nodes !== undefined && error instanceof DatabaseFailure && error.matter === 'owner';
    if (isNodeDown) return failed(`${error.message} This node is not running: start it, or run the command on a node that is.`);
    return failed(explainStore(error, config) ?? (error instanceof Error ? error.message : String(error)));
  }
}

/** Only `add` may make a data directory: for the others a wrong path is a mistake, not a new store. */
export function existing({ memory, data }: Config): Outcome | undefined {
  if (memory || existsSync(data)) return undefined;
  return failed(`There is no data directory ${data}. Use --data or --config to name the data directory of the server.`);
}

/** The data directory of a server that serves an account's domain, unless one does with this. */
async function servedElsewhere(data: string, account: BareJid): Promise<string | undefined> {
  const servers = (await localServers()).filter(({ owner: { domain } }) => account.endsWith(`@${domain}`));
  return servers.some((each) => each.data === data) ? undefined : servers[0]?.data;
}

function external(config: Config): Outcome | undefined {
  const refusal = passwordRefusal(passwordPolicyOf(config))?.text;
  return refusal === undefined ? undefined : failed(refusal);
}

const unknown = (config: Config, account: BareJid): Outcome =>
  failed(`There is no account ${account} in ${placeOf(config)}. To list the accounts: waystate account list`);

function strangerTo({ domain }: Config, account: BareJid): string | undefined {
  if (account.endsWith(`@${domain}`)) return undefined;
  return `Note: ${account} can log in only on a server for its domain; the configured domain is ${domain}.`;
}
