/** The hash function of a certificate's signature by RSASSA-PSS, which is among its parameters. Node doesn't tell it,
 *  and what reads certificates whole is too large to be loaded for each server. Spec: RFC 5280 §4.1.1.2, RFC 4055.
 *  @module */

/** Object identifiers in DER. */
const pss = '2a864886f70d01010a';
const hashes: ReadonlyMap<string, string> = new Map([
  ['2b0e03021a', 'sha1'],
  ['608648016503040201', 'sha256'],
  ['608648016503040202', 'sha384'],
  ['608648016503040203', 'sha512'],
]);

/** The hash function of a signature by RSASSA-PSS, as `node:crypto` calls it (RFC 4055 §3.1).
 *  @param certificate in DER, as OpenSSL has read it
 *  @returns undefined when it is signed by another algorithm, or with two different functions, or one that isn't known
 *  @example
 *  pssHashOf(new X509Certificate(pem).raw); // 'sha256' */
export function pssHashOf(certificate: Buffer): string | undefined {
  const signature = signatureIn(certificate);
  if (identifierIn(signature) !== pss) return undefined;
  const parameters = valuesIn(signature?.content)[1];
  const parameter = (tag: number): Value | undefined =>
    valuesIn(valuesIn(parameters?.content).find((one) => one.tag === tag)?.content)[0];
  const hash = hashIn(parameter(0xa0));
  // The mask is made with a hash function as well.
  return hash === hashIn(valuesIn(parameter(0xa1)?.content)[1]) ? hash : undefined;
}

/** SHA-1 is what is left out. */
const hashIn = (algorithm: Value | undefined): string | undefined =>
  algorithm === undefined ? 'sha1' : hashes.get(identifierIn(algorithm) ?? '');

/** `SEQUENCE { tbsCertificate, signatureAlgorithm, signatureValue }` (RFC 5280 §4.1). */
const signatureIn = (certificate: Buffer): Value | undefined => valuesIn(valuesIn(certificate)[0]?.content)[1];

/** `SEQUENCE { algorithm, parameters }` (RFC 5280 §4.1.1.2). */
const identifierIn = (algorithm: Value | undefined): string | undefined =>
  valuesIn(algorithm?.content)[0]?.content.toString('hex');

interface Value {
  readonly tag: number;
  readonly content: Buffer;
}

/** The values that stand one after the other (X.690 §8.1). */
function valuesIn(der: Buffer = Buffer.alloc(0)): readonly Value[] {
  const values: Value[] = [];
  for (let at = 0; at + 2 <= der.length;) {
    const first = der.readUInt8(at + 1);
    const octets = first < 0x80 ? 0 : first & 0x7f;
    const begin = at + 2 + octets;
    const end = begin + (octets === 0 ? first : der.readUIntBE(at + 2, octets));
    values.push({ tag: der.readUInt8(at), content: der.subarray(begin, end) });
    at = end;
  }
  return values;
}
