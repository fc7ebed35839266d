/** The real verifier of JWTs in a simulated process. It stands in for src/server/logins/start-jwt.ts, which has the
 *  real clock. @module */
import type { JwtSettings } from '../../../src/config/settings.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { systemClock } from '../../../src/runtime/clock.ts';
import { KeyCache } from '../../../src/runtime/jwt/key-cache.ts';
import { keySourceOf } from '../../../src/runtime/jwt/key-sources.ts';
import { JwtVerifier, type JwtAccounts } from '../../../src/runtime/jwt/verifier.ts';
import type { BearerVerifier } from '../../../src/runtime/sasl/bearer.ts';
import type { ChangedServer } from '../../../src/server/changes/change-host.ts';
import { admitByJwt } from '../../../src/server/logins/jwt-accounts.ts';
import type { EventLoop } from './event-loop.ts';

/** A signature is checked in Node's thread pool, for which the simulated loop stands still. So the account is made
 *  afterwards, and not by the verifier: the store needs that loop.
 *  @param now the time of day, in milliseconds since the epoch */
export function bearerOf(
  settings: JwtSettings,
  loop: Pick<EventLoop, 'thread'>,
  now: () => number,
  server: () => ChangedServer,
): BearerVerifier {
  const keys = new KeyCache(keySourceOf(settings), settings.algorithms, systemClock);
  const isAdmin = async (account: BareJid): Promise<boolean> => server().config().admins?.includes(account) === true;
  const verifierWith = (admit: JwtAccounts['admit']) => new JwtVerifier(settings, keys, { isAdmin, admit }, now);
  const verifier = verifierWith(async () => undefined);
  return {
    graceMs: verifier.graceMs,
    recognizes: (text) => verifier.recognizes(text),
    trusts: (account, proof) => loop.thread(verifier.trusts(account, proof)),
    onRevoked: (proof) => verifier.onRevoked(proof),
    async verify(account, token) {
      let issuedAt: number | undefined;
      const verdict = await loop.thread(verifierWith(async (_, at) => void (issuedAt = at)).verify(account, token));
      return 'condition' in verdict ? verdict : ((await admitByJwt(server(), account, issuedAt)) ?? verdict);
    },
  };
}
