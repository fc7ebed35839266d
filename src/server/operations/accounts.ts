/** Operations on accounts. Not here: how an account is changed (src/core/accounts/changes.ts). @module */
import { randomBytes } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { passwordPolicyOf } from '../../config/config-logins.ts';
import { addAccount, deleteAccount, passwordRefusal, setDisabled, setPassword } from '../../core/accounts/changes.ts';
import { isDisabledMark, readDisabled } from '../../core/accounts/disabled.ts';
import { readAccountPageWith } from '../../core/store/account-pages.ts';
import type { AccountPage, AccountRange, Credentials } from '../../core/store/store.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { BackendError } from '../calls/backend-error.ts';
import { makeChange } from '../changes/change-host.ts';
import { nameIn, setDisplayName } from './group-changes.ts';
import { accountIn, accountName, existingAccountIn } from './addresses.ts';
import { publish, source } from './groups.ts';
import { silentNodes } from './nodes.ts';
import { operation, type Context } from './operation.ts';
import { defaultPageLength, pageOf, paging } from '../calls/page.ts';
import { boolean, object, oneOf, text, time, type ValueOf } from '../calls/schema.ts';

const address = text('The address of the account.');
const named = object({ account: accountName });
const changed = object({ account: address });

export const newPassword = text('The password. Without one, only a JWT or a directory can open the account.', {
  writeOnly: true,
});

/** Whether an account without a password is of no use. */
export const needsPasswords = (context: Context): boolean =>
  (context.jwt ?? passwordRefusal(passwordPolicyOf(context.config()))) === undefined;

const listed = object(
  {
    account: address,
    isDisabled: boolean('Whether an administrator has disabled it.'),
    isAdmin: boolean('Whether the key admins names it.'),
  },
  {
    lastLogin: time('When it last logged in, if the server knows.'),
    name: text('Its display name.'),
    nameSource: source,
    directory: oneOf(
      "With the key ldap. absent: it has no enabled entry, and can't log in. unknown: the directory is down.",
      ['present', 'absent', 'unknown'],
    ),
  },
);

/** The audit entry and the node of the command of XEP-0133 that does the same. */
const sameAs = (action: string) => ({
  node: `${NS.admin}#${action}`,
  audit: { action },
});

export const accountOperations = {
  list: operation({
    title: 'Search accounts',
    description: 'Lists the accounts by address, with their last logins.',
    input: object(
      {},
      { search: text('Lists only the accounts whose names or display names contain this text.'), ...paging },
    ),
    output: pageOf(listed),
    async run(context, { search = '', after = '', limit = defaultPageLength }) {
      const { domain } = context.config();
      const range = { domain, search: searchedName(search, domain), after, limit: limit + 1 };
      const { accounts, total } = await searchAccounts(context, range);
      const items = await describeAll(context, accounts.slice(0, limit));
      return { items, total, ...(accounts.length > limit && { next: accounts[limit - 1] }) };
    },
  }),
  describe: operation({
    title: 'Show an account',
    description: 'Shows the state and the last login of one account.',
    input: named,
    output: listed,
    async run(context, input) {
      const account = await existingAccountIn(context, input.account);
      return describe(context, account, (await context.ldap?.admits([account]))?.[0]);
    },
  }),
  add: operation({
    title: 'Add an account',
    description: 'Creates an account.',
    input: object({ account: accountName }, { password: newPassword }),
    output: object({ account: address }, { warning: text("What the account inherits, or why it can't log in.") }),
    ...sameAs('add-user'),
    async run(context, { account: name, password }) {
      const account = accountIn(context, name);
      const credentials = await credentialsOf(context, password ?? randomBytes(32).toString('base64url'));
      const hasPassword = password !== undefined;
      const added = await makeChange(context, context, addAccount, account, credentials, { hasPassword });
      const needsPassword = !hasPassword && needsPasswords(context);
      const warning = [added.warning, needsPassword && 'The account has no password yet.'].filter(Boolean).join(' ');
      return { account, ...(warning !== '' && { warning }) };
    },
  }),
  remove: operation({
    title: 'Remove an account',
    description: 'Removes an account with all its data, ends its sessions, and tells its contacts and rooms.',
    input: named,
    output: object({ account: address }, { warning: text('Why its user may be able to log in again.') }),
    isDestructive: true,
    ...sameAs('delete-user'),
    async run(context, { account: name }) {
      const account = accountIn(context, name);
      return { account, ...(await makeChange(context, context, deleteAccount, account)) };
    },
  }),
  disable: operation({
    title: 'Disable an account',
    description: 'Ends the sessions of an account and refuses its logins. Its data stays.',
    input: named,
    output: changed,
    ...sameAs('disable-user'),
    async run(context, { account: name }) {
      const account = accountIn(context, name);
      await makeChange(context, context, setDisabled, [account], true);
      return { account };
    },
  }),
  enable: operation({
    title: 'Enable an account',
    description: 'Allows the logins of a disabled account again.',
    input: named,
    output: object({ account: address }, { warning: text('Why its logins are still refused.') }),
    ...sameAs('reenable-user'),
    async run(context, { account: name }) {
      const account = accountIn(context, name);
      await makeChange(context, context, setDisabled, [account], false);
      const [isAdmitted] = (await context.ldap?.admits([account])) ?? [];
      return { account, ...(isAdmitted === false && { warning: 'The directory still refuses its logins.' }) };
    },
  }),
  setPassword: operation({
    title: 'Set the password of an account',
    description: 'Sets the password of an account, and ends its sessions.',
    input: object({ account: accountName, password: text('The new password.', { writeOnly: true }) }),
    output: object({ account: address }, { warning: text('Why the password may have no effect.') }),
    ...sameAs('change-user-password'),
    async run(context, { account: name, password }) {
      const account = accountIn(context, name);
      const credentials = await credentialsOf(context, password);
      return { account, ...(await makeChange(context, context, setPassword, account, credentials)) };
    },
  }),
  setName: operation({
    title: 'Set the display name of an account',
    description: 'Sets the name under which the members of its groups see an account, and by which a search finds it.',
    input: object({ account: accountName }, { name: text('The display name. Without one, the account has none.') }),
    output: object({ account: address, name: text('Its display name, or an empty text.'), silent: silentNodes }),
    audit: {
      action: 'set-display-name',
      targets: (_input, { account }) => [account],
      details: (_input, { name }) => ({ name }),
    },
    async run(context, input) {
      const [account, name] = [await existingAccountIn(context, input.account), nameIn(input.name ?? '')];
      return { account, name, ...(await publish(context, { account }, setDisplayName(context, account, name))) };
    },
  }),
};

/** Without case and accents, so that "jose" finds José. */
const folded = (name: string): string => name.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();

/** The store searches the addresses. It knows nothing of accents, so it only narrows the display names down. */
async function searchAccounts({ store, groups }: Context, range: AccountRange): Promise<AccountPage> {
  const words = folded(range.search).split(/\s+/);
  const matches = (name: string): boolean => words.every((word) => name.includes(word));
  const names = range.search === '' ? [] : await groups.searchNames(folded(range.search).match(/[a-z0-9]+/g) ?? []);
  const byName = [...names].flatMap(([account, name]) => (matches(folded(name)) ? (account as BareJid) : []));
  return readAccountPageWith(store, range, byName);
}

/** Names are stored in lower case, and people paste whole addresses. */
function searchedName(search: string, domain: string): string {
  const wanted = search.trim().toLowerCase().normalize('NFC');
  const at = wanted.indexOf('@');
  return at >= 0 && domain.startsWith(wanted.slice(at + 1)) ? wanted.slice(0, at) : wanted;
}

async function describeAll(context: Context, accounts: readonly BareJid[]): Promise<ValueOf<typeof listed>[]> {
  const admitted = await context.ldap?.admits(accounts);
  return Promise.all(accounts.map((account, index) => describe(context, account, admitted?.[index])));
}

/** @param isAdmitted what the directory says, if there is one and it answers */
async function describe(context: Context, account: BareJid, isAdmitted?: boolean): Promise<ValueOf<typeof listed>> {
  const { store, lastLogins } = context;
  const [mark, at, name] = await Promise.all([
    store.perform(readDisabled(account)),
    lastLogins.read(account),
    context.groups.readName(account),
  ]);
  return {
    account,
    isDisabled: isDisabledMark(mark),
    isAdmin: context.config().admins?.includes(account) === true,
    ...(at !== undefined && { lastLogin: new Date(at).toISOString() }),
    ...name,
    ...(context.ldap && { directory: isAdmitted === undefined ? 'unknown' : isAdmitted ? 'present' : 'absent' }),
  };
}

/** @throws (rejects) BackendError for a password that nobody could log in with */
export async function credentialsOf({ deriveCredentials }: Context, password: string): Promise<Credentials> {
  try {
    return await deriveCredentials(password);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new BackendError('not-acceptable', `The password can't be used. ${error.message}`);
  }
}
