/** The note that a server with the key `ldap` leaves in its data directory. A command that is given only that
 *  directory learns from it that the passwords which it stores may open nothing. @module */
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Config } from '../../config/config.ts';

const fileIn = (data: string): string => join(data, 'uses-ldap');

/** Writes the note, or removes it for a server without the key.
 *  @throws (rejects) when the directory can't be written */
export const updateLdapNote = ({ data, ldap }: Config): Promise<void> =>
  ldap === undefined ? rm(fileIn(data), { force: true }) : writeFile(fileIn(data), '', { mode: 0o600 });

/** The warning for new accounts, where the note says more than the command's configuration. */
export const ldapNoteWarning = ({ data, ldap }: Config): string | undefined =>
  ldap === undefined && existsSync(fileIn(data))
    ? "The server had the key ldap at its last start. While it has, an account can't log in unless the directory has "
      + 'an enabled entry for it. Give --config to have that checked.'
    : undefined;
