/** Keeps an administrator's rights from the logins by a JWT: any user of the application might choose her name. The
 *  verifier refuses such a login, but `admins` may change later, or at the account's home first. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig } from '../config/config.ts';
import type { Kernel } from '../kernel/kernel.ts';

/** @param expiry of the login. With the key `jwt`, only a JWT and the login tokens that stand for one have it. */
export const isAdminByJwt = (config: CoreConfig, account: BareJid, expiry: number | undefined): boolean =>
  config.hasJwtLogins === true && expiry !== undefined && config.admins?.includes(account) === true;

/** Ends the streams that a new configuration would make an administrator's (RFC 6120 §4.9.3.16). */
export function endAdminsByJwt(kernel: Kernel): void {
  const text = 'An administrator logs in with a password, not with a token.';
  for (const stream of [...kernel.streams.values()])
    if (stream.account !== undefined && isAdminByJwt(kernel.config, stream.account, stream.loginExpiry))
      kernel.wiring.stream(stream, { type: 'stream.failed', condition: 'reset', text });
}
