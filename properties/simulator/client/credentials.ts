/** The tokens and JWTs of one device, and what each of them stands for. Not here: how they are shown (login.ts).
 *  @module */
import type { Credential } from '../specification/log.ts';
import { jwtFor } from './login.ts';
import type { LoginOutcome, LoginRequest } from './login.ts';

interface Held {
  readonly secret: string;
  readonly credential: Credential;
}

export class Credentials {
  readonly #account: string;
  readonly #device: string;
  readonly #jwtSeconds: number | undefined;
  #token: Held | undefined;
  /** The JWT of the last login, and a fresh one. */
  #jwts: readonly Held[] = [];

  /** @param jwtSeconds how long the device's JWTs last; it has a password without them */
  constructor(account: string, device: string, jwtSeconds: number | undefined) {
    this.#account = account;
    this.#device = device;
    this.#jwtSeconds = jwtSeconds;
  }

  /** Every credential with which the login that has begun last may succeed, but the password. */
  get all(): readonly Credential[] {
    return [this.#token ?? [], this.#jwts].flat().map(({ credential }) => credential);
  }

  /** What a login shows. Like real clients, it tries what it had before it gets something new.
   *  @param clock the server's time of day, in milliseconds since the epoch */
  begin(clock: number): Pick<LoginRequest, 'token' | 'jwts'> {
    const [account, token] = [this.#account, this.#token?.secret];
    if (this.#jwtSeconds === undefined) return { token };
    const validUntil = (Math.floor(clock / 1_000) + this.#jwtSeconds) * 1_000;
    const credential = { account, validUntil, endsLogin: true };
    const fresh = { secret: jwtFor(account, clock, validUntil), credential };
    this.#jwts = [...(token === undefined ? this.#jwts.slice(0, 1) : []), fresh];
    return { token, jwts: this.#jwts.map(({ secret }) => secret) };
  }

  /** @param secret undefined for the password */
  accept(secret: string | undefined): Credential {
    const held = [this.#token ?? [], this.#jwts].flat().find((each) => each.secret === secret);
    this.#jwts = this.#jwts.filter((each) => each === held);
    return held?.credential ?? { account: this.#account };
  }

  /** Keeps a new token. One that stands for a JWT ends with that, whatever the server says of it. */
  keep({ token, tokenExpiry }: LoginOutcome, basis: Credential, readAt: number): void {
    if (token === undefined || tokenExpiry === undefined) return;
    const validUntil = basis.endsLogin === true ? basis.validUntil : tokenExpiry;
    this.#token = { secret: token, credential: { ...basis, validUntil, token: { device: this.#device, readAt } } };
  }
}
