/** An administrator's login with her password. It goes through the server's authenticator and through the guard of
 *  other logins, so it has their delays and their lines in the log. @module */
import type { SaslFailureCondition } from '../../machines/vocabulary.ts';
import { grantFor, isInForce, type Grant } from '../core/accounts/grant.ts';
import { runTask } from '../core/store/run-task.ts';
import { networkOf } from '../runtime/address.ts';
import type { SaslChannel, SaslExchange, SaslOutcome } from '../runtime/authenticator.ts';
import { systemClock } from '../runtime/clock.ts';
import { LoginTurns } from '../runtime/driver/login-turns.ts';
import { LoginGuard } from '../runtime/logins/guard.ts';
import { accountOf } from '../runtime/sasl/identity.ts';
import type { ConsoleHost } from './host.ts';
import { Refusal } from './http.ts';
import { authenticate, passwordMechanisms } from './sasl-client.ts';

export interface LoginRequest {
  /** `juliet` or `juliet@domain`. */
  readonly account: string;
  readonly password: string;
  /** The client's IP address. */
  readonly address: string;
  /** Whether the client still waits for the answer. */
  readonly isWanted: () => boolean;
}

const wrong = 'The name or the password is wrong, or the account is not an administrator.';
const sentences: Readonly<Partial<Record<SaslFailureCondition, string>>> = {
  'account-disabled': 'This account is disabled.',
  'credentials-expired': 'The password has expired.',
};

export class PasswordLogin {
  readonly #host: ConsoleHost;
  readonly #guard: LoginGuard;
  readonly #channel: SaslChannel;
  /** Narrow, so that guesses at the console leave the thread pool to the logins of clients. */
  readonly #turns = new LoginTurns(2);

  constructor(host: ConsoleHost) {
    const { domain, mapAddress, loginProtection } = host;
    this.#host = host;
    this.#guard = new LoginGuard(loginProtection, host, systemClock);
    // The password has come over HTTPS or loopback.
    this.#channel = { domain, mapAddress, secure: true, insecurePlain: false, bindings: new Map() };
  }

  /** @throws (rejects) Refusal; another error when the store or the directory fails */
  async logIn(request: LoginRequest): Promise<Grant> {
    const { store, domain } = this.#host;
    const [, localpart, domainpart = ''] = /^(.*)@([^@]*)$/.exec(request.account) ?? [];
    const username = localpart !== undefined && domainpart.toLowerCase() === domain ? localpart : request.account;
    // Read before the check: a password that changes meanwhile must end this login too.
    const claimed = accountOf(username, this.#channel);
    const isAdmin = claimed !== undefined && this.#host.admins().includes(claimed);
    const before = isAdmin ? await runTask(store, grantFor(claimed, Date.now())) : undefined;
    const outcome = await this.#authenticate(username, request);
    if (outcome.type !== 'success') throw refusalOf(outcome);
    // With a directory, the first login creates the account.
    const isKnown = before?.account === outcome.account && (before.password !== '' || before.generation !== undefined);
    const grant = isKnown ? before : await runTask(store, grantFor(outcome.account, Date.now()));
    if (await runTask(store, isInForce(grant, this.#host.admins()))) return grant;
    throw new Refusal('not-authorized', wrong);
  }

  #authenticate(username: string, { password, address, isWanted }: LoginRequest): Promise<SaslOutcome> {
    const { authenticator, domain, mapAddress } = this.#host;
    const offered = authenticator.mechanisms(this.#channel);
    const mechanism = passwordMechanisms.find((name) => offered.includes(name));
    const inTurn = this.#turns.of(networkOf(address), isWanted);
    const exchange = mechanism && authenticator.begin(this.#channel, mechanism, inTurn);
    if (mechanism === undefined || exchange === undefined)
      throw new Refusal('feature-not-implemented', 'The console needs PLAIN or a SCRAM mechanism without -PLUS.');
    const attempt = { address, domain, mapAddress, mechanism, usesToken: false };
    const guarded = this.#guard.guard(this.#forAdminsOnly(exchange), attempt);
    return authenticate(guarded, mechanism, { username, password }, inTurn);
  }

  /** An ordinary user's right password fails like a wrong one, so the console confirms nobody's guess. */
  #forAdminsOnly(exchange: SaslExchange): SaslExchange {
    return {
      respond: async (data) => {
        const outcome = await exchange.respond(data);
        const isRefused = outcome.type === 'success' && !this.#host.admins().includes(outcome.account);
        return isRefused ? { type: 'failure', condition: 'not-authorized' } : outcome;
      },
    };
  }
}

function refusalOf(outcome: SaslOutcome): Refusal {
  if (outcome.type !== 'failure') return new Refusal('not-authorized', wrong);
  if (outcome.condition === 'temporary-auth-failure')
    return new Refusal('resource-constraint', outcome.text ?? 'Try again later.');
  return new Refusal('not-authorized', sentences[outcome.condition] ?? wrong);
}
