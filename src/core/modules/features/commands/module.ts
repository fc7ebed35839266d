/** Gives a core the administration and the menu of all commands, at its start and after a reload. Not here: how a
 *  command runs (commands.ts). @module */
import type { CoreConfig } from '../../../config/config.ts';
import type { Feature } from '../../../kernel/feature.ts';
import type { Module } from '../../../kernel/modules.ts';
import { administration } from '../administration/administration.ts';
import { invitationCommands } from '../invitations/commands.ts';
import { commands } from './commands.ts';
import { operationCommands } from './operations.ts';

const hasAdmins = ({ admins = [] }: CoreConfig): boolean => admins.length > 0;

/** @throws Error when an administrator can't have an account here */
function commandFeaturesOf(config: CoreConfig, fixed: readonly Feature[]): readonly Feature[] {
  const own = hasAdmins(config) ? [administration(config)] : [];
  const ofFeatures = [...fixed, ...own].flatMap((feature) => feature.commands ?? []);
  const menu = [...ofFeatures, ...invitationCommands(config), ...operationCommands(config)];
  return menu.length === 0 ? own : [...own, commands(menu)];
}

export function commandsModule(): Module {
  let present: { readonly hasAdmins: boolean; readonly features: readonly Feature[] } | undefined;
  return {
    answers: {
      reloadableFeatures(config, fixed) {
        const features = commandFeaturesOf(config, fixed);
        // The present extensions hold the commands in progress, so a reload keeps them unless `hasAdmins` changes.
        if (present?.hasAdmins !== hasAdmins(config)) present = { hasAdmins: hasAdmins(config), features };
        return present.features;
      },
    },
  };
}
