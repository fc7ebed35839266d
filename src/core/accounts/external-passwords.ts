/** The rules for servers whose passwords are in a directory: nobody sets one here, and the removal of an account shuts
 *  nobody out. @module */
import type { CoreConfig } from '../config.ts';

/** Why a password that is set here has no effect; undefined where it has. */
export const externalPasswords = (config: Pick<CoreConfig, 'hasExternalPasswords'>): string | undefined =>
  config.hasExternalPasswords === true
    ? 'Logins are checked by the directory of the key ldap, so the password has to be set there.'
    : undefined;

/** What whoever removes an account has to be told; undefined where the removal shuts its user out. */
export const removalWarning = (config: Pick<CoreConfig, 'hasExternalPasswords'>): string | undefined =>
  config.hasExternalPasswords === true
    ? 'A user whom the directory of the key ldap still accepts can log in again, even if the account was disabled. '
      + 'To prevent that, disable the entry there, or add the account again and disable it.'
    : undefined;
