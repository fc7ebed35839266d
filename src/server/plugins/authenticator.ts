/** The authenticator of a plugin: what it changes in the configuration, and its time limit. @module */
import type { Config } from '../../config/config.ts';
import { PluginFailure } from '../../core/kernel/plugin-failure.ts';
import type { Store } from '../../core/store/store.ts';
import type { Authenticator, InTurn } from '../../runtime/authenticator.ts';
import { defaultLimits, longLoginLimits } from '../../runtime/limits.ts';
import { within } from '../calls/deadline.ts';
import { isAuthenticator, type AuthenticatorOption } from './extensions.ts';
import { copyMembers } from './guard.ts';

const checkSeconds = 10;

/** Makes a plugin's authenticator. Few passwords are checked at a time, so without a limit a backend that has once
 *  been silent would keep everybody out until a restart.
 *  @throws PluginFailure */
export function authenticatorOf(plugin: string, given: AuthenticatorOption, store: Store): Authenticator {
  const fail = (error: unknown): never => {
    throw new PluginFailure(plugin, 'authenticator', error);
  };
  const blaming = <T>(call: () => T): T => {
    try {
      const result = call();
      return result instanceof Promise ? (result.catch(fail) as T) : result;
    } catch (error) {
      return fail(error);
    }
  };
  const made = blaming(() => (typeof given === 'function' ? given(store) : given));
  // The promise of an `async` function is refused below, and its rejection must not end the process.
  if (made instanceof Promise) made.catch(() => {});
  if (!isAuthenticator(made)) fail('the function must return an Authenticator, and no promise');
  return {
    ...copyMembers(
      made,
      (_name, method) =>
        (...args) =>
          blaming(() => method(...args)),
    ),
    begin(channel, mechanism, inTurn = (task) => task(), agent) {
      const limited: InTurn = (task) =>
        inTurn(() => within(1_000 * checkSeconds, task(), `it has not answered in ${checkSeconds} seconds`));
      const exchange = blaming(() => made.begin(channel, mechanism, limited, agent));
      return exchange && { respond: (data) => blaming(() => exchange.respond(data)) };
    },
  };
}

/** The configuration for logins that a plugin decides. An invited user would choose a password that the plugin knows
 *  nothing of, unless the operator lets users register; and a password may be a long token. */
export function withPluginLogins(config: Config): Config {
  const { invitations, registration, limits } = config;
  const hasUsualLimit = limits.maxStanzaBytesUnauthenticated === defaultLimits.maxStanzaBytesUnauthenticated;
  return {
    ...config,
    ...(invitations && !registration && { invitations: { ...invitations, enabled: false } }),
    ...(hasUsualLimit && { limits: { ...limits, ...longLoginLimits } }),
  };
}
