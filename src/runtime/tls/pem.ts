/** Certificates and private keys as people have them: in PEM or in DER, as Windows saves text, with the chain in any order; and what a file
 *  holds where it holds something else. Spec: RFC 7468, RFC 5958, RFC 8446 §4.4.2. Not here: the files (certificate.ts). @module */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { savedText } from '../saved-text.ts';

/** Every certificate in the bytes of a file, as they stand there.
 *  @throws Error that says what is there instead, to follow the name of the file */
export function certificatesOf(bytes: Buffer): readonly X509Certificate[] {
  try {
    const found = textOf(bytes).match(/-----BEGIN (X509 |TRUSTED )?CERTIFICATE-----.*?-----END (X509 |TRUSTED )?CERTIFICATE-----/gs);
    return (found ?? [bytes]).map((one) => new X509Certificate(one));
  } catch {
    throw new Error(`is not a certificate in PEM or DER${insteadOf(bytes, 'certificate')}`);
  }
}

/** The private key in the bytes of a file.
 *  @throws Error that says what is there instead, to follow the name of the file; it never shows the key */
export function privateKeyOf(bytes: Buffer): KeyObject {
  const text = textOf(bytes);
  for (const read of [() => createPrivateKey(text), ...derTypes.map((type) => () => createPrivateKey({ key: bytes, format: 'der', type }))]) {
    try {
      return read();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_MISSING_PASSPHRASE' && !text.includes('ENCRYPTED')) continue;
      throw new Error('is protected by a passphrase: remove the passphrase with "openssl pkey -in FILE -out NEW"', { cause: error });
    }
  }
  throw new Error(`is not a private key in PEM or DER${insteadOf(bytes, 'key')}`);
}

const textOf = (bytes: Buffer): string => savedText(bytes).replaceAll(/\r\n?/g, '\n');
const derTypes = ['pkcs8', 'pkcs1', 'sec1'] as const;

/** A chain as TLS sends it: the certificate of the key, and each followed by who has issued it; what belongs to none of them is last.
 *  @returns undefined when the key belongs to none
 *  @spec RFC 8446 §4.4.2 */
export function inOrder(certificates: readonly X509Certificate[], key: KeyObject): readonly X509Certificate[] | undefined {
  const left = new Set(certificates);
  const chain: X509Certificate[] = [];
  let next = certificates.find((one) => one.checkPrivateKey(key));
  if (next === undefined) return undefined;
  while (next !== undefined) {
    const last: X509Certificate = next;
    chain.push(last);
    left.delete(last);
    next = [...left].find((one) => last.checkIssued(one));
  }
  return [...chain, ...left];
}

/* eslint no-control-regex: off -- what DER begins with is no text */
/** What people take for the other thing, by how it begins, and what to do with it. */
const others: readonly (readonly [begins: RegExp, inPlaceOf: 'certificate' | 'key' | 'either', sentence: string])[] = [
  [/^0(?:[\x00-\x80]|\x81.|\x82..|\x83...)\x02\x01\x03/s, 'either', 'it is PKCS #12 (.pfx, .p12): "openssl pkcs12 -in FILE -nodes -out NEW" writes a PEM file with the certificate and the key'],
  [/^0(?:[\x00-\x80]|\x81.|\x82..|\x83...)\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02/s, 'either', 'it is PKCS #7 (.p7b): "openssl pkcs7 -inform DER -in FILE -print_certs -out NEW" extracts the certificates'],
  [/-----BEGIN PKCS ?#?7/, 'either', 'it is PKCS #7 (.p7b): "openssl pkcs7 -in FILE -print_certs -out NEW" extracts the certificates'],
  [/^\s*$/, 'either', 'it is empty'],
  [/-----BEGIN (NEW )?CERTIFICATE REQUEST-----/, 'certificate', 'it is a certificate request; use the certificate that the authority has issued for it'],
  [/-----BEGIN [A-Z ]*PRIVATE KEY-----/, 'certificate', 'it is a private key'],
  [/-----BEGIN [A-Z0-9 ]*CERTIFICATE-----/, 'key', 'it is a certificate'],
];

function insteadOf(bytes: Buffer, wanted: 'certificate' | 'key'): string {
  const texts = [bytes.toString('latin1'), savedText(bytes)];
  const other = others.find(([begins, inPlaceOf]) => (inPlaceOf === 'either' || inPlaceOf === wanted) && texts.some((text) => begins.test(text)));
  return other === undefined ? '' : `: ${other[2]}`;
}
