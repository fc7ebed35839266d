/** The server is administered from any client that knows commands. Spec: XEP-0133. Not here: how a command is run
 *  (commands/commands.ts), the same from the command line (src/cli/commands/account.ts). @module */
import type { CoreConfig } from '../../../config/config.ts';
import type { Feature } from '../../../kernel/feature.ts';
import { parseBare } from '../../../stanzas/jid.ts';
import { NS } from '../../../xml/namespaces.ts';
import { accountCommands, disablingCommands } from './accounts.ts';
import { announcements } from './announcements.ts';
import { overviewCommands } from './overview.ts';
import { roomCommands } from './rooms.ts';

/** The extension for administrators; a core has it when its configuration has `admins`.
 *  @throws Error when one of them can't have an account here */
export function administration({ admins = [], domain, rooms }: CoreConfig): Feature {
  const stranger = admins.find((admin) => parseBare(admin) !== admin || !admin.endsWith(`@${domain}`));
  if (stranger !== undefined) throw new Error(`'${stranger}' (admins) is not the address of an account at ${domain}`);
  const { passed, commands } = announcements();
  return {
    name: 'administration',
    serverFeatures: [NS.reporting],
    ...(passed && { passed }),
    commands: [
      ...accountCommands,
      ...disablingCommands,
      ...overviewCommands,
      ...commands,
      ...(rooms === undefined ? [] : roomCommands),
    ],
  };
}
