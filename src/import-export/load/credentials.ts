/** The credentials of imported accounts, and who can't log in with SCRAM afterwards. Not here: reading them from an
 *  export (../collect/passwords.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { credentialsFrom, keysIn, scramFamilies } from '../../core/store/keys.ts';
import type { ScramFamily } from '../../core/store/keys.ts';
import type { Credentials } from '../../core/store/store.ts';
import { deriveCredentials, familiesFor, scramKeys } from '../../runtime/sasl/credentials.ts';
import { saslprep } from '../../runtime/sasl/password.ts';
import type { Collector } from '../collect/collector.ts';
import type { Staging } from '../staging.ts';

/** How the server hashes passwords. */
export interface Hashing {
  readonly iterations: number;
  readonly mechanisms: readonly string[];
}

const locked = credentialsFrom({});

/** What an account is created with. It gets its own credentials last, so nobody can log in to half an account, and a
 *  second run knows what an interrupted one has left. */
export const unfinished: Credentials = { ...locked, 'SCRAM-SHA-1': { ...locked['SCRAM-SHA-1'], salt: 'importing' } };

export const isUnfinished = (credentials: Credentials): boolean =>
  credentials['SCRAM-SHA-1'].salt === unfinished['SCRAM-SHA-1'].salt;

export const familiesIn = (credentials: Credentials): readonly ScramFamily[] =>
  Object.keys(keysIn(credentials)) as ScramFamily[];

/** How many passwords are hashed at once. */
export const passwordBatch = 64;

/** Drops each password that does not give the keys beside it. After a change to SCRAM, ejabberd keeps the plain
 *  password of that time, and writes only keys for later ones. A password that does give them is kept, since it gives
 *  the keys for all hashes. */
export async function dropOutdatedPasswords(
  { staging, tally }: Collector,
  onProgress: (done: number, all: number) => void,
): Promise<void> {
  const check = async (account: BareJid): Promise<void> => {
    const password = saslprep(staging.get('password', account) ?? '');
    for (const [family, { salt, iterations, storedKey }] of [...staging.all('keys', account)]) {
      const derived = await scramKeys(family as ScramFamily, password, Buffer.from(salt, 'base64'), iterations);
      if (derived.storedKey === storedKey) continue;
      staging.remove('password', account);
      return tally.skip('other record', 'a password that does not match the SCRAM keys beside it', account);
    }
  };
  const accounts = staging.owners('password').filter((account) => staging.has('keys', account));
  for (let from = 0; from < accounts.length; from += passwordBatch) {
    await Promise.all(accounts.slice(from, from + passwordBatch).map(check));
    onProgress(from, accounts.length);
  }
}

/** The hashes that a staged account will have keys for; none if it will be locked. */
export function familiesOf(staging: Staging, account: BareJid, { mechanisms }: Hashing): readonly ScramFamily[] {
  if (staging.get('password', account) !== undefined) return familiesFor(mechanisms);
  return scramFamilies.filter((key) => staging.get('keys', account, { key }) !== undefined);
}

export async function credentialsOf(staging: Staging, account: BareJid, hashing: Hashing): Promise<Credentials> {
  const password = staging.get('password', account);
  if (password !== undefined) return deriveCredentials(password, hashing.iterations, undefined, hashing.mechanisms);
  return credentialsFrom(Object.fromEntries(staging.all('keys', account)));
}

/** What the keys of a domain's accounts mean for logins. */
export interface KeyCoverage {
  /** The hash that most accounts have keys for; of several, one that is offered by default. */
  readonly family: ScramFamily;
  /** The accounts that have keys, but not for that hash. While there is one, the server offers no SCRAM. */
  readonly lacking: readonly BareJid[];
}

export function coverageOf(families: ReadonlyMap<BareJid, readonly ScramFamily[]>): KeyCoverage {
  const lackingOf = (family: ScramFamily): BareJid[] =>
    [...families].flatMap(([account, has]) => (has.length > 0 && !has.includes(family) ? [account] : []));
  return scramFamilies
    .map((family) => ({ family, lacking: lackingOf(family).sort() }))
    .reduce((best, each) => (each.lacking.length < best.lacking.length ? each : best));
}
