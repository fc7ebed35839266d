/** Administrators make accounts, remove them, give them other passwords, and end their sessions, as the operator does
 *  on the command line. Spec: XEP-0133 §4.1, §4.2, §4.5, §4.7. @module */
import type { BareJid, StreamErrorContent } from '../../../../machines/vocabulary.ts';
import { credentialsOf } from '../../accounts/passwords.ts';
import { externalPasswords, removalWarning } from '../../accounts/external-passwords.ts';
import type { Command, CommandCall, CommandResult, Host } from '../../kernel/feature.ts';
import { kernelOf, resourceOf } from '../kernel-of.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Resource } from '../../state/resources.ts';
import { createAccount } from '../../sessions/creation.ts';
import { endSessions, lockOut } from '../../sessions/expel.ts';
import { removeAccount } from '../../sessions/removal.ts';
import { StanzaError } from '../../stanzas/error.ts';
import type { FormField } from '../../stanzas/forms.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import {
  accountField,
  accountsField,
  accountsIn,
  addressesIn,
  adminCommand,
  formOf,
  noSuch,
  unknown,
} from './fields.ts';

const password: FormField = { var: 'password', type: 'text-private', label: 'Password', isRequired: true };
const again: FormField = { var: 'password-verify', type: 'text-private', label: 'Repeat the password' };

/** The stream error for a session that an administrator ends; the client may log in again. */
const ended: StreamErrorContent = { condition: 'undefined-condition', text: 'An administrator has ended the session.' };

type Outcome = Task<CommandResult | StanzaError>;

export const accountCommands: readonly Command[] = [
  adminCommand('add-user', 'Add an account', { form: formOf(accountField, password, again), run: add }),
  adminCommand('delete-user', 'Remove accounts', { form: formOf(accountsField), run: remove }),
  adminCommand('change-user-password', 'Change the password of an account', {
    form: formOf(accountField, password),
    run: changePassword,
  }),
  adminCommand('end-user-session', 'End sessions', {
    form: () => ({
      instructions: 'The address of an account ends all its sessions, an address with a resource only that one.',
      fields: [accountsField],
    }),
    run: end,
  }),
];

function* add(host: Host, call: CommandCall): Outcome {
  const accounts = accountsIn(host, call);
  if (accounts instanceof StanzaError) return accounts;
  const [account] = accounts;
  const [chosen = ''] = call.values.get('password') ?? [];
  const [repeated = ''] = call.values.get('password-verify') ?? [];
  if (repeated !== '' && repeated !== chosen) return new StanzaError('not-acceptable', 'The two passwords differ.');
  const credentials = yield* credentialsOf(chosen);
  if (credentials instanceof StanzaError) return credentials;
  const isNew = yield* createAccount(host, account, credentials);
  if (!isNew) return new StanzaError('conflict', `The account ${account} already exists.`);
  const note = `Created the account ${account}.`;
  const external = externalPasswords(host.config);
  return external === undefined ? { note } : { note: `${note} ${external}`, isWarning: true };
}

function* changePassword(host: Host, call: CommandCall): Outcome {
  const external = externalPasswords(host.config);
  if (external !== undefined) return new StanzaError('not-allowed', external);
  const accounts = accountsIn(host, call);
  if (accounts instanceof StanzaError) return accounts;
  const [account] = accounts;
  const credentials = yield* credentialsOf(call.values.get('password')?.[0] ?? '');
  if (credentials instanceof StanzaError) return credentials;
  const { home } = kernelOf(host);
  const note = `Changed the password of ${account}. Its sessions have ended.`;
  if (home?.owns(account) === false)
    return (yield* home.askAt(account, { type: 'account.rekey', account, credentials }))
      ? { note }
      : unknown([account]);
  if (!(yield* ask({ op: 'credentials.write', account, credentials }))) return unknown([account]);
  // An administrator who changes their own password keeps the current session (XEP-0077 §3.3).
  return { note, afterwards: () => lockOut(kernelOf(host), account, ownClient(call, account)) };
}

/** The client that runs the command, if it is one of this account's. */
const ownClient = ({ resource }: CommandCall, account: BareJid): Resource | undefined =>
  resource?.account.jid === account ? resourceOf(resource) : undefined;

/** Removes the named accounts that exist, even if others don't. */
function* remove(host: Host, call: CommandCall): Outcome {
  const accounts = accountsIn(host, call);
  if (accounts instanceof StanzaError) return accounts;
  const kernel = kernelOf(host);
  const removed: BareJid[] = [];
  for (const account of accounts) {
    if (kernel.home?.owns(account) === false) {
      if (yield* kernel.home.askAt(account, { type: 'account.remove', account })) removed.push(account);
      continue;
    }
    if (!(yield* removeAccount(kernel, account, ownClient(call, account)))) continue;
    removed.push(account);
    // The administrator's own sessions end only after the result is sent.
    if (account !== call.from.bare) host.expel(account);
  }
  if (removed.length === 0) return unknown(accounts);
  const result = resultOf('Removed', removed, accounts);
  const warning = removalWarning(host.config);
  return {
    ...(warning === undefined ? result : { note: `${result.note} ${warning}`, isWarning: true }),
    afterwards: () => void (removed.includes(call.from.bare) && host.expel(call.from.bare)),
  };
}

function* end(host: Host, call: CommandCall): Outcome {
  const addresses = addressesIn(host, call);
  if (addresses instanceof StanzaError) return addresses;
  const kernel = kernelOf(host);
  const { home } = kernel;
  const nameOf = ({ full, bare }: Jid): string => full ?? bare;
  const there: Jid[] = [];
  for (const address of addresses) {
    if (
      home?.has(address) === false
        ? yield* home.askAt(address.bare, { type: 'admin.dismiss', address: nameOf(address) })
        : isThere(kernel, address)
    )
      there.push(address);
  }
  if (there.length === 0)
    return new StanzaError('item-not-found', `No session of ${addresses.map(nameOf).join(', ')} is open.`);
  const note = `Ended the sessions of ${there.map(nameOf).join(', ')}.`;
  return { note, afterwards: () => there.forEach((address) => dismiss(kernel, address)) };
}

/** Ends the sessions that this core has of an address.
 *  @returns false when there is none */
export function dismiss(kernel: Kernel, address: Jid): boolean {
  const wasThere = isThere(kernel, address);
  if (wasThere) endSession(kernel, address);
  return wasThere;
}

function isThere(kernel: Kernel, { bare, resource }: Jid): boolean {
  const resources = kernel.accounts.get(bare)?.resources;
  return resources !== undefined && (resource === undefined ? resources.size > 0 : resources.has(resource));
}

function endSession(kernel: Kernel, { bare, resource: name }: Jid): void {
  const resource = name === undefined ? undefined : kernel.accounts.get(bare)?.resources.get(name);
  if (resource !== undefined) kernel.dismiss(resource, ended);
  else if (name === undefined) endSessions(kernel, bare, ended);
}

function resultOf(deed: string, done: readonly string[], wanted: readonly string[]): CommandResult {
  const others = wanted.filter((each) => !done.includes(each));
  const note = `${deed} ${done.join(', ')}.`;
  return others.length === 0 ? { note } : { note: `${note} ${noSuch(others)}`, isWarning: true };
}
