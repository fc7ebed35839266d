/** The parts of a server for the key `jwt`. This file and jose are loaded only when it is set. @module */
import type { JwtSettings } from '../../config/settings.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '../../runtime/clock.ts';
import { KeyCache } from '../../runtime/jwt/key-cache.ts';
import { keySourceOf } from '../../runtime/jwt/key-sources.ts';
import { JwtVerifier } from '../../runtime/jwt/verifier.ts';
import type { Log } from '../../runtime/log.ts';
import type { BearerVerifier } from '../../runtime/sasl/bearer.ts';
import type { ChangedServer } from '../changes/change-host.ts';
import { admitByJwt } from './jwt-accounts.ts';

export interface RunningJwt {
  readonly verifier: BearerVerifier;
  /** Why the keys can't be loaded, in a sentence. */
  problem(): Promise<string | undefined>;
  /** Loads the keys again, and ends the logins of those that are gone. A failure is logged. */
  refresh(): Promise<unknown>;
  stop(): void;
}

/** Less than `waystate status` waits for a server. */
const longestProbeMs = 10_000;
/** How often a process with open logins looks for withdrawn keys. A provider is asked only after `refreshSeconds`. */
const reviewMs = 10_000;

/** Makes the verifier. The start doesn't wait for a provider, which may be the program that embeds this server.
 *  @throws (rejects) when a file or a secret gives no usable key */
export async function startJwt(settings: JwtSettings, log: Log, server: Promise<ChangedServer>): Promise<RunningJwt> {
  const stopped = new AbortController();
  const keys = new KeyCache(keySourceOf(settings, stopped.signal), settings.algorithms, systemClock);
  const loading = keys.refresh();
  if (settings.jwksUrl === undefined && (await loading).length === 0) throw new Error(`${keys.problem}.`);
  keys.onChange = (problem) => {
    if (problem === undefined) log.info({}, 'the keys for JWTs are loaded again');
    else if (!stopped.signal.aborted) log.warn({}, `the keys for JWTs can't be loaded: ${problem}`);
  };
  const verifier = new JwtVerifier(settings, keys, {
    isAdmin: async (account) => (await server).config().admins?.includes(account) === true,
    admit: async (account, issuedAt) => admitByJwt(await server, account, issuedAt),
  });
  const reviews = setInterval(() => void verifier.reviewLogins(), reviewMs).unref();
  return {
    verifier,
    async problem() {
      const probe = keys.problem === undefined ? keys.current() : keys.refresh();
      await Promise.race([probe, sleep(longestProbeMs, undefined, { ref: false })]);
      return keys.problem && `Logins with a JWT may fail: ${keys.problem}.`;
    },
    refresh: () => keys.refresh().then(() => verifier.reviewLogins()),
    stop() {
      clearInterval(reviews);
      stopped.abort();
    },
  };
}
