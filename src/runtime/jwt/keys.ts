/** The keys that verify JWTs, read from the forms in which people have them. Spec: RFC 7517, RFC 7518 §3, RFC 7468.
 *  An error's message follows the name of the source, and never shows a key. @module */
import { createPublicKey, createSecretKey, hash, X509Certificate } from 'node:crypto';
import type { KeyObject, webcrypto } from 'node:crypto';
import { savedText } from '../saved-text.ts';

export interface VerificationKey {
  readonly key: KeyObject;
  /** Its `kid`. A key without one is tried for every token. */
  readonly id: string | undefined;
  /** The algorithms that it is made for, and strong enough for. */
  readonly algorithms: readonly string[];
  readonly fingerprint: string;
}

/** RFC 7518 §3.2 and §3.3. */
const leastSecretBytes = 32;
const leastModulusBits = 2048;

const algorithmsByKind: Readonly<Record<string, readonly string[]>> = {
  secret: ['HS256', 'HS384', 'HS512'],
  rsa: ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512'],
  prime256v1: ['ES256'],
  secp384r1: ['ES384'],
  secp521r1: ['ES512'],
  ed25519: ['EdDSA', 'Ed25519'],
};

/** A JWK may have further members (RFC 7517 §4). */
type JsonWebKey = webcrypto.JsonWebKey & Readonly<Record<string, unknown>>;

function describe(key: KeyObject, { kid, alg }: JsonWebKey = {}): VerificationKey {
  const { namedCurve, modulusLength = Infinity } = key.asymmetricKeyDetails ?? {};
  if (modulusLength < leastModulusBits) throw new Error(`has an RSA key of less than ${leastModulusBits} bits`);
  if ((key.symmetricKeySize ?? Infinity) < leastSecretBytes)
    throw new Error(`has a secret of less than ${leastSecretBytes} bytes; "openssl rand -hex 32" makes a good one`);
  const algorithms = algorithmsByKind[namedCurve ?? key.asymmetricKeyType ?? 'secret'] ?? [];
  return {
    key,
    id: typeof kid === 'string' ? kid : undefined,
    algorithms: algorithms.filter((name) => alg === undefined || name === alg),
    fingerprint: hash('sha256', key.type === 'secret' ? key.export() : key.export({ type: 'spki', format: 'der' })),
  };
}

/** The key of a shared secret, whose bytes are its text in UTF-8.
 *  @throws Error */
export function secretKeyOf(secret: string): VerificationKey {
  // With a public key as the secret, everybody could sign (RFC 8725 §2.1).
  if (/-----BEGIN |"kty"/.test(secret)) throw new Error('has a key in place of a secret; use jwt.keyFile for it');
  return describe(createSecretKey(Buffer.from(secret)));
}

/** The keys that a provider publishes: a JWK Set, or an object with a certificate or a public key in PEM for each key
 *  id. Those that can't be used are ignored (RFC 7517 §5).
 *  @throws Error */
export function keysOfSet(bytes: Buffer): readonly VerificationKey[] {
  const json = objectIn(savedText(bytes));
  const { keys, jwks_uri: pointer } = json;
  if (pointer !== undefined) throw new Error('is an OpenID configuration; use the address in its jwks_uri');
  if (Array.isArray(keys)) return keys.flatMap((jwk: JsonWebKey) => attempt(() => keysOfJwk(jwk)) ?? []);
  const entries = Object.entries(json).filter((entry): entry is [string, string] => isPem(entry[1]));
  if (entries.length === 0) throw new Error('is no JWK Set, and no object of certificates by key id');
  // Further certificates of an entry are its issuers, whose keys must not sign tokens.
  return entries.flatMap(([id, pem]) => {
    const first = attempt(() => keysOfFile(Buffer.from(pem))[0]);
    return first === undefined ? [] : [{ ...first, id }];
  });
}

const isPem = (value: unknown): boolean => typeof value === 'string' && value.trimStart().startsWith('-----BEGIN ');

/** A key that was copied from JSON or from an environment variable has its line breaks escaped. Some writers of JSON
 *  escape `+` and `=` too. */
const unescaped = (text: string): string =>
  text
    .replaceAll(/\\u([\da-f]{4})/gi, (_escape, code: string) => String.fromCharCode(parseInt(code, 16)))
    .replaceAll(/\\[rn]/g, '');

/** The keys of a file: a JWK, a JWK Set, or public keys and certificates in PEM, base64 or DER. PEM may stand
 *  inside JSON.
 *  @throws Error */
export function keysOfFile(bytes: Buffer): readonly VerificationKey[] {
  const text = savedText(bytes).trim();
  if (text === '') throw new Error('is empty');
  if (text.includes('PRIVATE KEY-----'))
    throw new Error('has a private key; "openssl pkey -in FILE -pubout" prints the public one');
  const blocks = [...unescaped(text).matchAll(/-----BEGIN [A-Z\d ]+-----([^-]*)/g)];
  if (blocks.length === 0 && text.includes('"kty"')) {
    const json = objectIn(text);
    return (Array.isArray(json['keys']) ? (json['keys'] as JsonWebKey[]) : [json]).flatMap(keysOfJwk);
  }
  return (blocks.length === 0 ? [text] : blocks.map(([, base64 = '']) => base64)).map((base64) => {
    const key = keyOfDer(Buffer.from(base64, 'base64')) ?? (blocks.length === 0 ? keyOfDer(bytes) : undefined);
    if (key === undefined) throw new Error('has something other than a public key, a certificate or a JWK');
    return describe(key);
  });
}

const keyOfDer = (key: Buffer): KeyObject | undefined =>
  attempt(() => createPublicKey({ key, format: 'der', type: 'spki' }))
  ?? attempt(() => createPublicKey({ key, format: 'der', type: 'pkcs1' }))
  ?? attempt(() => new X509Certificate(key).publicKey);

/** The key of a JWK; none if it is not meant for signatures. */
function keysOfJwk(jwk: JsonWebKey): readonly VerificationKey[] {
  const key = attempt(() =>
    jwk.kty === 'oct' ? createSecretKey(jwk.k ?? '', 'base64url') : createPublicKey({ key: jwk, format: 'jwk' }),
  );
  if (key === undefined) throw new Error('has a malformed JWK');
  const { use = 'sig', key_ops: operations, d } = jwk;
  if (d !== undefined) throw new Error('has a private key; give the server only the public one');
  return use === 'sig' && (!Array.isArray(operations) || operations.includes('verify')) ? [describe(key, jwk)] : [];
}

function objectIn(text: string): JsonWebKey {
  const json = attempt((): unknown => JSON.parse(text));
  if (typeof json !== 'object' || json === null) throw new Error('is no valid JSON object');
  return json as JsonWebKey;
}

/** A parser's own error is dropped, because it may quote the input. */
function attempt<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}
