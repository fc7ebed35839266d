/** Checks a JWT that a client has sent in place of a password. Spec: RFC 7519 §7.2, RFC 8725 §3. Not here: what ends
 *  when it expires (../driver/performer.ts, ../sasl/tokens.ts). @module */
import { hash } from 'node:crypto';
import { decodeProtectedHeader, errors, jwtVerify, type JWTPayload, type ProtectedHeaderParameters } from 'jose';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { OnRevoked } from '../authenticator.ts';
import type { BearerProof, BearerVerifier } from '../sasl/bearer.ts';
import { failure, type Failure } from '../sasl/exchange.ts';
import { longestToken } from '../sasl/password.ts';
import { audienceFault, type AudienceRules } from './audience.ts';
import type { KeyCache } from './key-cache.ts';
import type { VerificationKey } from './keys.ts';
import { nameFault, verificationFault, type NameRules } from './names.ts';

export interface JwtRules extends NameRules, AudienceRules {
  readonly issuer: string;
  readonly maxTokenBytes?: number;
  readonly algorithms: readonly string[];
  readonly graceSeconds: number;
}

/** What the verifier needs of the server's accounts. */
export interface JwtAccounts {
  isAdmin(account: BareJid): Promise<boolean>;
  /** Creates the account unless it exists, or refuses the token.
   *  @param issuedAt in milliseconds since the epoch; undefined if the token doesn't say */
  admit(account: BareJid, issuedAt: number | undefined): Promise<Failure | undefined>;
}

interface Verified {
  readonly claims: JWTPayload;
  readonly key: VerificationKey;
}

/** How far the issuer's clock may be ahead, for `nbf` and `iat`. An expiry gets no tolerance. */
const clockToleranceSeconds = 60;
/** A larger `exp` was meant in milliseconds, and would be valid for 30,000 years. */
const latestExpiry = 1e12;

/** The refusal of a token with a good signature. */
const refusal = (text: string, condition: Failure['condition'] = 'not-authorized'): Failure => ({
  ...failure(condition, text),
  isAuthentic: true,
});
const expired = refusal('The token has expired.', 'credentials-expired');
const unavailable = failure('temporary-auth-failure', "The keys for tokens can't be loaded. Try again later.");

export class JwtVerifier implements BearerVerifier {
  readonly graceMs: number;
  readonly #rules: JwtRules;
  readonly #keys: KeyCache;
  readonly #accounts: JwtAccounts;
  readonly #now: () => number;
  /** The listeners of the open logins, by signer. */
  readonly #logins = new Map<string, Set<(text: string) => void>>();

  /** @param now the time of day, in milliseconds since the epoch */
  constructor(rules: JwtRules, keys: KeyCache, accounts: JwtAccounts, now = (): number => Date.now()) {
    this.#now = now;
    this.graceMs = rules.graceSeconds * 1000;
    this.#rules = rules;
    this.#keys = keys;
    this.#accounts = accounts;
  }

  recognizes(text: string): boolean {
    return typeof headerOf(text.trim()).alg === 'string';
  }

  async verify(account: BareJid, token: string): Promise<BearerProof | Failure> {
    const { maxTokenBytes = longestToken } = this.#rules;
    const bytes = Buffer.byteLength(token);
    if (bytes > maxTokenBytes)
      return failure('not-authorized', `The token has ${bytes} bytes, and jwt.maxTokenBytes is ${maxTokenBytes}.`);
    const verified = await this.#verifyWithAnyKey(token.trim());
    if ('condition' in verified) return verified;
    const { exp = 0, iat = Infinity } = verified.claims;
    const expiry = Math.floor(exp * 1000);
    if (exp >= latestExpiry) return refusal('The token\'s claim "exp" must be in seconds.');
    if (expiry <= this.#now()) return expired;
    const fault =
      audienceFault(verified.claims, this.#rules)
      ?? nameFault(verified.claims, account, this.#rules)
      ?? verificationFault(verified.claims, this.#rules);
    if (fault !== undefined) return refusal(fault);
    // An administrator can make passwords and API tokens, and any user of the application might choose her name.
    if (await this.#accounts.isAdmin(account))
      return refusal('An administrator logs in with a password, not with a token.');
    // A time in the future, as one in milliseconds is, would be later than every removal.
    const issuedAt = iat <= this.#now() / 1000 + clockToleranceSeconds ? Math.round(iat * 1000) : undefined;
    return (await this.#accounts.admit(account, issuedAt)) ?? { expiry, signer: this.#signerOf(verified.key) };
  }

  async trusts(account: BareJid, { signer }: BearerProof): Promise<boolean | Failure> {
    if (await this.#accounts.isAdmin(account)) return false;
    const isSigner = (key: VerificationKey): boolean => this.#signerOf(key) === signer;
    // Another process may have seen a newer key.
    if ((await this.#keys.current()).some(isSigner) || (await this.#keys.refresh()).some(isSigner)) return true;
    return this.#keys.problem === undefined ? false : unavailable;
  }

  onRevoked({ signer }: BearerProof): OnRevoked {
    return (listener) => {
      const listeners = this.#logins.getOrInsertComputed(signer, () => new Set());
      listeners.add(listener);
      return () => void listeners.delete(listener);
    };
  }

  /** Revokes the open logins whose keys are no longer in use. Known keys outlast an outage, and so do their logins.
   *  Never rejects. */
  async reviewLogins(): Promise<void> {
    // A login that begins during the load may rest on a newer key.
    const open = [...this.#logins].filter(([, listeners]) => listeners.size > 0);
    if (open.length === 0) return;
    const signers = new Set((await this.#keys.current()).map((key) => this.#signerOf(key)));
    for (const [signer, listeners] of open) {
      if (signers.has(signer)) continue;
      this.#logins.delete(signer);
      for (const listener of listeners) listener("The key of the login's token has been withdrawn.");
    }
  }

  async #verifyWithAnyKey(token: string): Promise<Verified | Failure> {
    const { alg = '', kid } = headerOf(token);
    if (!this.#rules.algorithms.includes(alg))
      return failure('not-authorized', "The token's algorithm is not among jwt.algorithms.");
    const fits = ({ id, algorithms }: VerificationKey): boolean =>
      algorithms.includes(alg) && (id === undefined || kid === undefined || id === kid);
    const verified =
      (await this.#verifyWith((await this.#keys.current()).filter(fits), token))
      ?? (await this.#verifyWith((await this.#keys.refresh()).filter(fits), token));
    if (verified !== undefined) return verified;
    if (this.#keys.problem !== undefined) return unavailable;
    return failure('not-authorized', `The token's signature matches no key of ${this.#keys.setting}.`);
  }

  /** @returns undefined if none of these keys has signed the token */
  async #verifyWith(keys: readonly VerificationKey[], token: string): Promise<Verified | Failure | undefined> {
    const { issuer, algorithms } = this.#rules;
    const options = {
      issuer,
      algorithms: [...algorithms],
      requiredClaims: ['exp'],
      clockTolerance: clockToleranceSeconds,
      currentDate: new Date(this.#now()),
    };
    for (const key of keys) {
      try {
        return { key, claims: (await jwtVerify(token, key.key, options)).payload };
      } catch (error) {
        if (!(error instanceof errors.JOSEError)) throw error;
        if (!(error instanceof errors.JWSSignatureVerificationFailed)) return failureOf(error);
      }
    }
    return undefined;
  }

  #signerOf({ fingerprint }: VerificationKey): string {
    const { issuer, audience, audienceClaim = 'aud', nameClaim, ignoreCase, emailNames } = this.#rules;
    // Defaults are left out, so that stored login tokens keep their signer.
    const optional = [...(audienceClaim === 'aud' ? [] : [audienceClaim]), ...(emailNames ? [{ emailNames }] : [])];
    const terms = JSON.stringify([fingerprint, issuer, audience, nameClaim, ignoreCase, ...optional]);
    return hash('sha256', terms, 'base64url').slice(0, 16);
  }
}

/** jose checks the claims only after the signature. */
function failureOf(error: errors.JOSEError): Failure {
  if (error instanceof errors.JWTExpired) return expired;
  if (!(error instanceof errors.JWTClaimValidationFailed)) return failure('not-authorized', 'The token is malformed.');
  if (error.claim === 'nbf') return refusal('The token is not valid yet.');
  const hint = error.claim === 'iss' ? ' It must equal jwt.issuer.' : '';
  return refusal(`The token's claim "${error.claim}" is ${error.reason === 'missing' ? 'missing' : 'wrong'}.${hint}`);
}

function headerOf(text: string): ProtectedHeaderParameters {
  try {
    return decodeProtectedHeader(text);
  } catch {
    return {};
  }
}
