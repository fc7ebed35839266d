/** PLAIN with an application's bearer token in place of the password. Not here: their format (../jwt), which
 *  is loaded only where it is configured. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { OnRevoked, SaslChannel, SaslExchange } from '../authenticator.ts';
import { runExchange, type Failure } from './exchange.ts';
import { longestPassword } from './password.ts';
import { plain, type Prove } from './plain.ts';

/** What is remembered of a verified bearer token. It is no secret. */
export interface BearerProof {
  /** When the token expires, in milliseconds since the epoch. */
  readonly expiry: number;
  /** A fingerprint of the key that has signed it, and of the rules by which it was accepted. */
  readonly signer: string;
}

/** Checks bearer tokens. */
export interface BearerVerifier {
  /** For how many milliseconds after its token's expiry a login stays valid. */
  readonly graceMs: number;
  /** Whether a text has the form of a token. Any other is a password. */
  recognizes(text: string): boolean;
  /** Checks a token of any length, and creates the account if it is valid. */
  verify(account: BareJid, token: string): Promise<BearerProof | Failure>;
  /** Whether the signer of an earlier token is still trusted for this account; a failure if that can't be told now. */
  trusts(account: BareJid, proof: BearerProof): Promise<boolean | Failure>;
  /** Tells when the key of a token is withdrawn. */
  onRevoked(proof: BearerProof): OnRevoked;
}

/** What ends a login that rests on a bearer token. */
export interface LoginLimit {
  /** In milliseconds since the epoch. */
  readonly expiry: number;
  readonly onRevoked: OnRevoked;
}

export const limitOf = (verifier: BearerVerifier, proof: BearerProof): LoginLimit => ({
  expiry: proof.expiry + verifier.graceMs,
  onRevoked: verifier.onRevoked(proof),
});

/** Begins a PLAIN exchange that takes a token or a password. `proof` tells of the token, once one is verified. */
export function plainOrBearer(
  channel: SaslChannel,
  byPassword: Prove,
  verifier: BearerVerifier,
): SaslExchange & { proof(): BearerProof | undefined } {
  let proof: BearerProof | undefined;
  const prove: Prove = async (account, sent) => {
    if (!verifier.recognizes(sent)) return Buffer.byteLength(sent) <= longestPassword && byPassword(account, sent);
    const verdict = await verifier.verify(account, sent);
    if ('condition' in verdict) return verdict;
    proof = verdict;
    return true;
  };
  // The limit on elements bounds the message, and the verifier names its own limit when it refuses a token.
  const exchange = runExchange(plain(channel, prove, Infinity), Infinity);
  return {
    proof: () => proof,
    async respond(data) {
      const outcome = await exchange.respond(data);
      return outcome.type === 'success' && proof ? { ...outcome, ...limitOf(verifier, proof) } : outcome;
    },
  };
}
