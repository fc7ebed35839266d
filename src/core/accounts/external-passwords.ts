/** The rule for servers whose passwords are in a directory: nobody sets one here. @module */
import type { CoreConfig } from '../config.ts';

/** Why a password that is set here has no effect; undefined where it has. */
export const externalPasswords = (config: Pick<CoreConfig, 'hasExternalPasswords'>): string | undefined =>
  config.hasExternalPasswords === true
    ? 'Logins are checked by the directory of the key ldap, so the password has to be set there.'
    : undefined;
