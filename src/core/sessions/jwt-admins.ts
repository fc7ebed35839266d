/** Denies an administrator's rights to logins by JWT, since any user of the application might choose her name. The
 *  verifier refuses such a login, but `admins` may change after it, or change at the account's home before the verifier
 *  knows. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig } from '../config/config.ts';
import type { Kernel } from '../kernel/kernel.ts';

/** Whether a login by JWT is that of an administrator.
 *  @param expiry when the login expires. With the key `jwt`, only a JWT and the login tokens issued for one set it. */
export const isAdminByJwt = (config: CoreConfig, account: BareJid, expiry: number | undefined): boolean =>
  config.hasJwtLogins === true && expiry !== undefined && config.admins?.includes(account) === true;

/** Ends the streams that have logged in by JWT as a user who is now an administrator (RFC 6120 §4.9.3.16). */
export function endAdminsByJwt(kernel: Kernel): void {
  const text = 'An administrator logs in with a password, not with a token.';
  for (const stream of [...kernel.streams.values()])
    if (stream.account !== undefined && isAdminByJwt(kernel.config, stream.account, stream.loginExpiry))
      kernel.wiring.stream(stream, { type: 'stream.failed', condition: 'reset', text });
}
