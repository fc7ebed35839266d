/** Credentials that have the keys of only some hashes, as other servers export them, and the survey of a domain's keys.
 *  Not here: how keys are derived and checked (runtime/sasl). @module */
import type { Credentials, ScramKeys } from './records.ts';

/** A SCRAM mechanism for which keys are kept; it shares them with its -PLUS variant. */
export type ScramFamily = keyof Credentials;

/** All of them, weakest first. */
export const scramFamilies: readonly ScramFamily[] = ['SCRAM-SHA-1', 'SCRAM-SHA-256', 'SCRAM-SHA-512'];

/** The keys that an account has. */
export type KeySet = Readonly<Partial<Record<ScramFamily, ScramKeys>>>;

/** Stands for missing keys, because stores and programs rely on two members of `Credentials`. As in a
 *  shadow file, `!` is no hash of anything. */
const noKeys: ScramKeys = { salt: '', iterations: 0, storedKey: '!', serverKey: '!' };

/** Makes credentials of the keys that there are. Without any keys the account is locked: no password opens it.
 *  @param keys Salts and keys in base64, derived from the password after SASLprep.
 *  @public
 *  @example
 *  const { 'SCRAM-SHA-1': sha1 } = await deriveCredentials('r0m30myr0m30');
 *  Object.keys(keysIn(credentialsFrom({ 'SCRAM-SHA-1': sha1 }))); // ['SCRAM-SHA-1'] */
export function credentialsFrom(keys: KeySet): Credentials {
  return { 'SCRAM-SHA-1': noKeys, 'SCRAM-SHA-256': noKeys, ...keysIn(keys) };
}

/** The keys that credentials have, without the placeholders for missing keys.
 *  @public
 *  @example
 *  keysIn(credentialsFrom({})); // {} */
export function keysIn(credentials: KeySet | null): KeySet {
  const keys: Partial<Record<ScramFamily, ScramKeys>> = {};
  for (const family of scramFamilies) {
    const found = credentials?.[family];
    if (found !== undefined && found.storedKey !== noKeys.storedKey) keys[family] = found;
  }
  return keys;
}

/** What a SCRAM challenge shows of keys, apart from the random content of the salt. */
export interface KeyShape {
  readonly iterations: number;
  /** The length of the salt in bytes, or `uuid` for the text of a UUID, which Prosody uses. */
  readonly salt: number | 'uuid';
}

/** The accounts whose keys have the same shapes. Locked accounts have no shapes. */
export interface KeyGroup {
  readonly shapes: Readonly<Partial<Record<ScramFamily, KeyShape>>>;
  readonly accounts: number;
}

/** The hashes that every account has keys for. Locked accounts don't count, since no mechanism opens them. */
export function commonFamilies(groups: readonly KeyGroup[]): readonly ScramFamily[] {
  return scramFamilies.filter((family) => groups.every((group) => isLocked(group) || family in group.shapes));
}

/** Whether the accounts of a group have no keys at all. */
export const isLocked = ({ shapes }: KeyGroup): boolean => Object.keys(shapes).length === 0;
