/** The authenticator of a plugin or a program, under the rule for hooks: only a documented result admits, and there is
 *  a time limit. Not here: what it means for changes of passwords (src/core/accounts/changes.ts), and for health
 *  (../logins/login-problem.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { WithOwnLogins } from '../../config/config-logins.ts';
import type { Config } from '../../config/config.ts';
import { ignoredPassword } from '../../core/accounts/changes.ts';
import { isPromise, unanswered, wrongResult } from '../../core/kernel/hooks.ts';
import { PluginFailure } from '../../core/kernel/plugin-failure.ts';
import type { StanzaError } from '../../core/stanzas/error.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import type { Store } from '../../core/store/store.ts';
import { HourlyQuota } from '../../core/support/quota.ts';
import type { Authenticator, InTurn, SaslExchange, SaslOutcome } from '../../runtime/authenticator.ts';
import { defaultLimits, longLoginLimits } from '../../runtime/limits.ts';
import type { Log } from '../../runtime/log.ts';
import { LoginRecord } from '../logins/login-problem.ts';
import { Blame } from './blame.ts';
import { isAuthenticator, type AuthenticatorOption } from './extensions.ts';
import { withMethods, type Method } from './members.ts';

/** A program's check has as long as the client has to log in, since it may wait for a second factor. */
const pluginCheckMs = 10_000;

/** For each account. A trial tells whether the backend has that password, and must be slower than a login. */
const trialsPerHour = 60;

/** The methods that give names for the stream's features. One that fails offers nothing. */
const offers = new Set(['mechanisms', 'tokenMechanisms', 'upgrades']);

const areNames = (value: unknown): boolean => Array.isArray(value) && value.every((each) => typeof each === 'string');

function isOutcome(value: unknown): value is SaslOutcome {
  const { type, data, account, condition } = Object(value) as Record<string, unknown>;
  if (type === 'success') return typeof account === 'string' && parseJid(account)?.local !== undefined;
  return type === 'challenge' ? typeof data === 'string' : type === 'failure' && typeof condition === 'string';
}

/** The result of a method for which nobody can wait.
 *  @throws TypeError if it is not as expected */
function required<T>(method: string, value: T, isExpected: (value: T) => boolean, expected: string): T {
  if (!isPromise(value) && isExpected(value)) return value;
  // Its rejection must not end the process.
  if (isPromise(value)) value.then(undefined, () => {});
  throw wrongResult(method, expected, value);
}

/** The timer doesn't keep the process alive, since a check that hangs must not outlast a stop. */
function limited<T>(ms: number, result: T | Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`it has not answered in ${ms / 1_000} seconds`)), ms).unref();
    void Promise.resolve(result)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

export class OwnLogins {
  readonly authenticator: Authenticator;
  readonly record: LoginRecord;
  readonly #plugin: string | undefined;
  readonly #made: Authenticator;
  readonly #blame: Blame;
  readonly #loginMs: number;
  readonly #trials = new HourlyQuota(trialsPerHour);

  /** @param plugin the name of its file; undefined for a program
   *  @throws PluginFailure */
  constructor(
    plugin: string | undefined,
    given: AuthenticatorOption,
    { config, store, log }: { readonly config: Config; readonly store: Store; readonly log: Log },
  ) {
    this.#plugin = plugin;
    this.#blame = new Blame({ plugin }, log);
    this.#loginMs = Math.max(config.unauthenticatedTimeoutMs, config.slowLoginTimeoutMs ?? 0);
    this.record = new LoginRecord(plugin);
    try {
      const made = typeof given === 'function' ? given(store) : given;
      this.#made = required('the function', made, isAuthenticator, 'an Authenticator');
    } catch (error) {
      throw this.#failure(error);
    }
    this.authenticator = withMethods(this.#made, (name, method) => this.#guard(name, method));
  }

  /** The configuration for these logins. */
  configure(given: Config): Config & WithOwnLogins {
    const config = this.#plugin === undefined ? given : withPluginLogins(given);
    const { usesStoredPasswords } = this.#made;
    if (usesStoredPasswords === true) return config;
    if (usesStoredPasswords !== false) return { ...config, ownLogins: 'unknown' };
    // Where users choose passwords here, the check may read them from the store. Only a trial tells.
    const isChosenHere = config.registration || config.invitations?.enabled === true;
    return isChosenHere
      ? { ...config, ownLogins: 'unknown', tryPassword: this.#tryPassword }
      : { ...config, ownLogins: 'external' };
  }

  /** Logs in with a password, as a client would. */
  readonly #tryPassword = async (account: BareJid, password: string): Promise<StanzaError | null> => {
    if (!this.#trials.take(account, Date.now())) return unanswered;
    const at = account.lastIndexOf('@');
    const channel = { secure: true, insecurePlain: false, domain: account.slice(at + 1), bindings: new Map() };
    const message = Buffer.from(`\0${account.slice(0, at)}\0${password}`).toString('base64');
    try {
      const outcome = await this.authenticator.begin(channel, 'PLAIN')?.respond(message);
      if (outcome?.type === 'failure' && outcome.condition === 'temporary-auth-failure') return unanswered;
      return outcome?.type === 'success' && outcome.account === account ? null : ignoredPassword;
    } catch (error) {
      this.#blame.report('authenticator', error);
      return unanswered;
    }
  };

  #guard(name: string, method: Method): Method {
    if (name === 'begin') return (...args) => this.#begin(...(args as Parameters<Authenticator['begin']>));
    if (name === 'prepare') return (...args) => this.#prepare(() => method(...args));
    if (!offers.has(name)) return method;
    return (...args) => {
      try {
        return required(name, method(...args), areNames, 'a list of names');
      } catch (error) {
        this.#blame.report('authenticator', error);
        this.record.noteFailure();
        return [];
      }
    };
  }

  #begin(
    ...[channel, mechanism, inTurn = (task) => task(), agent]: Parameters<Authenticator['begin']>
  ): SaslExchange | undefined {
    // A check that hangs must give its place back, or a backend that has once been silent would keep everybody out.
    const checkMs = this.#plugin === undefined ? this.#loginMs : pluginCheckMs;
    const turn: InTurn = (task, work) => inTurn(() => limited(checkMs, task()), work);
    const reportMistake = (error: Error): void => this.#blame.report('authenticator', error);
    const isExchange = (value?: SaslExchange): boolean => value === undefined || typeof value?.respond === 'function';
    try {
      const begun = this.#made.begin({ ...channel, reportMistake }, mechanism, turn, agent);
      const exchange = required('begin', begun, isExchange, 'undefined or an object with respond');
      return exchange && { respond: (data) => this.#respond(() => exchange.respond(data)) };
    } catch (error) {
      return { respond: () => this.#respond(() => Promise.reject(error as Error)) };
    }
  }

  async #respond(respond: () => Promise<SaslOutcome>): Promise<SaslOutcome> {
    try {
      const outcome = required('respond', await limited(this.#loginMs, respond()), isOutcome, 'a SaslOutcome');
      this.record.note(outcome);
      return outcome;
    } catch (error) {
      this.record.noteFailure();
      throw this.#failure(error);
    }
  }

  async #prepare(call: () => unknown): Promise<void> {
    try {
      await call();
    } catch (error) {
      throw this.#failure(error);
    }
  }

  #failure(error: unknown): PluginFailure {
    return new PluginFailure({ plugin: this.#plugin }, 'authenticator', error);
  }
}

/** An invited user would choose a password that the plugin knows nothing of, unless the operator lets users register;
 *  and a password may be a long token. `createServer` has these as defaults. */
function withPluginLogins(config: Config): Config {
  const { invitations, registration, limits } = config;
  const hasUsualLimit = limits.maxStanzaBytesUnauthenticated === defaultLimits.maxStanzaBytesUnauthenticated;
  return {
    ...config,
    ...(invitations && !registration && { invitations: { ...invitations, enabled: false } }),
    ...(hasUsualLimit && { limits: { ...limits, ...longLoginLimits } }),
  };
}
