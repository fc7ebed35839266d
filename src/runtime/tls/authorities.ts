/** Whose word on a certificate counts: the authorities that Node trusts, and the operator's. Spec: RFC 6120 §13.7.2.
 *  Not here: whether they have given it (certificate-path.ts). @module */
import { X509Certificate } from 'node:crypto';
import { getCACertificates } from 'node:tls';

/** Authorities that are trusted.
 *  @example
 *  const authorities = new Authorities(await readFile('authorities.pem', 'utf8')); */
export class Authorities {
  /** In PEM; undefined where there are none beside Node's. */
  readonly pem: readonly string[] | undefined;
  #bySubject: ReadonlyMap<string, readonly X509Certificate[]> | undefined;

  /** @param further the operator's, in PEM. A server's own certificate among them is trusted as it is.
   *  @throws Error when there is no certificate in it. */
  constructor(further?: string) {
    this.pem = further === undefined ? undefined : [...ofNode(), ...certificatesIn(further)];
  }

  /** Those of a name. They are many, so they are read when they are first asked for. */
  named(subject: string): readonly X509Certificate[] {
    this.#bySubject ??= Map.groupBy((this.pem ?? ofNode()).map((pem) => new X509Certificate(pem)), (authority) => authority.subject);
    return this.#bySubject.get(subject) ?? [];
  }
}

/** Those that Node trusts. With `--use-openssl-ca`, and in many distributions always, they are OpenSSL's, of which Node's own list has
 *  none; on Linux the system's are the same files. What `NODE_EXTRA_CA_CERTS` names is in either. */
function ofNode(): readonly string[] {
  const listed = getCACertificates('default');
  return listed.length > getCACertificates('extra').length ? listed : [...getCACertificates('system'), ...listed];
}

/** The certificates in a text.
 *  @throws Error when there is none, or one can't be read. */
function certificatesIn(pem: string): readonly string[] {
  const found = pem.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g);
  if (found === null) throw new Error('there is no certificate in PEM');
  for (const one of found) new X509Certificate(one);
  return found;
}
