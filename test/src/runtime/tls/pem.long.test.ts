/** Certificates and keys as Windows, editors and authorities save them: read as they are meant, or refused in a sentence that names what
 *  they are. The samples are made by OpenSSL's own writer, through Node. Spec: RFC 7468, RFC 5958, RFC 7292. @module */
import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadCertificate } from '../../../../src/runtime/tls/certificate.ts';
import type { KeyAndCertificate } from '../../../../src/runtime/tls/certificate.ts';
import { Issuer } from '../issuing.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate-pem-'));
afterAll(() => rmSync(directory, { recursive: true }));
const files = { keyFile: join(directory, 'key'), certFile: join(directory, 'cert') };

let pair: KeyAndCertificate;
let blocks: readonly string[];
let key: KeyObject;
beforeAll(async () => {
  pair = await (await (await (await Issuer.root()).below()).below({ commonName: 'Lower' })).issue({ dns: ['example.org'] });
  blocks = pair.cert.split(/(?<=-----END CERTIFICATE-----\n)/);
  key = createPrivateKey(pair.key);
});

/** What the server makes of two files. */
function loaded(keyBytes: string | Buffer, certBytes: string | Buffer): ReturnType<typeof loadCertificate> {
  writeFileSync(files.keyFile, keyBytes);
  writeFileSync(files.certFile, certBytes);
  return loadCertificate(files);
}

const saved: readonly (readonly [string, (text: string) => string | Buffer])[] = [
  ['a byte-order mark', (text) => `\ufeff${text}`],
  ['line ends of Windows', (text) => text.replaceAll('\n', '\r\n')],
  ['line ends of old Macs', (text) => text.replaceAll('\n', '\r')],
  ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16, big end first', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['UTF-16 without a mark', (text) => Buffer.from(text, 'utf16le')],
  ['a comment in Latin-1 above it', (text) => Buffer.from(`Bag Attributes\n    friendlyName: M\xfcller\n${text}`, 'latin1')],
];

describe('pem: read as it is meant', () => {
  test.each(saved)('pem: files with %s', async (_, save) => {
    expect(await loaded(save(pair.key), save(pair.cert))).toEqual({ key: pair.key, cert: pair.cert });
  });

  test('pem: a chain in any order is sent in that of TLS (RFC 8446 §4.4.2)', async () => {
    const [leaf = '', lower = '', upper = ''] = blocks;
    for (const order of [[upper, lower, leaf], [lower, leaf, upper], [leaf, upper, lower]]) expect((await loaded(pair.key, order.join(''))).cert).toBe(pair.cert);
  });

  test('pem: one file that has the key and the certificates', async () => {
    expect(await loaded(`${pair.cert}${pair.key}`, `${pair.key}${pair.cert}`)).toEqual({ key: pair.key, cert: pair.cert });
  });

  test.each(['pkcs8', 'sec1'] as const)('pem: a certificate in DER, and a key in DER as %s', async (type) => {
    const { cert, key: read } = await loaded(key.export({ type, format: 'der' }), new X509Certificate(pair.cert).raw);
    expect([cert, read]).toEqual([blocks[0], pair.key]);
  });

  test('pem: an RSA key in DER as PKCS #1', async () => {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    await expect(loaded(privateKey.export({ type: 'pkcs1', format: 'der' }), pair.cert)).rejects.toThrow('does not belong to');
  });
});

describe('pem: refused with what it is', () => {
  const pfx = Buffer.from('308209a702010330820961', 'hex');
  const p7b = Buffer.from('3082046d06092a864886f70d010702a082045e', 'hex');
  test.each<[string, () => [string | Buffer, string | Buffer], RegExp]>([
    ['a key with a passphrase', () => [key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' }), pair.cert], /key is protected by a passphrase: .*openssl pkey/],
    ['a key in DER with a passphrase', () => [key.export({ type: 'pkcs8', format: 'der', cipher: 'aes-256-cbc', passphrase: 'x' }), pair.cert], /key is protected by a passphrase/],
    ['.pfx as key', () => [pfx, pair.cert], /key is not a private key in PEM or DER: it is PKCS #12 \(\.pfx, \.p12\): "openssl pkcs12/],
    ['.pfx as certificate', () => [pair.key, pfx], /cert is not a certificate in PEM or DER: it is PKCS #12/],
    ['.p7b', () => [pair.key, p7b], /cert is not a certificate in PEM or DER: it is PKCS #7 \(\.p7b\): "openssl pkcs7 -inform DER/],
    ['.p7b as text', () => [pair.key, '\ufeff-----BEGIN PKCS7-----\nAAAA\n-----END PKCS7-----'], /it is PKCS #7/],
    ['the request for a certificate', () => [pair.key, '-----BEGIN CERTIFICATE REQUEST-----\nAAAA\n-----END CERTIFICATE REQUEST-----'], /it is a certificate request/],
    ['the two in the place of each other', () => [pair.cert, pair.key], /cert is not a certificate in PEM or DER: it is a private key\.$/],
    ['the certificate twice', () => [pair.cert, pair.cert], /key is not a private key in PEM or DER: it is a certificate\.$/],
    ['nothing', () => [pair.key, ''], /cert is not a certificate in PEM or DER: it is empty\.$/],
    ['something else', () => [pair.key, 'Dear authority'], /cert is not a certificate in PEM or DER\.$/],
  ])('pem: %s', async (_, make, sentence) => {
    await expect(loaded(...make())).rejects.toThrow(sentence);
  });
});

test('pem: the certificate of a public authority without its issuer\'s is warned of', async () => {
  const { key: ownKey, cert } = await (await (await Issuer.root()).below()).issue({ dns: ['example.org'], issuerAt: 'http://authority.example/issuer.crt' });
  const [leaf = ''] = cert.split(/(?<=-----END CERTIFICATE-----\n)/);
  expect((await loaded(ownKey, leaf)).warning).toMatch(/comes without the certificate of its issuer.*fullchain\.pem/);
  expect((await loaded(ownKey, cert)).warning).toBeUndefined();
});
