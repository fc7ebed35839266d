/** The extensions that a core has because of its configuration, at its start and after a change. Not here: those that
 *  the caller passes (all.ts). @module */
import type { CoreConfig, ReloadableConfig } from '../../config/config.ts';
import type { Feature } from '../../kernel/feature.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { administration } from './administration/administration.ts';
import { archive } from './archive.ts';
import { calls } from './calls.ts';
import { commands } from './commands/commands.ts';
import { operationCommands } from './commands/operations.ts';
import { invitationCommands } from './invitations/commands.ts';
import { invitations } from './invitations/invitations.ts';
import { pep } from './pep/pep.ts';
import { presenceReports } from './privileges/reports.ts';
import { push } from './push/push.ts';
import { retrieval } from './retrieval/retrieval.ts';
import { strangers } from './strangers.ts';

/** The given extensions, and those that the configuration switches on for the whole life of a core. */
export function withStandard(config: CoreConfig, given: readonly Feature[]): readonly Feature[] {
  return [
    // First, so that a registration with an invitation is not taken for an open one.
    ...(config.invitations === undefined ? [] : [invitations(config, given)]),
    ...given,
    ...(config.offlineRanges === true ? [retrieval] : []),
    ...(config.archive === undefined || config.archive.accounts === false ? [] : [archive]),
    ...(config.pubsub === undefined ? [] : [pep(config.pubsub)]),
    ...(config.push === true ? [push] : []),
    ...(config.calls === undefined ? [] : [calls(config.calls)]),
    ...(config.strangerMessagesPerHour === undefined ? [] : [strangers]),
    ...presenceReports(config),
  ];
}

const hasAdmins = ({ admins = [] }: CoreConfig): boolean => admins.length > 0;

/** Adds administration where there are administrators, and the menu of all commands. */
export function withCommands(config: CoreConfig, fixed: readonly Feature[]): readonly Feature[] {
  const all = hasAdmins(config) ? [...fixed, administration(config)] : fixed;
  const own = [...invitationCommands(config), ...operationCommands(config)];
  const menu = [...all.flatMap((feature) => feature.commands ?? []), ...own];
  return menu.length === 0 ? all : [...all, commands(menu)];
}

/** Gives a running core other values.
 *  @param fixed what {@link withStandard} gave
 *  @throws Error when an administrator can't have an account here; then nothing has changed */
export function reconfigure(kernel: Kernel, fixed: readonly Feature[], changes: ReloadableConfig): void {
  const config = { ...kernel.config, ...changes };
  const features = withCommands(config, fixed);
  // Commands in progress live in the present menu. The copy makes the capabilities' hash be computed again.
  kernel.reconfigure(config, hasAdmins(config) === hasAdmins(kernel.config) ? [...kernel.features] : features);
}
