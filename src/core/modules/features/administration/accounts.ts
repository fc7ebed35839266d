/** The commands with which administrators change accounts and end sessions. Spec: XEP-0133 §4.1, §4.2, §4.3, §4.4,
 *  §4.5, §4.7. Not here: the changes themselves (../../accounts/changes.ts). @module */
import type { BareJid, StreamErrorContent } from '../../../../../machines/vocabulary.ts';
import { addAccount, deleteAccount, setDisabled, setPassword, type Changed } from '../../../accounts/changes.ts';
import { credentialsOf } from '../../../accounts/passwords.ts';
import type { Command, CommandCall, CommandResult, Host } from '../../../kernel/feature.ts';
import { CoreChangeHost } from '../../../sessions/change-host.ts';
import { onlyAdmins } from '../commands/commands.ts';
import { kernelOf, resourceOf } from '../kernel-of.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { endSessions } from '../../../sessions/expel.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import type { FormField } from '../../../stanzas/forms.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import type { Task } from '../../../store/task.ts';
import { accountField, accountsField, accountsIn, addressesIn, adminCommand, formOf, unknown } from './fields.ts';

const password: FormField = { var: 'password', type: 'text-private', label: 'Password', isRequired: true };
const again: FormField = { var: 'password-verify', type: 'text-private', label: 'Repeat the password' };

/** The stream error for a session that an administrator ends; the client may log in again. */
const ended: StreamErrorContent = { condition: 'undefined-condition', text: 'An administrator has ended the session.' };

type Outcome = Task<CommandResult | StanzaError>;

type Run = (host: CoreChangeHost, accounts: readonly [BareJid, ...BareJid[]], values: CommandCall['values']) => Outcome;

/** A command with a rule of its own is not audited as a whole, so only the changes that are made get a record. */
const changeCommand = (node: string, name: string, fields: readonly FormField[], run: Run): Command =>
  adminCommand(node, name, {
    mayRun: onlyAdmins,
    form: formOf(...fields),
    *run(core, call) {
      const accounts = accountsIn(core, call);
      if (accounts instanceof StanzaError) return accounts;
      const host = new CoreChangeHost(kernelOf(core), call.resource && resourceOf(call.resource), call.from);
      const result = yield* run(host, accounts, call.values);
      return result instanceof StanzaError ? result : { ...result, afterwards: host.afterwards };
    },
  });

export const accountCommands: readonly Command[] = [
  changeCommand('add-user', 'Add an account', [accountField, password, again], add),
  changeCommand('delete-user', 'Remove accounts', [accountsField], remove),
  changeCommand('change-user-password', 'Change the password of an account', [accountField, password], changePassword),
  adminCommand('end-user-session', 'End sessions', {
    form: () => ({
      instructions: 'The address of an account ends all its sessions, an address with a resource only that one.',
      fields: [accountsField],
    }),
    run: end,
  }),
];

export const disablingCommands: readonly Command[] = [
  changeCommand('disable-user', 'Disable accounts', [accountsField], function* (host, accounts) {
    return resultOf(yield* setDisabled(host, accounts, true), `Disabled ${accounts.join(', ')}.`);
  }),
  changeCommand('reenable-user', 'Enable accounts again', [accountsField], function* (host, accounts) {
    return resultOf(yield* setDisabled(host, accounts, false), `Enabled ${accounts.join(', ')}.`);
  }),
];

function* add(...[host, [account], values]: Parameters<Run>): Outcome {
  const [chosen = ''] = values.get('password') ?? [];
  const [repeated = ''] = values.get('password-verify') ?? [];
  if (repeated !== '' && repeated !== chosen) return new StanzaError('not-acceptable', 'The two passwords differ.');
  const credentials = yield* credentialsOf(chosen);
  if (credentials instanceof StanzaError) return credentials;
  return resultOf(yield* addAccount(host, account, credentials), `Created the account ${account}.`);
}

function* changePassword(...[host, [account], values]: Parameters<Run>): Outcome {
  const credentials = yield* credentialsOf(values.get('password')?.[0] ?? '');
  if (credentials instanceof StanzaError) return credentials;
  const note = `Changed the password of ${account}. Its sessions have ended.`;
  return resultOf(yield* setPassword(host, account, credentials), note);
}

/** Removes the named accounts that exist, even if others don't. */
function* remove(host: CoreChangeHost, accounts: readonly BareJid[]): Outcome {
  const removed = new Map<BareJid, Changed>();
  for (const account of accounts) {
    const outcome = yield* deleteAccount(host, account);
    if (!(outcome instanceof StanzaError)) removed.set(account, outcome);
  }
  const missing = unknown(accounts.filter((account) => !removed.has(account)));
  const [first] = removed.values();
  if (first === undefined) return missing;
  const warning = [removed.size < accounts.length && missing.text, first.warning].filter(Boolean).join(' ');
  return resultOf(warning === '' ? {} : { warning }, `Removed ${[...removed.keys()].join(', ')}.`);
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

function resultOf(outcome: Changed | StanzaError, note: string): CommandResult | StanzaError {
  if (outcome instanceof StanzaError) return outcome;
  return outcome.warning === undefined ? { note } : { note: `${note} ${outcome.warning}`, isWarning: true };
}
