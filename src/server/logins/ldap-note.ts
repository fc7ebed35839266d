/** The note that a server with the key `ldap`, or with an authenticator of a plugin or a program, leaves in its data
 *  directory. A command learns from it that the passwords which it stores may open nothing. @module */
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { WithOwnLogins } from '../../config/config-logins.ts';
import type { Config } from '../../config/config.ts';

const fileIn = (data: string, source: 'ldap' | 'authenticator' = 'ldap'): string => join(data, `uses-${source}`);

/** Writes the note that applies, and removes the other.
 *  @throws (rejects) when the directory can't be written */
export async function updateLoginNotes({ data, ldap, ownLogins }: Config & WithOwnLogins): Promise<void> {
  const update = (file: string, applies: boolean): Promise<void> =>
    applies ? writeFile(file, '', { mode: 0o600 }) : rm(file, { force: true });
  await update(fileIn(data), ldap !== undefined);
  await update(fileIn(data, 'authenticator'), ownLogins !== undefined);
}

/** The configuration for a command without a running server. A command runs no plugin, and the next start may be
 *  without one, so it only warns. */
export const withNotedLogins = (config: Config): Config & WithOwnLogins =>
  existsSync(fileIn(config.data, 'authenticator')) ? { ...config, ownLogins: 'unknown' } : config;

/** The warning for new accounts, where the note says more than the command's configuration. */
export const ldapNoteWarning = ({ data, ldap }: Config): string | undefined =>
  ldap === undefined && existsSync(fileIn(data))
    ? "The server had the key ldap at its last start. While it has, an account can't log in unless the directory has "
      + 'an enabled entry for it. Give --config to have that checked.'
    : undefined;
