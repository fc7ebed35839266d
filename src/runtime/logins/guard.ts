/** What happens around the SASL exchanges of any authenticator: logins and failures are logged, failures delay later
 *  attempts, and disabled accounts are refused. Spec: XEP-0205 §4.2, RFC 6120 §6.5.2. Not here: the length of a delay
 *  (throttle.ts). docs/examples/fail2ban-filter.conf depends on the log line of a failure. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store } from '../../core/store/store.ts';
import { networkOf } from '../address.ts';
import type { SaslExchange, SaslOutcome } from '../authenticator.ts';
import type { Clock } from '../clock.ts';
import type { Log } from '../log.ts';
import type { Realm } from '../sasl/identity.ts';
import { claimedAccount } from './claimed-account.ts';
import { unlessDisabled } from './disabled.ts';
import { KnownNetworks } from './known-networks.ts';
import type { Standing } from './known-networks.ts';
import { loginThrottle } from './throttle.ts';
import type { CountAttempt, ThrottleOptions } from './throttle.ts';

/** How logins are protected against guessing. */
export interface LoginProtection extends ThrottleOptions {
  /** The key for the hashes of users' addresses in the store: unpredictable, and the same from start to start. */
  readonly secret: string;
  /** The counter of failures, where several processes share one. By default this process counts its own. */
  readonly count?: CountAttempt;
}

/** One SASL exchange, as the guard knows it. */
export interface LoginAttempt extends Realm {
  /** The client's IP address. */
  readonly address: string;
  readonly mechanism: string;
  /** A token can't be guessed, so such a login is neither delayed nor counted. */
  readonly usesToken: boolean;
  /** The only account that the core will let in on this stream, if the stream's header names one. */
  readonly from?: string | undefined;
}

type Verdict = Exclude<SaslOutcome, { type: 'challenge' }>;
type Claim = LoginAttempt & { readonly account: BareJid | undefined; readonly standing: Standing };

const refusal: Verdict = {
  type: 'failure',
  condition: 'temporary-auth-failure',
  text: 'There have been too many failed logins. Try again later.',
};

export class LoginGuard {
  readonly #store: Store;
  readonly #log: Log;
  readonly #clock: Clock;
  readonly #maxDelayMs: number;
  readonly #count: CountAttempt;
  readonly #known: KnownNetworks;

  constructor(protection: LoginProtection, { store, log }: { readonly store: Store; readonly log: Log }, clock: Clock) {
    this.#store = store;
    this.#log = log;
    this.#clock = clock;
    this.#maxDelayMs = protection.maxDelayMs;
    this.#count = protection.count ?? loginThrottle(protection, () => clock.now());
    this.#known = new KnownNetworks(store, protection.secret);
  }

  /** Wraps an exchange. The result rejects when the exchange does, or the store fails. */
  guard(exchange: SaslExchange, attempt: LoginAttempt): SaslExchange {
    let claim: Claim = { ...attempt, account: undefined, standing: 'unknown' };
    let keys: readonly string[] | undefined;
    return {
      respond: async (data) => {
        if (keys === undefined || (claim.account === undefined && data !== undefined)) {
          claim = await this.#claimOf(attempt, data ?? '');
          keys = keysOf(claim);
          // Refusing here spares the authenticator, which may hash a password or ask a directory.
          if ((await this.#count(keys, false)) === 'refused') return this.#refuse(claim);
        }
        const startedAt = this.#clock.now();
        const outcome = await exchange.respond(data);
        if (outcome.type === 'challenge' || isUndecided(outcome)) return outcome;
        const delayMs = await this.#count(keys, outcome.type === 'failure' && outcome.isAuthentic !== true);
        if (delayMs === 'refused') {
          // The password has been checked, and a right one may take longer: the time of the answer must not show that.
          await this.#sleep(startedAt + this.#maxDelayMs - this.#clock.now());
          return this.#refuse(claim);
        }
        const verdict = await this.#conclude(outcome, claim);
        await this.#sleep(delayMs);
        return verdict;
      },
    };
  }

  async #claimOf(attempt: LoginAttempt, data: string): Promise<Claim> {
    const account = claimedAccount(attempt.mechanism, data, attempt);
    if (account === undefined || attempt.usesToken) return { ...attempt, account, standing: 'unknown' };
    return { ...attempt, account, standing: await this.#known.standingOf(account, networkOf(attempt.address)) };
  }

  async #conclude(verdict: Verdict, claim: Claim): Promise<Verdict> {
    const { address, mechanism, account: claimed, standing, from } = claim;
    if (verdict.type === 'failure') {
      const facts = { address, account: claimed, mechanism, condition: verdict.condition };
      // Installed filters of fail2ban match the whole line of a failure, so its reason has a line of its own.
      if (verdict.isAuthentic === true || verdict.text !== undefined)
        this.#log.info({ ...facts, reason: verdict.text }, 'login refused');
      if (verdict.isAuthentic !== true) this.#log.info(facts, 'login failed');
      return verdict;
    }
    const { account } = verdict;
    const checked = await unlessDisabled(this.#store, verdict);
    if (checked.type === 'failure') {
      this.#log.info({ address, account, mechanism }, 'login refused: the account is disabled');
      return checked;
    }
    if (from !== undefined && from !== account) {
      this.#log.info({ address, account, mechanism }, 'login refused: the stream header names another account');
      // The core refuses it, since the form of that error depends on the stream.
      return verdict;
    }
    this.#log.info({ address, account, mechanism }, 'login succeeded');
    // Most logins come from a recent network, whose list need not be read again.
    if (standing === 'recent' && account === claimed) return verdict;
    this.#known.add(account, networkOf(address)).catch((error: unknown) => {
      this.#log.debug({ err: error, account }, 'the network of a login could not be stored');
    });
    return verdict;
  }

  #refuse({ address, account, mechanism }: Claim): Verdict {
    this.#log.warn({ address, account, mechanism }, 'login refused: too many failures');
    return refusal;
  }

  async #sleep(ms: number): Promise<void> {
    if (ms > 0) await new Promise<void>((resolve) => void this.#clock.setTimeout(resolve, ms).unref());
  }
}

/** An attempt from one of the user's own networks has a count of its own, which strangers elsewhere can't raise. */
function keysOf({ account, address, usesToken, standing }: Claim): readonly string[] {
  if (usesToken) return [];
  const network = networkOf(address);
  if (account === undefined) return [network];
  return standing === 'unknown' ? [network, account] : [`${account} ${network}`];
}

/** Whether the exchange has ended without judging the client. */
const isUndecided = (verdict: Verdict): boolean =>
  verdict.type === 'failure' && (verdict.condition === 'aborted' || verdict.condition === 'temporary-auth-failure');
