/** The operation that creates many accounts. It checks and hashes all entries before it creates any, and skips those
 *  that exist, so a call can be repeated. Not here: the operations on one account (accounts.ts). @module */
import { randomBytes } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { addAccount, spellingRefusal, type ChangeHost } from '../../core/accounts/changes.ts';
import { StanzaError } from '../../core/stanzas/error.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Credentials } from '../../core/store/store.ts';
import { BackendError } from '../calls/backend-error.ts';
import { backendErrorOf, changeHostOf } from '../changes/change-host.ts';
import { nameIn, setDisplayName } from './group-changes.ts';
import { credentialsOf, needsPasswords, newPassword } from './accounts.ts';
import { accountIn, accountName } from './addresses.ts';
import { publish } from './groups.ts';
import { operation, type Context } from './operation.ts';
import { listOf, object, text, type ValueOf } from '../calls/schema.ts';

/** The most entries of one call. Their passwords take some seconds, and the body of a request has room for them. */
const mostEntries = 1_000;
const action = 'add-user';

const entrySchema = object({ account: accountName }, { password: newPassword, name: text('Its display name.') });

interface Entry {
  readonly account: BareJid;
  readonly name: string;
  readonly hasPassword: boolean;
  /** Undefined for an account that exists. */
  readonly credentials: Credentials | undefined;
}

export const addMany = operation({
  title: 'Add many accounts',
  description:
    'Creates up to 1,000 accounts, or none if an entry is invalid. An account that exists keeps its password, and '
    + 'gets the display name only if it has none, so a call can be repeated.',
  input: object({
    accounts: listOf('The accounts, each as {"account", "password", "name"}.', entrySchema, { maxItems: mostEntries }),
  }),
  output: object(
    {
      created: listOf('The accounts that this call has created.', text('An address.')),
      existing: listOf('The accounts that existed already.', text('An address.')),
    },
    { warnings: listOf("What accounts inherit, or why they can't log in.", text('A warning.')) },
  ),
  audit: { action },
  async run(context, { accounts }) {
    const created: BareJid[] = [];
    const host: ChangeHost = {
      ...changeHostOf(context, context),
      // A record for each account would displace all other audit records.
      audit: ({ targets }) => void created.push(...(targets as readonly BareJid[])),
    };
    const entries = await prepare(context, host, accounts);
    const warnings = new Set<string>();
    try {
      await inTurn(context, entries, 'The entries before it are done; repeat the call.', async (entry) => {
        for (const warning of await create(context, host, entry)) warnings.add(warning);
      });
    } finally {
      if (created.length > 0) context.audit.record(context, { action, targets: created });
    }
    const isCreated = new Set(created);
    const existing = entries.map(({ account }) => account).filter((account) => !isCreated.has(account));
    return { created, existing, ...(warnings.size > 0 && { warnings: [...warnings] }) };
  },
});

/** Hashes one password at a time, which leaves threads of the pool to logins and files. */
async function prepare(
  context: Context,
  host: ChangeHost,
  given: readonly ValueOf<typeof entrySchema>[],
): Promise<readonly Entry[]> {
  const nothing = 'No account was created.';
  const numbers = new Map<BareJid, number>();
  const checked = await inTurn(context, given, nothing, async ({ password, ...entry }) => {
    const [account, name] = [accountIn(context, entry.account), nameIn(entry.name ?? '')];
    const same = numbers.get(account);
    if (same !== undefined) throw new BackendError('bad-request', `${account} is entry ${same} too.`);
    numbers.set(account, numbers.size + 1);
    return { account, name, password };
  });
  return inTurn(context, checked, nothing, async ({ account, name, password }) => {
    const entry = { account, name, hasPassword: password !== undefined };
    if ((await context.store.perform({ op: 'account.read', account })).exists)
      return { ...entry, credentials: undefined };
    const refusal = spellingRefusal(host, account);
    if (refusal !== undefined) throw backendErrorOf(refusal);
    return { ...entry, credentials: await credentialsOf(context, password ?? randomBytes(32).toString('base64url')) };
  });
}

/** @returns the warnings about a new account */
async function create(context: Context, host: ChangeHost, entry: Entry): Promise<readonly string[]> {
  const { account, name, credentials, hasPassword } = entry;
  const added = credentials && (await runTask(context.store, addAccount(host, account, credentials, { hasPassword })));
  if (added instanceof StanzaError && added.condition !== 'conflict') throw backendErrorOf(added);
  if (name !== '' && (await context.groups.readName(account)) === undefined)
    await publish(context, { account }, setDisplayName(context, account, name));
  if (added === undefined || added instanceof StanzaError) return [];
  const lacksPassword = !hasPassword && needsPasswords(context);
  return [added.warning ?? [], lacksPassword ? 'Some accounts have no password yet.' : []].flat();
}

/** Works on one entry after the other, until the server stops.
 *  @param consequence what a failure means for the other entries
 *  @throws (rejects) BackendError that names the entry, counted from 1 */
async function inTurn<Item, Result>(
  context: Context,
  items: readonly Item[],
  consequence: string,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  try {
    for (const item of items) {
      context.calls.requireRunning();
      // A stop closes the store under the entry at work, which is no fault to log.
      results.push(await work(item).catch((error: Error) => (context.calls.requireRunning(), Promise.reject(error))));
    }
    return results;
  } catch (error) {
    const entry = results.length + 1;
    if (error instanceof BackendError)
      throw new BackendError(error.condition, `Entry ${entry} of "accounts": ${error.message} ${consequence}`);
    context.log.error({ err: error, by: context.by, entry }, 'an account could not be added');
    const cause = (await context.store.problem?.()) ?? 'The log of the server has the cause.';
    throw new BackendError('internal-server-error', `Entry ${entry} of "accounts" has failed. ${cause} ${consequence}`);
  }
}
