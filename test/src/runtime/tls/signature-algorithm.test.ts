/** What a certificate says of its signature is read as OpenSSL reads it (RFC 5280 §4.1.1.2). @module */
import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { expect, test } from 'vitest';
import { signatureAlgorithmIn, signatureAlgorithmOf } from '../../../../src/runtime/tls/signature-algorithm.ts';

const ed25519 =
  'MIIBODCB66ADAgECAhRrn+kvh2TB17ZPzEyljjrG4ukmTTAFBgMrZXAwETEPMA0GA1UEAwwGanVsaWV0MCAXDTI2MTIxODA0MzU1OVoYDz'
  + 'IxMjYxMTI0MDQzNTU5WjARMQ8wDQYDVQQDDAZqdWxpZXQwKjAFBgMrZXADIQDJHkL9Vr88JzHxmSL1gWh+WPrKfPRbYqL7EU5N+cLsaKNT'
  + 'MFEwHQYDVR0OBBYEFEM8IfoPyS3QDPm4JlopyQd8Qge5MB8GA1UdIwQYMBaAFEM8IfoPyS3QDPm4JlopyQd8Qge5MA8GA1UdEwEB/wQFMA'
  + 'MBAf8wBQYDK2VwA0EAxMba8tlXoQAMg+Pw7paQc7WXRW861tMTCwan4C8+uvr104oVb9EnFPEvQNZJtYXPH2jnUlQKIM1ltEXX1VUeCw==';

/** One that is signed by another algorithm, to read it: the last octet of its object identifier is another. */
const signedOtherwise = (der: Buffer, oid: string, last: string): Buffer =>
  Buffer.from(der.toString('hex').replaceAll(oid, oid.slice(0, -2) + last), 'hex');

test('signature algorithm: of every authority that Node trusts, of Ed25519 and of MD5', () => {
  const authorities = rootCertificates.map((pem) => new X509Certificate(pem).raw);
  const rsa = authorities
    .filter((der) => new X509Certificate(der).signatureAlgorithm === 'sha256WithRSAEncryption')
    .slice(0, 1)
    .map((der) => signedOtherwise(der, '2a864886f70d01010b', '04'));
  const all = [...authorities, Buffer.from(ed25519, 'base64'), ...rsa].map((der) => ({
    der,
    name: new X509Certificate(der).signatureAlgorithm,
  }));
  expect(all.slice(-2).map(({ name }) => name)).toEqual(['ED25519', 'md5WithRSAEncryption']);
  expect(all.filter(({ der, name }) => signatureAlgorithmIn(der) !== name)).toEqual([]);
});

test("signature algorithm: it is read where Node doesn't tell it", () => {
  const certificate = new X509Certificate(Buffer.from(ed25519, 'base64'));
  Object.defineProperty(certificate, 'signatureAlgorithm', { value: undefined });
  expect(signatureAlgorithmOf(certificate)).toBe('ED25519');
});
