/** Checks the server's certificate: that it can be read, fits its key, names the domains and has time left. @module */
import { X509Certificate } from 'node:crypto';
import { loadCertificate } from '../../runtime/tls/certificate.ts';
import { isLoopbackOnly } from '../../config/addresses.ts';
import type { Config } from '../../config/config.ts';
import { domainsOf } from '../network/certificates.ts';
import { isOverdue } from '../network/renewal.ts';
import { error, ok, warning, type Finding } from './finding.ts';
import { accessFix } from './named-files.ts';

/** Automatic renewal begins with more time left than this. */
const warningDays = 14;

export async function checkCertificate(config: Config): Promise<readonly Finding[]> {
  const { keyFile, certFile } = config.tls;
  const domains = domainsOf(config);
  const getOne = `Get a certificate for ${domains.join(', ')} with its whole chain: docs/guides/certificates.md`;
  const selfSigned = warning('The certificate is self-signed, so clients warn their users or refuse it.', getOne);
  if (keyFile === undefined || certFile === undefined)
    return [isLoopbackOnly(config) ? ok('self-signed, which is enough on loopback') : selfSigned];
  try {
    const loaded = await loadCertificate({ keyFile, certFile, domains });
    if (loaded.warning !== undefined) return [error(loaded.warning, getOne)];
    const certificate = new X509Certificate(loaded.cert);
    if (certificate.verify(certificate.publicKey)) return [selfSigned];
    const until = certificate.validToDate.toISOString().slice(0, 10);
    const validity = { begins: certificate.validFromDate.getTime(), expires: certificate.validToDate.getTime() };
    if (isOverdue(validity, warningDays))
      return [warning(`The certificate ${certFile} expires on ${until}.`, 'Renew it, and send the server SIGHUP.')];
    return [ok(`for ${domains.join(', ')}, valid until ${until}`)];
  } catch (failure) {
    const { message, cause } = failure as Error;
    const isUnreadable = (cause as NodeJS.ErrnoException | undefined)?.syscall !== undefined;
    return [
      error(message, isUnreadable ? accessFix : 'Name a key and its certificate in tls.keyFile and tls.certFile.'),
    ];
  }
}
