/** What the store keeps of an account's login tokens, and what each of them depends on. Not here: how they are issued
 *  and redeemed (tokens.ts). @module */
import { Element, parse } from 'ltx';
import { keysIn } from '../../core/store/keys.ts';
import type { Credentials } from '../../core/store/store.ts';
import { encodeBase64 } from './base64.ts';
import type { BearerProof } from './bearer.ts';
import { H } from './hash.ts';

/** The namespace of the account's document. */
export const space = 'urn:xmpp:fast:0';

/** What is kept of a token. */
export interface Kept {
  /** The installation of the client that has it. */
  readonly client: string;
  readonly mechanism: string;
  readonly salt: string;
  /** When it was made. */
  readonly at: number;
  /** A fingerprint of the password that it stands for. */
  readonly password: string;
  /** The application's token that the client has logged in with, if not with the password. */
  readonly bearer?: BearerProof | undefined;
  /** The client has shown it, so that it has got it. */
  readonly isUsed: boolean;
  /** What the client has called its software and device. */
  readonly name?: string | undefined;
}

/** The login that a token stands for. A renewed token inherits it. */
export type Basis = Pick<Kept, 'password' | 'bearer'>;

/** Tells one password from another, by the stored key of either mechanism. */
export const fingerprintOf = (storedKey: string): string =>
  encodeBase64(H('sha256', Buffer.from(storedKey)).subarray(0, 12));

/** The fingerprint after a login with a bearer token: it changes with the password, but equals that of no password. So
 *  a reader that ignores `bearer` refuses the token, and doesn't take it for an unlimited one. */
export const bearerFingerprintOf = (credentials: Credentials | null): string =>
  fingerprintOf(`bearer ${Object.values(keysIn(credentials))[0]?.storedKey ?? ''}`);

/** Whether the account still has the password that it had when the token was made. */
export function isOf(credentials: Credentials | null, { password, bearer }: Basis): boolean {
  if (bearer !== undefined) return password === bearerFingerprintOf(credentials);
  return Object.values(keysIn(credentials)).some(({ storedKey }) => fingerprintOf(storedKey) === password);
}

/** When a token expires, in milliseconds since the epoch. Both durations are those configured now, so shorter ones
 *  also apply to tokens that are out. */
export const expiryOf = ({ at, bearer }: Pick<Kept, 'at' | 'bearer'>, lifetimeMs: number, graceMs = 0): number =>
  Math.min(at + lifetimeMs, (bearer?.expiry ?? Infinity) + graceMs);

/** Whether one token can be given in place of another. */
export const isLike = (one: Kept, other: Kept): boolean =>
  one.mechanism === other.mechanism
  && one.password === other.password
  && one.bearer?.expiry === other.bearer?.expiry
  && one.bearer?.signer === other.bearer?.signer;

export function keptIn(xml: string | null): readonly Kept[] {
  return (xml === null ? [] : parse(xml).getChildren('token')).map(({ attrs }) => {
    const { client = '', mechanism = '', salt = '', at, password = '', used, name, signer, expiry } = attrs;
    const bearer = signer === undefined ? undefined : { signer, expiry: Number(expiry) };
    return { client, mechanism, salt, at: Number(at), password, isUsed: used === 'true', name, bearer };
  });
}

export function xmlOf(all: readonly Kept[]): string {
  const tokens = new Element('tokens', { xmlns: space });
  for (const { isUsed, at, name, bearer, ...rest } of all)
    tokens.c('token', {
      ...rest,
      at: String(at),
      used: String(isUsed),
      ...(name !== undefined && { name }),
      ...(bearer && { signer: bearer.signer, expiry: String(bearer.expiry) }),
    });
  return tokens.toString();
}
