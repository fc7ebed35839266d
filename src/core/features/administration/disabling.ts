/** Administrators disable accounts and enable them again. Spec: XEP-0133 §4.3, §4.4. Not here: the mark in the store
 *  (accounts/disabled.ts). @module */
import { writeDisabled } from '../../accounts/disabled.ts';
import { writeLockout } from '../../accounts/lockout.ts';
import type { Command, CommandCall, CommandResult, Host } from '../../kernel/feature.ts';
import { lockOut } from '../../sessions/expel.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { kernelOf } from '../kernel-of.ts';
import { accountsField, accountsIn, adminCommand, formOf, unknown } from './fields.ts';

export const disablingCommands: readonly Command[] = [
  adminCommand('disable-user', 'Disable accounts', {
    form: formOf(accountsField),
    run: (host, call) => setDisabled(host, call, true),
  }),
  adminCommand('reenable-user', 'Enable accounts again', {
    form: formOf(accountsField),
    run: (host, call) => setDisabled(host, call, false),
  }),
];

function* setDisabled(host: Host, call: CommandCall, isDisabled: boolean): Task<CommandResult | StanzaError> {
  const accounts = accountsIn(host, call);
  if (accounts instanceof StanzaError) return accounts;
  if (isDisabled && accounts.includes(call.from.bare))
    return new StanzaError('not-allowed', "You can't disable your own account.");
  for (const account of accounts) if (!(yield* ask({ op: 'account.read', account })).exists) return unknown([account]);
  const kernel = kernelOf(host);
  for (const account of accounts) {
    yield* ask(writeDisabled(account, isDisabled));
    if (!isDisabled) continue;
    // The console's sessions must not work again when the account is enabled.
    yield* ask(writeLockout(account, host.at));
    if (kernel.home?.owns(account) !== false) lockOut(kernel, account, undefined, isDisabled);
    else yield* kernel.home.askAt(account, { type: 'account.bar', account, isDisabled });
  }
  return { note: `${isDisabled ? 'Disabled' : 'Enabled'} ${accounts.join(', ')}.` };
}
