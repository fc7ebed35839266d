/** What a login grants, and how long that holds. Console sessions, API tokens, invitations and password links all ask
 *  here at each use. The answer comes from the store, so it doesn't matter by which way or on which node an account was
 *  changed. @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { keysIn } from '../store/keys.ts';
import { ask, type Task } from '../store/task.ts';
import { isDisabledMark, readDisabled } from './disabled.ts';
import { readLockout } from './lockout.ts';

/** The right to act for an account, bound to the state that the account had. */
export interface Grant {
  readonly account: BareJid;
  /** A fingerprint of the password. It is empty if the store has none, as for the users of a directory. */
  readonly password: string;
  /** A fingerprint of the account's last lockout. Unlike a time, it needs no clocks that agree between nodes. */
  readonly lockout: string;
  /** Tells an account without a password from a later one of the same name. */
  readonly generation?: string | undefined;
}

/** The document is removed with the account. */
const generationDocument = { space: 'urn:waystate:generation', key: '' } as const;

/** A grant for the account as it is now.
 *  @param at in milliseconds since the epoch */
export function* grantFor(account: BareJid, at: number): Task<Grant> {
  const [password = ''] = yield* passwordsOf(account);
  const lockout = yield* lockoutOf(account);
  return { account, password, lockout, generation: password === '' ? yield* markGeneration(account, at) : undefined };
}

/** Whether the account has the same password, and has not been disabled or removed since. */
export function* isCurrent({ account, password, lockout, generation }: Grant): Task<boolean> {
  if (isDisabledMark(yield* ask(readDisabled(account))) || lockout !== (yield* lockoutOf(account))) return false;
  if (generation !== undefined && generation !== (yield* generationOf(account))) return false;
  const passwords = yield* passwordsOf(account);
  return passwords.length === 0 ? password === '' : passwords.includes(password);
}

/** Whether an administrator's grant is current, and she is still in `admins`. */
export function* isInForce(grant: Grant, admins: readonly string[]): Task<boolean> {
  return admins.includes(grant.account) && (yield* isCurrent(grant));
}

/** The first 96 bits of a hash, in base64url. */
const fingerprintOf = (text: string): string =>
  sha256(utf8ToBytes(text)).subarray(0, 12).toBase64({ alphabet: 'base64url' });

/** One fingerprint for each hash function, since a login may add keys for the same password. */
function* passwordsOf(account: BareJid): Task<readonly string[]> {
  const keys = Object.values(keysIn(yield* ask({ op: 'credentials.read', account })));
  // A trace has this word for both a key and its fingerprint, and the two must match in a replay.
  return keys.map(({ storedKey }) => (storedKey === 'redacted' ? storedKey : fingerprintOf(storedKey)));
}

function* lockoutOf(account: BareJid): Task<string> {
  return fingerprintOf((yield* ask(readLockout(account))) ?? '');
}

/** Tells an account from a later one of its name; undefined if it has not been marked. */
export function* generationOf(account: BareJid): Task<string | undefined> {
  const xml = yield* ask({ op: 'document.read', account, ...generationDocument });
  return xml === null ? undefined : fingerprintOf(xml);
}

/** The generation of an account, which is marked if it has not been.
 *  @param at in milliseconds since the epoch
 *  @returns undefined for a user of a program's authenticator whom the store doesn't know */
export function* markGeneration(account: BareJid, at: number): Task<string | undefined> {
  const known = yield* generationOf(account);
  if (known !== undefined || !(yield* ask({ op: 'account.read', account })).exists) return known;
  const xml = `<generation xmlns="${generationDocument.space}" since="${at}"/>`;
  yield* ask({ op: 'document.write', account, ...generationDocument, xml });
  // Another login may have written the document at the same time.
  return (yield* generationOf(account)) ?? fingerprintOf(xml);
}
