/** The server's certificate: read from the operator's files, or made by the server for itself and kept, so
 *  that whoever chose to trust it once needn't choose again. Spec: RFC 6120 §13.7.1.2, RFC 5280 §4.
 *  Not here: what such files may look like (pem.ts), how it is signed (self-signed.ts); TLS itself. @module */
import { X509Certificate, randomUUID } from 'node:crypto';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { domainToASCII } from 'node:url';
import { vouchesFor } from '../../core/modules/federation/certificate.ts';
import { certificatesOf, inOrder, privateKeyOf } from './pem.ts';
import { restrict } from './rights.ts';

/** A private key and its certificate in PEM; the certificate may be followed by its chain. */
export interface KeyAndCertificate {
  readonly key: string;
  readonly cert: string;
  /** The oldest TLS that is spoken with it; 1.2 unless given. */
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3';
}

/** What was read from the operator's files. */
export interface LoadedCertificate extends KeyAndCertificate {
  /** What the operator should know although the server can start, in a sentence or more. */
  readonly warning?: string;
}

/** A certificate is made or read anew when it has less than this left. */
const renewalMs = 30 * 24 * 60 * 60 * 1000;

/** Reads the operator's key and certificate.
 *  @param files The files, in PEM or DER, and the domains that the certificate is for: those that it doesn't name are in the warning.
 *  @returns Both in PEM, the chain in the order in which TLS sends it.
 *  @throws Error when a file is missing or is not what it should be, or the two don't belong together; the
 *  message names the file and never shows the key.
 *  @spec RFC 6120 §13.7.1
 *  @example
 *  await selfSignedCertificate({ directory: './tls', domain: 'capulet.lit' });
 *  const { cert, warning } = await loadCertificate({ keyFile: './tls/self-signed.key', certFile: './tls/self-signed.crt' });
 *  cert.startsWith('-----BEGIN CERTIFICATE-----'); // true
 *  warning; // undefined */
export async function loadCertificate(files: { readonly keyFile: string; readonly certFile: string; readonly domains?: readonly string[] }): Promise<LoadedCertificate> {
  const { keyFile, certFile, domains = [] } = files;
  const [keyBytes, certBytes] = await Promise.all([read(keyFile, 'private key'), read(certFile, 'certificate')]);
  const certificates = parse(() => certificatesOf(certBytes), certFile);
  const key = parse(() => privateKeyOf(keyBytes), keyFile);
  const chain = inOrder(certificates, key);
  const [own] = chain ?? [];
  if (chain === undefined || own === undefined) throw new Error(`The private key ${keyFile} does not belong to the certificate ${certFile}.`);
  const warnings = [outOfDate(own), tooLong(own), alone(chain), await nameless(own, domains)].filter((fault) => fault !== undefined);
  return {
    key: key.export({ type: 'pkcs8', format: 'pem' }) as string,
    cert: chain.join(''),
    ...(warnings.length > 0 && { warning: warnings.map((fault) => `The certificate ${certFile} ${fault}.`).join(' ') }),
  };
}

/** Gives the certificate that the server made for itself; makes it at the first start, when the domain has
 *  changed, when it is about to expire or can't be read, and when it was made before the clock was set.
 *  @param options The directory in which it is kept, made if need be, and the domain that it is for.
 *  @throws Error when the directory can't be written.
 *  @spec RFC 6120 §13.7.1.2
 *  @example
 *  const made = await selfSignedCertificate({ directory: './data', domain: 'capulet.lit' });
 *  const kept = await selfSignedCertificate({ directory: './data', domain: 'capulet.lit' });
 *  kept.cert === made.cert; // true */
export async function selfSignedCertificate(options: { readonly directory: string; readonly domain: string }): Promise<LoadedCertificate> {
  const { directory, domain } = options;
  const files = { keyFile: join(directory, 'self-signed.key'), certFile: join(directory, 'self-signed.crt') };
  const kept = await loadCertificate(files).catch(() => undefined);
  if (kept !== undefined && isTimely(kept) && names(new X509Certificate(kept.cert), domain)) {
    await restrict(files.keyFile, 0o600);
    return kept;
  }
  // Loaded only when it is needed: it is large, and most starts find a certificate.
  const { signCertificate } = await import('./self-signed.ts');
  const made = await signCertificate(domain);
  await mkdir(directory, { recursive: true });
  await replace(files.keyFile, made.key, 0o600);
  await replace(files.certFile, made.cert, 0o644);
  return made;
}

/** Whether a certificate is valid, and will be for a while. */
export function isTimely({ cert }: KeyAndCertificate): boolean {
  const { validFromDate, validToDate } = new X509Certificate(cert);
  return validFromDate.getTime() <= Date.now() && validToDate.getTime() - Date.now() > renewalMs;
}

async function read(file: string, what: string): Promise<Buffer> {
  try {
    return await readFile(file);
  } catch (cause) {
    throw new Error(`The ${what} ${file} cannot be read (${(cause as NodeJS.ErrnoException).code ?? 'unknown'}).`, { cause });
  }
}

function parse<T>(make: () => T, file: string): T {
  try {
    return make();
  } catch (error) {
    throw new Error(`${file} ${(error as Error).message}.`, { cause: error });
  }
}

function outOfDate({ validFromDate, validFrom, validToDate, validTo }: X509Certificate): string | undefined {
  const now = Date.now();
  if (validToDate.getTime() < now) return `expired on ${validTo}`;
  return validFromDate.getTime() > now ? `is not valid before ${validFrom}` : undefined;
}

/** Apple's devices refuse what is valid for longer, also where their user trusts it. */
const appleMs = 825 * 24 * 60 * 60 * 1000;

function tooLong({ validFromDate, validToDate }: X509Certificate): string | undefined {
  return validToDate.getTime() - validFromDate.getTime() > appleMs ? 'is valid for more than 825 days, so Apple devices refuse it' : undefined;
}

/** Public authorities issue by others below them, and say where those are to be had (RFC 5280 §4.2.2.1); few clients look there. */
function alone([own, issuer]: readonly X509Certificate[]): string | undefined {
  const isIssuedBelow = own?.infoAccess?.includes('CA Issuers') === true && !own.checkIssued(own);
  return isIssuedBelow && issuer === undefined ? 'comes without the certificate of its issuer, so some clients refuse it: use the file with the whole chain, such as fullchain.pem' : undefined;
}

async function nameless(certificate: X509Certificate, domains: readonly string[]): Promise<string | undefined> {
  let missing = domains.filter((domain) => !names(certificate, domain));
  if (missing.length === 0) return undefined;
  // Loaded only when it is needed: it is large, and hardly a certificate has names that only servers of XMPP know.
  const { certifiedNames } = await import('./certified.ts');
  missing = missing.filter((domain) => !vouchesFor(certifiedNames(certificate.raw), domain));
  return missing.length === 0 ? undefined : `does not name ${missing.join(', ')}, so clients and servers that check this name refuse it (RFC 6120 §13.7.2)`;
}

/** Whether it names a domain as any server's certificate does (RFC 6125 §6.4). */
function names(certificate: X509Certificate, domain: string): boolean {
  const address = domain.replace(/^\[(.*)\]$/, '$1');
  return (isIP(address) ? certificate.checkIP(address) : certificate.checkHost(domainToASCII(domain), { subject: 'never' })) !== undefined;
}

/** Writes a file whole or not at all, and never for a moment with more rights than it should have. */
async function replace(file: string, text: string, mode: number): Promise<void> {
  const draft = `${file}.${randomUUID()}`;
  try {
    // A file or a link that somebody has put there would keep its own rights, or lead elsewhere.
    await writeFile(draft, text, { mode, flag: 'wx' });
    await restrict(draft, mode);
    await rename(draft, file);
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
}
